package io.ashlar.iscsi.session;

/**
 * Bounds of one session.
 *
 * @param commandWindow commands in progress, {@code 1..1024}
 * @param immediateCommandsMax immediate commands in progress, beyond the window
 * @param inFlightBytesMax data of commands in progress of one connection; further ones wait
 * @param loginSeconds how long a login may take
 * @param idleSeconds idle time after which the initiator is pinged
 * @param answerSeconds timeout of that ping
 */
public record SessionLimits(
        int commandWindow,
        int immediateCommandsMax,
        long inFlightBytesMax,
        int loginSeconds,
        int idleSeconds,
        int answerSeconds) {}
