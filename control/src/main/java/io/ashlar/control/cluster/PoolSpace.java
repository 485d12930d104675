package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.LocalCapacity;
import io.ashlar.chunkstore.Space;
import io.ashlar.common.ByteSize;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.views.CodingViews;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.state.ControlState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Refuses a change of a pool's code or device classes whose result would not fit. A failure domain
 * takes at most one replica or fragment of each block, so space in one is no use to another. Sizes
 * are estimates, and a node that does not answer counts as having space.
 */
final class PoolSpace {
    private final ControlState state;
    private final Pool pool;
    private final Map<NodeId, LocalCapacity> answers;

    /** The pool's data before compression, counted once. */
    private final double replicatedBytes;

    private final double encodedBytes;

    /** The bytes on the devices for each byte before compression. */
    private final double compression;

    PoolSpace(ControlState state, Pool pool, Map<NodeId, LocalCapacity> answers) {
        this.state = state;
        this.pool = pool;
        this.answers = answers;
        Schemas.EncodedSpace encoded =
                CodingViews.sum(pool, answers.values(), LocalCapacity::encoded);
        double stored = answers.values().stream().mapToDouble(this::storedBytes).sum();
        double used =
                answers.values().stream()
                        .mapToDouble(node -> CapacityViews.usedBytes(node, pool))
                        .sum();
        replicatedBytes = Math.max(0, stored - encoded.fragmentBytes()) / pool.replicas();
        encodedBytes = encoded.liveBytes();
        compression = stored == 0 ? 1 : Math.min(1, used / stored);
    }

    /** Whether a change moves or recodes data, and so needs {@link #check}. */
    static boolean isAffectedBy(Pool pool, PoolLayout layout, Optional<ErasureCode> code) {
        return !code.equals(pool.coding().code())
                || !layout.deviceClass().equals(pool.layout().deviceClass())
                || !fragmentClass(layout).equals(fragmentClass(pool.layout()));
    }

    /**
     * @throws ControlException if the pool would not fit with these settings
     */
    void check(PoolLayout layout, int replicas, Optional<ErasureCode> code) {
        boolean isRecoded = !code.equals(pool.coding().code());
        double all = replicatedBytes + encodedBytes;
        if (!layout.deviceClass().equals(pool.layout().deviceClass())) {
            for (PoolLayout part : layout.parts()) {
                checkDomains(
                        "replicas",
                        state.servers().stream().map(part::forReplicas).toList(),
                        layout.deviceClass(),
                        replicas / layout.parts().size(),
                        code.isEmpty() ? all : replicatedBytes);
            }
        } else if (code.isEmpty() && isRecoded) {
            checkTargets(all * replicas / pool.replicas());
        }
        if (code.isPresent()
                && (isRecoded || !fragmentClass(layout).equals(fragmentClass(pool.layout())))) {
            checkDomains(
                    "fragments",
                    layout.forFragments(state.servers()),
                    fragmentClass(layout),
                    code.get().width(),
                    all / code.get().data());
        }
    }

    private static Optional<DeviceClass> fragmentClass(PoolLayout layout) {
        return layout.fragmentClass().or(layout::deviceClass);
    }

    /**
     * @param nodes with only the devices that may be used
     * @param count the replicas or fragments of each block
     * @param bytes the size of each of them, for all blocks
     */
    private void checkDomains(
            String what,
            List<NodeRecord> nodes,
            Optional<DeviceClass> wanted,
            int count,
            double bytes) {
        Map<String, Double> rooms = new TreeMap<>();
        for (NodeRecord node : nodes) {
            if (!node.devices().isEmpty() && node.adminState() != NodeRecord.AdminState.DRAINING) {
                rooms.merge(node.failureDomain(), room(node, wanted), Double::sum);
            }
        }
        double each = bytes * compression;
        double missing =
                rooms.values().stream().mapToDouble(room -> Math.max(0, each - room)).sum();
        // Each domain beyond the count could take one whole replica or fragment.
        double lacking = missing - each * Math.max(0, rooms.size() - count);
        if (lacking > 0) {
            var smallest = Collections.min(rooms.entrySet(), Map.Entry.comparingByValue());
            throw refusal(
                    "the %s of pool %s need %s more than its failure domains have; %s has the least room, %s"
                            .formatted(
                                    what,
                                    pool.name(),
                                    format(lacking),
                                    smallest.getKey(),
                                    format(smallest.getValue())));
        }
    }

    /** Decoded data goes to the nodes that have its groups. */
    private void checkTargets(double bytes) {
        for (NodeRecord node : state.servers()) {
            double needed = bytes * compression * shareOfGroups(node.id());
            double room = room(pool.layout().forReplicas(node), pool.layout().deviceClass());
            if (needed > room) {
                throw refusal(
                        "decoding needs %s on node %s in failure domain %s, which has room for %s"
                                .formatted(
                                        format(needed),
                                        node.id().value(),
                                        node.failureDomain(),
                                        format(room)));
            }
        }
    }

    private double shareOfGroups(NodeId node) {
        return (double)
                        state.groupsOf(pool.id()).stream()
                                .filter(group -> group.targets().contains(node))
                                .count()
                / pool.pgCount();
    }

    /**
     * The free space above the headroom of the node's listed devices, plus the pool's own data on
     * them.
     */
    private double room(NodeRecord node, Optional<DeviceClass> wanted) {
        LocalCapacity answer = answers.get(node.id());
        Map<String, Long> available = answer == null ? null : answer.deviceAvailableBytes();
        if (answer == null || available == null) {
            return Double.POSITIVE_INFINITY;
        }
        double free = 0;
        for (Map.Entry<DeviceId, Long> device : node.deviceBytes().entrySet()) {
            if (!node.isDraining(device.getKey())) {
                free +=
                        available.getOrDefault(device.getKey().toString(), 0L)
                                - Space.headroomOf(device.getValue());
            }
        }
        double stored = storedBytes(answer);
        double replicas =
                pool.coding().isActive()
                        ? Math.min(stored, replicatedBytes * shareOfGroups(node.id()))
                        : stored;
        double own =
                replicas * shareOn(wanted, pool.layout().deviceClass(), answer)
                        + (stored - replicas)
                                * shareOn(wanted, fragmentClass(pool.layout()), answer);
        return Math.max(0, free + own * compression);
    }

    /**
     * The part of a node's data for the {@code present} class that is on {@code wanted} devices.
     */
    private static double shareOn(
            Optional<DeviceClass> wanted, Optional<DeviceClass> present, LocalCapacity node) {
        List<Schemas.ClassCapacity> classes = node.deviceClasses();
        if (wanted.isEmpty() || wanted.equals(present)) {
            return 1;
        }
        return present.isPresent() || classes == null
                ? 0
                : classes.stream()
                        .filter(each -> each.name().equals(wanted.get().text()))
                        .mapToDouble(
                                each -> (double) each.usedBytes() / Math.max(1, node.usedBytes()))
                        .sum();
    }

    private double storedBytes(LocalCapacity node) {
        return (double) node.blocks().getOrDefault(pool.id(), 0L) * Sizes.BLOCK_BYTES;
    }

    private static String format(double bytes) {
        return ByteSize.format(Math.round(bytes));
    }

    private static ControlException refusal(String problem) {
        return ControlException.conflict(
                "no_space",
                problem,
                "add disks there or delete data first; 'ashlar capacity' shows what is left");
    }
}
