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
 * has caught up (docs/dev/protocol.md, "Learners").
 *
 * @param dirty ranges that may be out of date, whatever the progress says
 * @param progress what the replica lacks of its log; null if any block may be out of date
 */
public record LearnState(List<BlockRange> dirty, @Nullable CatchUpProgress progress) {
    /** That of a replica whose log says nothing about its data. */
    public static final LearnState INCOMPLETE = new LearnState(List.of(), null);

    private static final int VERSION = 1;
    private static final int PROGRESS_VERSION = 2;

    /**
     * Stored format: version 1, presence flag 1, unused 9, dirty ranges, and in version 2 the
     * progress. Old records of version 1 may limit what is missing; they count as {@link
     * #INCOMPLETE} all the same.
     */
    public static Payload encode(@Nullable LearnState state) {
        ByteBuf out = Unpooled.buffer();
        CatchUpProgress progress = state == null ? null : state.progress;
        out.writeByte(progress == null ? VERSION : PROGRESS_VERSION).writeBoolean(state != null);
        if (state != null) {
            out.writeLong(0).writeBoolean(true);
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
        if (version == VERSION) {
            return INCOMPLETE;
        }
        Wire.readLong(in);
        Wire.readBoolean(in);
        return new LearnState(Codec.readRanges(in), CatchUpProgress.read(in));
    }
}
