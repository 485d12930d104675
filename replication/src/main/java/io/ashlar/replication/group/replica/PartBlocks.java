package io.ashlar.replication.group.replica;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.wire.RequestMessage;

/** Converts between the byte ranges of owners' requests and device blocks. */
public final class PartBlocks {
    private PartBlocks() {}

    /** Returns the blocks that contain a byte range of a chunk. */
    public static BlockRange of(ChunkId chunk, int offset, int length) {
        int first = offset / Sizes.BLOCK_BYTES;
        return new BlockRange(chunk, first, RequestMessage.pieces(offset, length));
    }

    /**
     * Extracts the requested bytes. Whole blocks keep their checksums, which the read has verified.
     */
    public static PgReply reply(int offset, int length, BlockRange range, Blocks blocks) {
        int at = offset - range.first() * Sizes.BLOCK_BYTES;
        if (at == 0 && length == blocks.data().length()) {
            return new PgReply.Done(blocks.data(), blocks.checksums());
        }
        Payload data = blocks.data().slice(at, length);
        int[] checksums = new int[blocks.count()];
        int done = 0;
        for (int i = 0; i < checksums.length; i++) {
            int bytes =
                    Math.min(
                            Sizes.BLOCK_BYTES - (offset + done) % Sizes.BLOCK_BYTES, length - done);
            checksums[i] =
                    bytes == Sizes.BLOCK_BYTES ? blocks.checksums()[i] : data.crc32c(done, bytes);
            done += bytes;
        }
        return new PgReply.Done(data, checksums);
    }
}
