package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.common.PgId;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/**
 * Gives back the pages of groups that were dropped. The index forgets a group at once; which pages
 * it named is read afterwards, from the index as it was before. Should the process end meanwhile,
 * nothing is left to do: at the next start whatever the index does not name is free.
 */
final class DroppedGroups {
    /** Pages are given back in parts of about so many. */
    private static final int PART = 4096;

    private record Dropped(PgId pg, Snapshot former) {}

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final ReadOptions readOptions;
    private final PayloadStore payloads;
    private final PoolSizes sizes;
    private final Queue<Dropped> waiting = new ArrayDeque<>();
    private boolean isClosed;

    /** Groups whose pages have not all been given back. */
    private int left;

    DroppedGroups(
            RocksDB db,
            ColumnFamilyHandle family,
            ReadOptions readOptions,
            PayloadStore payloads,
            PoolSizes sizes) {
        this.db = db;
        this.family = family;
        this.readOptions = readOptions;
        this.payloads = payloads;
        this.sizes = sizes;
    }

    /**
     * A group was dropped, on stable storage.
     *
     * @param former the index just before; given away
     */
    synchronized void add(PgId pg, Snapshot former) {
        waiting.add(new Dropped(pg, former));
        left++;
    }

    private synchronized @Nullable Dropped next() {
        return isClosed ? null : waiting.poll();
    }

    private synchronized void onSwept() {
        left -= isClosed ? 0 : 1; // it may have been broken off
    }

    /** Whether all pages have been given back. */
    synchronized boolean isSwept() {
        return left == 0;
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    /** Gives back the pages of all that were dropped until now. */
    void sweep() throws RocksDBException {
        for (Dropped next = next(); next != null; next = next()) {
            try {
                sweep(next);
            } finally {
                db.releaseSnapshot(next.former);
            }
        }
    }

    private void sweep(Dropped dropped) throws RocksDBException {
        byte[] group = Keys.group(dropped.pg);
        int[] runs = new int[2 * PART];
        int size = 0;
        long blocks = 0;
        try (ReadOptions then =
                        new ReadOptions(readOptions)
                                .setSnapshot(dropped.former)
                                .setFillCache(false);
                RocksIterator units = db.newIterator(family, then)) {
            for (units.seek(group); units.isValid() && !isClosed(); units.next()) {
                byte[] key = units.key();
                if (!Keys.isOfGroup(key, group)) {
                    break;
                }
                Unit unit = BlockIndex.unit(key, units.value());
                if (size + 2 * Unit.BLOCKS > runs.length) {
                    payloads.free(Arrays.copyOf(runs, size));
                    size = 0;
                }
                for (int block = 0; block < Unit.BLOCKS; block++) {
                    int place = unit.place(block);
                    blocks += place == Unit.ABSENT ? 0 : 1;
                    if (Unit.isPage(place)) {
                        runs[size++] = place;
                        runs[size++] = 1;
                    }
                }
            }
            units.status();
        }
        payloads.free(Arrays.copyOf(runs, size));
        sizes.add(dropped.pg, -blocks);
        onSwept();
    }

    synchronized void close() {
        isClosed = true;
        for (Dropped each = waiting.poll(); each != null; each = waiting.poll()) {
            db.releaseSnapshot(each.former);
        }
    }
}
