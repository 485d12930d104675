package io.ashlar.replication.group.device;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Striping;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which of a node's devices may have data of each group, and chooses the device for a
 * replica. Thread-safe; queries take no lock.
 */
public final class DevicePlacement {
    /**
     * The groups that may leave a full or slow device at a time. The freed space is then visible
     * before the next ones move.
     */
    private static final int LEAVING_MAX = 4;

    /** A slow replica is better than a full device, which stops all writes to its node. */
    private static final double FREE_PERCENT_MIN = 10;

    /** Prepares devices for groups. */
    public interface Opener {
        /** Returns false if the device cannot take the group now. Does not block. */
        boolean open(PgId pg, ChunkDevice device, Striping striping);
    }

    private final NodeId self;
    private final Opener opener;
    private final Predicate<DeviceId> isSlow;
    private final List<ChunkDevice> devices = new CopyOnWriteArrayList<>();
    private volatile Predicate<DeviceId> isFailing = _ -> false;

    /** Never maps to an empty list. The lists are immutable. */
    private final Map<PgId, List<ChunkDevice>> holders = new ConcurrentHashMap<>();

    private final Map<ChunkDevice, Integer> groupCounts = new HashMap<>();

    public DevicePlacement(NodeId self, Opener opener, Predicate<DeviceId> isSlow) {
        this.isSlow = isSlow;
        this.opener = opener;
        this.self = self;
    }

    /** Makes new replicas avoid the devices that are expected to fail. */
    public void avoid(Predicate<DeviceId> failing) {
        isFailing = failing;
    }

    /** Adds a device with the groups that it has data of. Blocking. */
    public void add(ChunkDevice device) {
        device.groups().forEach(pg -> noteStored(pg, device));
        devices.add(device);
    }

    /** The groups of which any device may have data. */
    public Set<PgId> groups() {
        return Collections.unmodifiableSet(holders.keySet());
    }

    /** The devices that may have data of a group, including failed ones. */
    public List<ChunkDevice> holders(PgId pg) {
        return holders.getOrDefault(pg, List.of());
    }

    /** Records that a group may write to a device. Must precede the first write. */
    public synchronized void noteStored(PgId pg, ChunkDevice device) {
        List<ChunkDevice> all = new ArrayList<>(holders(pg));
        if (!all.contains(device)) {
            all.add(device);
            holders.put(pg, List.copyOf(all));
            groupCounts.merge(device, 1, Integer::sum);
        }
    }

    /**
     * Prepares a device for an open group, and records it. Returns false if that is not possible
     * now.
     */
    boolean prepare(PgId pg, ChunkDevice device, ControlState view) {
        Pool pool = view.pools().get(pg.pool());
        boolean isOpen = pool != null && opener.open(pg, device, pool.striping());
        if (isOpen) {
            noteStored(pg, device);
        }
        return isOpen;
    }

    /** Records that a group's deletion from a device is durable. */
    public synchronized void noteDropped(PgId pg, ChunkDevice device) {
        List<ChunkDevice> all = new ArrayList<>(holders(pg));
        if (all.remove(device)) {
            holders.compute(pg, (_, _) -> all.isEmpty() ? null : List.copyOf(all));
            groupCounts.merge(device, -1, Integer::sum);
        }
    }

    /** Forgets a group of a deleted pool. */
    public void forget(PgId pg) {
        holders(pg).forEach(device -> noteDropped(pg, device));
    }

    /**
     * Chooses a working device for a group. It prefers the device in the configuration, then one
     * that has data of the group, then the least loaded one of the pool's class.
     *
     * @param member this node's membership, if any
     */
    public synchronized Optional<ChunkDevice> choose(
            PgId pg, @Nullable Member member, ControlState state) {
        List<ChunkDevice> working = working();
        return working.stream()
                .filter(device -> member != null && member.device().equals(device.id()))
                .findFirst()
                .or(() -> working.stream().filter(holders(pg)::contains).findFirst())
                .or(() -> leastLoaded(pg, working, state));
    }

    /** Offers a new replica to the least loaded device, and then to the other suitable ones. */
    Optional<ChunkDevice> offer(PgId pg, ControlState state, Predicate<ChunkDevice> accepts) {
        List<ChunkDevice> left = new ArrayList<>(working());
        while (true) {
            Optional<ChunkDevice> best = leastLoaded(pg, left, state);
            if (best.isEmpty() || accepts.test(best.get())) {
                return best;
            }
            left.remove(best.get());
            left.removeIf(device -> !isSuitable(pg, device, state));
        }
    }

    private boolean isSuitable(PgId pg, ChunkDevice device, ControlState state) {
        NodeRecord node = state.nodes().get(self);
        return isOfClass(pg, device, state)
                && device.space().hasHeadroom()
                && !isSlow.test(device.id())
                && !isFailing.test(device.id())
                && (node == null || !node.isDraining(device.id()));
    }

    private List<ChunkDevice> working() {
        return devices.stream().filter(device -> device.failure().isEmpty()).toList();
    }

    /** Whether a device has the class that a group's pool asks for, if any. */
    boolean isOfClass(PgId pg, ChunkDevice device, ControlState state) {
        Pool pool = state.pools().get(pg.pool());
        NodeRecord node = state.nodes().get(self);
        return pool == null || node == null || pool.layout().acceptsClassOf(node, device.id());
    }

    /** Chooses a writable device for a group whose device is full, or of another class. */
    Optional<ChunkDevice> insteadOfUnfit(PgId pg, ChunkDevice unfit, ControlState state) {
        return chooseInsteadOf(pg, unfit, _ -> true, state);
    }

    /** Chooses a device that has room and is neither slow nor draining. */
    Optional<ChunkDevice> insteadOfSlow(PgId pg, ChunkDevice slow, ControlState state) {
        NodeRecord node = state.nodes().get(self);
        return chooseInsteadOf(
                pg,
                slow,
                device ->
                        !isSlow.test(device.id())
                                && node != null
                                && !node.isDraining(device.id())
                                && device.space().freePercent() >= FREE_PERCENT_MIN,
                state);
    }

    private synchronized Optional<ChunkDevice> chooseInsteadOf(
            PgId pg, ChunkDevice former, Predicate<ChunkDevice> isEligible, ControlState state) {
        List<ChunkDevice> writable =
                devices.stream()
                        .filter(device ->
                                device.failure().isEmpty() && device.space().hasHeadroom())
                        .filter(device -> isOfClass(pg, device, state))
                        .filter(isEligible)
                        .toList();
        Optional<ChunkDevice> chosen = writable.stream().filter(holders(pg)::contains).findFirst();
        if (chosen.isEmpty() && !writable.isEmpty() && leaving(former, writable) < LEAVING_MAX) {
            chosen = leastLoaded(pg, writable, state);
        }
        return chosen;
    }

    private long leaving(ChunkDevice former, List<ChunkDevice> writable) {
        return holders.values().stream()
                .filter(all -> all.contains(former) && !Collections.disjoint(all, writable))
                .count();
    }

    /**
     * Compares groups per byte instead of fill, because replicas that are still catching up have
     * not taken their space yet. That also spreads a rebuild over all devices.
     */
    private synchronized Optional<ChunkDevice> leastLoaded(
            PgId pg, List<ChunkDevice> working, ControlState state) {
        NodeRecord node = state.nodes().get(self);
        record Load(ChunkDevice device, boolean isDraining, boolean isFull, double groupsPerByte) {}
        return working.stream()
                .map(device ->
                        new Load(
                                device,
                                node != null && node.isDraining(device.id()),
                                !device.space().writable(),
                                (groupCounts.getOrDefault(device, 0) + 1.0)
                                        / Math.max(1, device.space().sizeBytes())))
                .min(
                        Comparator.comparing((Load load) -> !isOfClass(pg, load.device(), state))
                                .thenComparing(Load::isFull)
                                .thenComparing(load -> !load.device().space().hasHeadroom())
                                .thenComparing(load -> isSlow.test(load.device().id()))
                                .thenComparing(Load::isDraining)
                                .thenComparing(load -> isFailing.test(load.device().id()))
                                .thenComparingDouble(Load::groupsPerByte))
                .map(Load::device);
    }
}
