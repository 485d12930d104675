package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.Keys;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.common.PgId;
import io.ashlar.common.data.WireFormatException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.RocksDBException;

/**
 * The changes of the groups' logs and commit points since the last checkpoint, from device version
 * 5 on. They reach the journal as a batch's log data, which RocksDB ignores, and are kept in
 * memory. A checkpoint stores one {@link LogSegment} and one commit point for each changed group.
 *
 * <pre>
 * change     tag 1, group 8, and by tag:
 * append     1: an entry as in a segment
 * trim       2: through sequence 8
 * committed  3: sequence 8
 * drop       4
 * </pre>
 *
 * <p>No change depends on the state that it is applied to, so the journal may be replayed onto a
 * later checkpoint. Only the write thread may modify the logs; any thread may read.
 */
public final class JournaledLogs implements LogWriter {
    private static final byte APPEND_TAG = 1;
    private static final byte TRIM_TAG = 2;
    private static final byte COMMITTED_TAG = 3;
    private static final byte DROP_TAG = 4;

    /** More than a group adds to a checkpoint's batch besides its entries. */
    private static final int GROUP_BATCH_BYTES = 192;

    private static final class Changes {
        final LogSegment log = new LogSegment();
        boolean hasCommitted;
        long committed;

        /** Returns whether it is worth keeping, in which case it is empty now. */
        boolean clearIfWellUsed() {
            hasCommitted = false;
            return log.clearIfWellUsed();
        }
    }

    private final RocksStore store;
    private final GroupRecords records;

    /** Guarded by itself. Never held during I/O, so that a load does not delay commits. */
    private final Map<PgId, Changes> changed = new HashMap<>();

    /**
     * The newest changes of all groups, guarded by {@link #changed}. Sorting many at a time saves
     * each commit a cache miss per group.
     */
    private final ByteBuffer unsorted = ByteBuffer.allocate(64 << 10);

    /** Keeps changes from moving to RocksDB while a reader combines both. */
    private final ReentrantLock saving = new ReentrantLock();

    public JournaledLogs(RocksStore store, GroupRecords records) {
        this.store = store;
        this.records = records;
    }

    @Override
    public void append(Batch batch, PgId pg, LogEntry entry) {
        LogSegment.encode(begin(batch, APPEND_TAG, pg, LogSegment.bytesOf(entry)), entry);
    }

    @Override
    public void replaceLog(Batch batch, PgId pg, List<LogEntry> entries) {
        trimLog(batch, pg, Long.MAX_VALUE);
        for (LogEntry entry : entries) {
            append(batch, pg, entry);
        }
    }

    @Override
    public void trimLog(Batch batch, PgId pg, long throughSequence) {
        if (throughSequence > 0) {
            begin(batch, TRIM_TAG, pg, Long.BYTES).putLong(throughSequence);
        }
    }

    @Override
    public void putCommitted(Batch batch, PgId pg, long sequence) {
        begin(batch, COMMITTED_TAG, pg, Long.BYTES).putLong(sequence);
    }

    @Override
    public void drop(Batch batch, PgId pg) {
        begin(batch, DROP_TAG, pg, 0);
        records.drop(batch, pg);
    }

    private static ByteBuffer begin(Batch batch, byte tag, PgId pg, int bytes) {
        return Keys.putGroup(batch.logData(1 + Keys.GROUP_BYTES + bytes).put(tag), pg);
    }

    /** Applies the changes of a serialized batch during replay. */
    public void apply(byte[] batch) {
        synchronized (changed) {
            sortUnsorted();
            sort(Batch.logDataOf(batch));
        }
    }

    /** Applies the changes of a batch that this process has just written to the journal. */
    public void add(byte[] batch) {
        ByteBuffer in = Batch.logDataOf(batch);
        synchronized (changed) {
            if (in.remaining() > unsorted.remaining()) {
                sortUnsorted();
            }
            if (in.remaining() > unsorted.remaining()) {
                sort(in);
            } else {
                unsorted.put(in);
            }
        }
    }

    private void sortUnsorted() {
        sort(unsorted.flip());
        unsorted.clear();
    }

    private void sort(ByteBuffer in) {
        while (in.hasRemaining()) {
            byte tag = in.get();
            PgId pg = new PgId(in.getInt(), in.getInt());
            Changes changes = changed.computeIfAbsent(pg, _ -> new Changes());
            switch (tag) {
                case APPEND_TAG -> changes.log.add(in);
                case TRIM_TAG -> changes.log.trim(in.getLong());
                case COMMITTED_TAG -> {
                    changes.hasCommitted = true;
                    changes.committed = in.getLong();
                }
                case DROP_TAG -> changed.remove(pg);
                default -> throw new WireFormatException("log change with tag " + tag);
            }
        }
    }

    /**
     * Moves all changes to RocksDB's memtables. Their commits must be fsynced, and the backlog
     * applied.
     *
     * @param number the sequence number of the journal's next record
     */
    void save(long number) throws RocksDBException {
        saving.lock();
        try {
            Batch batch;
            synchronized (changed) {
                sortUnsorted();
                int bytes = 0;
                for (Changes changes : changed.values()) {
                    bytes += GROUP_BATCH_BYTES + changes.log.bytes();
                }
                batch = new Batch(bytes);
                changed.forEach((pg, changes) -> {
                    changes.log.addTo(batch, store.logFamily(), pg, number);
                    if (changes.hasCommitted) {
                        records.putCommitted(batch, pg, changes.committed);
                    }
                });
            }
            if (!batch.isEmpty()) {
                store.write(batch);
            }
            synchronized (changed) {
                // A busy group keeps its buffer, so that a steady load leaves no old garbage.
                changed.values().removeIf(changes -> !changes.clearIfWellUsed());
            }
        } finally {
            saving.unlock();
        }
    }

    /**
     * Returns a group's stored records with the later changes applied.
     *
     * @throws WireFormatException if a record is damaged or of another version
     */
    public GroupContents load(PgId pg) throws RocksDBException {
        saving.lock();
        try {
            GroupContents stored = records.load(pg);
            TreeSet<LogEntry> log = new TreeSet<>(GroupRecords.LOG_ORDER);
            log.addAll(stored.log());
            synchronized (changed) {
                sortUnsorted();
                Changes changes = changed.get(pg);
                if (changes == null) {
                    return stored;
                }
                changes.log.applyTo(log);
                long committed = changes.hasCommitted ? changes.committed : stored.committed();
                return new GroupContents(
                        List.copyOf(log), committed, stored.state(), stored.history());
            }
        } finally {
            saving.unlock();
        }
    }

    /** Returns the groups that have a log entry, a commit point or state. */
    public Set<PgId> groups() throws RocksDBException {
        saving.lock();
        try {
            Set<PgId> groups = records.groupsWithState();
            Set<PgId> others = new HashSet<>(records.groupsWithLog());
            synchronized (changed) {
                sortUnsorted();
                changed.forEach((pg, changes) -> (changes.hasCommitted ? groups : others).add(pg));
            }
            for (PgId pg : others) {
                if (!groups.contains(pg) && !load(pg).log().isEmpty()) {
                    groups.add(pg);
                }
            }
            return groups;
        } finally {
            saving.unlock();
        }
    }
}
