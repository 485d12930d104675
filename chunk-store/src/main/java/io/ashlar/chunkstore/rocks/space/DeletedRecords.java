package io.ashlar.chunkstore.rocks.space;

import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.index.ChangeRecords;
import io.ashlar.chunkstore.rocks.index.GroupRecords;
import io.ashlar.chunkstore.rocks.index.IndexGate;
import io.ashlar.common.PgId;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Frees the space of deleted change records. Their column family gets few other writes, so RocksDB
 * would not compact it by itself. Owned by the thread of {@link SpaceReclaimer}, except {@link
 * #add}.
 */
final class DeletedRecords {
    /** A smaller record is not worth the flush that a compaction costs. */
    private static final long BYTES_MIN = 256 << 10;

    private final RocksStore store;
    private final GroupRecords records;
    private final IndexGate gate;
    private final Set<PgId> groups = new ConcurrentSkipListSet<>();

    /** An earlier process may have deleted any group's record. */
    private boolean isFirstTime = true;

    DeletedRecords(RocksStore store, GroupRecords records, IndexGate gate) {
        this.store = store;
        this.records = records;
        this.gate = gate;
    }

    /** Call it from any thread, once RocksDB has the deletion. */
    void add(PgId pg) {
        groups.add(pg);
    }

    /** Compacts the deleted records. After an exception, the next call continues. */
    void compact(CompactRangeOptions options) throws RocksDBException, IOException {
        if (isFirstTime) {
            groups.addAll(records.groupsWithState());
            isFirstTime = false;
        }
        for (PgId pg : groups) {
            groups.remove(pg);
            try {
                if (bytesOf(pg) >= BYTES_MIN) {
                    compact(pg, options);
                }
            } catch (RocksDBException e) {
                groups.add(pg);
                throw e;
            }
        }
    }

    private void compact(PgId pg, CompactRangeOptions options)
            throws RocksDBException, IOException {
        store.discountFromCompactions(bytesOf(pg) + groups.stream().mapToLong(this::bytesOf).sum());
        try {
            gate.whileFsynced(() ->
                    store.db()
                            .compactRange(
                                    store.stateFamily(),
                                    ChangeRecords.begin(pg),
                                    ChangeRecords.end(pg),
                                    options));
        } finally {
            store.discountFromCompactions(0);
        }
    }

    private long bytesOf(PgId pg) {
        try (Slice begin = new Slice(ChangeRecords.begin(pg));
                Slice end = new Slice(ChangeRecords.end(pg))) {
            return store.db()
                    .getApproximateSizes(
                            store.stateFamily(),
                            List.of(new Range(begin, end)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        }
    }
}
