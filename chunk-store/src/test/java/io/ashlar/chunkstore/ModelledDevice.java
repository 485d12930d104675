package io.ashlar.chunkstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.DeviceModel.Place;
import io.ashlar.chunkstore.rocks.FormerDevice;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A real device together with the {@link DeviceModel} of what it has acknowledged. */
final class ModelledDevice implements AutoCloseable {
    static final int PLAIN_POOL = 1;
    static final int COMPRESSED_POOL = 2;
    static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int LOG_ENTRIES = 64;

    /** The device has failed. That is an error unless the test has damaged it. */
    static final class DeviceFailed extends AssertionError {
        DeviceFailed(String reason) {
            super("the device has failed: " + reason);
        }
    }

    private final DeviceConfig config;
    private final SplittableRandom contents = new SplittableRandom(1);

    /** Every place that was ever written, so that data which comes back is noticed. */
    private final Set<Place> touched = new HashSet<>();

    /** The state after the last synced write, and after each cached write since. */
    private final List<DeviceModel> history = new ArrayList<>(List.of(DeviceModel.EMPTY));

    private TestDevice device;
    private volatile boolean mayUpgrade;
    private long sequence;
    private boolean isDamaged;

    /** Formats the directory and opens it. */
    ModelledDevice(Path directory, Kernel kernel) {
        config =
                TestDevice.config(directory)
                        .withJournalBytes(DeviceConfig.JOURNAL_BYTES_MIN)
                        .withMemory(1 << 20, 1 << 20)
                        .withQueue(QueuePolicy.NONE)
                        .withTickNanos(TICK_NANOS);
        FormerDevice.formatVersion4(config);
        open(kernel);
    }

    void open() {
        open(Kernel.ALLOWS_ALL);
    }

    void open(Kernel kernel) {
        device =
                kernel.call(() ->
                        new TestDevice(config, pool -> pool == COMPRESSED_POOL, () -> mayUpgrade));
    }

    /** Allows the newest device version. */
    void allowUpgrade() {
        mayUpgrade = true;
    }

    @Override
    public void close() {
        device.close();
    }

    Space space() {
        return device.device.space();
    }

    DeviceModel model() {
        return history.getLast();
    }

    /** From now on reads may report corrupt blocks. They still must not return wrong ones. */
    void onDamaged() {
        isDamaged = true;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    // ---- writing

    /** New contents, of which LZ4 removes nothing or about half. */
    Blocks blocks(int count, boolean isCompressible) {
        ByteBuffer data = ByteBuffer.allocate(count * Sizes.BLOCK_BYTES);
        int noiseBytes = isCompressible ? Sizes.BLOCK_BYTES / 2 : Sizes.BLOCK_BYTES;
        for (int block = 0; block < count; block++) {
            for (int at = 0; at < noiseBytes; at += Long.BYTES) {
                data.putLong(block * Sizes.BLOCK_BYTES + at, contents.nextLong());
            }
        }
        return Blocks.checksummed(Payload.of(data.array()));
    }

    StoreOp append(PgId pg, BlockRange range, Blocks blocks) {
        return new StoreOp.Append(pg, TestDevice.entry(1, ++sequence, range), blocks);
    }

    StoreOp trim(PgId pg, BlockRange range) {
        LogEntry entry = new LogEntry(1, ++sequence, LogEntry.Kind.TRIM, range);
        return new StoreOp.Append(pg, entry, Blocks.checksummed(Payload.EMPTY));
    }

    /** False if the device refused it for lack of space. */
    boolean write(StoreOp op, boolean isCached) {
        List<StoreOp> batch = numbered(op);
        StoreOp[] ops = batch.toArray(StoreOp[]::new);
        return onResult(batch, isCached ? device.writeCached(ops) : device.write(ops), isCached);
    }

    /**
     * Submits synced writes in one turn of an event loop, so that they share commits. Returns how
     * many were accepted.
     */
    int writeTogether(List<StoreOp> ops) {
        List<List<StoreOp>> batches = ops.stream().map(this::numbered).toList();
        var results = ops.stream().map(_ -> new CompletableFuture<WriteResult>()).toList();
        try (ThreadShard loop = new ThreadShard()) {
            loop.execute(() -> {
                for (int i = 0; i < batches.size(); i++) {
                    device.device.write(batches.get(i), loop, results.get(i)::complete);
                }
            });
            results.forEach(TestDevice::await);
        }
        int accepted = 0;
        for (int i = 0; i < batches.size(); i++) {
            accepted += onResult(batches.get(i), results.get(i).join(), false) ? 1 : 0;
        }
        return accepted;
    }

    private boolean onResult(List<StoreOp> batch, WriteResult result, boolean isCached) {
        if (result instanceof WriteResult.Failed(String reason)) {
            throw new DeviceFailed(reason);
        }
        if (result instanceof WriteResult.OutOfSpace) {
            load(
                    batch.getFirst()
                            .pg()); // as a replica does, or the group's later entries are refused,
            // too
            return false;
        }
        DeviceModel next = model().after(batch);
        if (!isCached) {
            history.clear();
        }
        record(next);
        return true;
    }

    /** Submits a write that a crash is about to interrupt: it may or may not survive. */
    void beginWrite(StoreOp op) {
        List<StoreOp> batch = numbered(op);
        device.device.write(batch, Runnable::run, _ -> {});
        record(model().after(batch));
    }

    private void record(DeviceModel next) {
        history.add(next);
        touched.addAll(next.checksums().keySet());
    }

    /** The committed points tell after a crash which batches have survived. */
    private List<StoreOp> numbered(StoreOp op) {
        if (op instanceof StoreOp.DropGroup) {
            return List.of(op);
        }
        StoreOp committed = new StoreOp.Committed(op.pg(), ++sequence);
        return sequence % LOG_ENTRIES < 2
                ? List.of(op, committed, new StoreOp.TrimLog(op.pg(), sequence - 1))
                : List.of(op, committed);
    }

    // ---- checking

    /** After a power cut: the device must be at the last synced write, or at a later one. */
    void adoptSurvivingState() {
        Map<PgId, Long> found = committedPoints();
        DeviceModel survivor =
                history.reversed().stream()
                        .filter(state -> state.committed().equals(found))
                        .findFirst()
                        .orElseThrow(() ->
                                new AssertionError(
                                        "synced writes are lost: committed points are "
                                                + found
                                                + ", synced were "
                                                + history.getFirst().committed()));
        history.clear();
        history.add(survivor);
    }

    private Map<PgId, Long> committedPoints() {
        Map<PgId, Long> found = new HashMap<>();
        try {
            device.device.groups().forEach(pg -> found.put(pg, load(pg).committed()));
        } catch (DeviceException e) {
            throw new DeviceFailed(e.toString());
        }
        return found;
    }

    private GroupContents load(PgId pg) {
        try {
            return device.device.load(pg);
        } catch (DeviceException e) {
            throw new DeviceFailed(e.toString());
        }
    }

    /** The device must hold exactly the newest state. */
    void verifyAll() {
        assertThat(committedPoints()).as("committed points").isEqualTo(model().committed());
        for (PgId pg : model().committed().keySet()) {
            assertThat(load(pg).log())
                    .as("log of %s", pg)
                    .isEqualTo(model().logs().getOrDefault(pg, List.of()));
        }
        touched.forEach(this::verify);
        if (!isDamaged) {
            Map<Integer, Long> sizes =
                    Map.of(
                            PLAIN_POOL, model().blocksOf(PLAIN_POOL),
                            COMPRESSED_POOL, model().blocksOf(COMPRESSED_POOL));
            await("pool sizes are " + sizes, () -> poolSizes().equals(sizes));
        }
    }

    void verify(Place place) {
        verify(place, place.range());
    }

    private void verify(Place place, BlockRange range) {
        switch (device.read(place.pg(), range)) {
            case ReadResult.Ok(Blocks blocks) -> {
                int[] expected = model().checksumsOf(place);
                Payload data = blocks.data();
                for (int i = 0; i < range.count(); i++) {
                    int at = data.offset() + i * Sizes.BLOCK_BYTES;
                    if (Crc32c.of(data.array(), at, Sizes.BLOCK_BYTES)
                            != expected[range.first() + i]) {
                        throw new AssertionError(
                                "wrong data in block " + (range.first() + i) + " of " + place);
                    }
                }
            }
            case ReadResult.Corrupt corrupt -> {
                assertThat(isDamaged).as("%s on an undamaged device", corrupt).isTrue();
                if (range.count() > 16) {
                    int half = range.count() / 2;
                    verify(place, new BlockRange(place.chunk(), range.first(), half));
                    verify(place, new BlockRange(place.chunk(), range.first() + half, half));
                }
            }
            case ReadResult.Failed(String reason) -> throw new DeviceFailed(reason);
        }
    }

    private SortedMap<Integer, Long> poolSizes() {
        var sizes = new CompletableFuture<SortedMap<Integer, Long>>();
        device.device.blocksOfPools(
                List.of(PLAIN_POOL, COMPRESSED_POOL), Runnable::run, sizes::complete);
        return TestDevice.await(sizes);
    }

    /** Waits for the device's background work. The timeout only ends a test that would hang. */
    void await(String what, BooleanSupplier condition) {
        long deadline = config.clock().nanos() + TimeUnit.SECONDS.toNanos(60);
        while (true) {
            device.device
                    .failure()
                    .ifPresent(reason -> {
                        throw new DeviceFailed(reason);
                    });
            if (condition.getAsBoolean()) {
                return;
            }
            if (config.clock().nanos() > deadline) {
                throw new AssertionError(
                        "never happened: " + what + "; " + space() + ", pools " + poolSizes());
            }
            LockSupport.parkNanos(TICK_NANOS / 4);
        }
    }
}
