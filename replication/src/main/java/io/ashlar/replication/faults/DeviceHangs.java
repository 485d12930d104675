package io.ashlar.replication.faults;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.SlowComponent;
import io.ashlar.replication.wire.LatencyMessage.HangReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cluster's devices that have stopped making progress, as their nodes report
 * (docs/dev/protocol.md, "Hung devices"). Safety does not depend on it.
 *
 * @param reports by node; none is empty
 * @param shared the devices whose hold-down does not count, since too many of their class have one
 */
public record DeviceHangs(SortedMap<NodeId, HangReport> reports, Set<DeviceId> shared) {
    public static final DeviceHangs NONE = new DeviceHangs(new TreeMap<>(), Set.of());

    public DeviceHangs {
        reports = Collections.unmodifiableSortedMap(new TreeMap<>(reports));
        shared = Set.copyOf(shared);
    }

    static DeviceHangs of(SortedMap<NodeId, HangReport> reports, ControlState state) {
        var hangs = new DeviceHangs(reports, Set.of());
        Map<Optional<DeviceClass>, List<SlowComponent.Device>> all = new HashMap<>();
        for (NodeRecord node : state.servers()) {
            for (DeviceId device : node.devices()) {
                all.computeIfAbsent(node.classOf(device), _ -> new ArrayList<>())
                        .add(new SlowComponent.Device(node.id(), device));
            }
        }
        Set<DeviceId> shared = new HashSet<>();
        for (List<SlowComponent.Device> ofClass : all.values()) {
            var heldDown =
                    ofClass.stream()
                            .filter(each -> hangs.isHeldDown(each.node(), each.device()))
                            .toList();
            long nodes = heldDown.stream().map(SlowComponent.Device::node).distinct().count();
            if (ReactionRule.isShared(nodes, heldDown.size(), ofClass.size())) {
                heldDown.forEach(each -> shared.add(each.device()));
            }
        }
        return new DeviceHangs(reports, shared);
    }

    /** The class by which a local device is judged: HDD if it is configured or detected as one. */
    public static DeviceClass classOf(ControlState state, NodeId self, ChunkDevice device) {
        NodeRecord node = state.nodes().get(self);
        return node != null && node.classOf(device.id()).orElse(null) == DeviceClass.HDD
                ? DeviceClass.HDD
                : device.detectedClass();
    }

    public boolean isEmpty() {
        return reports.isEmpty();
    }

    /** Whether the device is, or has just been, without progress for half of its limit. */
    public boolean isStalled(NodeId node, DeviceId device) {
        return of(node).stalled().contains(device);
    }

    /** Whether the device is without progress now, and has been for its limit. */
    public boolean isHung(NodeId node, DeviceId device) {
        return of(node).hung().contains(device);
    }

    /**
     * Whether the device has not yet worked for its hold-down time since a hang that is not shared.
     */
    boolean isHeldDown(NodeId node, DeviceId device) {
        return of(node).heldDown().contains(device) && !shared.contains(device);
    }

    /** Whether the device is stalled or held down. */
    public boolean isAvoided(NodeId node, DeviceId device) {
        return isStalled(node, device) || isHeldDown(node, device);
    }

    /** Whether a node is a member of the group on such a device. */
    public boolean isAvoided(PgConfig group, NodeId node) {
        Member member = isEmpty() ? null : group.members().get(node);
        return member != null && isAvoided(node, member.device());
    }

    /** The devices that are hung, or have not yet worked for their hold-down time. */
    public List<SlowComponent.Device> verdicts() {
        List<SlowComponent.Device> devices = new ArrayList<>();
        reports.forEach((node, report) ->
                report.heldDown()
                        .forEach(device -> devices.add(new SlowComponent.Device(node, device))));
        return devices;
    }

    private HangReport of(NodeId node) {
        return reports.getOrDefault(node, HangReport.EMPTY);
    }
}
