package io.ashlar.replication.local;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.Striping;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.GroupStatus;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.group.PlacementGroup;
import io.ashlar.replication.group.coding.Coding;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.shared.HandOvers.ShutdownStage;
import io.ashlar.replication.split.SplitDevice;
import io.ashlar.replication.wire.ReconcileAfterSplit;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups of one shard: opens those that the view assigns to this node, closes them for splits,
 * and gives them views and ticks. Confined to the shard, except where a method says otherwise.
 */
final class ShardGroups {
    private static final Logger LOG = LoggerFactory.getLogger(ShardGroups.class);

    /** Ticks between two publications of a group's status. */
    private static final int STATUS_TICKS = 10;

    /** Ticks between two checks of an idle group. */
    private static final int IDLE_TICKS = 20;

    /** Collects the splits of many replicas into one pass over the groups. */
    private static final long PLACE_AGAIN_NANOS = 5_000_000L;

    /** An open group. */
    static final class Slot {
        final PlacementGroup group;
        volatile GroupStatus status;
        volatile Optional<ScrubStatus> scrub = Optional.empty();
        volatile EncodedSpace encoded = EncodedSpace.NONE;

        Slot(PlacementGroup group) {
            this.group = group;
            this.status = group.status();
        }
    }

    private record EarlyRequest(ProcessId from, ReconcileAfterSplit message) {}

    final Shard shard;
    private final LocalGroups all;
    private final GroupEnvironment environment;
    private final LocalDevices devices;

    /** The open groups, in order. */
    private final TreeMap<PgId, Slot> open = new TreeMap<>();

    /** The same, for lookups from any thread. */
    private final Map<PgId, Slot> published = new ConcurrentHashMap<>();

    /** The groups that are being loaded, with their devices. */
    private final Map<PgId, ChunkDevice> loading = new HashMap<>();

    /** The groups that were closed for a split, until they are open again. */
    private final Map<PgId, PlacementGroup> closed = new HashMap<>();

    /** Reconcile requests that have arrived before their group was opened after a split. */
    private final Map<PgId, EarlyRequest> earlyRequests = new HashMap<>();

    private final AtomicBoolean isPlacingSoon = new AtomicBoolean();
    private ControlState view;

    /** The other members of this process's groups in the view; null before the first. */
    private @Nullable Set<ProcessId> peers;

    private volatile boolean isStopped;

    /** The number of the last tick, counting those that an idle shard has skipped. */
    private int tickCount;

    /** The next tick, while it is later than usual because all groups are idle. */
    private Shard.@Nullable Cancellable idleTick;

    private long idleSinceNanos;

    ShardGroups(LocalGroups all, GroupEnvironment environment, LocalDevices devices, Shard shard) {
        this.all = all;
        this.environment = environment;
        this.devices = devices;
        this.shard = shard;
        this.view = environment.metadata().state();
    }

    /** Thread-safe. Running the result stops the views and ticks. */
    Runnable start() {
        Runnable unwatch = environment.metadata().watch(shard, this::onView);
        scheduleTick(1, 0);
        return () -> {
            isStopped = true;
            unwatch.run();
        };
    }

    /** Thread-safe. */
    @Nullable Slot slot(PgId pg) {
        return published.get(pg);
    }

    /** Thread-safe. */
    Collection<Slot> slots() {
        return published.values();
    }

    void onConnected(ProcessId peer) {
        open.values().forEach(slot -> slot.group.onConnected(peer));
    }

    // ---- the view

    /** Applies the newest view again. Thread-safe. */
    void refresh() {
        shard.execute(() -> onView(environment.metadata().state()));
    }

    private void onView(ControlState state) {
        if (peers == null || state.placementGroups() != view.placementGroups()) {
            peers = peersIn(state);
        }
        view = state;
        for (Slot slot : List.copyOf(open.values())) {
            if (slot.group.isSplitIn(state)) {
                closeForSplit(slot.group);
            }
        }
        placeGroups();
        for (Slot slot : List.copyOf(open.values())) {
            moveFromFailedDevice(slot.group);
        }
        for (Slot slot : open.values()) {
            slot.group.onView(state);
        }
    }

    private Set<ProcessId> peersIn(ControlState state) {
        Set<ProcessId> others = new HashSet<>();
        for (PgConfig config : state.placementGroups().values()) {
            if (config.isMember(environment.self())) {
                config.members().values().forEach(member -> others.add(member.process()));
            }
        }
        others.remove(environment.self());
        return others;
    }

    /** The group is opened again once its replica has been split. */
    private void closeForSplit(PlacementGroup group) {
        group.closeForSplit(view);
        open.remove(group.id());
        published.remove(group.id());
        closed.put(group.id(), group);
    }

    /** Thread-safe. */
    void placeSoon() {
        if (isPlacingSoon.compareAndSet(false, true)) {
            shard.schedule(
                    PLACE_AGAIN_NANOS,
                    () -> {
                        isPlacingSoon.set(false);
                        placeGroups();
                    });
        }
    }

    private void placeGroups() {
        if (!includesRegistration(view)) {
            return;
        }
        for (PgConfig config : view.placementGroups().values()) {
            PgId pg = config.id();
            if (isMissing(pg) && (isLocal(config) || closed.containsKey(pg))) {
                PlacementGroup former = closed.get(pg);
                place(pg, ownMember(config), former == null ? 0 : former.epoch());
            }
        }
        for (PgId pg : devices.placement.groups()) {
            if (isMissing(pg) && view.isPoolDeleted(pg.pool())) {
                place(pg, null, 0); // so that it is deleted
            }
        }
    }

    private boolean isMissing(PgId pg) {
        return all.of(pg) == this && !open.containsKey(pg);
    }

    /**
     * Whether a state includes this process's registration. It is then newer than any membership of
     * a previous process of this node, and names the right devices. An older view may still place
     * the group on another device.
     */
    private boolean includesRegistration(ControlState state) {
        NodeRecord node = state.nodes().get(environment.self().node());
        return !environment.rules().has(Rule.PLACE_REGISTERED)
                || (node != null && node.incarnation() == environment.self().incarnation());
    }

    private @Nullable Member ownMember(PgConfig config) {
        return config.members().get(environment.self().node());
    }

    private boolean isLocal(PgConfig config) {
        NodeId self = environment.self().node();
        return config.members().containsKey(self)
                || config.targets().contains(self)
                || devices.placement.groups().contains(config.id());
    }

    /**
     * Restarts a group on another local device after its device has failed. It waits until the
     * control state no longer names the failed device, so that no acknowledgement from that device
     * can be attributed to the new one.
     */
    private void moveFromFailedDevice(PlacementGroup group) {
        PgConfig config = view.placementGroups().get(group.id());
        NodeRecord node = view.nodes().get(environment.self().node());
        if (group.hasLostItsDevice()
                && config != null
                && isLocal(config)
                && ownMember(config) == null
                && node != null
                && !node.devices().contains(group.device().id())) {
            place(group.id(), null, group.epoch());
        }
    }

    // ---- opening a group

    /**
     * Loads a group from a working device, unless it is already being loaded.
     *
     * @param member this node's membership, if any
     */
    private void place(PgId pg, @Nullable Member member, long promised) {
        ChunkDevice former = loading.get(pg);
        if (former != null && former.failure().isEmpty()) {
            return;
        }
        ControlState state = view;
        Pool pool = state.pools().get(pg.pool());
        Striping ordered =
                pool != null && environment.rules().has(Rule.SPLIT_BEFORE_CHILD)
                        ? pool.striping()
                        : null;
        if (ordered != null && !devices.splitOrder.mayOpen(pg, ordered)) {
            return;
        }
        SplitDevice device;
        // All shards get a new view at once, and would choose the same device.
        synchronized (devices) {
            device = chooseDevice(pg, member).orElse(null);
            if (device == null
                    || (ordered != null && !devices.splitOrder.beginOpening(pg, ordered))) {
                return;
            }
            devices.placement.noteStored(pg, device);
        }
        loading.put(pg, device);
        devices.open(
                pg,
                device,
                pool,
                isOpen -> {
                    PlacementGroup group = isOpen ? load(pg, device, state, promised) : null;
                    shard.execute(() -> onLoaded(pg, device, group));
                });
    }

    /** A group that was closed for a split stays on its device, if that works. */
    private Optional<SplitDevice> chooseDevice(PgId pg, @Nullable Member member) {
        PlacementGroup former = closed.get(pg);
        if (former != null && former.device().failure().isEmpty()) {
            return devices.device(former.device().id());
        }
        if (former != null && !former.isQuiet()) {
            placeSoon(); // the next device may be one that it still writes to
            return Optional.empty();
        }
        Optional<SplitDevice> chosen =
                devices.placement
                        .choose(pg, member, view)
                        .flatMap(device -> devices.device(device.id()));
        boolean mustResign = !open.containsKey(pg) && (member != null || former != null);
        return chosen.isEmpty() && mustResign ? devices.any() : chosen;
    }

    /** Runs on the loader. Returns null if the group cannot be read. */
    private @Nullable PlacementGroup load(
            PgId pg, SplitDevice device, ControlState state, long promised) {
        try {
            return new PlacementGroup(
                    pg,
                    environment,
                    shard,
                    devices.placement,
                    device,
                    state,
                    promised,
                    this::endIdle);
        } catch (DeviceException e) {
            // The error has marked the device as failed, so the next attempt chooses another.
            LOG.error("{} cannot be read from {}: {}", pg, device.id(), e.toString());
        } catch (RuntimeException bug) {
            shard.execute(() -> {
                throw bug;
            });
        }
        return null;
    }

    private void onLoaded(PgId pg, SplitDevice device, @Nullable PlacementGroup group) {
        if (!loading.remove(pg, device)) {
            return; // another device was chosen meanwhile
        }
        if (group == null || group.isSplitIn(view)) {
            placeSoon();
            return;
        }
        Slot slot = new Slot(group);
        open.put(pg, slot);
        published.put(pg, slot);
        closed.remove(pg);
        group.onView(view);
        endIdle();
        if (devices.splitOrder.onOpened(pg, group.groupCount())) {
            all.placeAgain();
        }
        EarlyRequest early = earlyRequests.remove(pg);
        if (early != null) {
            onReconcileAfterSplit(early.from, early.message);
        }
    }

    /** Keeps a request for a group that is not open yet, so that the split pauses I/O briefly. */
    void onReconcileAfterSplit(ProcessId from, ReconcileAfterSplit message) {
        Slot slot = open.get(message.pg());
        if (slot == null || slot.group.groupCount() < message.groupCount()) {
            earlyRequests.put(message.pg(), new EarlyRequest(from, message));
        } else {
            slot.group.onMessage(from, message);
        }
    }

    // ---- ticks

    private Shard.Cancellable scheduleTick(int ticks, long elapsedNanos) {
        return shard.schedule(
                Math.max(0, ticks * environment.settings().tickNanos() - elapsedNanos),
                () -> {
                    tickCount += ticks;
                    onTick(tickCount);
                });
    }

    /** Resumes the usual ticks. Those that have passed count, so that periods keep their length. */
    void endIdle() {
        if (idleTick != null) {
            idleTick.cancel();
            idleTick = null;
            long elapsedNanos = environment.clock().nanos() - idleSinceNanos;
            long ticks = elapsedNanos / environment.settings().tickNanos() + 1;
            scheduleTick(Math.clamp(ticks, 1, idleTicks(tickCount)), elapsedNanos);
        }
    }

    private void onTick(int count) {
        idleTick = null;
        if (isStopped) {
            return;
        }
        environment.copies().onTick(environment.clock().nanos());
        boolean isCalm =
                !environment.handOvers().isAt(ShutdownStage.ANNOUNCED)
                        && peers != null
                        && environment.leases().areFresh(peers, view.index());
        boolean maySkipIdle = isCalm && count % IDLE_TICKS != 0;
        boolean hasFailedDevice = devices.hasFailed();
        for (Slot slot : open.values()) {
            PlacementGroup group = slot.group;
            if (hasFailedDevice && group.device().failure().isPresent()) {
                group.onTick();
            } else if (!maySkipIdle || !group.isIdle()) {
                group.onTick();
            }
            if (count % STATUS_TICKS == 0) {
                group.limitChangeRecord();
                slot.status = group.status();
                slot.scrub = group.scrubStatus();
                slot.encoded = group.coding().map(Coding::space).orElse(EncodedSpace.NONE);
            }
        }
        if (count % STATUS_TICKS == 0) {
            open.values().stream()
                    .map(slot -> slot.group)
                    .filter(PlacementGroup::isDeleted)
                    .toList()
                    .forEach(this::forget);
        }
        if (isCalm
                && !hasFailedDevice
                && open.values().stream().allMatch(slot -> slot.group.isIdle())) {
            idleSinceNanos = environment.clock().nanos();
            idleTick = scheduleTick(idleTicks(count), 0);
        } else {
            scheduleTick(1, 0);
        }
    }

    /**
     * At most a heartbeat interval: a lease that is fresh now cannot end before that. It skips no
     * status.
     */
    private int idleTicks(int count) {
        long ticks = environment.timers().heartbeatNanos() / environment.settings().tickNanos();
        return Math.clamp(ticks, 1, STATUS_TICKS - Math.floorMod(count, STATUS_TICKS));
    }

    private void forget(PlacementGroup deleted) {
        PgId pg = deleted.id();
        open.remove(pg);
        published.remove(pg);
        earlyRequests.remove(pg);
        devices.placement.forget(pg);
        devices.splitOrder.forget(pg);
    }

    /** Any event ends a group's idle state, so the idle ones are unchanged. */
    void checkInvariants() {
        for (Slot slot : open.values()) {
            if (!slot.group.isIdle()) {
                slot.group.checkInvariants();
            }
        }
    }
}
