package io.ashlar.volume.wire;

import io.ashlar.common.ProcessId;

/**
 * An upper bound on a command's age, in the ticks of one owner process. It is never refreshed: a
 * forwarded command keeps its original stamp.
 *
 * @param issuer the process that issued the ticks
 * @param tick the ticket: the newest tick that the ingress held before the command can have
 *     arrived, or 0
 * @param provenTick the newest tick that the ingress held at the start of the last round trip that
 *     the host completed on the command's connection, or 0
 * @param answersPings whether the owner can request another round trip. If not, it rejects the
 *     command, and the host's retry serves as one
 */
public record Stamp(ProcessId issuer, long tick, long provenTick, boolean answersPings) {
    /**
     * The tick that must be newer than the start of the owner, a reset and, without pings, what the
     * host did on other paths. The ticket only shows when a command arrived: without pings, one
     * that was delayed in the network is recognized by its connection's last round trip.
     */
    public long orderTick() {
        return answersPings ? tick : Math.min(tick, provenTick);
    }
}
