package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.IndexSpace;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.chunkstore.NoSpace;
import io.ashlar.chunkstore.QueueActivity;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.RefusedBatches;
import io.ashlar.chunkstore.Space;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.chunkstore.WriteSampler;
import io.ashlar.chunkstore.journal.DiskFile;
import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.chunkstore.queue.RequestQueue;
import io.ashlar.chunkstore.rocks.db.Failure;
import io.ashlar.chunkstore.rocks.db.Keys;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.db.Threads;
import io.ashlar.chunkstore.rocks.index.BlockIndex;
import io.ashlar.chunkstore.rocks.index.CacheShare;
import io.ashlar.chunkstore.rocks.index.Checkpoints;
import io.ashlar.chunkstore.rocks.index.DroppedGroups;
import io.ashlar.chunkstore.rocks.index.FlushStamp;
import io.ashlar.chunkstore.rocks.index.GroupRecords;
import io.ashlar.chunkstore.rocks.index.IndexBacklog;
import io.ashlar.chunkstore.rocks.index.IndexGate;
import io.ashlar.chunkstore.rocks.index.JournaledLogs;
import io.ashlar.chunkstore.rocks.index.LayerBitmaps;
import io.ashlar.chunkstore.rocks.index.PackedBlocks;
import io.ashlar.chunkstore.rocks.index.PoolSizes;
import io.ashlar.chunkstore.rocks.index.Unit;
import io.ashlar.chunkstore.rocks.io.ChunkReader;
import io.ashlar.chunkstore.rocks.io.ChunkWriter;
import io.ashlar.chunkstore.rocks.io.Defragmenter;
import io.ashlar.chunkstore.rocks.io.DeviceQueue;
import io.ashlar.chunkstore.rocks.io.IndexPrefetch;
import io.ashlar.chunkstore.rocks.io.LayerReader;
import io.ashlar.chunkstore.rocks.io.PendingRead;
import io.ashlar.chunkstore.rocks.io.PendingWrite;
import io.ashlar.chunkstore.rocks.io.ProbeWrite;
import io.ashlar.chunkstore.rocks.io.ReadThreads;
import io.ashlar.chunkstore.rocks.io.SyncThread;
import io.ashlar.chunkstore.rocks.io.WriteAdmission;
import io.ashlar.chunkstore.rocks.io.WriteThread;
import io.ashlar.chunkstore.rocks.space.ReserveFile;
import io.ashlar.chunkstore.rocks.space.SpaceGauge;
import io.ashlar.chunkstore.rocks.space.SpaceKeeper;
import io.ashlar.chunkstore.rocks.space.SpaceReclaimer;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Check;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open device. Only its own threads use native objects, and they stop before those are freed, so
 * no call can reach freed memory.
 */
public final class RocksDevice implements ChunkDevice {
    private static final Logger LOG = LoggerFactory.getLogger(RocksDevice.class);

    private final CacheShare cacheShare = new CacheShare();

    /** On an HDD, the longest that a read waits for a commit. */
    private static final long READ_HELD_NANOS_MAX = 100_000_000;

    /** On an HDD, the longest that a commit waits for reads. */
    private static final long WRITE_HELD_NANOS_MAX = 20_000_000;

    private final Path directory;
    private final Optional<Path> indexDirectory;
    private final DeviceId id;
    private final DeviceClass detectedClass;
    private final RocksStore store;
    private final PayloadStore payloads;
    private final IndexBacklog backlog;
    private final IndexPrefetch prefetch;
    private final ChunkReader chunks;
    private final PoolSizes sizes;
    private final GroupRecords records;
    private final JournaledLogs logs;
    private final LayerReader layerReader;
    private final SpaceGauge gauge;
    private final Failure failure;
    private final RefusedBatches refused = new RefusedBatches();
    private final WriteSampler sampler = new WriteSampler();
    private final DeviceQueue queue;
    private final DroppedGroups dropped;
    private final SpaceKeeper keeper;
    private final SpaceReclaimer reclaimer;
    private final Checkpoints checkpoints;
    private final SyncThread syncThread;
    private final Thread writeThread;
    private final DeviceFormat format;
    private final ReadThreads readThreads;
    private final AtomicBoolean isRefreshing = new AtomicBoolean();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private RocksDevice(
            DeviceConfig config,
            IntPredicate compressedPools,
            BooleanSupplier mayUpgrade,
            DeviceIdentity identity,
            ReserveFile reserve,
            RocksStore store,
            DeviceFiles files)
            throws RocksDBException, IOException {
        DiskFile file = files.blocks();
        this.directory = config.directory();
        this.indexDirectory = IndexLink.target(directory);
        this.id = identity.device();
        this.store = store;
        this.sizes = new PoolSizes();
        this.failure = new Failure("device " + id + " in " + directory);
        FlushStamp stamp = FlushStamp.verify(directory, store);
        this.gauge = new SpaceGauge(config, () -> usage(file, reserve));
        this.records =
                new GroupRecords(
                        store.db(), store.logFamily(), store.stateFamily(), store.readOptions());
        this.logs = new JournaledLogs(store, records);

        this.payloads = openPayloads(files);
        RocksDB db = store.db();
        ColumnFamilyHandle places = store.placesFamily();
        ReadOptions readOptions = store.readOptions();
        restoreSpace(reserve);
        PackedBlocks packed = packedBlocks(identity);
        BlockIndex index =
                new BlockIndex(db, places, readOptions, packed, cacheShare, config.clock());
        IndexGate gate = new IndexGate(payloads);

        this.detectedClass =
                DiskClass.of(
                        directory,
                        file,
                        (int) (config.journalBytes() / Sizes.BLOCK_BYTES),
                        config.clock());
        boolean isReadsFirst = isReadsFirst(config, detectedClass);
        this.queue =
                new DeviceQueue(
                        directory.toString(),
                        order(isReadsFirst),
                        config.pendingMax(),
                        config.pendingBytesMax(),
                        config.clock());
        this.prefetch = new IndexPrefetch(index, queue);
        this.backlog = new IndexBacklog("index-" + directory.getFileName(), store, index, failure);
        LayerBitmaps layerBitmaps = new LayerBitmaps(db, store.stateFamily(), readOptions, backlog);
        this.chunks = chunkReader(config, index, packed, gate);
        this.layerReader = new LayerReader(chunks, layerBitmaps, gate, failure);
        this.readThreads = new ReadThreads(config, file, isReadsFirst, queue, chunks, failure);
        this.dropped = new DroppedGroups(db, places, readOptions, payloads, sizes);
        this.keeper =
                new SpaceKeeper(
                        config,
                        store,
                        payloads,
                        gauge,
                        reserve,
                        gate,
                        dropped,
                        () -> submit(PendingWrite.NOTHING),
                        failure);
        this.reclaimer = new SpaceReclaimer(config, store, records, gauge, gate, failure);
        this.checkpoints = checkpoints(config, stamp);
        this.syncThread =
                new SyncThread(
                        "sync-" + directory.getFileName(),
                        payloads,
                        queue.writeProgress(),
                        failure);
        this.format = new DeviceFormat(config, identity, mayUpgrade, payloads);
        var admission = new WriteAdmission(payloads, gauge, checkpoints, compressedPools, refused);
        this.writeThread = startWriter(index, packed, gate, layerBitmaps, admission, isReadsFirst);
        format.startMigration(store, packed, gauge, reclaimer, queue, failure);
    }

    /** Replays the journal into the index and the logs. */
    private PayloadStore openPayloads(DeviceFiles files) throws IOException {
        return PayloadStore.open(
                files.whole(),
                files.pages(),
                readMarkerPage(directory),
                DeviceIdentity.tag(id),
                gauge,
                batch -> {
                    try {
                        store.apply(batch);
                        logs.apply(batch);
                    } catch (RocksDBException e) {
                        throw new IOException(e);
                    }
                });
    }

    /**
     * Finds the pages in use and the sizes of the pools, from a clean shutdown or from the index.
     */
    private void restoreSpace(ReserveFile reserve) throws RocksDBException, IOException {
        Optional<byte[]> known = payloads.note();
        if (known.isPresent()) {
            sizes.restore(known.get(), store);
        } else {
            sizes.supersede(store);
            markTaken();
        }
        payloads.onMarked(sizes.encode());
        gauge.refresh(); // the free payload pages are known only now
        reserve.refill(gauge);
        gauge.refresh();
    }

    private PackedBlocks packedBlocks(DeviceIdentity identity) throws RocksDBException {
        return new PackedBlocks(
                store.db(),
                store.dataFamily(),
                store.readOptions(),
                identity.mayHaveFormerBlocks());
    }

    private ChunkReader chunkReader(
            DeviceConfig config, BlockIndex index, PackedBlocks packed, IndexGate gate) {
        return new ChunkReader(
                store.db(),
                store.placesFamily(),
                store.readOptions(),
                payloads,
                index,
                packed,
                gate,
                new Defragmenter(queue, gauge, config.clock()),
                failure);
    }

    private Checkpoints checkpoints(DeviceConfig config, FlushStamp stamp) {
        return new Checkpoints(
                "flush-" + directory.getFileName(),
                store,
                backlog,
                stamp,
                payloads,
                dropped,
                sizes,
                logs,
                config.memtableBytes(),
                failure);
    }

    private Thread startWriter(
            BlockIndex index,
            PackedBlocks packed,
            IndexGate gate,
            LayerBitmaps layerBitmaps,
            WriteAdmission admission,
            boolean isReadsFirst) {
        ChunkWriter chunkWriter =
                new ChunkWriter(payloads, index, packed, sizes, store.placesFamily());

        WriteThread writer =
                new WriteThread(
                        queue,
                        new WriteThread.Storage(
                                store, payloads, chunkWriter, gate, syncThread, format),
                        new WriteThread.Index(
                                index, backlog, records, logs, layerBitmaps, sizes, checkpoints),
                        new WriteThread.Space(admission, gauge, reclaimer, dropped),
                        failure,
                        !isReadsFirst);
        return Thread.ofPlatform().name("write-" + directory.getFileName()).start(writer);
    }

    private static byte[] readMarkerPage(Path directory) throws IOException {
        Path path = directory.resolve(DeviceDirectory.SYNCED);
        if (!Files.exists(path)) {
            return new byte[0];
        }
        try (InputStream in = Files.newInputStream(path)) {
            return in.readNBytes(PayloadStore.BLOCK_BYTES);
        }
    }

    private static boolean isReadsFirst(DeviceConfig config, DeviceClass detected) {
        boolean isReadsFirst =
                switch (config.queue()) {
                    case NONE -> false;
                    case DEADLINE -> true;
                    case AUTO -> detected == DeviceClass.HDD;
                };
        LOG.info(
                "I/O scheduler of {}: {}",
                config.directory(),
                isReadsFirst ? "deadline, reads before writes" : "FIFO");
        return isReadsFirst;
    }

    private static RequestQueue<PendingRead, PendingWrite> order(boolean isReadsFirst) {
        return isReadsFirst
                ? RequestQueue.readsFirst(READ_HELD_NANOS_MAX, WRITE_HELD_NANOS_MAX)
                : RequestQueue.fifo();
    }

    /** Until the payload store is open, holes in its file count as used, and no page as free. */
    private SpaceGauge.Usage usage(DiskFile file, ReserveFile reserve) {
        PayloadStore opened = payloads;
        try {
            return new SpaceGauge.Usage(
                    store.fileBytes(),
                    store.memtableBytes(),
                    opened == null ? file.pages() * PayloadStore.BLOCK_BYTES : opened.fileBytes(),
                    opened == null ? 0 : opened.freeBytes(),
                    reserve.bytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Scans the whole index to mark the pages in use. */
    private void markTaken() throws RocksDBException, IOException {
        try (RocksIterator units =
                store.db().newIterator(store.placesFamily(), store.readOptions())) {
            for (units.seekToFirst(); units.isValid(); units.next()) {
                byte[] key = units.key();
                Unit unit = BlockIndex.unit(key, units.value());
                for (int block = 0; block < Unit.BLOCKS; block++) {
                    if (Unit.isPage(unit.place(block))) {
                        payloads.markTaken(unit.place(block));
                    }
                }
                sizes.add(Keys.groupOf(key), unit);
            }
            units.status();
        }
    }

    /**
     * See {@link io.ashlar.chunkstore.service.RocksChunkDevice#open}.
     *
     * @param mayUpgrade false only in tests, to write as a device does whose upgrade is not
     *     complete
     */
    public static RocksDevice open(
            DeviceConfig config, IntPredicate compressedPools, BooleanSupplier mayUpgrade) {
        Path directory = config.directory();
        DeviceIdentity identity = DeviceDirectory.check(config);
        try {
            if (!identity.hasBlocksFile()) {
                identity = DeviceFormat.addBlocksFile(config, identity);
            }
            return openUsingReserve(config, compressedPools, mayUpgrade, identity);
        } catch (RocksDBException e) {
            throw RocksStore.explained(directory, e);
        } catch (WireFormatException | NoSuchFileException e) {
            throw RocksStore.damaged(directory, e);
        } catch (IOException e) {
            if (e.getCause() instanceof RocksDBException cause) {
                throw RocksStore.explained(directory, cause);
            }
            if (NoSpace.isCauseOf(e)) {
                throw RocksStore.full(directory, e);
            }
            if (String.valueOf(e.getMessage()).contains(RocksStore.IO_ERROR)) {
                throw DeviceException.broken(
                        "the disk of " + directory + " does not work (" + e + "); replace it", e);
            }
            throw new DeviceException(
                    "cannot read "
                            + directory
                            + ": "
                            + e
                            + "; check the disk, and that the files belong to the user of this"
                            + " process",
                    e);
        }
    }

    /** On a full file system, frees the little that RocksDB needs to open and tries again. */
    private static RocksDevice openUsingReserve(
            DeviceConfig config,
            IntPredicate compressedPools,
            BooleanSupplier mayUpgrade,
            DeviceIdentity identity)
            throws RocksDBException, IOException {
        ReserveFile reserve = new ReserveFile(config);
        boolean isLastAttempt = false;
        while (true) {
            try {
                return openStore(config, compressedPools, mayUpgrade, identity, reserve);
            } catch (RocksDBException | IOException e) {
                if (isLastAttempt || !NoSpace.isCauseOf(e)) {
                    throw e;
                }
            }
            if (!reserve.releaseForOpen()) {
                deleteDispensable(config.directory());
                isLastAttempt = true;
            }
        }
    }

    /**
     * Deletes files that RocksDB never reads, and the page map, which is rebuilt from the index.
     */
    private static void deleteDispensable(Path directory) throws IOException {
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(
                        DeviceDirectory.database(directory),
                        "{LOG,LOG.old.*,OPTIONS-*,*.dbtmp,*.trash}")) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        }
        Files.deleteIfExists(directory.resolve(DeviceDirectory.PAGES));
        DurableFile.fsyncDirectory(directory);
    }

    private static RocksDevice openStore(
            DeviceConfig config,
            IntPredicate compressedPools,
            BooleanSupplier mayUpgrade,
            DeviceIdentity identity,
            ReserveFile reserve)
            throws RocksDBException, IOException {
        Path directory = config.directory();
        RocksStore store =
                new RocksStore(
                        config, DeviceDirectory.database(directory), false, Optional.empty());
        try {
            DeviceFiles files = DeviceFiles.open(directory, DeviceIdentity.tag(identity.device()));
            try {
                return new RocksDevice(
                        config, compressedPools, mayUpgrade, identity, reserve, store, files);
            } catch (RocksDBException | IOException | RuntimeException | Error e) {
                files.close();
                throw e;
            }
        } catch (RocksDBException | IOException | RuntimeException | Error e) {
            store.close();
            throw e;
        }
    }

    @Override
    public DeviceClass detectedClass() {
        return detectedClass;
    }

    @Override
    public Optional<IndexSpace> indexSpace() {
        return gauge.indexSpace();
    }

    @Override
    public Optional<Path> indexDirectory() {
        return indexDirectory;
    }

    @Override
    public DeviceId id() {
        return id;
    }

    @Override
    public Set<PgId> groups() {
        return blocking(() -> {
            Set<PgId> groups = new HashSet<>(chunks.groups());
            groups.addAll(logs.groups());
            return groups;
        });
    }

    @Override
    public Map<PgId, Payload> layouts() {
        return blocking(records::layouts);
    }

    @Override
    public GroupContents load(PgId pg) {
        refused.forget(pg);
        return blocking(() -> {
            GroupContents contents = logs.load(pg);
            if (!payloads.isAllFsynced()) {
                payloads.fsync(); // the caller treats what it loads as durable
            }
            return contents;
        });
    }

    private interface Lookup<T> {
        T run() throws RocksDBException, IOException;
    }

    /** Runs a lookup on a reader thread, so that {@link #close} cannot free what it uses. */
    private <T> T blocking(Lookup<T> lookup) {
        CompletableFuture<T> result = new CompletableFuture<>();
        boolean taken =
                submit(
                        null,
                        0,
                        _ -> {
                            try {
                                backlog.apply();
                                result.complete(lookup.run());
                            } catch (RocksDBException | IOException | RuntimeException | Error e) {
                                failure.set("the log or state cannot be read: " + e, e);
                                result.completeExceptionally(
                                        new DeviceException(
                                                "the log or state in "
                                                        + directory
                                                        + " cannot be read; check the disk, then"
                                                        + " take it out with 'ashlar device"
                                                        + " replace': the other replicas hold the"
                                                        + " data ("
                                                        + e.getMessage()
                                                        + ")",
                                                e));
                            }
                        });
        if (!taken) {
            throw new DeviceException("the device in " + directory + " is closed; open it again");
        }
        try {
            return result.join();
        } catch (java.util.concurrent.CompletionException e) {
            throw e.getCause() instanceof DeviceException cause ? cause : e;
        }
    }

    @Override
    public void write(List<StoreOp> ops, Executor executor, Consumer<WriteResult> done) {
        submit(PendingWrite.of(ops, false, executor, sampler.wrap(done)));
    }

    @Override
    public void writeCached(List<StoreOp> ops, Executor executor, Consumer<WriteResult> done) {
        submit(PendingWrite.of(ops, true, executor, sampler.wrap(done)));
    }

    @Override
    public WriteSampler sampler() {
        return sampler;
    }

    @Override
    public void probe() {
        submit(PendingWrite.of(new ProbeWrite(), false, sampler.wrap(_ -> {})));
    }

    private void submit(PendingWrite write) {
        prefetch.start(write);
        if (!queue.offer(write)) {
            write.complete(failure.result());
        }
    }

    /** Returns false if the device is closed. */
    private boolean submit(@Nullable VolumeId volume, int bytes, PendingRead.Task task) {
        return queue.offer(PendingRead.alone(volume, bytes, task));
    }

    @Override
    public void read(PgId pg, BlockRange range, Executor executor, Consumer<ReadResult> done) {
        PendingWrite.checkRange(range);
        var answer = new PendingRead.Answer(executor, done);
        boolean taken =
                queue.offer(
                        new PendingRead(
                                range.chunk().volume(),
                                pg,
                                range,
                                range.count() * Sizes.BLOCK_BYTES,
                                true,
                                scratch -> chunks.read(scratch, pg, range, answer.through(scratch)),
                                answer));
        if (!taken) {
            executor.execute(() -> done.accept(failure.readResult()));
        }
    }

    @Override
    public void readLayers(
            PgId pg,
            List<LayerSpan> layers,
            BlockRange range,
            Executor executor,
            Consumer<ReadResult> done) {
        PendingWrite.checkRange(range);
        var answer = new PendingRead.Answer(executor, done);
        boolean taken =
                queue.offer(
                        PendingRead.batched(
                                range.chunk().volume(),
                                range.count() * Sizes.BLOCK_BYTES,
                                scratch ->
                                        layerReader.read(
                                                scratch,
                                                pg,
                                                layers,
                                                range,
                                                answer.through(scratch)),
                                answer));
        if (!taken) {
            executor.execute(() -> done.accept(failure.readResult()));
        }
    }

    @Override
    public void layers(
            PgId pg, VolumeId volume, long index, Executor executor, Consumer<ChunkLayers> done) {
        answerUnlessFailed(volume, 0, executor, done, _ -> layerReader.layers(pg, volume, index));
    }

    @Override
    public void chunks(
            PgId pg,
            Optional<ChunkId> after,
            int max,
            Executor executor,
            Consumer<List<ChunkId>> done) {
        Check.argument(max > 0, "%s chunks", max);
        answerUnlessFailed(null, 0, executor, done, _ -> chunks.chunks(pg, after, max));
    }

    @Override
    public void storedBlocks(
            PgId pg, List<ChunkId> listed, Executor executor, Consumer<List<BitSet>> done) {
        List<ChunkId> requested = List.copyOf(listed);
        answerUnlessFailed(
                null,
                0,
                executor,
                done,
                _ -> {
                    List<BitSet> blocks = new ArrayList<>();
                    for (ChunkId chunk : requested) {
                        blocks.add(chunks.storedBlocks(pg, chunk));
                    }
                    return blocks;
                });
    }

    @Override
    public void allocated(
            PgId pg,
            VolumeId volume,
            long index,
            Executor executor,
            Consumer<NavigableMap<Long, BitSet>> done) {
        answerUnlessFailed(null, 0, executor, done, _ -> chunks.allocated(pg, volume, index));
    }

    @Override
    public void changes(
            PgId pg,
            Optional<BlockRange> after,
            int max,
            Executor executor,
            Consumer<List<ChangedRange>> done) {
        Check.argument(max > 0, "%s ranges", max);
        answerUnlessFailed(null, 0, executor, done, _ -> records.changes().list(pg, after, max));
    }

    @Override
    public void digest(PgId pg, ChunkId chunk, Executor executor, Consumer<Long> done) {
        answerUnlessFailed(null, 0, executor, done, scratch -> chunks.digest(scratch, pg, chunk));
    }

    @Override
    public void inspect(PgId pg, BlockRange range, Executor executor, Consumer<Inspection> done) {
        PendingWrite.checkRange(range);
        int bytes = range.count() * Sizes.BLOCK_BYTES;
        answerUnlessFailed(
                null, bytes, executor, done, scratch -> chunks.inspect(scratch, pg, range));
    }

    @Override
    public void inspectHashes(
            PgId pg, BlockRange range, Executor executor, Consumer<Inspection> done) {
        PendingWrite.checkRange(range);
        int bytes = range.count() * Sizes.BLOCK_BYTES;
        answerUnlessFailed(
                null, bytes, executor, done, scratch -> chunks.inspectHashes(scratch, pg, range));
    }

    @Override
    public void blocksOfPools(
            Collection<Integer> pools, Executor executor, Consumer<SortedMap<Integer, Long>> done) {
        List<Integer> requested = List.copyOf(pools);
        answerUnlessFailed(
                null,
                0,
                executor,
                done,
                _ -> {
                    TreeMap<Integer, Long> blocks = new TreeMap<>();
                    requested.forEach(pool -> blocks.put(pool, sizes.of(pool)));
                    return blocks;
                });
    }

    private interface Query<T> {
        T answer(ChunkReader.Scratch scratch) throws RocksDBException;
    }

    private <T> void answerUnlessFailed(
            @Nullable VolumeId volume,
            int bytes,
            Executor executor,
            Consumer<T> done,
            Query<T> query) {
        submit(
                volume,
                bytes,
                scratch -> {
                    if (failure.isSet()) {
                        return;
                    }
                    T answer;
                    try {
                        backlog.apply();
                        answer = query.answer(scratch);
                    } catch (RocksDBException | RuntimeException | Error e) {
                        failure.set("reading keys failed: " + e, e);
                        return;
                    }
                    if (!failure.isSet()) {
                        executor.execute(() -> done.accept(answer));
                    }
                });
    }

    @Override
    public Space space() {
        Space space = gauge.space();
        if (gauge.isOld() && isRefreshing.compareAndSet(false, true)) {
            boolean taken = submit(null, 0, _ -> refreshSpace());
            if (!taken) {
                isRefreshing.set(false);
            }
        }
        return space;
    }

    @Override
    public QueueActivity reads() {
        return queue.reads();
    }

    @Override
    public long stalledNanos() {
        long writes = checkpoints.isAwaited() ? 0 : queue.writeProgress().stalledNanos();
        return Math.max(writes, readThreads.stalledNanos());
    }

    @Override
    public long indexKeys() {
        return store.keysWritten();
    }

    @Override
    public QueueActivity writes() {
        return queue.writes();
    }

    @Override
    public long pendingBytes() {
        return queue.writeLoadBytes();
    }

    private void refreshSpace() {
        try {
            gauge.refresh();
        } catch (IOException | RuntimeException e) {
            failure.set("measuring the free space failed: " + e, e);
        } finally {
            isRefreshing.set(false);
        }
    }

    @Override
    public long formerBytes() {
        return format.formerBytes();
    }

    @Override
    public Optional<String> failure() {
        return failure.reason();
    }

    @Override
    public void close() {
        Thread caller = Thread.currentThread();
        Check.argument(
                caller != writeThread && !syncThread.is(caller) && !readThreads.isOneOfThem(caller),
                "a device cannot be closed by a callback on its own thread");
        format.stopMigration();
        queue.closeWrites();
        Threads.joinUninterruptibly(writeThread);
        readThreads.close();
        backlog.close();
        checkpoints.close();
        keeper.close();
        reclaimer.close();
        if (isClosed.compareAndSet(false, true)) {
            cacheShare.close();
            store.close();
            try (payloads) {
                if (!failure.isSet()) {
                    payloads.end(dropped.isSwept(), sizes.encode());
                }
            } catch (IOException e) {
                LOG.warn("closing the file of {} failed: {}", directory, e.toString());
            }
        }
    }
}
