package io.ashlar.replication.group.device;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.IndexSpace;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.Space;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.chunkstore.WriteSampler;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.data.Payload;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One group's handle of the device that holds its replica. A {@link ReplicaMove} redirects it to
 * another device, unnoticed by the rest of the group. Confined to the group's shard, which must
 * also be the executor of all callbacks; only {@link #current} is thread-safe.
 */
public final class ReplicaDevice implements ChunkDevice {
    /** A device, and the reads in flight on it. */
    private static final class Binding {
        final ChunkDevice device;
        int reads;

        Binding(ChunkDevice device) {
            this.device = device;
        }

        <T> Consumer<T> counted(Consumer<T> done) {
            reads++;
            return result -> {
                reads--;
                done.accept(result);
            };
        }
    }

    private final Shard shard;
    private volatile Binding current;
    private @Nullable Binding former;

    /** Kept after a move has ended, until its writes have completed. */
    private @Nullable Mirror mirror;

    public ReplicaDevice(ChunkDevice device, Shard shard) {
        this.shard = shard;
        this.current = new Binding(device);
    }

    /** The device that holds the replica now. */
    public ChunkDevice current() {
        return current.device;
    }

    /** Sends all further writes to both devices. Requires {@link #isQuiet}. */
    Mirror mirrorTo(ChunkDevice target, boolean awaitsTarget, Mirror.Listener listener) {
        Mirror started = new Mirror(current.device, target, shard, awaitsTarget, listener);
        mirror = started;
        return started;
    }

    /** Sends all further requests to a device that has the same contents. */
    void switchTo(ChunkDevice other) {
        former = current;
        current = new Binding(other);
    }

    /** Whether no write of a move is in flight. */
    boolean isQuiet() {
        return mirror == null || mirror.isDrained();
    }

    /** Whether a read that began before the last switch may still need the former device's data. */
    boolean hasFormerReads() {
        return former != null && former.reads > 0 && former.device.failure().isEmpty();
    }

    @Override
    public void write(List<StoreOp> ops, Executor executor, Consumer<WriteResult> done) {
        Mirror active = activeMirror();
        if (active == null) {
            current.device.write(ops, executor, done);
        } else {
            active.write(ops, false, done);
        }
    }

    @Override
    public void writeCached(List<StoreOp> ops, Executor executor, Consumer<WriteResult> done) {
        Mirror active = activeMirror();
        if (active == null) {
            current.device.writeCached(ops, executor, done);
        } else {
            active.write(ops, true, done);
        }
    }

    private @Nullable Mirror activeMirror() {
        return mirror == null || mirror.isOver() ? null : mirror;
    }

    @Override
    public void read(PgId pg, BlockRange range, Executor executor, Consumer<ReadResult> done) {
        current.device.read(pg, range, executor, current.counted(done));
    }

    @Override
    public void readLayers(
            PgId pg,
            List<LayerSpan> layers,
            BlockRange range,
            Executor executor,
            Consumer<ReadResult> done) {
        current.device.readLayers(pg, layers, range, executor, current.counted(done));
    }

    @Override
    public void layers(
            PgId pg, VolumeId volume, long index, Executor executor, Consumer<ChunkLayers> done) {
        current.device.layers(pg, volume, index, executor, current.counted(done));
    }

    @Override
    public void chunks(
            PgId pg,
            Optional<ChunkId> after,
            int max,
            Executor executor,
            Consumer<List<ChunkId>> done) {
        current.device.chunks(pg, after, max, executor, current.counted(done));
    }

    @Override
    public void storedBlocks(
            PgId pg, List<ChunkId> chunks, Executor executor, Consumer<List<BitSet>> done) {
        current.device.storedBlocks(pg, chunks, executor, current.counted(done));
    }

    @Override
    public void allocated(
            PgId pg,
            VolumeId volume,
            long index,
            Executor executor,
            Consumer<NavigableMap<Long, BitSet>> done) {
        current.device.allocated(pg, volume, index, executor, current.counted(done));
    }

    @Override
    public void changes(
            PgId pg,
            Optional<BlockRange> after,
            int max,
            Executor executor,
            Consumer<List<ChangedRange>> done) {
        current.device.changes(pg, after, max, executor, current.counted(done));
    }

    @Override
    public void digest(PgId pg, ChunkId chunk, Executor executor, Consumer<Long> done) {
        current.device.digest(pg, chunk, executor, current.counted(done));
    }

    @Override
    public void inspect(PgId pg, BlockRange range, Executor executor, Consumer<Inspection> done) {
        current.device.inspect(pg, range, executor, current.counted(done));
    }

    @Override
    public void inspectHashes(
            PgId pg, BlockRange range, Executor executor, Consumer<Inspection> done) {
        current.device.inspectHashes(pg, range, executor, current.counted(done));
    }

    @Override
    public void blocksOfPools(
            Collection<Integer> pools, Executor executor, Consumer<SortedMap<Integer, Long>> done) {
        current.device.blocksOfPools(pools, executor, done);
    }

    @Override
    public DeviceId id() {
        return current.device.id();
    }

    @Override
    public Set<PgId> groups() {
        return current.device.groups();
    }

    @Override
    public GroupContents load(PgId pg) {
        return current.device.load(pg);
    }

    @Override
    public long stalledNanos() {
        return current.device.stalledNanos();
    }

    @Override
    public DeviceClass detectedClass() {
        return current.device.detectedClass();
    }

    @Override
    public Optional<IndexSpace> indexSpace() {
        return current.device.indexSpace();
    }

    @Override
    public Space space() {
        return current.device.space();
    }

    @Override
    public long pendingBytes() {
        return current.device.pendingBytes();
    }

    @Override
    public Optional<String> failure() {
        return current.device.failure();
    }

    @Override
    public Map<PgId, Payload> layouts() {
        return current.device.layouts();
    }

    @Override
    public WriteSampler sampler() {
        return current.device.sampler();
    }

    @Override
    public void probe() {
        current.device.probe();
    }

    /** Does nothing: the devices belong to the node. */
    @Override
    public void close() {}
}
