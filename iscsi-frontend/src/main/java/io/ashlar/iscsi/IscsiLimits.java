package io.ashlar.iscsi;

import io.ashlar.common.Check;

/**
 * The limits of an iSCSI target. A source is an IPv4 address or an IPv6 /64 subnet.
 *
 * @param connectionsMax open connections per node; one source may have three quarters of them
 * @param halfOpenMax connections in the login phase
 * @param halfOpenPerSourceMax connections in the login phase per source
 * @param commandWindow outstanding commands per session; a power of two
 * @param inFlightBytesMax in-flight command data per connection; further commands wait
 * @param nodeInFlightBytesMax command data and unsent responses over all sessions; further commands
 *     wait
 * @param loginSeconds the timeout for a login, and for its first request to arrive
 * @param idleSeconds the idle time after which an initiator is pinged
 * @param answerSeconds the timeout for its reply, after which the session is closed
 */
public record IscsiLimits(
        int connectionsMax,
        int halfOpenMax,
        int halfOpenPerSourceMax,
        int commandWindow,
        long inFlightBytesMax,
        long nodeInFlightBytesMax,
        int loginSeconds,
        int idleSeconds,
        int answerSeconds) {
    /** The defaults. */
    public static final IscsiLimits DEFAULT =
            new IscsiLimits(1024, 128, 64, 256, 16 * 1024 * 1024, 512 * 1024 * 1024, 10, 10, 10);

    public IscsiLimits {
        Check.argument(
                commandWindow >= 1 && commandWindow <= 1024 && Integer.bitCount(commandWindow) == 1,
                "command window %s is not a power of two in 1..1024",
                commandWindow);
        Check.argument(
                connectionsMax > 0 && halfOpenMax > 0 && halfOpenPerSourceMax > 0,
                "at least one connection must be allowed");
        Check.argument(
                inFlightBytesMax > 0 && nodeInFlightBytesMax >= inFlightBytesMax,
                "a node's in-flight bytes are at least those of a connection");
        Check.argument(
                loginSeconds > 0 && idleSeconds > 0 && answerSeconds > 0,
                "times are at least one second");
    }
}
