package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.BlockKeys;
import io.ashlar.chunkstore.rocks.db.BlockRecord;
import io.ashlar.chunkstore.rocks.db.Keys;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ByteBufferGetStatus;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/**
 * Blocks that are stored in RocksDB's blob files, one value each: compressed blocks (ADR 21), and
 * all blocks in the old layout. The latter are in no {@link Unit} until a neighbouring block is
 * written.
 */
public final class PackedBlocks {
    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final List<ColumnFamilyHandle> families;
    private final ReadOptions readOptions;
    private final BlockKeys keys;
    private final boolean hadUnindexedAtOpen;

    /** Whether unindexed blocks may exist. No new ones are ever created. */
    private volatile boolean hasUnindexed;

    /** All blocks before this key are indexed. Seeks start here, to avoid their tombstones. */
    private volatile byte[] indexedBefore = new byte[Keys.BLOCK_BYTES];

    /** Owned by the write thread. */
    private final BlockRecord record = new BlockRecord();

    /**
     * The caller keeps ownership of the handles.
     *
     * @param mayHaveFormer whether the device may have unindexed blocks
     */
    public PackedBlocks(
            RocksDB db, ColumnFamilyHandle family, ReadOptions readOptions, boolean mayHaveFormer)
            throws RocksDBException {
        this.db = db;
        this.family = family;
        this.families = List.of(family);
        this.readOptions = readOptions;
        this.keys = new BlockKeys(db, family, readOptions);
        this.hasUnindexed = mayHaveFormer && keys.firstFrom(new byte[Keys.BLOCK_BYTES]).isPresent();
        this.hadUnindexedAtOpen = hasUnindexed;
    }

    /** A reader's buffers, one per block of a MultiGet, allocated on first use. */
    public static final class Scratch {
        private final List<BlockRecord> records = new ArrayList<>();

        BlockRecord record(int index) {
            while (records.size() <= index) {
                records.add(new BlockRecord());
            }
            return records.get(index);
        }
    }

    // ---- write thread

    /** Adds a compressed block to the batch. Returns false if it does not compress well enough. */
    public boolean put(
            Batch batch, PgId pg, ChunkId chunk, int block, byte[] data, int offset, int checksum)
            throws RocksDBException {
        ByteBuffer key = record.key(pg, chunk, block);
        ByteBuffer value = record.encodeCompressed(data, offset, checksum);
        if (value.remaining() == BlockRecord.VALUE_BYTES) {
            return false;
        }
        batch.put(family, key, value);
        return true;
    }

    public void delete(Batch batch, PgId pg, ChunkId chunk, int block) throws RocksDBException {
        batch.delete(family, record.key(pg, chunk, block));
    }

    /**
     * An uncompressed block.
     *
     * @param data empty for a lost or zero block
     * @param place its index value if it has no data
     */
    public record Plain(int number, byte[] data, int place, int checksum) {}

    /** Returns a unit's uncompressed blocks that are intact or marked as lost. */
    public List<Plain> plain(PgId pg, ChunkId chunk, int first) {
        List<Plain> plain = new ArrayList<>();
        readUnit(
                pg,
                chunk,
                first,
                new Found() {
                    @Override
                    public void block(int block, BlockRecord found, int valueBytes) {
                        byte[] data = new byte[Sizes.BLOCK_BYTES];
                        found.copyData(valueBytes, data, 0);
                        if (found.isLost(valueBytes)) {
                            plain.add(new Plain(block, new byte[0], Unit.LOST, Blocks.ABSENT));
                        } else if (found.problem(valueBytes, data, 0).isEmpty()
                                && !found.isCompressed(valueBytes)) {
                            boolean hasData = valueBytes > BlockRecord.HEADER_BYTES;
                            plain.add(
                                    new Plain(
                                            block,
                                            hasData ? data : new byte[0],
                                            Unit.ZEROS,
                                            found.blockChecksum()));
                        }
                    }

                    @Override
                    public void damaged(int block, String reason) {
                        // left in place until it is repaired
                    }
                });
        return plain;
    }

    /** Deletes all of a group's blocks. */
    public void drop(Batch batch, PgId pg) throws RocksDBException {
        batch.deleteRange(family, Keys.group(pg), Keys.afterGroup(pg));
    }

    // ---- any thread

    /** Builds a unit from the unindexed blocks in its range. */
    Unit unindexed(PgId pg, ChunkId chunk, int first) throws RocksDBException {
        if (!hasUnindexed) {
            return Unit.EMPTY;
        }
        Unit.Draft unit = new Unit.Draft(Unit.EMPTY);
        readUnit(
                pg,
                chunk,
                first,
                new Found() {
                    @Override
                    public void block(int block, BlockRecord found, int valueBytes) {
                        unit.set(block - first, Unit.PACKED, found.blockChecksum());
                    }

                    @Override
                    public void damaged(int block, String reason) {
                        unit.set(block - first, Unit.PACKED, Blocks.ABSENT);
                    }
                });
        return unit.done();
    }

    /** Counts a unit's stored blocks, which also loads them into the cache. */
    public int count(PgId pg, ChunkId chunk, int first) {
        int[] count = {0};
        readUnit(
                pg,
                chunk,
                first,
                new Found() {
                    @Override
                    public void block(int block, BlockRecord found, int valueBytes) {
                        count[0]++;
                    }

                    @Override
                    public void damaged(int block, String reason) {
                        count[0]++;
                    }
                });
        return count[0];
    }

    private void readUnit(PgId pg, ChunkId chunk, int first, Found found) {
        int[] blocks = new int[Unit.BLOCKS];
        Arrays.setAll(blocks, i -> first + i);
        read(new Scratch(), readOptions, pg, chunk, blocks, found);
    }

    /** Receives the blocks that were read, one at a time. */
    public interface Found {
        void block(int block, BlockRecord found, int valueBytes);

        void damaged(int block, String reason);
    }

    /** A snapshot of the blocks. */
    public final class View implements AutoCloseable {
        private final Snapshot snapshot = db.getSnapshot();
        private final ReadOptions options = new ReadOptions(readOptions).setSnapshot(snapshot);

        public void read(Scratch scratch, PgId pg, ChunkId chunk, int[] blocks, Found found) {
            PackedBlocks.this.read(scratch, options, pg, chunk, blocks, found);
        }

        @Override
        public void close() {
            options.close();
            db.releaseSnapshot(snapshot);
        }
    }

    /**
     * Reads at most {@link Sizes#PAYLOAD_BYTES_MAX} of blocks. Never throws because of disk
     * contents.
     */
    private void read(
            Scratch scratch,
            ReadOptions options,
            PgId pg,
            ChunkId chunk,
            int[] blocks,
            Found found) {
        List<ByteBuffer> blockKeys = new ArrayList<>(blocks.length);
        List<ByteBuffer> values = new ArrayList<>(blocks.length);
        for (int i = 0; i < blocks.length; i++) {
            BlockRecord slot = scratch.record(i);
            blockKeys.add(slot.key(pg, chunk, blocks[i]));
            values.add(slot.valueToFill());
        }
        try {
            List<ByteBufferGetStatus> results =
                    db.multiGetByteBuffers(options, families, blockKeys, values);
            for (int i = 0; i < blocks.length; i++) {
                ByteBufferGetStatus result = results.get(i);
                Status.Code code = result.status.getCode();
                if (code == Status.Code.Ok) {
                    found.block(blocks[i], scratch.record(i), result.requiredSize);
                } else if (code != Status.Code.NotFound) {
                    String state = result.status.getState();
                    found.damaged(
                            blocks[i], "RocksDB: " + result.status.getCodeString() + " " + state);
                }
            }
        } catch (RocksDBException e) {
            for (int block : blocks) {
                found.damaged(block, "RocksDB: " + e.getMessage());
            }
        }
    }

    /** Returns the first key from the given one that may belong to an unindexed block. */
    public Optional<byte[]> firstUnindexed(byte[] from) throws RocksDBException {
        if (!hasUnindexed) {
            return Optional.empty();
        }
        byte[] start = indexedBefore;
        return keys.firstFrom(Arrays.compareUnsigned(from, start) > 0 ? from : start);
    }

    /** Stays true after the migration, since a reader may have started before its end. */
    public boolean hadUnindexedAtOpen() {
        return hadUnindexedAtOpen;
    }

    /** Returns the first block key from the given one. */
    public Optional<byte[]> firstFrom(byte[] from) throws RocksDBException {
        return keys.firstFrom(from);
    }

    /** Records that RocksDB has the units of all blocks before the key. */
    public void onIndexedBefore(byte[] key) {
        indexedBefore = key;
    }

    /** Records that all blocks are indexed. */
    public void onAllIndexed() {
        hasUnindexed = false;
    }
}
