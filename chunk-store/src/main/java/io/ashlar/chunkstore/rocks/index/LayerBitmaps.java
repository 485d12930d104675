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
 * Bitmaps of the blocks that each layer of a chunk contains (docs/protocol.md, "Layers"), so that a
 * reader finds the newest layer with a block without a lookup in each. There is one small record
 * per chunk and layer, updated in the same batch as the blocks. First layers need none, since
 * nothing is below them. A record has one bit per block, up to the last one present.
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
        BitSet changed = (BitSet) cover.clone();
        for (int i = 0; i < range.count(); i++) {
            changed.set(range.first() + i, !blocks.isAbsent(i));
        }
        change(batch, pg, range.chunk(), cover, changed);
    }

    /** Adds all blocks of a range to the layer, or removes them. */
    public void set(Batch batch, PgId pg, BlockRange range, boolean isThere)
            throws RocksDBException {
        if (range.chunk().isOfFirstLayer()) {
            return;
        }
        BitSet cover = cover(pg, range.chunk());
        BitSet changed = (BitSet) cover.clone();
        changed.set(range.first(), range.end(), isThere);
        change(batch, pg, range.chunk(), cover, changed);
    }

    /** Drops a group from the cache. Its records are deleted with its state. */
    public void drop(PgId pg) {
        recent.keySet().removeIf(place -> place.pg().equals(pg));
        dropped.add(pg);
    }

    private BitSet cover(PgId pg, ChunkId chunk) throws RocksDBException {
        BitSet known = recent.get(new Place(pg, chunk));
        if (known != null) {
            return known;
        }
        if (dropped.contains(pg)) {
            return new BitSet();
        }
        byte[] key = Keys.cover(pg, chunk);
        byte[] value = db.get(family, readOptions, key);
        return value == null ? new BitSet() : BitSet.valueOf(Seal.open(WHAT, key, value));
    }

    private void change(Batch batch, PgId pg, ChunkId chunk, BitSet former, BitSet changed)
            throws RocksDBException {
        recent.put(new Place(pg, chunk), changed);
        if (changed.equals(former)) {
            return;
        }
        byte[] key = Keys.cover(pg, chunk);
        if (changed.isEmpty()) {
            batch.delete(family, key);
        } else {
            batch.put(family, key, Seal.close(key, changed.toByteArray()));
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
