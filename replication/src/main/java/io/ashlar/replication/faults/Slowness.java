package io.ashlar.replication.faults;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.planning.Links;
import io.ashlar.replication.SlowComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The slow components and hung devices (docs/dev/protocol.md, "Slow components"). Safety does not
 * depend on it.
 *
 * @param overdue this node's devices that have been slow or held down for the away time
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

    /** Whether a device is slow by itself, stalled or held down. */
    public boolean avoids(NodeId node, DeviceId device) {
        return isSlow(device) || hangs.isAvoided(node, device);
    }

    /**
     * Adds these components and the flapping nodes to the broken links, so that roles and replicas
     * avoid them all.
     */
    Links addTo(Links broken, Set<NodeId> flapping) {
        if (isEmpty() && flapping.isEmpty()) {
            return broken;
        }
        List<NodeId> nodes = new ArrayList<>();
        List<Links.Link> links = new ArrayList<>();
        Set<DeviceId> devices = new HashSet<>();
        hangs.verdicts().stream()
                .filter(hung -> hangs.isHeldDown(hung.node(), hung.device()))
                .forEach(hung -> devices.add(hung.device()));
        for (SlowComponent each : components) {
            switch (each.id()) {
                case SlowComponent.Node(NodeId node) -> nodes.add(node);
                case SlowComponent.Link(NodeId lower, NodeId higher) ->
                        links.add(new Links.Link(lower, higher));
                case SlowComponent.Device(_, DeviceId device) -> devices.add(device);
            }
        }
        return broken.avoiding(nodes, flapping, links, devices);
    }
}
