package io.ashlar.csi.rpc;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Background work that is repeated for the life of the process. */
public final class Periodic {
    private static final Logger LOG = LoggerFactory.getLogger(Periodic.class);

    /** One step of such work. */
    public interface Step {
        void run() throws IOException;
    }

    private Periodic() {}

    /** Runs a step on a thread of its own, after each pause. */
    public static void start(String thread, Duration pause, String task, Step step) {
        var _ =
                Executors.newSingleThreadScheduledExecutor(
                                Thread.ofPlatform().daemon().name(thread).factory())
                        .scheduleWithFixedDelay(
                                () -> attempt(task, step),
                                pause.toNanos(),
                                pause.toNanos(),
                                TimeUnit.NANOSECONDS);
    }

    /** Logs a failure, so that it affects neither the other steps nor the next round. */
    public static void attempt(String task, Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot {}: {}", task, CsiException.describe(e));
        }
    }
}
