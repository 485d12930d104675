package io.ashlar.volume.wire;

import io.ashlar.common.data.Wire;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;

/**
 * The sending process's newest ticket as owner (docs/protocol.md, "Tickets"), which is also its
 * heartbeat.
 *
 * @param tick starts at 1, and increases at least about once a second
 */
public record Ticket(long tick) implements PeerMessage {
    public static final int TYPE = 0x0500;

    @Override
    public int type() {
        return TYPE;
    }

    @Override
    public void encode(ByteBuf out) {
        out.writeByte(VolumeMessages.CURRENT).writeLong(tick);
    }

    static Ticket decode(ByteBuf in) {
        return new Ticket(Wire.readLong(in));
    }
}
