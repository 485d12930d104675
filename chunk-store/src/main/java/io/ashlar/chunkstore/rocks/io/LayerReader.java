package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.rocks.db.Failure;
import io.ashlar.chunkstore.rocks.index.IndexGate;
import io.ashlar.chunkstore.rocks.index.LayerBitmaps;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;

/** Reads through several layers. Used by the reader threads, each with its own scratch. */
public record LayerReader(
        ChunkReader chunks, LayerBitmaps layerBitmaps, IndexGate gate, Failure failure) {

    /**
     * Starts {@link io.ashlar.chunkstore.ChunkDevice#readLayers}; the callback is as for {@link
     * ChunkReader#read}. A block may be trimmed between the bitmap lookup and the read, in which
     * case both are repeated while no commit can be published.
     */
    public void read(
            ChunkReader.Scratch scratch,
            PgId pg,
            List<LayerSpan> layers,
            BlockRange range,
            Consumer<ReadResult> done) {
        new LayeredRead(scratch, pg, layers, range, done).attempt();
    }

    private final class LayeredRead {
        private final ChunkReader.Scratch scratch;
        private final PgId pg;
        private final List<LayerSpan> layers;
        private final BlockRange range;
        private final Consumer<ReadResult> done;
        private boolean isExclusive;

        LayeredRead(
                ChunkReader.Scratch scratch,
                PgId pg,
                List<LayerSpan> layers,
                BlockRange range,
                Consumer<ReadResult> done) {
            this.scratch = scratch;
            this.pg = pg;
            this.layers = layers;
            this.range = range;
            this.done = done;
        }

        void attempt() {
            List<BlockRange> parts = List.of();
            try {

                parts = find(pg, layers, range);
            } catch (RocksDBException | RuntimeException | Error e) {
                failure.set("reading " + range + " failed: " + e, e);
            }
            if (failure.isSet()) {
                done.accept(failure.readResult());
            } else {
                readParts(parts);
            }
        }

        private void readParts(List<BlockRange> parts) {
            ReadResult[] results = new ReadResult[parts.size()];
            int[] left = {parts.size()};
            if (parts.isEmpty()) {
                merge(parts, results);
            }
            for (int i = 0; i < parts.size(); i++) {
                int part = i;
                chunks.read(
                        scratch,
                        pg,
                        parts.get(part),
                        result -> {
                            results[part] = result;
                            if (--left[0] == 0) {
                                merge(parts, results);
                            }
                        });
            }
        }

        private void merge(List<BlockRange> parts, ReadResult[] results) {
            if (results.length == 1
                    && results[0] instanceof ReadResult.Ok(Blocks all)
                    && all.count() == range.count()
                    && !all.hasAbsent()) {
                done.accept(results[0]);
                return;
            }
            byte[] data = new byte[range.count() * Sizes.BLOCK_BYTES];
            int[] checksums = new int[range.count()];
            Arrays.fill(checksums, Crc32c.OF_ZERO_BLOCK);
            for (int i = 0; i < results.length; i++) {
                if (!(results[i] instanceof ReadResult.Ok(Blocks found))) {
                    done.accept(results[i]);
                    return;
                }
                if (found.hasAbsent()) {
                    onMissing();
                    return;
                }
                int at = parts.get(i).first() - range.first();
                found.data().copyTo(0, data, at * Sizes.BLOCK_BYTES, found.data().length());
                System.arraycopy(found.checksums(), 0, checksums, at, found.count());
            }
            done.accept(new ReadResult.Ok(new Blocks(Payload.of(data), checksums)));
        }

        /** The gate is held only for the index lookups; the pages are read afterwards. */
        private void onMissing() {
            if (isExclusive) {
                String reason = "blocks that a layer's bitmap lists are missing in " + range;
                failure.set(reason, new IllegalStateException(reason));
                done.accept(failure.readResult());
                return;
            }
            isExclusive = true;
            gate.lock();
            try {
                attempt();
            } finally {
                gate.unlock();
            }
        }
    }

    private List<BlockRange> find(PgId pg, List<LayerSpan> layers, BlockRange range)
            throws RocksDBException {
        Map<LayerSpan, NavigableMap<Long, BitSet>> above = new HashMap<>();
        for (LayerSpan span : layers) {
            above.put(
                    span,
                    layerBitmaps.of(
                            pg, span.volume(), range.chunk().index(), span.first(), span.last()));
        }
        return ChunkLayers.find(layers, range, above::get);
    }

    /** See {@link io.ashlar.chunkstore.ChunkDevice#layers}. */
    public ChunkLayers layers(PgId pg, VolumeId volume, long index) throws RocksDBException {
        ChunkId first = new ChunkId(volume, ChunkId.FIRST_LAYER, index);
        boolean hasFirst = chunks.hasAnyBlock(pg, first);
        return new ChunkLayers(
                hasFirst,
                layerBitmaps.of(pg, volume, index, ChunkId.FIRST_LAYER + 1, Long.MAX_VALUE));
    }
}
