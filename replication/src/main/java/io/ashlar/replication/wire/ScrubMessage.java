package io.ashlar.replication.wire;

import io.ashlar.chunkstore.Inspection;
import io.ashlar.codegen.Encoded;
import io.ashlar.codegen.Encoded.Max;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.ByteBuf;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Messages with which a primary compares its members' replicas. A reply carries the epoch and id of
 * its query, so that late replies and replies to an earlier term are ignored.
 */
public sealed interface ScrubMessage extends GroupMessage {
    int FIRST_TYPE = 0x0120;
    int LAST_TYPE = 0x0124;

    /** Maximum chunks per list. */
    int CHUNKS_MAX = 256;

    /** Maximum blocks per inspection. */
    int BLOCKS_MAX = Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES;

    long epoch();

    long scrubId();

    /** Requests the group's chunks after the given one, or from the start. */
    @Encoded(type = 0x0120, values = Codec.class)
    record ListChunks(PgId pg, long epoch, long scrubId, Optional<ChunkId> after)
            implements ScrubMessage, ListChunksCodec {}

    /** The member's next chunks, in order; fewer than {@link #CHUNKS_MAX} if there are no more. */
    @Encoded(type = 0x0121, values = Codec.class)
    record Chunks(PgId pg, long epoch, long scrubId, @Max(CHUNKS_MAX) List<ChunkId> chunks)
            implements ScrubMessage, ChunksCodec {}

    /**
     * Requests the member's {@link io.ashlar.chunkstore.BlockHashes} for a range, which the primary
     * keeps locked meanwhile.
     */
    @Encoded(type = 0x0124, values = Codec.class)
    record InspectHashes(PgId pg, long epoch, long scrubId, BlockRange range)
            implements ScrubMessage, InspectHashesCodec {

        static InspectHashes decode(ByteBuf in) {
            InspectHashes inspect = InspectHashesCodec.decode(in);
            if (inspect.range.count() > BLOCKS_MAX) {
                throw new WireFormatException("inspection of " + inspect.range);
            }
            return inspect;
        }
    }

    /** The member's hashes and corrupt blocks. */
    record Inspected(PgId pg, long epoch, long scrubId, Inspection inspection)
            implements ScrubMessage {
        static final int TYPE = 0x0123;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch).writeLong(scrubId).writeInt(inspection.count());
            for (int i = 0; i < inspection.count(); i++) {
                out.writeBoolean(inspection.damaged().get(i)).writeInt(inspection.checksums()[i]);
            }
        }

        static Inspected decode(ByteBuf in) {
            PgId pg = Codec.readPg(in);
            long epoch = Wire.readLong(in);
            long scrubId = Wire.readLong(in);
            int[] checksums = new int[Wire.readCount(in, BLOCKS_MAX, 5)];
            BitSet damaged = new BitSet();
            for (int i = 0; i < checksums.length; i++) {
                damaged.set(i, Wire.readBoolean(in));
                checksums[i] = Wire.readInt(in);
            }
            return new Inspected(pg, epoch, scrubId, new Inspection(checksums, damaged));
        }
    }

    static ScrubMessage decode(int type, ByteBuf in) {
        return switch (type) {
            case ListChunks.TYPE -> ListChunksCodec.decode(in);
            case Chunks.TYPE -> ChunksCodec.decode(in);
            case InspectHashes.TYPE -> InspectHashes.decode(in);
            case Inspected.TYPE -> Inspected.decode(in);
            default -> throw new WireFormatException("no group message of type " + type);
        };
    }
}
