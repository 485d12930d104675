package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.Keys;
import io.ashlar.chunkstore.rocks.db.Seal;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Bitmaps of the blocks that each layer of a chunk contains (docs/dev/protocol.md, "Layers"), so
 * that a reader finds the newest layer with a block without a lookup in each. There is one small
 * record per chunk and layer, updated in the same batch as the blocks. First layers need none,
 * since nothing is below them. A record has one bit per block, up to the last one present.
 */
public final class LayerBitmaps {
    /** The number of bitmaps that the write thread caches. */
    private static final int RECENT_MAX = 8_192;

    private static final String WHAT = "map of a layer's blocks";

    private record Place(PgId pg, ChunkId chunk) {}

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final ReadOptions readOptions;
    private final IndexBacklog backlog;

    /**
     * The write thread's cache, including the current batch's changes. Entries are evicted only
     * between batches.
     */
    private final LinkedHashMap<Place, BitSet> recent = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * The groups that the current batch drops, which RocksDB still has. Owned by the write thread.
     */
    private final Set<PgId> dropped = new HashSet<>();

    public LayerBitmaps(
            RocksDB db,
            ColumnFamilyHandle stateFamily,
            ReadOptions readOptions,
            IndexBacklog backlog) {
        this.db = db;
        this.family = stateFamily;
        this.readOptions = readOptions;
        this.backlog = backlog;
    }

    // ---- write thread

    /** Starts a batch. */
    public void begin() throws RocksDBException {
        dropped.clear();
        if (recent.size() > RECENT_MAX) {
            backlog.apply(); // RocksDB must have what is evicted
            while (recent.size() > RECENT_MAX / 8 * 7) {
                recent.pollFirstEntry();
            }
        }
    }

    /** Adds these blocks to the layer, and removes those that are absent. */
    public void put(Batch batch, PgId pg, BlockRange range, Blocks blocks) throws RocksDBException {
        if (range.chunk().isOfFirstLayer()) {
            return;
        }
        BitSet cover = cover(pg, range.chunk());
        boolean isChanged = false;
        for (int from = 0, to; from < range.count(); from = to) {
            boolean isAbsent = blocks.isAbsent(from);
            to = from + 1;
            while (to < range.count() && blocks.isAbsent(to) == isAbsent) {
                to++;
            }
            isChanged |= change(cover, range.first() + from, range.first() + to, !isAbsent);
        }
        if (isChanged) {
            store(batch, pg, range.chunk(), cover);
        }
    }

    /** Adds all blocks of a range to the layer, or removes them. */
    public void set(Batch batch, PgId pg, BlockRange range, boolean isThere)
            throws RocksDBException {
        if (range.chunk().isOfFirstLayer()) {
            return;
        }
        BitSet cover = cover(pg, range.chunk());
        if (change(cover, range.first(), range.end(), isThere)) {
            store(batch, pg, range.chunk(), cover);
        }
    }

    /** Sets or clears a range of bits, and returns whether any of them has changed. */
    private static boolean change(BitSet cover, int from, int to, boolean isThere) {
        int other = isThere ? cover.nextClearBit(from) : cover.nextSetBit(from);
        if (other < 0 || other >= to) {
            return false;
        }
        cover.set(other, to, isThere);
        return true;
    }

    /** Drops a group from the cache. Its records are deleted with its state. */
    public void drop(PgId pg) {
        recent.keySet().removeIf(place -> place.pg().equals(pg));
        dropped.add(pg);
    }

    /** Returns the cached bitmap itself, so that a write leaves no new objects in the cache. */
    private BitSet cover(PgId pg, ChunkId chunk) throws RocksDBException {
        Place place = new Place(pg, chunk);
        BitSet cover = recent.get(place);
        if (cover == null) {
            cover = load(pg, chunk);
            recent.put(place, cover);
        }
        return cover;
    }

    private BitSet load(PgId pg, ChunkId chunk) throws RocksDBException {
        if (dropped.contains(pg)) {
            return new BitSet();
        }
        byte[] key = Keys.cover(pg, chunk);
        byte[] value = db.get(family, readOptions, key);
        return value == null ? new BitSet() : BitSet.valueOf(Seal.open(WHAT, key, value));
    }

    private void store(Batch batch, PgId pg, ChunkId chunk, BitSet cover) {
        byte[] key = Keys.cover(pg, chunk);
        if (cover.isEmpty()) {
            batch.delete(family, key);
        } else {
            batch.put(family, key, Seal.close(key, cover.toByteArray()));
        }
    }

    // ---- any thread

    /**
     * Returns the bitmaps of a range of a chunk's layers, by layer.
     *
     * @throws WireFormatException if a record is corrupt
     */
    public NavigableMap<Long, BitSet> of(
            PgId pg, VolumeId volume, long index, long first, long last) throws RocksDBException {
        backlog.apply();
        NavigableMap<Long, BitSet> layerBitmaps = new TreeMap<>();
        byte[] end = Keys.cover(pg, new ChunkId(volume, last, index));
        // The bound is exclusive. Without it, the seek would scan the tombstones of later chunks.
        try (Slice bound = new Slice(java.util.Arrays.copyOf(end, end.length + 1));
                ReadOptions bounded = new ReadOptions(readOptions).setIterateUpperBound(bound);
                RocksIterator iterator = db.newIterator(family, bounded)) {
            iterator.seek(Keys.cover(pg, new ChunkId(volume, first, index)));
            while (iterator.isValid()) {
                byte[] key = iterator.key();
                layerBitmaps.put(
                        Keys.layerOfCover(key),
                        BitSet.valueOf(Seal.open(WHAT, key, iterator.value())));
                iterator.next();
            }
            iterator.status();
        }
        return layerBitmaps;
    }
}
