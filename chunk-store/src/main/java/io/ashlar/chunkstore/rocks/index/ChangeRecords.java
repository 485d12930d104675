package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.Keys;
import io.ashlar.chunkstore.rocks.db.Seal;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Stores the groups' change records in RocksDB, with one key for each range. Adding a range reads
 * nothing, and a repeated one replaces its key. Copies have keys of their own, so that they cannot
 * replace a later sequence number. Only the write thread may modify the records; any thread may
 * read.
 *
 * <pre>
 * key    group, field 1, volume 8, chunk index 8, layer 8, first block 4, blocks 4, is a copy 1
 * value  version 1 = 1, sequence 8, CRC 4
 * </pre>
 */
public final class ChangeRecords {
    /** Follows the field of the history, so that one range deletion covers both. */
    private static final byte RANGE_FIELD = GroupRecords.HISTORY_FIELD + 1;

    private static final int KEY_BYTES = Keys.STATE_BYTES + 33;
    private static final byte OWN = 0;
    private static final byte COPY = 1;
    private static final String WHAT = "changed range";

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final ReadOptions readOptions;

    ChangeRecords(RocksDB db, ColumnFamilyHandle stateFamily, ReadOptions readOptions) {
        this.db = db;
        this.family = stateFamily;
        this.readOptions = readOptions;
    }

    public void add(Batch batch, StoreOp.NoteChanges note) {
        for (ChangedRange change : note.ranges()) {
            byte[] key = key(note.pg(), change.range(), note.isCopy() ? COPY : OWN);
            byte[] sequence = ByteBuffer.allocate(Long.BYTES).putLong(change.sequence()).array();
            batch.put(family, key, Seal.close(key, sequence));
        }
    }

    public void forget(Batch batch, PgId pg) {
        batch.deleteRange(family, begin(pg), end(pg));
    }

    /**
     * @throws WireFormatException if a record is corrupt
     */
    public List<ChangedRange> list(PgId pg, Optional<BlockRange> after, int max)
            throws RocksDBException {
        List<ChangedRange> page = new ArrayList<>();
        try (Slice bound = new Slice(end(pg));
                ReadOptions bounded = new ReadOptions(readOptions).setIterateUpperBound(bound);
                RocksIterator items = db.newIterator(family, bounded)) {
            items.seek(
                    after.map(range -> key(pg, range, (byte) (COPY + 1)))
                            .orElseGet(() -> Keys.state(pg, RANGE_FIELD)));
            for (; items.isValid(); items.next()) {
                ChangedRange item = decode(items.key(), items.value());
                if (page.isEmpty() || !page.getLast().range().equals(item.range())) {
                    if (page.size() == max) {
                        break;
                    }
                    page.add(item);
                } else if (item.sequence() > page.getLast().sequence()) {
                    page.set(page.size() - 1, item);
                }
            }
            items.status();
        }
        return page;
    }

    /** The first key of a group's record and history. */
    public static byte[] begin(PgId pg) {
        return Keys.state(pg, GroupRecords.HISTORY_FIELD);
    }

    /** The key after them. */
    public static byte[] end(PgId pg) {
        return Keys.state(pg, (byte) (RANGE_FIELD + 1));
    }

    private static byte[] key(PgId pg, BlockRange range, byte origin) {
        ChunkId chunk = range.chunk();
        return Keys.putGroup(ByteBuffer.allocate(KEY_BYTES), pg)
                .put(RANGE_FIELD)
                .putLong(chunk.volume().value())
                .putLong(chunk.index())
                .putLong(chunk.layer())
                .putInt(range.first())
                .putInt(range.count())
                .put(origin)
                .array();
    }

    private static ChangedRange decode(byte[] key, byte[] value) {
        byte[] sequence = Seal.open(WHAT, key, value);
        if (key.length != KEY_BYTES || sequence.length != Long.BYTES) {
            throw new WireFormatException(
                    WHAT + " of " + key.length + " and " + value.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(key).position(Keys.STATE_BYTES);
        VolumeId volume = new VolumeId(in.getLong());
        long index = in.getLong();
        var range =
                new BlockRange(new ChunkId(volume, in.getLong(), index), in.getInt(), in.getInt());
        return new ChangedRange(range, ByteBuffer.wrap(sequence).getLong());
    }
}
