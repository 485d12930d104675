package io.ashlar.replication.split;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.IndexSpace;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.chunkstore.QueueActivity;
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
import io.ashlar.common.Striping;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.split.Layouts.Entry;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A device on which a split moves no data: the groups that are split off a replica keep their
 * chunks under its id, their <em>home</em>. Each group sees only its own chunks, so its users need
 * not know of this. Thread-safe.
 *
 * <p>A child inherits log entries for its siblings' chunks. Those chunks read as absent, so
 * reconcile and catch-up rewrite them as trims, which change nothing.
 */
public final class SplitDevice implements ChunkDevice {
    /** An id under which nothing is stored, in any pool. */
    private static final int NOWHERE = Integer.MAX_VALUE - 1;

    private final ChunkDevice device;
    private final Layouts layouts;
    private final ReplicaDeletion deletions;

    /** Blocks while it reads the device's layouts. */
    public SplitDevice(ChunkDevice device) {
        this.device = device;
        this.layouts = new Layouts(device);
        this.deletions = new ReplicaDeletion(device, layouts);
    }

    /** The ids under which the device may have fragments, which are not groups. */
    public List<PgId> fragmentHomes() {
        return List.copyOf(layouts.fragmentHomes);
    }

    /** The underlying device, for the fragments under an id. Splits do not concern them. */
    public ChunkDevice forFragments(PgId home) {
        layouts.fragmentHomes.add(home);
        return device;
    }

    /** Continues the deletions that the previous process did not finish. Call it once. */
    public void resumeDeletions(Executor executor) {
        deletions.resume(executor);
    }

    /** Whether any replica is still being deleted. */
    public boolean isDeleting() {
        synchronized (layouts) {
            return !layouts.stored(Layout.State.ERASING).isEmpty();
        }
    }

    /**
     * The number of groups that the pool had when the stored replica was created or last split: 0
     * if it had never been split, and empty if no replica is stored.
     */
    public OptionalInt storedGroupCount(PgId pg) {
        synchronized (layouts) {
            Entry entry = layouts.find(pg);
            return entry == null || !entry.isStored || entry.waiting != null
                    ? OptionalInt.empty()
                    : OptionalInt.of(entry.layout.groupCount());
        }
    }

    /**
     * Prepares a group for use at its pool's striping. A replica that was stored at fewer groups is
     * split first. Nothing else may use the group until that has completed.
     *
     * @param executor runs the steps, which may block, and the callback
     * @param done receives whether the group can be loaded; if not, the device is full or has
     *     failed
     */
    public void open(PgId pg, Striping striping, Executor executor, Consumer<Boolean> done) {
        boolean mustSplit;
        synchronized (layouts) {
            layouts.note(pg.pool(), striping);
            Entry entry = layouts.of(pg);
            if (entry.waiting != null) {
                entry.waiting.add(() -> executor.execute(() -> open(pg, striping, executor, done)));
                return;
            }
            entry.isOpened = true;
            if (!entry.isStored) {
                entry.layout = Layout.of(pg, striping);
            }
            mustSplit = striping.isSplit() && entry.layout.groupCount() < striping.count();
        }
        if (mustSplit) {
            new ReplicaSplit(device, layouts, pg, striping, executor, done).start();
        } else {
            done.accept(true);
        }
    }

    @Override
    public Set<PgId> groups() {
        synchronized (layouts) {
            return layouts.stored(Layout.State.LIVE);
        }
    }

    @Override
    public Map<PgId, Payload> layouts() {
        return device.layouts();
    }

    @Override
    public GroupContents load(PgId pg) {
        return layouts.of(pg).layout.state() == Layout.State.LIVE
                ? device.load(pg)
                : GroupContents.EMPTY;
    }

    // ---- writes

    @Override
    public void write(List<StoreOp> ops, Executor executor, Consumer<WriteResult> done) {
        write(ops, false, executor, done);
    }

    @Override
    public void writeCached(List<StoreOp> ops, Executor executor, Consumer<WriteResult> done) {
        write(ops, true, executor, done);
    }

    private void write(
            List<StoreOp> ops, boolean cached, Executor executor, Consumer<WriteResult> done) {
        StoreOp first = ops.getFirst();
        Entry entry = layouts.of(first.pg());
        if (entry.isRecorded && !(first instanceof StoreOp.DropGroup)) {
            submit(atHome(ops, entry.layout), cached, executor, done);
            return;
        }
        synchronized (layouts) {
            if (entry.waiting != null) {
                entry.waiting.add(() -> write(ops, cached, executor, done));
            } else if (first instanceof StoreOp.DropGroup) {
                deletions.start(first.pg(), executor, done);
            } else {
                writeWithLayout(entry, ops, cached, executor, done);
            }
        }
    }

    /** A new replica's writes carry its layout until one has succeeded. */
    @SuppressWarnings("ReferenceEquality") // a deletion replaces the layout by an equal one
    private void writeWithLayout(
            Entry entry,
            List<StoreOp> ops,
            boolean cached,
            Executor executor,
            Consumer<WriteResult> done) {
        Layout layout = entry.layout;
        List<StoreOp> all = new ArrayList<>(atHome(ops, layout));
        if (layout.striping() != null) {
            all.add(new StoreOp.PutLayout(ops.getFirst().pg(), layout.encode()));
        }
        entry.isStored = true;
        submit(
                all,
                cached,
                executor,
                result -> {
                    synchronized (layouts) {
                        entry.isRecorded |=
                                entry.layout == layout && result instanceof WriteResult.Durable;
                    }
                    done.accept(result);
                });
    }

    private void submit(
            List<StoreOp> ops, boolean cached, Executor executor, Consumer<WriteResult> done) {
        if (cached) {
            device.writeCached(ops, executor, done);
        } else {
            device.write(ops, executor, done);
        }
    }

    private static List<StoreOp> atHome(List<StoreOp> ops, Layout layout) {
        if (layout.striping() == null) {
            return ops;
        }
        List<StoreOp> moved = new ArrayList<>(ops.size());
        for (StoreOp op : ops) {
            moved.add(
                    switch (op) {
                        case StoreOp.Append(var pg, _, var entry, var blocks) ->
                                new StoreOp.Append(
                                        pg,
                                        home(layout, pg, entry.range().chunk().index()),
                                        entry,
                                        blocks);
                        case StoreOp.Copy(var pg, _, var range, var blocks) ->
                                new StoreOp.Copy(
                                        pg, home(layout, pg, range.chunk().index()), range, blocks);
                        case StoreOp.Lose(var pg, _, var range) ->
                                new StoreOp.Lose(
                                        pg, home(layout, pg, range.chunk().index()), range);
                        case StoreOp.Erase(var pg, _, var chunk) ->
                                new StoreOp.Erase(pg, home(layout, pg, chunk.index()), chunk);
                        default -> op;
                    });
        }
        return moved;
    }

    private static PgId home(Layout layout, PgId pg, long chunk) {
        return layout.state() == Layout.State.LIVE && layout.holds(pg, chunk)
                ? layout.home()
                : new PgId(pg.pool(), NOWHERE);
    }

    // ---- reads

    private PgId home(PgId pg, long chunk) {
        return home(layouts.of(pg).layout, pg, chunk);
    }

    @Override
    public void read(PgId pg, BlockRange range, Executor executor, Consumer<ReadResult> done) {
        device.read(home(pg, range.chunk().index()), range, executor, done);
    }

    @Override
    public void readLayers(
            PgId pg,
            List<LayerSpan> layers,
            BlockRange range,
            Executor executor,
            Consumer<ReadResult> done) {
        device.readLayers(home(pg, range.chunk().index()), layers, range, executor, done);
    }

    @Override
    public void layers(
            PgId pg, VolumeId volume, long index, Executor executor, Consumer<ChunkLayers> done) {
        device.layers(home(pg, index), volume, index, executor, done);
    }

    @Override
    public void chunks(
            PgId pg,
            Optional<ChunkId> after,
            int max,
            Executor executor,
            Consumer<List<ChunkId>> done) {
        Layout layout = layouts.of(pg).layout;
        if (layout.state() != Layout.State.LIVE) {
            device.chunks(new PgId(pg.pool(), NOWHERE), after, max, executor, done);
        } else if (layout.striping() == null) {
            device.chunks(pg, after, max, executor, done);
        } else {
            new ChunkListing(device, pg, layout, max, executor, done).listAfter(after);
        }
    }

    @Override
    public void storedBlocks(
            PgId pg, List<ChunkId> chunks, Executor executor, Consumer<List<BitSet>> done) {
        // Siblings' chunks read as absent.
        Layout layout = layouts.of(pg).layout;
        Predicate<ChunkId> isOwn =
                chunk -> layout.state() == Layout.State.LIVE && layout.holds(pg, chunk.index());
        device.storedBlocks(
                layout.home(),
                chunks,
                executor,
                found ->
                        done.accept(
                                IntStream.range(0, chunks.size())
                                        .mapToObj(i ->
                                                isOwn.test(chunks.get(i))
                                                        ? found.get(i)
                                                        : new BitSet())
                                        .toList()));
    }

    @Override
    public void allocated(
            PgId pg,
            VolumeId volume,
            long index,
            Executor executor,
            Consumer<NavigableMap<Long, BitSet>> done) {
        device.allocated(home(pg, index), volume, index, executor, done);
    }

    @Override
    public void changes(
            PgId pg,
            Optional<BlockRange> after,
            int max,
            Executor executor,
            Consumer<List<ChangedRange>> done) {
        device.changes(pg, after, max, executor, done);
    }

    @Override
    public void digest(PgId pg, ChunkId chunk, Executor executor, Consumer<Long> done) {
        device.digest(home(pg, chunk.index()), chunk, executor, done);
    }

    @Override
    public void inspect(PgId pg, BlockRange range, Executor executor, Consumer<Inspection> done) {
        device.inspect(home(pg, range.chunk().index()), range, executor, done);
    }

    @Override
    public void inspectHashes(
            PgId pg, BlockRange range, Executor executor, Consumer<Inspection> done) {
        device.inspectHashes(home(pg, range.chunk().index()), range, executor, done);
    }

    // ---- the device as a whole

    @Override
    public DeviceId id() {
        return device.id();
    }

    @Override
    public QueueActivity reads() {
        return device.reads();
    }

    @Override
    public QueueActivity writes() {
        return device.writes();
    }

    @Override
    public void blocksOfPools(
            Collection<Integer> pools, Executor executor, Consumer<SortedMap<Integer, Long>> done) {
        device.blocksOfPools(pools, executor, done);
    }

    @Override
    public WriteSampler sampler() {
        return device.sampler();
    }

    @Override
    public void probe() {
        device.probe();
    }

    @Override
    public long stalledNanos() {
        return device.stalledNanos();
    }

    @Override
    public DeviceClass detectedClass() {
        return device.detectedClass();
    }

    @Override
    public Optional<IndexSpace> indexSpace() {
        return device.indexSpace();
    }

    @Override
    public Space space() {
        return device.space();
    }

    @Override
    public long pendingBytes() {
        return device.pendingBytes();
    }

    @Override
    public long formerBytes() {
        return device.formerBytes();
    }

    @Override
    public Optional<String> failure() {
        return device.failure();
    }

    @Override
    public void close() {
        device.close();
    }
}
