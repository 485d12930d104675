package io.ashlar.node.devices;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.Space;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.time.Clock;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.devices.BalancePlan.Disk;
import io.ashlar.replication.faults.Slowness;
import io.ashlar.replication.service.ReplicationNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Keeps this node's devices equally full, and empties those that are draining or stay slow. The
 * replicas of pools with a device class are balanced among the devices of that class, and leave the
 * others. It runs a {@link BalanceRound} whenever replicas may need to move. It keeps no durable
 * state: the control state says where each replica is.
 */
public final class DeviceBalancer {

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private static final long KNOWN_SIZES_NANOS = Duration.ofHours(6).toNanos();

    /** From this fill on, balancing no longer waits for replicas that arrive or leave. */
    private static final double URGENT_FILL = 0.85;

    /** The resolution of {@link Inputs#fills}. */
    private static final int FILL_STEPS = 400;

    /** What a plan depends on. Listing chunks is costly, so a futile round is not repeated. */
    private record Inputs(
            List<DeviceId> sources,
            List<DeviceId> draining,
            Set<DeviceId> unfit,
            List<Long> fills,
            Map<DeviceId, List<PgId>> replicas) {}

    private final ProcessId self;
    private final Supplier<ControlState> view;
    private final ReplicationNode groups;
    private final Clock clock;
    private final Supplier<Set<DeviceId>> unfit;

    private final Map<PgId, Long> knownSizes = new HashMap<>();
    private long knownSinceNanos;

    /** By the device class of the pools; empty for the pools without one. */
    private final Map<Optional<DeviceClass>, Inputs> futile = new HashMap<>();

    private final Map<Optional<DeviceClass>, BlockedDrains> blocked = new HashMap<>();
    private volatile Map<DeviceId, String> blockedDrains = Map.of();

    /**
     * @param unfit the devices that must get no replicas
     */
    public DeviceBalancer(
            ProcessId self,
            Supplier<ControlState> view,
            ReplicationNode groups,
            Supplier<Set<DeviceId>> unfit,
            Clock clock) {
        this.unfit = unfit;
        this.self = self;
        this.view = view;
        this.groups = groups;
        this.clock = clock;
        this.knownSinceNanos = clock.nanos();
    }

    /** Why draining devices keep their replicas. Thread-safe. */
    public Map<DeviceId, String> blockedDrains() {
        ControlState state = view.get();
        Map<DeviceId, String> current = new HashMap<>(blockedDrains);
        current.keySet().removeIf(id -> !needsLocalMoves(state, self.node(), id));
        return current;
    }

    /** Whether a draining device has a replica that is not moving to another node. */
    static boolean needsLocalMoves(ControlState state, NodeId self, DeviceId device) {
        NodeRecord node = state.nodes().get(self);
        if (node == null || !node.isDraining(device) || !node.devices().contains(device)) {
            return false;
        }
        return state.placementGroups().values().stream()
                .anyMatch(group -> {
                    Member member = group.members().get(self);
                    Pool pool = state.pools().get(group.id().pool());
                    return member != null
                            && member.device().equals(device)
                            && pool != null
                            && (group.targets().contains(self)
                                    || group.targets().size() < pool.replicas());
                });
    }

    public Task task() {
        return Task.every("device balancing", INTERVAL, () -> balance(view.get()))
                .withoutTimeLimit();
    }

    private void balance(ControlState state) throws InterruptedException {
        NodeRecord node = state.nodes().get(self.node());
        if (node == null || !node.process().equals(self) || state.recovery().isOpen()) {

            return;
        }
        Set<Optional<DeviceClass>> scopes =
                state.pools().values().stream()
                        .map(pool -> pool.layout().deviceClass())
                        .collect(Collectors.toCollection(LinkedHashSet::new));
        blocked.keySet().retainAll(scopes);
        for (Optional<DeviceClass> scope : scopes) {
            if (hasSameDevices(node)) {
                balance(view.get(), node, scope);
            }
            publishBlockedDrains();
        }
    }

    private void publishBlockedDrains() {
        Map<DeviceId, String> reasons = new HashMap<>();
        blocked.values().forEach(each -> reasons.putAll(each.reasons()));
        blockedDrains = Map.copyOf(reasons);
    }

    private void balance(ControlState state, NodeRecord node, Optional<DeviceClass> scope)
            throws InterruptedException {
        Map<DeviceId, List<PgId>> replicas = replicas(state, scope);
        Predicate<DeviceId> isOfOtherClass =
                id -> scope.isPresent() && !scope.equals(node.classOf(id));
        Map<DeviceId, ChunkDevice> devices = new LinkedHashMap<>();
        groups.devices().forEach(device -> devices.put(device.id(), device));
        devices.keySet().retainAll(node.devices());
        devices.keySet().removeIf(id -> isOfOtherClass.test(id) && !replicas.containsKey(id));
        Map<DeviceId, Space> spaces = new LinkedHashMap<>();
        devices.forEach((id, device) -> spaces.put(id, device.space()));
        Set<DeviceId> excluded = unfit.get();
        List<Disk> disks =
                disks(
                        spaces,
                        isOfOtherClass.or(node::isDraining),
                        excluded,
                        groups.latencies().slowness());
        BalancePlan plan = new BalancePlan(disks, mayEvenOut(state, disks));
        List<DeviceId> sources = plan.sources().stream().map(disk -> disk.id).toList();
        if (sources.isEmpty()) {
            blocked.remove(scope);
            futile.remove(scope);
            return;
        }
        List<Long> fills = disks.stream().map(disk -> (long) (disk.fill() * FILL_STEPS)).toList();
        List<DeviceId> draining = sources.stream().filter(node::isDraining).toList();
        Inputs inputs = new Inputs(sources, draining, excluded, fills, replicas);
        if (clock.nanos() - knownSinceNanos > KNOWN_SIZES_NANOS) {
            knownSizes.clear();
            futile.clear();
            knownSinceNanos = clock.nanos();
        }
        if (inputs.equals(futile.get(scope))) {
            return;
        }
        BlockedDrains drains = blocked.computeIfAbsent(scope, _ -> new BlockedDrains());
        var round =
                new BalanceRound(
                        plan, devices, groups, clock, knownSizes, this::isStalled, this::isOn);
        round.run(
                inputs.replicas,
                () ->
                        hasSameDevices(node)
                                && excluded.containsAll(unfit.get())
                                && !hasSlowTarget(disks),
                () -> {
                    drains.onProgress(round.takeProgress(node::isDraining), clock.nanos());
                    publishBlockedDrains();
                });
        drains.onRound(round.takeProgress(node::isDraining), clock.nanos());
        publishBlockedDrains();
        futile.compute(scope, (_, _) -> round.isComplete() && !round.hasMoved() ? inputs : null);
        if (!round.isComplete() && !round.hasMoved()) {
            Thread.sleep(BalanceRound.RETRY_DELAY);
        }
    }

    private boolean isOn(PgId pg, DeviceId device) {
        PgConfig group = view.get().placementGroups().get(pg);
        Member member = group == null ? null : group.members().get(self.node());
        return member != null && member.device().equals(device);
    }

    private boolean hasSlowTarget(List<Disk> disks) {
        Slowness slowness = groups.latencies().slowness();
        return disks.stream().anyMatch(disk -> !disk.isDraining && slowness.isSlow(disk.id));
    }

    /** Also during the hold-down time after a hang. */
    private boolean isStalled(DeviceId device) {
        return groups.latencies().slowness().hangs().isAvoided(self.node(), device);
    }

    /**
     * A slow or unfit device gets no replicas. After the away time, a slow one is emptied like a
     * draining one.
     */
    static List<Disk> disks(
            Map<DeviceId, Space> spaces,
            Predicate<DeviceId> isDraining,
            Set<DeviceId> unfit,
            Slowness slowness) {
        List<Disk> disks = new ArrayList<>();
        spaces.forEach((id, space) -> {
            boolean isEmptied = isDraining.test(id) || slowness.overdue().contains(id);
            if (isEmptied || !(slowness.isSlow(id) || unfit.contains(id))) {
                disks.add(
                        new Disk(
                                id,
                                space.usedBytes() + space.availableBytes(),
                                space.usedBytes(),
                                isEmptied));
            }
        });
        return disks;
    }

    /** Replicas that arrive or leave change the fill, and a rebuild is the more urgent work. */
    private boolean mayEvenOut(ControlState state, List<Disk> disks) {
        return state.settings().rebalances()
                && (disks.stream().anyMatch(disk -> disk.fill() > URGENT_FILL)
                        || state.placementGroups().values().stream().allMatch(this::isSettled));
    }

    private boolean isSettled(PgConfig group) {
        return group.targets().contains(self.node()) == group.isMember(self);
    }

    private Map<DeviceId, List<PgId>> replicas(ControlState state, Optional<DeviceClass> scope) {
        Map<DeviceId, List<PgId>> replicas = new HashMap<>();
        for (PgConfig group : state.placementGroups().values()) {
            Member member = group.members().get(self.node());
            Pool pool = state.pools().get(group.id().pool());
            if (member != null
                    && group.isMember(self)
                    && pool != null
                    && pool.layout().deviceClass().equals(scope)) {
                replicas.computeIfAbsent(member.device(), _ -> new ArrayList<>()).add(group.id());
            }
        }
        return replicas;
    }

    private boolean hasSameDevices(NodeRecord before) {
        NodeRecord now = view.get().nodes().get(self.node());
        return now != null
                && now.devices().equals(before.devices())
                && now.settings().drainingDevices().equals(before.settings().drainingDevices())
                && now.devices().stream()
                        .allMatch(id -> now.classOf(id).equals(before.classOf(id)));
    }
}
