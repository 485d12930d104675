package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Crc32c;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.Payload;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Reads what several layers show together. Safe for use by any reader thread, each with a scratch
 * of its own.
 */
final class LayerReader {
    private static final int ATTEMPTS_MAX = 8;

    private final ChunkReader chunks;
    private final Covers covers;

    LayerReader(ChunkReader chunks, Covers covers) {
        this.chunks = chunks;
        this.covers = covers;
    }

    /**
     * See {@link io.ashlar.chunkstore.ChunkDevice#readLayers}. What a map names may be trimmed
     * before it is read; then the map does not name it any more.
     *
     * @throws IllegalStateException if blocks are missing that their maps go on naming
     */
    ReadResult read(ChunkReader.Scratch scratch, PgId pg, List<LayerSpan> layers, BlockRange range)
            throws RocksDBException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            ReadResult result = readOnce(scratch, pg, layers, range);
            if (result != null) {
                return result;
            }
        }
        throw new IllegalStateException(range + " lacks blocks that its layers' maps name");
    }

    /** Null if something was trimmed meanwhile. */
    private @Nullable ReadResult readOnce(
            ChunkReader.Scratch scratch, PgId pg, List<LayerSpan> layers, BlockRange range)
            throws RocksDBException {
        byte[] data = new byte[range.count() * Sizes.BLOCK_BYTES];
        int[] checksums = new int[range.count()];
        Arrays.fill(checksums, Crc32c.OF_ZERO_BLOCK);
        for (BlockRange part : find(pg, layers, range)) {
            ReadResult result = chunks.read(scratch, pg, part);
            if (!(result instanceof ReadResult.Ok(Blocks found))) {
                return result;
            }
            if (found.hasAbsent()) {
                return null;
            }
            int at = part.first() - range.first();
            found.data().copyTo(0, data, at * Sizes.BLOCK_BYTES, found.data().length());
            System.arraycopy(found.checksums(), 0, checksums, at, part.count());
        }
        return new ReadResult.Ok(new Blocks(Payload.of(data), checksums));
    }

    private List<BlockRange> find(PgId pg, List<LayerSpan> layers, BlockRange range)
            throws RocksDBException {
        Map<LayerSpan, NavigableMap<Long, BitSet>> above = new HashMap<>();
        for (LayerSpan span : layers) {
            above.put(
                    span,
                    covers.of(pg, span.volume(), range.chunk().index(), span.first(), span.last()));
        }
        return ChunkLayers.find(layers, range, above::get);
    }

    /** See {@link io.ashlar.chunkstore.ChunkDevice#layers}. */
    ChunkLayers layers(PgId pg, VolumeId volume, long index) throws RocksDBException {
        ChunkId first = new ChunkId(volume, ChunkId.FIRST_LAYER, index);
        boolean hasFirst = chunks.hasAnyBlock(pg, first);
        return new ChunkLayers(
                hasFirst, covers.of(pg, volume, index, ChunkId.FIRST_LAYER + 1, Long.MAX_VALUE));
    }
}
