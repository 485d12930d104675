package io.ashlar.simulation.world;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.Space;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.split.Layout;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A simulated disk, which outlives the processes that use it. It has two versions of its contents:
 * the page cache and the durable data. A process kill loses neither; a power failure keeps the
 * durable data and a prefix of the unsynced batches.
 */
public final class SimDisk {
    /** The blocks that a disk has for data, unless it is {@linkplain #limitTo limited}. */
    public static final long UNLIMITED = 1L << 28;

    /** The headroom of a limited disk. As on a real one, it exceeds any single write. */
    public static final long HEADROOM_BLOCKS = 24;

    /** Only log entries and replacements of fragments use the reserve. */
    static final long RESERVE_BLOCKS = 4 * HEADROOM_BLOCKS;

    /**
     * The disk's latencies.
     *
     * @param applyNanosMin fastest write to the page cache
     * @param applyNanosMax slowest normal one
     * @param syncNanosMin fastest fsync
     * @param syncNanosMax slowest normal one
     * @param slowChance how often either takes up to {@code slowNanosMax} instead
     * @param slowNanosMax slowest write, fsync or read
     * @param flaw the injected bug
     */
    @RecordBuilder
    public record Settings(
            long applyNanosMin,
            long applyNanosMax,
            long syncNanosMin,
            long syncNanosMax,
            double slowChance,
            long slowNanosMax,
            Flaw flaw)
            implements SimDiskSettingsBuilder.With {}

    /** A deliberate violation of a device's guarantees, to test the checkers. */
    public enum Flaw {
        NONE,
        /** A torn batch is partly applied after a power failure. */
        TAKES_TORN_BATCHES,
        /** A log entry is accepted after its predecessor was rejected. */
        TAKES_WHAT_FOLLOWS_A_GAP,
        /** Writes are acknowledged before the fsync. */
        CONFIRMS_EARLY,
        /** Reads skip checksum verification. */
        DOES_NOT_VERIFY
    }

    /** Sees every batch when it is applied, for invariant checks. */
    public interface Observer {
        void applied(SimDisk disk, List<StoreOp> batch);

        /** Whether a split has created the group. */
        default boolean isChild(PgId pg) {
            return false;
        }
    }

    /** Sees every batch when a process submits it, with the space that the device reports. */
    public interface Submissions {
        void onSubmitted(SimDisk disk, Space space, List<StoreOp> batch);
    }

    private final SimWorld world;
    private final SimRandom random;
    private final Settings settings;
    private final NodeId node;
    private final DeviceId id;
    private final Observer observer;
    private Map<PgId, GroupStore> cached = new TreeMap<>();
    private final Map<PgId, GroupStore> durable = new TreeMap<>();
    private final ArrayDeque<List<StoreOp>> unsynced = new ArrayDeque<>();
    private long hangsUntilNanos;
    private long readsHangUntilNanos;
    private long busyUntilNanos;
    private long extraSyncNanos;
    private DeviceClass detectedClass = DeviceClass.SSD;
    private long readBytesPeak;
    private long blocksRead;
    private boolean full;
    private boolean nearlyFull;
    private double refusedShare;
    private long refusesUntilNanos;
    private boolean refusesNextWrite;
    private long limitBlocks = UNLIMITED;
    private long weightBytes = UNLIMITED * Sizes.BLOCK_BYTES;
    private long hadHeadroomNanos;
    private Submissions submissions = (_, _, _) -> {};
    private @Nullable String failure;

    public SimDisk(SimWorld world, Settings settings, NodeId node, DeviceId id, Observer observer) {
        this.world = world;
        this.random = world.random().split();
        this.settings = settings;
        this.node = node;
        this.id = id;
        this.observer = observer;
    }

    public DeviceId id() {
        return id;
    }

    public NodeId node() {
        return node;
    }

    /** The most bytes that one process was reading from it at the same time. */
    public long readBytesPeak() {
        return readBytesPeak;
    }

    /** The stored blocks that have been read from it, except by scrubs and through layers. */
    public long blocksRead() {
        return blocksRead;
    }

    void countRead(PgId pg, BlockRange range) {
        blocksRead += cached(pg).blockCount(range);
    }

    void noteReading(long bytes) {
        readBytesPeak = Math.max(readBytesPeak, bytes);
    }

    SimRandom random() {
        return random;
    }

    long applyDelay() {
        return hang() + delay(settings.applyNanosMin, settings.applyNanosMax);
    }

    long readDelay() {
        return Math.max(applyDelay(), readsHangUntilNanos - world.nowNanos());
    }

    long syncDelay() {
        return hang() + extraSyncNanos + delay(settings.syncNanosMin, settings.syncNanosMax);
    }

    private long hang() {
        return Math.max(0, hangsUntilNanos - world.nowNanos());
    }

    /** Sets the class that it appears to have. Its latencies stay as they are. */
    public void appearAs(DeviceClass detected) {
        detectedClass = detected;
    }

    DeviceClass detectedClass() {
        return detectedClass;
    }

    /** Adds this time to every fsync; 0 ends that. */
    public void slowDown(long nanos) {
        extraSyncNanos = nanos;
    }

    /** Delays all requests for this long, without an error. */
    public void hang(long nanos) {
        world.trace("disk %s: hangs for %d ms", node, nanos / SimWorld.MILLI);
        hangsUntilNanos = world.nowNanos() + nanos;
    }

    /**
     * Delays all requests for this long, as a queue of other work does. That does not count as a
     * stall.
     */
    public void keepBusy(long nanos) {
        hang(nanos);
        busyUntilNanos = hangsUntilNanos;
    }

    boolean isBusy() {
        return world.nowNanos() < busyUntilNanos;
    }

    /** Delays reads for this long, without an error. Writes still complete. */
    public void hangReads(long nanos) {
        world.trace("disk %s: reads hang for %d ms", node, nanos / SimWorld.MILLI);
        readsHangUntilNanos = world.nowNanos() + nanos;
    }

    private long delay(long min, long max) {
        return random.chance(settings.slowChance)
                ? random.skewed(max, settings.slowNanosMax)
                : random.between(min, max);
    }

    /** Writes a batch to the page cache; it is not yet durable. */
    void apply(List<StoreOp> batch) {
        observer.applied(this, batch);
        noteSpace();
        applyTo(cached, batch);
        noteSpace();
        unsynced.add(batch);
    }

    private static void applyTo(Map<PgId, GroupStore> stores, List<StoreOp> batch) {
        for (StoreOp op : batch) {
            stores.computeIfAbsent(op.pg(), _ -> new GroupStore())
                    .apply(op, stores.computeIfAbsent(op.home(), _ -> new GroupStore()));
        }
    }

    /** Makes all applied batches durable. */
    public void sync() {
        for (List<StoreOp> batch = unsynced.poll(); batch != null; batch = unsynced.poll()) {
            applyTo(durable, batch);
        }
    }

    /** Simulates a power failure: only a prefix of the unsynced batches survives. */
    public void losePower() {
        int surviving = random.nextInt(unsynced.size() + 1);
        world.trace("disk %s: power cut, %d of %d unsynced", node, surviving, unsynced.size());
        for (int i = 0; i < surviving; i++) {
            applyTo(durable, unsynced.removeFirst());
        }
        // The next batch may be torn. Its record's checksum detects that, so it is discarded.
        if (has(Flaw.TAKES_TORN_BATCHES) && !unsynced.isEmpty()) {
            applyTorn(unsynced.removeFirst());
        }
        unsynced.clear();
        cached = new TreeMap<>();
        durable.forEach((pg, store) -> cached.put(pg, store.copy()));
    }

    /** A copy of a disk's durable data, as in a VM snapshot without memory. */
    public static final class Image {
        private final Map<PgId, GroupStore> stores = new TreeMap<>();

        private Image() {}
    }

    public Image image() {
        Image image = new Image();
        durable.forEach((pg, store) -> image.stores.put(pg, store.copy()));
        return image;
    }

    /** Restores the disk from an earlier image. No process may have it open. */
    public void restore(Image image) {
        world.trace("disk %s: put back to an earlier image", node);
        unsynced.clear();
        durable.clear();
        cached = new TreeMap<>();
        image.stores.forEach((pg, store) -> {
            durable.put(pg, store.copy());
            cached.put(pg, store.copy());
        });
    }

    /** Persists the log entry with only a prefix of its blocks. */
    private void applyTorn(List<StoreOp> batch) {
        for (StoreOp op : batch) {
            if (op instanceof StoreOp.Append append) {
                int whole = random.nextInt(append.entry().range().count());
                durable.computeIfAbsent(op.pg(), _ -> new GroupStore()).applyTorn(append, whole);
            }
        }
    }

    /** Opens the disk for a process. */
    public SimDevice open(SimProcess process) {
        return new SimDevice(this, process);
    }

    /** Sets whether the disk is nearly full, and whether it rejects writes. */
    public void setFull(boolean nearlyFull, boolean full) {
        world.trace("disk %s: nearly full %s, full %s", node, nearlyFull, full);
        this.nearlyFull = nearlyFull;
        this.full = full;
        if (isNearlyFull()) {
            world.spaceIsShort();
        }
    }

    /** Rejects a share of all writes for this long, although the disk reports free space. */
    public void refuseWrites(double share, long nanos) {
        world.trace("disk %s: refuses writes for %d ms", node, nanos / SimWorld.MILLI);
        refusedShare = share;
        refusesUntilNanos = world.nowNanos() + nanos;
    }

    /** The journal is full only for the next write. */
    public void refuseNextWrite() {
        refusesNextWrite = true;
    }

    /** Called once for each write. */
    boolean lacksJournalSpace() {
        boolean lacks =
                refusesNextWrite
                        || (world.nowNanos() < refusesUntilNanos && random.chance(refusedShare));
        refusesNextWrite = false;
        return lacks;
    }

    /** Hosts' writes are refused once it stores this many blocks. */
    public void limitTo(long blocks) {
        noteSpace();
        limitBlocks = blocks;
        if (blocks != UNLIMITED) {
            world.spaceIsShort();
        }
    }

    long limitBlocks() {
        return limitBlocks;
    }

    /** Sets the size that its node registers, in proportion to a limit of this many blocks. */
    public void weighAs(long blocks) {
        weightBytes = blocks << 32;
    }

    public long weightBytes() {
        return weightBytes;
    }

    /** The blocks that it takes until its limit; negative beyond that. */
    public long availableBlocks() {
        return limitBlocks - cachedBlockCount();
    }

    /** For how long it has been within the headroom of its limit. */
    public long nanosWithoutHeadroom() {
        noteSpace();
        return world.nowNanos() - hadHeadroomNanos;
    }

    private void noteSpace() {
        if (limitBlocks == UNLIMITED || availableBlocks() > HEADROOM_BLOCKS) {
            hadHeadroomNanos = world.nowNanos();
        }
    }

    public void observe(Submissions only) {
        submissions = only;
    }

    Submissions submissions() {
        return submissions;
    }

    boolean has(Flaw flaw) {
        return settings.flaw == flaw;
    }

    boolean isFull() {
        return full;
    }

    boolean isNearlyFull() {
        return nearlyFull || full;
    }

    /** Fails all I/O from now on. */
    public void fail(String reason) {
        world.trace("disk %s: fails, %s", node, reason);
        failure = reason;
    }

    /** Makes a failed disk work again with its durable data, as after replacing a cable. */
    public void revive() {
        world.trace("disk %s: works again", node);
        failure = null;
    }

    public boolean hasFailed() {
        return failure != null;
    }

    @Nullable String failure() {
        return failure;
    }

    /** Corrupts one random block, both in the page cache and on disk. */
    public void flipBits() {
        if (!cached.isEmpty()) {
            sync();
            PgId pg = random.pick(List.copyOf(cached.keySet()));
            long choice = random.nextLong();
            String damaged = cached(pg).damage(new SimRandom(choice));
            durable.computeIfAbsent(pg, _ -> new GroupStore()).damage(new SimRandom(choice));
            world.trace("disk %s: flips bits of %s %s", node, pg, damaged);
        }
    }

    /** Corrupts one block of a chunk or fragment, if it is stored. */
    public void corrupt(ChunkId chunk, int block) {
        world.trace("disk %s: flips bits of %s[%d]", node, chunk, block);
        sync();
        cached.values().forEach(store -> store.damage(chunk, block));
        durable.values().forEach(store -> store.damage(chunk, block));
    }

    /** The groups that have any data on this disk. */
    public Set<PgId> groups() {
        Set<PgId> groups = new TreeSet<>();
        cached.forEach((pg, store) -> {
            if (!store.isEmpty()) {
                groups.add(pg);
            }
        });
        return groups;
    }

    GroupStore cached(PgId pg) {
        GroupStore store = cached.get(pg);
        return store == null ? new GroupStore() : store;
    }

    long cachedBlockCount() {
        long count = 0;
        for (GroupStore store : cached.values()) {
            count += store.blockCount();
        }
        return count;
    }

    /** The replicated blocks of a group that take space, without those of stripe maps. */
    public long dataBlocks(PgId pg) {
        return cached(pg).only(chunk -> !chunk.isStripeMap()).allocatedCount();
    }

    /** The number of blocks of one pool that take space. */
    long allocatedBlocks(int pool) {
        long count = 0;
        for (PgId pg : groups()) {
            count += pg.pool() == pool ? cached(pg).allocatedCount() : 0;
        }
        return count;
    }

    /** The chunks of a group, wherever splits have left them. They may still be an ancestor's. */
    private GroupStore chunksOf(Map<PgId, GroupStore> stores, PgId pg) {
        for (PgId holder = pg, child = pg; ; child = holder, holder = holder.parent()) {
            GroupStore store = stores.get(holder);
            if (store != null && !store.isEmpty()) {
                if (store.layout().length() == 0) {
                    return store;
                }
                PgId id = holder;
                Layout layout = Layout.decode(id, store.layout());
                if (id.equals(pg) || layout.groupCount() <= child.index()) {
                    return stores.getOrDefault(layout.home(), new GroupStore())
                            .only(chunk -> layout.holds(id, chunk.index()));
                }
            }
            if (!observer.isChild(holder)) {
                return new GroupStore();
            }
        }
    }

    /** Reads through layers from the page cache, for invariant checks. */
    public Blocks inCache(PgId pg, List<LayerSpan> layers, BlockRange range) {
        return chunksOf(cached, pg).readLayers(layers, range);
    }

    /** Reads through layers from the durable data, for invariant checks. */
    public Blocks onDisk(PgId pg, List<LayerSpan> layers, BlockRange range) {
        return chunksOf(durable, pg).readLayers(layers, range);
    }

    /** The blocks that each layer of a chunk has, for invariant checks. */
    public ChunkLayers layers(PgId pg, ChunkId chunk, boolean isDurable) {
        return chunksOf(isDurable ? durable : cached, pg).layers(chunk.volume(), chunk.index());
    }

    /** A group's chunks, for invariant checks. */
    public List<ChunkId> chunks(PgId pg) {
        return chunksOf(cached, pg).firstChunks(Integer.MAX_VALUE);
    }

    /** Whether a fragment is on stable storage, for invariant checks. */
    public boolean isDurable(PgId home, ChunkId fragment) {
        return layers(home, fragment, true).above().containsKey(fragment.layer());
    }

    /** Whether a block of the range is marked as lost, for invariant checks. */
    public boolean isLost(PgId pg, List<LayerSpan> layers, BlockRange range) {
        GroupStore store = chunksOf(durable, pg);
        return store.find(layers, range).stream().anyMatch(store::isLost)
                || layers.stream()
                        .anyMatch(span ->
                                store.isLost(
                                        new BlockRange(
                                                new ChunkId(
                                                        span.volume(),
                                                        ChunkId.STRIPE_MAP_LAYER,
                                                        range.chunk().index()),
                                                0,
                                                Fragment.BLOCKS_MAX)));
    }

    /** Whether it stores a block that a newer layer of the same volume overrides. */
    public boolean hasShadowed(PgId pg) {
        return chunksOf(cached, pg).hasShadowed();
    }

    /** The sequence of the last entry of a group's log, 0 if it has none. */
    public long lastSequence(PgId pg) {
        return cached(pg).lastSequence();
    }

    /** A group's corrupt blocks by chunk, for invariant checks. */
    public Map<ChunkId, Set<Integer>> damaged(PgId pg) {
        return chunksOf(cached, pg).damaged();
    }

    /** The digest of the intact blocks of each chunk of a group, for invariant checks. */
    public Map<ChunkId, Long> digests(PgId pg) {
        Map<ChunkId, Long> digests = new TreeMap<>();
        GroupStore store = chunksOf(cached, pg);
        for (ChunkId chunk : new ArrayList<>(store.firstChunks(Integer.MAX_VALUE))) {
            long digest = store.digest(chunk, false);
            if (digest != 0) {
                digests.put(chunk, digest);
            }
        }
        return digests;
    }

    /** The number of ranges in a group's change record. */
    public int changedRanges(PgId pg) {
        return cached(pg).changes(Optional.empty(), Integer.MAX_VALUE).size();
    }

    /** Leaves a gap in a group's change record: its ranges go, and its history stays. */
    public void loseChangedRanges(PgId pg) {
        var history = new StoreOp.PutHistory(pg, cached(pg).contents().history());
        apply(List.of(new StoreOp.ForgetChanges(pg), history));
        sync();
    }
}
