package io.ashlar.replication.latency;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.replication.SlowComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The slow components and hung devices, and the consequences for placement groups
 * (docs/protocol.md, "Slow components"). Safety does not depend on it.
 *
 * @param overdue this node's devices that have been slow for the away time
 */
public record Slowness(List<SlowComponent> components, Set<DeviceId> overdue, DeviceHangs hangs) {
    public static final Slowness NONE = new Slowness(List.of(), Set.of(), DeviceHangs.NONE);

    public Slowness {
        components = List.copyOf(components);
        overdue = Set.copyOf(overdue);
    }

    public boolean isEmpty() {
        return components.isEmpty() && hangs.isEmpty();
    }

    /** Whether a device is slow by itself, and not because its node is. */
    public boolean isSlow(DeviceId device) {
        return components.stream()
                .anyMatch(each ->
                        each.id() instanceof SlowComponent.Device(_, var id) && id.equals(device));
    }

    /** Whether a replica is on a slow node or a slow device. */
    public boolean affects(NodeId node, DeviceId device) {
        for (SlowComponent each : components) {
            if (each.id().equals(new SlowComponent.Node(node))
                    || each.id().equals(new SlowComponent.Device(node, device))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a node is a member of the group with a slow replica. */
    public boolean affects(PgConfig group, NodeId node) {
        Member member = isEmpty() ? null : group.members().get(node);
        return member != null && affects(node, member.device());
    }

    /**
     * Returns the slow secondaries that the group does not need.
     *
     * @param isLeaving whether a process is shutting down, and so does not count for the minimum
     */
    public SortedSet<NodeId> removable(
            ControlState state, PgConfig group, int inSyncMin, Predicate<ProcessId> isLeaving) {
        SortedSet<NodeId> removable = new TreeSet<>();
        long spare = isEmpty() ? 0 : staying(group, isLeaving) - inSyncMin;
        for (NodeId node : group.members().keySet()) {
            if (removable.size() < spare
                    && !node.equals(group.primary())
                    && affects(group, node)
                    && !Topology.isLastInSite(state, group, node, removable)) {
                removable.add(node);
            }
        }
        return removable;
    }

    /**
     * Whether a target must not join: its device hangs; or it is slow or has hung recently, and the
     * group has its minimum without it.
     *
     * @param resumes whether it continues a catch-up. That does not wait for the hold-down, since
     *     its own copies may have caused the hang
     */
    public boolean excludes(
            ControlState state,
            PgId pg,
            NodeId node,
            DeviceId device,
            boolean resumes,
            Predicate<ProcessId> isLeaving) {
        PgConfig group = state.placementGroups().get(pg);
        Pool pool = state.pools().get(pg.pool());
        if (hangs.isHung(node, device)) {
            return true;
        }
        return (affects(node, device) || (!resumes && hangs.isAvoided(node, device)))
                && group != null
                && pool != null
                && group.targets().contains(node)
                && !group.members().containsKey(node)
                && !Topology.isLastInSite(state, group, node, List.of())
                && staying(group, isLeaving) >= pool.inSyncMin();
    }

    private static long staying(PgConfig group, Predicate<ProcessId> isLeaving) {
        return group.members().values().stream()
                .map(Member::process)
                .filter(isLeaving.negate())
                .count();
    }

    /** Adds the slow components to the broken links, so that roles and replicas avoid them all. */
    public Links addTo(Links broken) {
        if (components.isEmpty()) {
            return broken;
        }
        List<NodeId> nodes = new ArrayList<>();
        List<Links.Link> links = new ArrayList<>();
        Set<DeviceId> devices = new HashSet<>();
        for (SlowComponent each : components) {
            switch (each.id()) {
                case SlowComponent.Node(NodeId node) -> nodes.add(node);
                case SlowComponent.Link(NodeId lower, NodeId higher) ->
                        links.add(new Links.Link(lower, higher));
                case SlowComponent.Device(_, DeviceId device) -> devices.add(device);
            }
        }
        return broken.withSlow(nodes, links, devices);
    }
}
