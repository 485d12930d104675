package io.ashlar.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.ashlar.common.Check;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Drops the log events of one thread, and of all threads that it starts. A library may start a
 * shared thread from a muted one, so all are unmuted by {@link #close}.
 */
public final class MutedThreads extends TurboFilter implements AutoCloseable {
    private final InheritableThreadLocal<Boolean> isMuted = new InheritableThreadLocal<>();
    private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();

    private MutedThreads() {}

    /** Mutes the calling thread. */
    public static MutedThreads begin() {
        MutedThreads filter = new MutedThreads();
        filter.isMuted.set(true);
        filter.start();
        filter.logging.addTurboFilter(filter);
        return filter;
    }

    @Override
    public FilterReply decide(
            Marker marker,
            Logger logger,
            Level level,
            String format,
            Object[] arguments,
            Throwable error) {
        // A violated invariant halts the whole process, so its reason must be in the log.
        return isMuted.get() == null || logger.getName().equals(Check.class.getName())
                ? FilterReply.NEUTRAL
                : FilterReply.DENY;
    }

    @Override
    public void close() {
        logging.getTurboFilterList().remove(this);
    }
}
