package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.db.Seal;
import io.ashlar.common.PgId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

/**
 * Counts the stored blocks of each pool. Thread-safe.
 *
 * <p>The counts are stored in two places: with the page map at each checkpoint and clean stop, and
 * in the index batch of each commit that changes them, so that journal replay restores them. Both
 * use one encoding: pairs of pool 4 and count 8, where the pool -1 carries a revision that rises
 * with each change. Startup uses the higher revision.
 *
 * <p>A pool's count includes the blocks of zeros that hide older layers. Those take no space, and
 * have a second count under the pool {@code -2 - id}, which lacks those written before format
 * version 5, so a pool's size may be too high until they are gone.
 */
public final class PoolSizes {
    private static final int ENTRY_BYTES = Integer.BYTES + Long.BYTES;
    private static final int REVISION = -1;
    private static final byte[] KEY = "pool-sizes".getBytes(StandardCharsets.US_ASCII);

    private final Map<Integer, Long> blocks = new HashMap<>();
    private long revision;
    private long revisionInIndex;

    /**
     * Counts blocks whose places change.
     *
     * @param count the blocks that enter the index, or leave it if negative
     * @param zeros likewise, the blocks of zeros
     */
    public void onChange(PgId pg, int count, int zeros) {
        if (count != 0 || zeros != 0) {
            synchronized (this) {
                add(pg, count);
                addZeros(pg, zeros);
                // The revision rises by one for each block, and those calls count only one.
                revision += Math.max(0, Math.abs(count) - 1) + Math.max(0, Math.abs(zeros) - 1);
            }
        }
    }

    /** Counts the blocks of a unit that was not counted before. */
    public void add(PgId pg, Unit unit) {
        add(pg, Unit.BLOCKS - unit.count(Unit.ABSENT));
        addZeros(pg, unit.count(Unit.ZEROS));
    }

    /**
     * @param count the part of an {@link #add} that is blocks of zeros
     */
    synchronized void addZeros(PgId pg, long count) {
        if (count != 0) {
            blocks.compute(
                    zerosOf(pg.pool()),
                    (_, known) -> {
                        long sum = count + (known == null ? 0 : known);
                        return sum > 0 ? sum : null;
                    });
            revision++;
        }
    }

    private static int zerosOf(int pool) {
        return -2 - pool;
    }

    synchronized void add(PgId pg, long count) {
        if (count != 0) {
            blocks.merge(pg.pool(), count, (a, b) -> a + b == 0 ? null : a + b);
            revision++;
        }
    }

    /** The pool's blocks that take space. */
    public synchronized long of(int pool) {
        return Math.max(0, blocks.getOrDefault(pool, 0L) - blocks.getOrDefault(zerosOf(pool), 0L));
    }

    public synchronized byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate((1 + blocks.size()) * ENTRY_BYTES);
        out.putInt(REVISION).putLong(revision);
        blocks.forEach((pool, count) -> out.putInt(pool).putLong(count));
        return out.array();
    }

    /** Adds the counts to a commit's batch, if they have changed since the last one. */
    public synchronized void addTo(Batch batch, ColumnFamilyHandle family) throws RocksDBException {
        if (revision != revisionInIndex) {
            batch.put(family, KEY, Seal.close(KEY, encode()));
            revisionInIndex = revision;
        }
    }

    /**
     * Restores the newer of the page map's counts and the index's. Called at startup, after replay.
     */
    public synchronized void restore(byte[] ofPageMap, RocksStore store) throws RocksDBException {
        Map<Integer, Long> noted = decode(ofPageMap);
        Map<Integer, Long> indexed = read(store);
        revisionInIndex = indexed.getOrDefault(REVISION, 0L);
        blocks.putAll(revisionInIndex > noted.getOrDefault(REVISION, 0L) ? indexed : noted);
        Long restored = blocks.remove(REVISION);
        revision = restored == null ? 0 : restored;
    }

    /**
     * Marks the current counts as the newest. Called at startup, after replay, if the blocks are
     * recounted.
     */
    public synchronized void supersede(RocksStore store) throws RocksDBException {
        revisionInIndex = read(store).getOrDefault(REVISION, 0L);
        revision = revisionInIndex + 1;
    }

    private static Map<Integer, Long> read(RocksStore store) throws RocksDBException {
        byte[] value = store.db().get(store.defaultFamily(), store.readOptions(), KEY);
        return value == null ? Map.of() : decode(Seal.open("pool sizes", KEY, value));
    }

    private static Map<Integer, Long> decode(byte[] encoded) {
        Map<Integer, Long> entries = new HashMap<>();
        ByteBuffer in = ByteBuffer.wrap(encoded);
        while (in.remaining() >= ENTRY_BYTES) {
            entries.put(in.getInt(), in.getLong());
        }
        return entries;
    }
}
