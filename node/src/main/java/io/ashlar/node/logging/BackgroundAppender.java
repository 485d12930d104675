package io.ashlar.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.ashlar.common.LogMarkers;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Marker;

/**
 * Writes log events on its own thread, so that a hung disk or a blocked console stalls no caller.
 * Unlike logback's {@code AsyncAppender}, it waits briefly for the last message before the process
 * halts, and it reports the events that it drops. Thread-safe.
 */
final class BackgroundAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final int EVENTS_MAX = 16_384;
    private static final long LAST_WAIT_MILLIS = 500;
    private static final long STOP_WAIT_MILLIS = 2_000;

    private final Appender<ILoggingEvent> target;
    private final ThreadPoolExecutor writer;
    private final AtomicLong dropped = new AtomicLong();

    BackgroundAppender(LoggerContext context, Appender<ILoggingEvent> target) {
        this.target = target;
        this.writer =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(EVENTS_MAX),
                        Thread.ofPlatform().daemon().name("log-writer").factory());
        setContext(context);
        start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        try {
            Future<?> written = writer.submit(() -> write(event));
            List<Marker> markers = event.getMarkerList();
            if (markers != null && markers.contains(LogMarkers.LAST_MESSAGE)) {
                written.get(LAST_WAIT_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException | ExecutionException _) {
            dropped.incrementAndGet();
        } catch (TimeoutException _) {
            // The process must not continue because its log is blocked.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(ILoggingEvent event) {
        target.doAppend(event);

        if (dropped.get() > 0 && writer.getQueue().isEmpty()) {
            target.doAppend(
                    new LoggingEvent(
                            BackgroundAppender.class.getName(),
                            ((LoggerContext) getContext()).getLogger(BackgroundAppender.class),
                            Level.WARN,
                            "{} log messages were dropped; check the disk of the log",
                            null,
                            new Object[] {dropped.getAndSet(0)}));
        }
    }

    @Override
    public void stop() {
        super.stop();
        writer.shutdown();
        try {
            if (writer.awaitTermination(STOP_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                target.stop();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
