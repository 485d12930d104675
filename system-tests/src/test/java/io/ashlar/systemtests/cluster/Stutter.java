package io.ashlar.systemtests.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Makes a process slow by stopping it for 0.7 s of every second, until this is closed. */
public final class Stutter implements AutoCloseable {
    private static final Duration STOPPED = Duration.ofMillis(700);
    private static final Duration RUNNING = Duration.ofMillis(300);

    /** Sends a signal. */
    @FunctionalInterface
    public interface Signal {
        void send() throws IOException, InterruptedException;
    }

    private final FutureTask<Void> cycles;
    private volatile boolean isClosed;

    public Stutter(Signal stop, Signal resume) {
        cycles =
                new FutureTask<>(() -> {
                    while (!isClosed) {
                        stop.send();
                        Thread.sleep(STOPPED);
                        resume.send();
                        Thread.sleep(RUNNING);
                    }
                    return null;
                });
        Thread.ofPlatform().name("stutter").daemon().start(cycles);
    }

    /** Returns once the process runs again. Throws if a signal could not be sent. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        try {
            cycles.get();
        } catch (ExecutionException e) {
            throw new IOException("a signal failed", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
