package io.ashlar.replication.group.replica;

import io.ashlar.common.BlockRange;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.wire.Codec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/**
 * The persistent record of what a learner may be missing. It stays on the device until the learner
 * has caught up (docs/protocol.md, "Learners").
 *
 * @param trusted the learner's log matches the group's only up to this sequence number
 * @param allDirty whether any block may be out of date
 * @param dirty otherwise, the ranges that may be out of date
 */
public record LearnState(long trusted, boolean allDirty, List<BlockRange> dirty) {
    private static final int VERSION = 1;

    /** Stored format: version, presence flag, state. */
    public static Payload encode(@org.jspecify.annotations.Nullable LearnState state) {
        ByteBuf out = Unpooled.buffer();
        out.writeByte(VERSION).writeBoolean(state != null);
        if (state != null) {
            out.writeLong(state.trusted).writeBoolean(state.allDirty);
            Codec.writeRanges(out, state.dirty);
        }
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes);
        return Payload.of(bytes);
    }

    public static @org.jspecify.annotations.Nullable LearnState decode(Payload payload) {
        if (payload.length() == 0) {
            return null;
        }
        ByteBuf in = Unpooled.wrappedBuffer(payload.array(), payload.offset(), payload.length());
        int version = Wire.readByte(in);
        if (version != VERSION) {
            throw new WireFormatException(
                    "placement group state of version "
                            + version
                            + ", this node supports "
                            + VERSION
                            + ": it was written by a newer Ashlar, upgrade this node");
        }
        if (!Wire.readBoolean(in)) {
            return null;
        }
        return new LearnState(Wire.readLong(in), Wire.readBoolean(in), Codec.readRanges(in));
    }
}
