package io.ashlar.chunkstore.rocks.db;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.NoSpace;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Priority;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * An open RocksDB with its column families, and the owner of all its native objects. Using it
 * during or after {@link #close} would crash the process.
 */
public final class RocksStore implements AutoCloseable {
    /** The message of EIO. */
    public static final String IO_ERROR = "Input/output error";

    /**
     * Larger than the journal, so that only {@link io.ashlar.chunkstore.rocks.index.Checkpoints}
     * triggers flushes.
     */
    private static final long MEMTABLE_BYTES = 2L << 30;

    /**
     * The limit on memtables and level-0 files. RocksDB must not block writes when they pile up on
     * a full file system, since deletions must continue. The journal's size bounds the memtables.
     */
    private static final int NO_WRITE_STOP = 1 << 20;

    /** Never reached; see {@link #limitCompactions}. */
    private static final long SPACE_LIMIT = 1L << 61;

    /** Preallocated, because RocksDB stops all writes when it cannot append to its MANIFEST. */
    private static final long MANIFEST_STEP_BYTES_MAX = 4L << 20;

    /** RocksDB's default is 1 GiB, all of which is replayed at the next start. */
    private static final long MANIFEST_BYTES_MAX = 16 << 20;

    private static final long MANIFEST_STEP_BYTES_MIN = 16L << 10;

    /**
     * Values of at least this size go to blob files, which compaction does not rewrite (ADR 2).
     * That includes every value with data, however well compressed.
     */
    private static final long BLOB_BYTES_MIN = BlockRecord.HEADER_BYTES + 1;

    private static final long BLOB_FILE_BYTES_MAX = 256L << 20;

    private static final long BLOB_FILE_BYTES_MIN = 1L << 20;

    /**
     * The share of the block cache in which filters and table indexes displace data blocks. Random
     * lookups in a large index read each data block only once, and would otherwise evict them.
     */
    private static final double PRIORITY_SHARE = 0.9;

    /** The memtable's Bloom filter has this fraction of its size: about 10 bits for each unit. */
    private static final double MEMTABLE_FILTER_SHARE = 1.0 / 128;

    /** Background jobs per database: one flush, and the rest compactions. */
    private static final int JOBS_MAX = 4;

    /** The number of databases that this process has opened. */
    private static final AtomicInteger OPENED = new AtomicInteger();

    private final Deque<AutoCloseable> natives = new ArrayDeque<>();
    private final RocksDB db;
    private final List<ColumnFamilyHandle> families = new ArrayList<>();
    private final ReadOptions readOptions;
    private final WriteOptions unlogged;
    private final FlushOptions begun;
    private final PacedDeletion deletion;
    private final PacedWriting writing;
    private final BackgroundErrors errors;
    private final LongAdder keysWritten = new LongAdder();

    /** How many of the flushes that lacked space have since been repeated successfully. */
    private long flushesRepeated;

    private long compactionBytes;
    private long discountedBytes;

    /**
     * Opens a database, or creates it. Its latest updates may be missing.
     *
     * @param former how to replay the WAL of an older format version; empty for the current one,
     *     which has none
     * @throws RocksDBException see {@link #explained}
     */
    public RocksStore(
            DeviceConfig config, Path directory, boolean create, Optional<WALRecoveryMode> former)
            throws RocksDBException {
        NativeLibrary.load(config.nativeDirectory());
        growPools(OPENED.incrementAndGet());
        try {
            readOptions = own(new ReadOptions());
            unlogged = own(new WriteOptions().setDisableWAL(true));
            begun = own(new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true));
            deletion = own(new PacedDeletion());
            writing = own(new PacedWriting(config.clock()));
            Cache cache = own(new LRUCache(config.blockCacheBytes(), -1, false, PRIORITY_SHARE));
            errors = own(new BackgroundErrors(directory));
            DBOptions options = own(options(config, create, former));
            List<ColumnFamilyDescriptor> descriptors =
                    List.of(
                            family("default", familyOptions(cache)),
                            family("data", dataOptions(config, cache)),
                            family("log", familyOptions(cache)),
                            family("state", familyOptions(cache)),
                            family("places", placesOptions(config, cache)));
            db = own(RocksDB.open(options, directory.toString(), descriptors, families));
            families.forEach(this::own);
            checkTableFiles();
        } catch (RocksDBException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Grows RocksDB's shared thread pools, so that a hung disk blocks only its own database. */
    private static void growPools(int databases) {
        Env.getDefault().incBackgroundThreadsIfNeeded(databases, Priority.HIGH);
        Env.getDefault().incBackgroundThreadsIfNeeded((JOBS_MAX - 1) * databases, Priority.LOW);
    }

    private <T extends AutoCloseable> T own(T object) {
        natives.push(object);
        return object;
    }

    private static ColumnFamilyDescriptor family(String name, ColumnFamilyOptions options) {
        return new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.US_ASCII), options);
    }

    private DBOptions options(
            DeviceConfig config, boolean create, Optional<WALRecoveryMode> former) {
        return new DBOptions()
                // A device without its data must not turn into an empty one of the same identity.
                .setCreateIfMissing(create)
                .setCreateMissingColumnFamilies(create || former.isPresent())
                .setErrorIfExists(create)
                // With paranoid checks one ENOSPC stops RocksDB's writes, and the Java binding
                // cannot
                // resume them. BackgroundErrors and checkTableFiles do the checks instead.
                .setParanoidChecks(create || former.isPresent())
                // All column families on disk are of the same instant: see FlushStamp.
                .setAtomicFlush(true)
                .setManifestPreallocationSize(manifestStepBytes(config))
                .setMaxManifestFileSize(MANIFEST_BYTES_MAX)
                .setWalRecoveryMode(former.orElse(WALRecoveryMode.PointInTimeRecovery))
                // Errors are permanent: the kernel drops the dirty pages after a failed fsync.
                .setMaxBgErrorResumeCount(0)
                .setSstFileManager(deletion.files())
                .setRateLimiter(writing.limiter())
                .setMaxOpenFiles(config.openFilesMax())
                .setMaxBackgroundJobs(JOBS_MAX)
                .setAllowMmapReads(false)
                .setAllowMmapWrites(false)
                .setBytesPerSync(1 << 20)
                .setAvoidUnnecessaryBlockingIO(true)
                .setAvoidFlushDuringShutdown(true)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setLogger(errors);
    }

    private static long manifestStepBytes(DeviceConfig config) {
        long free = IndexLink.directory(config.directory()).toFile().getUsableSpace();
        return Math.clamp(free / 16, MANIFEST_STEP_BYTES_MIN, MANIFEST_STEP_BYTES_MAX);
    }

    /** Refuses a database that lacks a table file, or has one of the wrong size. */
    private void checkTableFiles() throws RocksDBException {
        db.disableFileDeletions(); // a compaction may already have started
        try {
            for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
                File file = new File(table.path(), table.fileName());
                if (file.length() != table.size()) {
                    throw new RocksDBException(
                            file + " is missing or does not have " + table.size() + " bytes",
                            new Status(Status.Code.Corruption, Status.SubCode.None, null));
                }
            }
        } finally {
            db.enableFileDeletions();
        }
    }

    /**
     * Returns the maximum blob file size, small enough that the reserve holds copies of several.
     */
    public static long blobFileBytes(DeviceConfig config) {
        return Math.clamp(config.reserveBytes() / 8, BLOB_FILE_BYTES_MIN, BLOB_FILE_BYTES_MAX);
    }

    private ColumnFamilyOptions dataOptions(DeviceConfig config, Cache cache) {
        return familyOptions(cache)
                .setEnableBlobFiles(true)
                .setMinBlobSize(BLOB_BYTES_MIN)
                .setBlobFileSize(blobFileBytes(config))
                .setBlobCompressionType(CompressionType.NO_COMPRESSION)
                // Enabled once the free space is known: see GarbageLimit.
                .setEnableBlobGarbageCollection(false)
                .setBlobGarbageCollectionForceThreshold(0.5);
    }

    /** A unit that is looked up is not in the cache of recent ones, so rarely in the memtable. */
    private ColumnFamilyOptions placesOptions(DeviceConfig config, Cache cache) {
        double filterBytes = MEMTABLE_FILTER_SHARE * config.memtableBytes();
        return familyOptions(cache)
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(filterBytes / MEMTABLE_BYTES);
    }

    private ColumnFamilyOptions familyOptions(Cache cache) {
        BlockBasedTableConfig table =
                new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        .setBlockSize(8 * 1024)
                        .setFilterPolicy(own(new BloomFilter(10)))
                        // Partitioned, since a large device's index and filters do not fit in the
                        // cache.
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true)
                        .setMetadataBlockSize(4096)
                        .setPinTopLevelIndexAndFilter(true)
                        .setCacheIndexAndFilterBlocks(true)
                        .setPinL0FilterAndIndexBlocksInCache(true);
        return own(new ColumnFamilyOptions())
                .setTableFormatConfig(table)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setLevelCompactionDynamicLevelBytes(true)
                .setWriteBufferSize(MEMTABLE_BYTES)
                .setMaxWriteBufferNumber(NO_WRITE_STOP)
                .setLevel0StopWritesTrigger(NO_WRITE_STOP);
    }

    public RocksDB db() {
        return db;
    }

    /** Returns the column family for device-wide records. */
    public ColumnFamilyHandle defaultFamily() {
        return families.get(0);
    }

    public ColumnFamilyHandle dataFamily() {
        return families.get(1);
    }

    public PacedDeletion deletion() {
        return deletion;
    }

    public PacedWriting writing() {
        return writing;
    }

    public ColumnFamilyHandle logFamily() {
        return families.get(2);
    }

    public ColumnFamilyHandle stateFamily() {
        return families.get(3);
    }

    public ColumnFamilyHandle placesFamily() {
        return families.get(4);
    }

    public ReadOptions readOptions() {
        return readOptions;
    }

    /** Writes a batch without a WAL. */
    public void write(Batch batch) throws RocksDBException {
        apply(batch.contents());
        writing.onWritten(batch.bytes());
    }

    /** Writes a batch serialized by {@link Batch#contents}. */
    public void apply(byte[] batch) throws RocksDBException {
        try (WriteBatch again = new WriteBatch(batch)) {
            db.write(unlogged, again);
            keysWritten.add(again.count());
        }
    }

    /** Returns the number of puts and deletions since the store was opened. Thread-safe. */
    public long keysWritten() {
        return keysWritten.sum();
    }

    /** Starts flushing all memtables. */
    public void beginFlush() throws RocksDBException {
        db.flush(begun, families);
    }

    /**
     * Whether the flush has completed.
     *
     * @throws RocksDBException if it has failed permanently
     */
    public boolean isFlushed() throws RocksDBException {
        errors.check();
        return property("rocksdb.num-immutable-mem-table") == 0;
    }

    /**
     * Whether a flush has failed for lack of space, and none has succeeded since. RocksDB keeps the
     * memtables and continues to serve reads and writes; {@link #beginFlush} tries again.
     *
     * @throws RocksDBException if a flush or compaction has failed for another reason
     */
    public synchronized boolean isFlushStalled() throws RocksDBException {
        long failed = errors.flushesWithoutSpace();
        if (isFlushed()) {
            flushesRepeated = failed;
        }
        return failed > flushesRepeated;
    }

    /** Returns the error of a compaction that has read a corrupt blob since the last call. */
    public Optional<String> takeCorruptBlob() {
        return errors.takeCorruptBlob();
    }

    public boolean isFlushRunning() throws RocksDBException {
        return db.getLongProperty("rocksdb.num-running-flushes") > 0;
    }

    /**
     * Lets compactions start only while their table files fit in {@code freeBytes}. RocksDB's space
     * limit would fail flushes, too, so that limit stays out of reach and the headroom that only
     * compactions must leave is set instead.
     */
    public synchronized void limitCompactions(long freeBytes) {
        compactionBytes = Math.max(0, freeBytes);
        SstFileManager files = deletion.files();
        files.setCompactionBufferSize(
                SPACE_LIMIT - files.getTotalSize() - compactionBytes - discountedBytes);
        files.setMaxAllowedSpaceUsage(SPACE_LIMIT);
    }

    /** Exempts deleted keys of this size from the limit, since a compaction does not write them. */
    public synchronized void discountFromCompactions(long bytes) {
        discountedBytes = bytes;
        limitCompactions(compactionBytes);
    }

    /** Wakes threads that wait for a flush or a compaction. Only {@link #close} may follow. */
    public void cancelBackgroundWork() {
        db.cancelAllBackgroundWork(false);
    }

    /** Flushes all memtables, and waits for completion. */
    public void flush() throws RocksDBException {
        try (FlushOptions options = new FlushOptions()) {
            db.flush(options, families);
        }
    }

    /** Returns the size of the table and blob files. */
    public long fileBytes() {
        return property("rocksdb.total-sst-files-size") + property("rocksdb.total-blob-file-size");
    }

    /** Returns the size of the memtables, which approximates the space that a flush needs. */
    public long memtableBytes() {
        return property("rocksdb.size-all-mem-tables");
    }

    private long property(String name) {
        try {
            return db.getAggregatedLongProperty(name);
        } catch (RocksDBException e) {
            throw new IllegalStateException("cannot read RocksDB property " + name, e);
        }
    }

    /** Converts a failure to open into a message for an operator. */
    public static DeviceException explained(Path directory, RocksDBException e) {
        String said = String.valueOf(e.getMessage());
        Status status = e.getStatus();
        Status.Code code = status == null ? Status.Code.Undefined : status.getCode();
        if (said.contains("/LOCK: ")) {
            return new DeviceException(
                    "the device in "
                            + directory
                            + " is in use by another process; stop that one first ("
                            + said
                            + ")",
                    e);
        }
        if (NoSpace.isReportedIn(said)) {
            return full(directory, e);
        }
        if (code == Status.Code.Corruption || isManifestLost(said)) {
            return damaged(directory, e);
        }
        if (said.contains(IO_ERROR)) {
            return DeviceException.broken(
                    "the disk of " + directory + " does not work (" + said + "); replace it", e);
        }
        return new DeviceException(
                "cannot open the device in "
                        + directory
                        + "; check that the disk is mounted, healthy, and writable by the user of"
                        + " this process ("
                        + said
                        + ")",
                e);
    }

    /** RocksDB reports these as wrong arguments or I/O errors. */
    private static boolean isManifestLost(String said) {
        return said.contains("Column family not found")
                || said.contains("CURRENT: does not exist")
                || (said.contains("/MANIFEST-") && said.contains("No such file or directory"));
    }

    public static DeviceException full(Path directory, Exception e) {
        return new DeviceException(
                "the file system of "
                        + directory
                        + " is full; free some space on it and start again ("
                        + e.getMessage()
                        + ")",
                e);
    }

    public static DeviceException damaged(Path directory, Exception e) {
        return DeviceException.broken(
                "the data in "
                        + directory
                        + " is damaged; check the disk, then take it out with 'ashlar device"
                        + " replace': the other replicas hold the data ("
                        + e.getMessage()
                        + ")",
                e);
    }

    /**
     * Closes in reverse order of creation: handles, database, then the objects that they refer to.
     */
    @Override
    public void close() {
        while (!natives.isEmpty()) {
            try {
                natives.pop().close();
            } catch (Exception e) {
                throw new IllegalStateException("closing RocksDB", e);
            }
        }
    }
}
