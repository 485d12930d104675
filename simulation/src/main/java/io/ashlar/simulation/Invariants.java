package io.ashlar.simulation;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.split.Layout;
import io.ashlar.simulation.check.CatchUpCost;
import io.ashlar.simulation.check.Operation;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.workload.Region;
import io.ashlar.simulation.world.SimDisk;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The invariants of docs/dev/protocol.md that can be seen while the cluster runs. */
final class Invariants implements SimDisk.Observer {
    /** Size of the stored state of a group without a catch-up; a learner's state is longer. */
    private static final int NO_LEARN_STATE_BYTES = 2;

    private record Log(DeviceId device, PgId pg) {}

    private final SimulatedCluster cluster;
    private final CatchUpCost cost = new CatchUpCost();
    private boolean expectsInconsistencies;
    private final Map<Log, LogEntry> lastEntries = new HashMap<>();

    /** Dropped replicas for which no catch-up has started since. */
    private final Set<Log> dropped = new HashSet<>();

    private final Map<PgId, PgConfig> formerConfigs = new HashMap<>();
    private final Set<NodeId> restoredNodes = new HashSet<>();
    private long newestIndexChecked;

    /** The last known pool of each volume. */
    private final Map<VolumeId, Integer> pools = new HashMap<>();

    private final Map<VolumeId, Durability> promises = new HashMap<>();
    private boolean hasLostCaches;

    Invariants(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Records the initial configurations. */
    void onFounded(ControlState state) {
        formerConfigs.putAll(state.placementGroups());
        cost.onState(state);
    }

    void expectInconsistencies() {
        expectsInconsistencies = true;
    }

    CatchUpCost cost() {
        return cost;
    }

    /**
     * R3, on each disk: entries of a log have rising sequences, and never an epoch older than one
     * before them.
     */
    @Override
    public void applied(SimDisk disk, List<StoreOp> batch) {
        for (StoreOp op : batch) {
            cluster.stripes().onOp(disk, op);
            Log log = new Log(disk.id(), op.pg());
            switch (op) {
                case StoreOp.Append append -> {
                    LogEntry last = lastEntries.get(log);
                    LogEntry entry = append.entry();
                    if (last != null
                            && (entry.epoch() < last.epoch()
                                    || entry.sequence() <= last.sequence())) {
                        throw new Violation(
                                "R3", disk.node() + " applies " + entry + " after " + last);
                    }
                    lastEntries.put(log, entry);
                    checkInTime(disk, append);
                    cost.onApplied(append);
                }
                case StoreOp.ReplaceLog replace -> {
                    if (replace.entries().isEmpty()) {
                        lastEntries.remove(log);
                    } else {
                        lastEntries.put(log, replace.entries().getLast());
                    }
                }
                case StoreOp.DropGroup _ -> onDropped(disk, log);
                case StoreOp.PutLayout put -> {
                    if (Layout.decode(put.pg(), put.layout()).state() == Layout.State.ERASING) {
                        onDropped(disk, log);
                    }
                }
                case StoreOp.PutState put -> {
                    if (put.state().length() > NO_LEARN_STATE_BYTES) {
                        dropped.remove(log);
                    }
                }
                case StoreOp.Copy _,
                        StoreOp.Lose _,
                        StoreOp.Erase _,
                        StoreOp.Committed _,
                        StoreOp.NoteChanges _,
                        StoreOp.PutHistory _,
                        StoreOp.ForgetChanges _,
                        StoreOp.TrimLog _ -> {}
            }
        }
    }

    @Override
    public boolean isChild(PgId pg) {
        Pool pool = cluster.log().newest().pools().get(pg.pool());
        return pool != null && pg.index() >= pool.striping().initial() && !Fragment.isHome(pg);
    }

    private void onDropped(SimDisk disk, Log log) {
        lastEntries.remove(log);
        checkUnneeded(disk, log.pg());
        dropped.add(log);
    }

    /** R7: no node drops a replica that the newest configuration includes. */
    private void checkUnneeded(SimDisk disk, PgId pg) {
        PgConfig config = cluster.log().newest().placementGroups().get(pg);
        Member member = config == null ? null : config.members().get(disk.node());
        if (member != null && member.device().equals(disk.id())) {
            throw new Violation("R7", disk.node() + " drops its replica, a member's: " + config);
        }
    }

    /** R7: no node becomes a member with a replica that it has dropped. */
    private void checkNotDropped(PgConfig config) {
        for (Member member : config.members().values()) {
            if (dropped.contains(new Log(member.device(), config.id()))) {
                throw new Violation(
                        "R7", member.node() + " is a member with a dropped replica: " + config);
            }
        }
    }

    /**
     * F1: a write takes effect, if at all, before its outcome had to be final, for example before
     * its abort completed. It takes effect when the primary of the newest configuration applies it.
     */
    private void checkInTime(SimDisk disk, StoreOp.Append append) {
        if (append.entry().kind() != LogEntry.Kind.WRITE
                || append.entry().range().chunk().isStripeMap()) {
            return;
        }
        PgConfig config = cluster.log().newest().placementGroups().get(append.pg());
        boolean effective =
                config != null
                        && config.primary().equals(disk.node())
                        && config.members().values().stream()
                                .anyMatch(member -> member.device().equals(disk.id()))
                        && append.entry().epoch() >= config.primaryEpoch();
        Payload data = append.blocks().data();
        ByteBuffer bytes = ByteBuffer.wrap(data.array(), data.offset(), data.length());
        for (int at = 0; at < data.length(); at += Region.SECTOR_BYTES) {
            cluster.ledger().applied(bytes.getLong(data.offset() + at), effective);
        }
    }

    /** After a power failure or restart, the log's end is whatever the disk has. */
    void reloaded(SimDisk disk) {
        lastEntries.keySet().removeIf(log -> log.device().equals(disk.id()));
    }

    /** A disk has been restored from an earlier image. */
    void onRestored(SimDisk disk) {
        restoredNodes.add(disk.node());
        cost.onHistoryLost();
        reloaded(disk);
        dropped.removeIf(log -> log.device().equals(disk.id()));
    }

    /** R2: at most one process would answer a read of the group at this instant. */
    void checkLeases() {
        List<SimNode.Life> lives = cluster.lives();
        for (PgId pg : cluster.log().newest().placementGroups().keySet()) {
            NodeId holder = null;
            for (SimNode.Life life : lives) {
                if (life.program().holdsFullLease(pg)) {
                    if (holder != null) {
                        throw new Violation(
                                "R2",
                                holder + " and " + life.node() + " both hold the lease of " + pg);
                    }
                    holder = life.node();
                }
            }
        }
    }

    /** R6, when a write is acknowledged: every member of the newest configuration holds it. */
    void onWriteDone(Region region, Operation write) {
        ControlState state = cluster.log().newest();
        PgConfig config = config(state, region);
        if (config != null) {
            checkMembers(state, config, region, write);
            checkReaders(state, config.id(), region, write);
        }
    }

    /**
     * R8, when a write is acknowledged: every node that serves reads has it, member or not. Only
     * the owner's own requests are known to be complete by then.
     */
    private void checkReaders(ControlState state, PgId pg, Region region, Operation acknowledged) {
        VolumeRecord volume = state.volumes().get(region.volume());
        for (SimNode.Life life : cluster.lives()) {
            SimDisk disk = life.program().readsNear(pg).map(cluster::disk).orElse(null);
            if (volume == null || disk == null || disk.hasFailed()) {
                continue;
            }
            String loss = loss(disk, pg, volume, region, acknowledged, false);
            if (loss != null) {
                throw new Violation("R8", life.node() + " may answer reads of " + pg + loss);
            }
        }
    }

    /**
     * R6, when a configuration changes, or a volume moves to another pool or becomes more durable:
     * every member has all acknowledged writes.
     */
    void onState(ControlState state) {
        if (state.index() <= newestIndexChecked) {
            return;
        }
        newestIndexChecked = state.index();
        for (ProcessId process : state.history().restored()) {
            if (!restoredNodes.contains(process.node())) {
                throw new Violation(
                        "R10", process + " is reported as restored, but its disks are not");
            }
        }
        cost.onState(state);
        state.placementGroups().values().stream()
                .filter(config -> config.index() == state.index())
                .forEach(this::checkNotDropped);
        state.placementGroups().values().stream()
                .filter(config -> config.index() == state.index())
                .forEach(config -> {
                    PgConfig former = formerConfigs.put(config.id(), config);
                    if (former != null) {
                        checkLoss(state, former, config);
                    }
                });
        Set<VolumeId> moved = new HashSet<>();
        for (VolumeRecord volume : state.volumes().values()) {
            Integer before = pools.put(volume.id(), volume.pool());
            Durability promised = volume.traits().durability();
            Durability promisedBefore = promises.put(volume.id(), promised);
            if ((before != null && before != volume.pool())
                    || (promisedBefore != null && promisedBefore != promised)) {
                moved.add(volume.id());
            }
        }
        for (Map.Entry<String, Operation> last : cluster.ledger().lastDone().entrySet()) {
            Region region = cluster.ledger().region(last.getKey());
            PgConfig config = region == null ? null : config(state, region);
            if (region != null
                    && config != null
                    && (config.index() == state.index() || moved.contains(region.volume()))) {
                checkMembers(state, config, region, last.getValue());
            }
        }
    }

    /** R6, when a flush completes: no power failure can lose a write that it covers. */
    void onFlushed(List<Operation> acknowledged) {
        ControlState state = cluster.log().newest();
        for (Operation write : acknowledged) {
            Region region = cluster.ledger().region(write.register());
            PgConfig config = region == null ? null : config(state, region);
            // a write that was legitimately lost since is no longer covered
            if (region != null
                    && config != null
                    && cluster.ledger().lastFlushed(write.register()) == write) {
                checkMembers(state, config, region, write, true);
            }
        }
    }

    /**
     * R6, for writes that were only cached: a node whose log may have lost its tail becomes primary
     * only if more than one node has lost its cache. Its disk then defines the contents, which must
     * not be older than the last flush.
     */
    private void checkLoss(ControlState state, PgConfig former, PgConfig config) {
        Member before = former.members().get(config.primary());
        Member leader = config.members().get(config.primary());
        if (before == null
                || leader == null
                || former.members().size() == 1
                || before.bootId().equals(leader.bootId())) {
            return;
        }
        long lost = former.members().values().stream().filter(m -> !isCacheWhole(m)).count();
        SimDisk disk = cluster.disk(leader.device());
        for (Region region : cluster.regions()) {
            VolumeRecord volume = state.volumes().get(region.volume());
            if (volume == null || disk == null || !isCached(volume)) {
                continue;
            }
            PgConfig of = config(state, region);
            if (of == null || !of.id().equals(config.id())) {
                continue;
            }
            if (lost < 2 && config.epoch() == state.recovery().epoch()) {
                continue; // a recovery names no boot, and keeps the newest log
            }
            if (lost < 2) {
                throw new Violation(
                        "R6", leader + " leads, and alone has lost what it had cached: " + former);
            }
            if (isMarkedLost(disk, config.id(), volume, region)) {
                continue;
            }
            long left = value(disk, config.id(), volume, region, false);
            Operation flushed = cluster.ledger().lastFlushed(region.register());
            if (flushed != null && left != flushed.value() && !mayHaveReplaced(left, flushed)) {
                throw new Violation(
                        "R6", "only " + left + " is left, though flushed was " + flushed);
            }
            hasLostCaches = true;
            cluster.ledger().lose(region.register(), left);
        }
    }

    /**
     * Whether a group has continued without cached writes, since several of its members lost power.
     */
    boolean hasLostCaches() {
        return hasLostCaches;
    }

    private static boolean isCached(VolumeRecord volume) {
        return volume.traits().durability() == Durability.REPLICATED;
    }

    /** Whether the member has had neither a power failure nor a disk failure since it joined. */
    private boolean isCacheWhole(Member member) {
        SimDisk disk = cluster.disk(member.device());
        return disk != null
                && !disk.hasFailed()
                && cluster.simNode(member.node()).record().bootId().equals(member.bootId());
    }

    private long value(SimDisk disk, PgId pg, VolumeRecord volume, Region region, boolean stable) {
        BlockRange range = blocks(volume.chunk(region.chunk()), region);
        List<LayerSpan> layers = volume.layers().layers(volume.id());
        return region.value(
                cluster.stripes().read(disk, pg, layers, range, stable),
                region.offset() - range.first() * Sizes.BLOCK_BYTES);
    }

    private static @Nullable PgConfig config(ControlState state, Region region) {
        VolumeRecord volume = state.volumes().get(region.volume());
        Pool pool = volume == null ? null : state.pools().get(volume.pool());
        return volume == null || pool == null
                ? null
                : state.placementGroups().get(volume.placementGroup(region.chunk(), pool));
    }

    private void checkMembers(
            ControlState state, PgConfig config, Region region, Operation acknowledged) {
        VolumeRecord volume = state.volumes().get(region.volume());
        boolean stable = volume == null || !isCached(volume) || config.members().size() == 1;
        checkMembers(state, config, region, acknowledged, stable);
    }

    /**
     * Checks that all members have a write.
     *
     * @param stable whether it must be durable; otherwise members that lost power are exempt
     */
    private void checkMembers(
            ControlState state,
            PgConfig config,
            Region region,
            Operation acknowledged,
            boolean stable) {
        VolumeRecord volume = state.volumes().get(region.volume());
        if (volume == null) {
            return;
        }
        for (Member member : config.members().values()) {
            SimDisk disk = cluster.disk(member.device());
            if (disk == null || disk.hasFailed() || (!stable && !isCacheWhole(member))) {
                continue;
            }
            String loss = loss(disk, config.id(), volume, region, acknowledged, stable);
            if (loss != null) {
                throw new Violation("R6", member.process() + " is a member of " + config + loss);
            }
        }
    }

    /** Describes what a replica has instead of an acknowledged write; null if that is allowed. */
    private @Nullable String loss(
            SimDisk disk,
            PgId pg,
            VolumeRecord volume,
            Region region,
            Operation acknowledged,
            boolean stable) {
        if (isMarkedLost(disk, pg, volume, region)) {
            return null;
        }
        long value = value(disk, pg, volume, region, stable);
        return value == acknowledged.value() || mayHaveReplaced(value, acknowledged)
                ? null
                : ", and holds %s for %s after the acknowledgement of %s"
                        .formatted(value, region.register(), acknowledged);
    }

    /** Such a replica serves no read of the region. */
    private static boolean isMarkedLost(SimDisk disk, PgId pg, VolumeRecord volume, Region region) {
        BlockRange range = blocks(volume.chunk(region.chunk()), region);
        return disk.isLost(pg, volume.layers().layers(volume.id()), range);
    }

    private static BlockRange blocks(ChunkId chunk, Region region) {
        int first = region.offset() / Sizes.BLOCK_BYTES;
        int end = (region.end() + Sizes.BLOCK_BYTES - 1) / Sizes.BLOCK_BYTES;
        return new BlockRange(chunk, first, end - first);
    }

    /**
     * Whether a value may have overwritten an acknowledged write: its own write had not ended when
     * that one began.
     */
    private boolean mayHaveReplaced(long value, Operation acknowledged) {
        if (value == 0) {
            return cluster.ledger().history().register(acknowledged.register()).stream()
                    .anyMatch(o -> o.isWrite() && o.value() == 0 && o.end() > acknowledged.begin());
        }
        Operation write = cluster.ledger().writeOf(acknowledged.register(), value);
        return write != null && write.end() > acknowledged.begin();
    }

    /**
     * Simulated disks never lose a write silently, so a scrub must never find intact replicas that
     * differ.
     */
    void checkConsistent(List<ScrubStatus> scrubs) {
        for (ScrubStatus status : scrubs) {
            if (status.inconsistent() > 0 && !expectsInconsistencies) {
                throw new Violation("R4", "a scrub saw intact copies that differ: " + status);
            }
        }
    }

    /** After a scrub, a block that is still corrupt must be corrupt on all members. */
    void checkScrubbed() {
        cluster.stripes().checkScrubbed();
        for (PgConfig config : cluster.log().newest().placementGroups().values()) {
            Map<ChunkId, Set<Integer>> expected = null;
            for (Member member : config.members().values()) {
                SimDisk disk = cluster.disk(member.device());
                Map<ChunkId, Set<Integer>> damaged =
                        disk == null ? Map.of() : disk.damaged(config.id());
                if (expected != null && !expected.equals(damaged)) {
                    throw new Violation(
                            "scrub",
                            config.id()
                                    + " was scrubbed, and not repaired: "
                                    + expected
                                    + " and "
                                    + damaged
                                    + " are damaged");
                }
                expected = damaged;
            }
        }
    }

    /** R4, when the cluster is idle: the members of each group have equal contents. */
    void checkReplicasEqual() {
        for (PgConfig config : cluster.log().newest().placementGroups().values()) {
            Map<ChunkId, Long> expected = null;
            Member first = null;
            for (Member member : config.members().values()) {
                SimDisk disk = cluster.disk(member.device());
                if (disk == null) {
                    continue;
                }
                Map<ChunkId, Long> digests = disk.digests(config.id());
                if (expected == null) {
                    expected = digests;
                    first = member;
                } else if (!expected.equals(digests)) {
                    throw new Violation(
                            "R4",
                            config.id()
                                    + " differs: "
                                    + first
                                    + " has "
                                    + expected
                                    + ", "
                                    + member
                                    + " has "
                                    + digests);
                }
            }
        }
    }
}
