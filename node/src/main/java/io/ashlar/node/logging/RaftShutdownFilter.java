package io.ashlar.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.Marker;

/**
 * Drops the error that Ratis logs for a request that arrives during a graceful shutdown. The sender
 * retries, so nothing has failed.
 */
final class RaftShutdownFilter extends TurboFilter {
    private static final String NOT_READY =
            "org.apache.ratis.protocol.exceptions.ServerNotReadyException";

    @Override
    public FilterReply decide(
            Marker marker,
            Logger logger,
            Level level,
            String format,
            Object[] arguments,
            Throwable error) {
        // With a parameterized message, the exception is the last argument.
        Object cause =
                error == null && arguments != null && arguments.length > 0
                        ? arguments[arguments.length - 1]
                        : error;
        return cause instanceof Throwable thrown
                        && thrown.getClass().getName().equals(NOT_READY)
                        && logger.getName().startsWith("org.apache.ratis.")
                        && isClosing(String.valueOf(thrown.getMessage()))
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }

    private static boolean isClosing(String message) {
        return message.endsWith(" CLOSING") || message.endsWith(" CLOSED");
    }
}
