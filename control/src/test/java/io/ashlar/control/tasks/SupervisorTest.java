package io.ashlar.control.tasks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.common.NodeId;
import io.ashlar.control.checks.LocalChecks;
import io.ashlar.control.core.ControlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** No failure ends a background task, and one that does not get its work done shows in health. */
final class SupervisorTest {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final LocalChecks checks = new LocalChecks(new NodeId(1));
    private long nanos;
    private boolean isLeader = true;
    private int steps;
    private Task.Work work = () -> {};
    private final Supervisor supervisor =
            new Supervisor(
                    Task.every(
                                    "schedules",
                                    INTERVAL,
                                    () -> {
                                        steps++;
                                        work.run();
                                    })
                            .onLeader(() -> isLeader),
                    () -> nanos);

    private long attemptAndWait() throws InterruptedException {
        Duration pause = supervisor.attempt();
        nanos += pause.toNanos();
        return pause.toSeconds();
    }

    private String health() {
        return supervisor
                .condition(checks)
                .map(each -> each.code() + " " + each.message())
                .orElse("");
    }

    @Test
    void failuresBackOffAndAreReportedAfterAMinuteUntilAStepSucceeds() throws Exception {
        work =
                () -> {
                    throw new NoClassDefFoundError("zstd\nsecond line");
                };
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            pauses.add(attemptAndWait());
        }
        assertThat(pauses).containsExactly(2L, 2L, 4L, 8L, 16L);
        assertThat(health()).isEmpty();

        var log = (Logger) LoggerFactory.getLogger(Supervisor.class);
        log.setLevel(Level.OFF); // the stack traces would take 90 MB
        try {
            for (int i = 0; i < 10_000; i++) {
                assertThat(attemptAndWait()).isEqualTo(30);
            }
        } finally {
            log.setLevel(null);
        }
        assertThat(health())
                .isEqualTo(
                        "TASK_FAILING node 1: the task 'schedules' keeps failing: java.lang.NoClassDefFoundError: zstd");

        work = () -> {};
        assertThat(attemptAndWait()).isEqualTo(2);
        assertThat(health()).isEmpty();
    }

    @Test
    void aFollowerRunsNoStepAndReportsNoEarlierFailure() throws Exception {
        work =
                () -> {
                    throw ControlException.outOfTouch("no leader", "wait");
                };
        for (int i = 0; i < 10; i++) {
            attemptAndWait();
        }
        assertThat(health()).endsWith("keeps failing: no leader");

        isLeader = false;
        assertThat(attemptAndWait()).isEqualTo(2);
        assertThat(steps).isEqualTo(10);
        assertThat(health()).isEmpty();
    }

    @Test
    void aLongStepIsStuckOnlyWhileItMakesNoProgress() throws Exception {
        List<String> seen = new ArrayList<>();
        work =
                () -> {
                    for (int minutes : new int[] {9, 9, 11}) {
                        Task.noteProgress();
                        nanos += Duration.ofMinutes(minutes).toNanos();
                        seen.add(health());
                    }
                };
        attemptAndWait();
        assertThat(seen)
                .containsExactly(
                        "",
                        "",
                        "TASK_STUCK node 1: the task 'schedules' has made no progress for over 10 min");
        assertThat(health()).isEmpty();
    }

    @Test
    void aFailureThatAnInterruptHasCausedEndsTheTask() {
        work =
                () -> {
                    Thread.currentThread().interrupt();
                    throw new CancellationException();
                };
        assertThatThrownBy(supervisor::attempt).isInstanceOf(InterruptedException.class);
    }
}
