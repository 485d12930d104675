package io.ashlar.node.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import io.ashlar.common.LogMarkers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BackgroundAppenderTest {
    private static final Duration LAST_WAIT = Duration.ofMillis(500);
    private static final Duration STOP_WAIT = Duration.ofSeconds(2);

    private final LoggerContext context = new LoggerContext();
    private final Logger log = context.getLogger("test");
    private final List<String> lines = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Void> disk = new CompletableFuture<>();
    private BackgroundAppender appender;

    @BeforeEach
    void start() {
        context.setMDCAdapter(new LogbackMDCAdapter());
        var target =
                new AppenderBase<ILoggingEvent>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        disk.join();
                        lines.add(event.getThreadName() + ": " + event.getFormattedMessage());
                    }
                };
        target.start();
        appender = new BackgroundAppender(context, target);
        log.addAppender(appender);
    }

    @AfterEach
    void stop() {
        disk.complete(null);
        appender.stop();
    }

    @Test
    void aHungDiskBlocksNoCallerAndTheLossIsReported() {
        for (int i = 0; i < 1 + BackgroundAppender.EVENTS_MAX + 7; i++) {
            log.error(i == 0 ? LogMarkers.LAST_MESSAGE : null, "event {}", i);
        }
        disk.complete(null);
        assertWritesOrTimesOut(appender::stop, 1 + BackgroundAppender.EVENTS_MAX + 1, STOP_WAIT);

        assertThat(lines.getFirst()).isEqualTo(Thread.currentThread().getName() + ": event 0");
        assertThat(lines.getLast()).contains("7 log messages were dropped");
    }

    @Test
    void noOtherErrorWaitsForTheDisk() {
        Thread caller = Thread.ofPlatform().start(() -> log.error("a disk has failed"));

        while (caller.isAlive()) {
            assertThat(caller.getState()).isNotEqualTo(Thread.State.TIMED_WAITING);
            Thread.onSpinWait();
        }
    }

    @Test
    void theLastMessageIsWrittenWithItsPredecessorsBeforeTheCallerContinues() {
        disk.completeOnTimeout(null, 20, TimeUnit.MILLISECONDS);
        log.info("first");
        assertWritesOrTimesOut(() -> log.error(LogMarkers.LAST_MESSAGE, "halting"), 2, LAST_WAIT);
        assertThat(lines.getLast()).endsWith("halting");
    }

    /** On a busy machine, the writer may take longer than the appender waits for it. */
    private void assertWritesOrTimesOut(Runnable call, int count, Duration timeout) {
        long startNanos = System.nanoTime();
        call.run();
        if (lines.size() < count) {
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                    .as("the wait for lines that are still missing")
                    .isGreaterThanOrEqualTo(timeout);
            Awaitility.await().forever().until(() -> lines.size() >= count);
        }
        assertThat(lines).hasSize(count);
    }
}
