package io.ashlar.volume.wire;

import io.ashlar.common.ProcessId;
import io.netty.buffer.ByteBuf;

/**
 * How new a command is in the numbering of one owner process, as its ingress knows it. It never
 * gets newer: whoever forwards a command sends the stamp that it came with.
 *
 * @param issuer whose ticks these are
 * @param tick the ticket: the newest tick that the ingress held when the command could not yet have
 *     arrived, 0 if none
 * @param provenTick the newest tick that the ingress held at the start of the last round trip that
 *     the host has completed on the command's connection, 0 if none
 * @param answersPings whether the owner can ask for another round trip. If not, it refuses the
 *     command instead, and the host's retry is one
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

    void encode(ByteBuf out) {
        VolumeMessages.writeProcess(out, issuer);
        out.writeLong(tick).writeLong(provenTick).writeBoolean(answersPings);
    }

    static Stamp decode(ByteBuf in) {
        return new Stamp(
                VolumeMessages.readProcess(in),
                io.ashlar.common.Wire.readLong(in),
                io.ashlar.common.Wire.readLong(in),
                io.ashlar.common.Wire.readBoolean(in));
    }
}
