package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.BlockRecord;
import io.ashlar.chunkstore.rocks.db.NativeLibrary;
import io.ashlar.chunkstore.rocks.index.GroupRecords;
import io.ashlar.common.BlockRange;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Crc32c;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes devices as version 1 of the format had them: payloads in RocksDB, and its log, in which
 * each record begins with a note.
 */
public final class FormerDevice implements AutoCloseable {
    private static final long ALL_FORCED = -1;

    private final DeviceId id = new DeviceId(new UUID(5, 6));
    private final ReadOptions readOptions;
    private final BlockRecord record = new BlockRecord();
    private final List<ColumnFamilyHandle> families = new ArrayList<>();
    private final RocksDB db;
    private final GroupRecords records;
    private long cachedFrom = ALL_FORCED;
    private boolean isCompressed;

    public FormerDevice(DeviceConfig config) throws RocksDBException, IOException {
        NativeLibrary.load(config.nativeDirectory());
        readOptions = new ReadOptions();
        Path directory = config.directory();
        Files.createDirectories(directory.resolve("db"));
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (String name : List.of("default", "data", "log", "state")) {
            descriptors.add(
                    new ColumnFamilyDescriptor(
                            name.getBytes(StandardCharsets.US_ASCII),
                            new ColumnFamilyOptions()
                                    .setEnableBlobFiles(name.equals("data"))
                                    .setMinBlobSize(BlockRecord.HEADER_BYTES + 1)));
        }
        DBOptions options =
                new DBOptions()
                        .setCreateIfMissing(true)
                        .setCreateMissingColumnFamilies(true)
                        .setAvoidFlushDuringShutdown(true);
        db = RocksDB.open(options, directory.resolve("db").toString(), descriptors, families);
        records = new GroupRecords(db, families.get(2), families.get(3), readOptions);
        String body =
                "ashlar-device 1\ncluster "
                        + config.cluster()
                        + "\ndevice "
                        + id
                        + "\nnode "
                        + config.node().value()
                        + "\n";
        byte[] bytes = body.getBytes(StandardCharsets.ISO_8859_1);
        Files.writeString(
                directory.resolve("ashlar-device"),
                body + "crc32c " + Integer.toHexString(Crc32c.of(bytes, 0, bytes.length)) + "\n");
    }

    /** Appends an entry with contents, or copies them. */
    public void write(StoreOp op) throws RocksDBException {
        write(op, true);
    }

    /** Compresses the blocks of all later writes. */
    public void compress() {
        isCompressed = true;
    }

    public void writeCached(StoreOp op) throws RocksDBException {
        write(op, false);
    }

    private void write(StoreOp op, boolean isForced) throws RocksDBException {
        Batch batch = new Batch();
        byte[] mark = mark(DeviceIdentity.tag(id), cachedFrom);
        batch.logData(mark.length).put(mark);
        if (cachedFrom == ALL_FORCED && !isForced) {
            cachedFrom = db.getLatestSequenceNumber() + 1;
        } else if (isForced) {
            cachedFrom = ALL_FORCED;
        }
        switch (op) {
            case StoreOp.Append(var pg, _, var entry, var blocks) -> {
                records.append(batch, pg, entry);
                put(batch, pg, entry.range(), blocks);
            }
            case StoreOp.Copy(var pg, _, var range, var blocks) -> put(batch, pg, range, blocks);
            default -> throw new AssertionError(op);
        }
        try (WriteBatch noted = new WriteBatch(batch.contents());
                WriteOptions options = new WriteOptions().setSync(isForced)) {
            db.write(options, noted);
        }
    }

    private void put(Batch batch, PgId pg, BlockRange range, Blocks blocks)
            throws RocksDBException {
        for (int i = 0; i < range.count(); i++) {
            int offset = blocks.data().offset() + i * Sizes.BLOCK_BYTES;
            byte[] data = blocks.data().array();
            int checksum = blocks.checksums()[i];
            batch.put(
                    families.get(1),
                    record.key(pg, range.chunk(), range.first() + i),
                    isCompressed
                            ? record.encodeCompressed(data, offset, checksum)
                            : record.encode(data, offset, checksum));
        }
    }

    @Override
    public void close() {
        families.forEach(ColumnFamilyHandle::close);
        db.close();
        readOptions.close();
    }

    /**
     * Encodes the note at the start of each record.
     *
     * @param cachedFrom the first earlier sequence number that was not fsynced, or -1
     */
    private static byte[] mark(long tag, long cachedFrom) {
        return ByteBuffer.allocate(20)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(0x41534844)
                .putLong(tag)
                .putLong(cachedFrom)
                .array();
    }

    /** Formats an empty device of version 4. */
    public static void formatVersion4(DeviceConfig config) {
        DeviceDirectory.format(config, RandomSource.system());
        try {
            DeviceDirectory.check(config).withoutFormerBlocks().write(config.directory());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
