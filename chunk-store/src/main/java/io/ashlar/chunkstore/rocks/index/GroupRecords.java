package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.Keys;
import io.ashlar.chunkstore.rocks.db.Seal;
import io.ashlar.common.PgId;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Stores the groups' logs and state in RocksDB. Only the write thread may modify them; any thread
 * may read. Every value ends with a CRC-32C of its key and the preceding bytes:
 *
 * <pre>
 * entry      version 1 = 1, kind 1, volume 8, layer 8, chunk index 8, first block 4, blocks 4, CRC 4
 * marked     version 1 = 2, as an entry's up to its CRC, marks 1, that many marks of 48, CRC 4
 * state      version 1 = 1, as many bytes as there are, CRC 4
 * layout     as a state
 * history    as a state
 * committed  version 1 = 1, sequence 8, CRC 4
 * </pre>
 *
 * <p>From device version 5 on, entries are stored in {@link LogSegment}s, and {@link JournaledLogs}
 * has the changes since the last checkpoint.
 */
public final class GroupRecords implements LogWriter {
    static final Comparator<LogEntry> LOG_ORDER =
            Comparator.comparingLong(LogEntry::epoch).thenComparingLong(LogEntry::sequence);

    private static final byte MARKED_VERSION = 2;
    private static final byte STATE_FIELD = 1;
    private static final byte COMMITTED_FIELD = 2;
    private static final byte LAYOUT_FIELD = 4;
    static final byte HISTORY_FIELD = 5;
    private static final int ENTRY_BYTES = 1 + 1 + 3 * 8 + 2 * 4 + Seal.CRC_BYTES;

    private final RocksDB db;
    private final ColumnFamilyHandle logFamily;
    private final ColumnFamilyHandle stateFamily;
    private final ReadOptions readOptions;
    private final ChangeRecords changes;

    private final ByteBuffer entry =
            ByteBuffer.allocate(
                    Keys.ENTRY_BYTES + ENTRY_BYTES + 1 + LogEntry.MARKS_MAX * CompareMark.BYTES);

    /**
     * How far this process has truncated each log, which is where the next range tombstone starts.
     * If all started at the beginning of the log, RocksDB would have to fragment n overlapping
     * tombstones, with up to n sequence numbers each.
     */
    private final Map<PgId, Long> trimmedThrough = new HashMap<>();

    public GroupRecords(
            RocksDB db,
            ColumnFamilyHandle logFamily,
            ColumnFamilyHandle stateFamily,
            ReadOptions readOptions) {
        this.db = db;
        this.logFamily = logFamily;
        this.stateFamily = stateFamily;
        this.readOptions = readOptions;
        this.changes = new ChangeRecords(db, stateFamily, readOptions);
    }

    public ChangeRecords changes() {
        return changes;
    }

    @Override
    public void append(Batch batch, PgId pg, LogEntry added) {
        if (added.sequence() <= trimmedThrough.getOrDefault(pg, 0L)) {
            trimmedThrough.put(pg, added.sequence() - 1);
        }
        entry.clear();
        Keys.putGroup(entry, pg).putLong(added.sequence()).putLong(added.epoch());
        boolean isMarked = !added.marks().isEmpty();
        LogSegment.putOperation(entry.put(isMarked ? MARKED_VERSION : Seal.VERSION), added);
        if (isMarked) {
            LogSegment.putMarks(entry, added);
        }
        entry.putInt(Crc32c.of(entry.duplicate().flip()));
        ByteBuffer key = entry.slice(0, Keys.ENTRY_BYTES);
        int valueBytes = entry.position() - Keys.ENTRY_BYTES;
        batch.put(logFamily, key, entry.slice(Keys.ENTRY_BYTES, valueBytes));
    }

    @Override
    public void replaceLog(Batch batch, PgId pg, List<LogEntry> entries) {
        batch.deleteRange(logFamily, Keys.group(pg), Keys.afterGroup(pg));
        trimmedThrough.remove(pg);
        for (LogEntry added : entries) {
            append(batch, pg, added);
        }
    }

    @Override
    public void trimLog(Batch batch, PgId pg, long throughSequence) {
        long from = trimmedThrough.getOrDefault(pg, 0L);
        if (throughSequence > from) {
            byte[] first = from == 0 ? Keys.group(pg) : Keys.afterEntries(pg, from);
            batch.deleteRange(logFamily, first, Keys.afterEntries(pg, throughSequence));
            trimmedThrough.put(pg, throughSequence);
        }
    }

    public void putState(Batch batch, PgId pg, Payload state) {
        putSealed(batch, Keys.state(pg, STATE_FIELD), state.toByteArray());
    }

    public void putLayout(Batch batch, PgId pg, Payload layout) {
        putSealed(batch, Keys.state(pg, LAYOUT_FIELD), layout.toByteArray());
    }

    public void putHistory(Batch batch, PgId pg, Payload history) {
        putSealed(batch, Keys.state(pg, HISTORY_FIELD), history.toByteArray());
    }

    @Override
    public void putCommitted(Batch batch, PgId pg, long sequence) {
        byte[] contents = ByteBuffer.allocate(Long.BYTES).putLong(sequence).array();
        putSealed(batch, Keys.state(pg, COMMITTED_FIELD), contents);
    }

    private void putSealed(Batch batch, byte[] key, byte[] contents) {
        batch.put(stateFamily, key, Seal.close(key, contents));
    }

    @Override
    public void drop(Batch batch, PgId pg) {
        trimmedThrough.remove(pg);
        batch.deleteRange(logFamily, Keys.group(pg), Keys.afterGroup(pg));
        batch.deleteRange(stateFamily, Keys.group(pg), Keys.afterGroup(pg));
    }

    Set<PgId> groupsWithLog() throws RocksDBException {
        return groups(logFamily);
    }

    public Set<PgId> groupsWithState() throws RocksDBException {
        return groups(stateFamily);
    }

    private Set<PgId> groups(ColumnFamilyHandle family) throws RocksDBException {
        Set<PgId> groups = new HashSet<>();
        try (RocksIterator iterator = db.newIterator(family, readOptions)) {
            iterator.seekToFirst();
            while (iterator.isValid()) {
                PgId pg = Keys.groupOf(iterator.key());
                groups.add(pg);
                iterator.seek(Keys.afterGroup(pg));
            }
            iterator.status();
        }
        return groups;
    }

    /** Returns the layout of each group that has one. */
    public Map<PgId, Payload> layouts() throws RocksDBException {
        Map<PgId, Payload> layouts = new HashMap<>();
        for (PgId pg : groupsWithState()) {
            byte[] layout = opened(Keys.state(pg, LAYOUT_FIELD));
            if (layout.length > 0) {
                layouts.put(pg, Payload.of(layout));
            }
        }
        return layouts;
    }

    /**
     * @throws WireFormatException if a record is damaged or of another version
     */
    GroupContents load(PgId pg) throws RocksDBException {
        TreeSet<LogEntry> log = new TreeSet<>(LOG_ORDER);
        List<Map.Entry<Long, LogSegment>> segments = new ArrayList<>();
        byte[] group = Keys.group(pg);
        try (RocksIterator iterator = db.newIterator(logFamily, readOptions)) {
            for (iterator.seek(group); iterator.isValid(); iterator.next()) {
                byte[] key = iterator.key();
                if (!Keys.isOfGroup(key, group)) {
                    break;
                }
                if (LogSegment.isKey(key)) {
                    segments.add(
                            Map.entry(
                                    LogSegment.numberOf(key),
                                    LogSegment.of(key, iterator.value())));
                } else {
                    log.add(decodeEntry(key, iterator.value()));
                }
            }
            iterator.status();
        }
        segments.sort(Map.Entry.comparingByKey());
        segments.forEach(segment -> segment.getValue().applyTo(log));
        byte[] committed = opened(Keys.state(pg, COMMITTED_FIELD));
        byte[] state = opened(Keys.state(pg, STATE_FIELD));
        if (committed.length != 0 && committed.length != Long.BYTES) {
            throw new WireFormatException("committed point of " + committed.length + " bytes");
        }
        return new GroupContents(
                List.copyOf(log),
                committed.length == 0 ? 0 : ByteBuffer.wrap(committed).getLong(),
                Payload.of(state),
                Payload.of(opened(Keys.state(pg, HISTORY_FIELD))));
    }

    private static LogEntry decodeEntry(byte[] key, byte[] value) {
        if (key.length != Keys.ENTRY_BYTES || value.length < ENTRY_BYTES) {
            throw new WireFormatException(
                    "log record of " + key.length + " and " + value.length + " bytes");
        }
        Seal.check("log entry", key, value, MARKED_VERSION);
        ByteBuffer order = ByteBuffer.wrap(key, Keys.GROUP_BYTES, 2 * Long.BYTES);
        ByteBuffer in = ByteBuffer.wrap(value, 1, value.length - 1);
        LogEntry entry =
                LogSegment.decode(in, order.getLong(), order.getLong(), value[0] == MARKED_VERSION);
        if (in.remaining() != Seal.CRC_BYTES) {
            throw new WireFormatException(
                    "log record of "
                            + value.length
                            + " bytes with "
                            + entry.marks().size()
                            + " marks");
        }
        return entry;
    }

    /** Reads a value written by {@link #putSealed}, or returns an empty array. */
    private byte[] opened(byte[] key) throws RocksDBException {
        byte[] value = db.get(stateFamily, readOptions, key);
        return value == null ? new byte[0] : Seal.open("state record", key, value);
    }
}
