package io.ashlar.replication.group.replica;

import io.ashlar.common.BlockRange;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.wire.CatchUpProgress;
import io.ashlar.replication.wire.Codec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The persistent record of what a learner may be missing. It stays on the device until the learner
 * has caught up (docs/protocol.md, "Learners").
 *
 * @param trusted the learner's log matches the group's only up to this sequence number
 * @param allDirty whether any block may be out of date
 * @param dirty otherwise, the ranges that may be out of date
 * @param progress from format version 5 on. It and {@code dirty} then say what the replica lacks of
 *     its log. For a catch-up of an older version, any block may be out of date
 */
public record LearnState(
        long trusted,
        boolean allDirty,
        List<BlockRange> dirty,
        @Nullable CatchUpProgress progress) {
    private static final int VERSION = 1;
    private static final int PROGRESS_VERSION = 2;

    public LearnState(long trusted, boolean allDirty, List<BlockRange> dirty) {
        this(trusted, allDirty, dirty, null);
    }

    public LearnState(List<BlockRange> dirty, CatchUpProgress progress) {
        this(0, true, dirty, progress);
    }

    /** Stored format: version, presence flag, state, and in version 2 the progress. */
    public static Payload encode(@Nullable LearnState state) {
        ByteBuf out = Unpooled.buffer();
        CatchUpProgress progress = state == null ? null : state.progress;
        out.writeByte(progress == null ? VERSION : PROGRESS_VERSION).writeBoolean(state != null);
        if (state != null) {
            out.writeLong(state.trusted).writeBoolean(state.allDirty);
            Codec.writeRanges(out, state.dirty);
        }
        if (progress != null) {
            progress.write(out);
        }
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes);
        return Payload.of(bytes);
    }

    public static @Nullable LearnState decode(Payload payload) {
        if (payload.length() == 0) {
            return null;
        }
        ByteBuf in = Unpooled.wrappedBuffer(payload.array(), payload.offset(), payload.length());
        int version = Wire.readByte(in);
        if (version != VERSION && version != PROGRESS_VERSION) {
            throw new WireFormatException(
                    "placement group state of version "
                            + version
                            + ", this node supports "
                            + PROGRESS_VERSION
                            + ": it was written by a newer Ashlar, upgrade this node");
        }
        if (!Wire.readBoolean(in)) {
            return null;
        }
        return new LearnState(
                Wire.readLong(in),
                Wire.readBoolean(in),
                Codec.readRanges(in),
                version == VERSION ? null : CatchUpProgress.read(in));
    }
}
