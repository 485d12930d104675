package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.core.LocalNode;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentRedundancy;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.locks.rules.LockedPools;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Drains, classifies and replaces devices. */
public final class DeviceOperations {

    private static final int GROUPS_NAMED = 5;

    private final ControlAccess control;
    private final LocalNode local;

    public DeviceOperations(ControlAccess control, LocalNode local) {
        this.control = control;
        this.local = local;
    }

    public Schemas.DeviceState setState(String node, String device, Schemas.DeviceState request) {
        boolean isDraining = "DRAINING".equals(request.state());
        if (!isDraining && !"ACTIVE".equals(request.state())) {
            throw ControlException.invalid(
                    "there is no state '" + request.state() + "' of a device",
                    "give ACTIVE or DRAINING");
        }
        NodeId id = Lookup.node(control.current(), node).id();
        control.submit(new ClusterCommand.DrainDevice(id, parse(device), isDraining));
        return request;
    }

    public Schemas.DeviceSettings set(String node, String device, Schemas.DeviceSettings request) {
        Optional<DeviceClass> wanted =
                LayoutSettings.deviceClass(
                        ControlException.required(request.deviceClass(), "deviceClass"), "auto");
        NodeId id = Lookup.node(control.current(), node).id();
        control.submit(new ClusterCommand.SetDeviceClass(id, parse(device), wanted));
        return request;
    }

    /** The node that must run a replacement, unless it is this one. */
    public Optional<NodeRecord> otherNode(String node, String device) {
        NodeRecord record = Lookup.node(control.current(), node);
        parse(device);
        return Optional.of(record).filter(_ -> !record.id().equals(local.self().node()));
    }

    /** Replaces a failed device of this node. The result is empty in a dry run. */
    public Optional<Schemas.DeviceReplaced> replace(
            String node, String device, Schemas.ReplaceDevice request) {
        ControlState state = control.current();
        NodeRecord record = Lookup.node(state, node);
        DeviceId id = parse(device);
        LocalDevice found =
                local.devices().stream()
                        .filter(d -> d.id().equals(id))
                        .findFirst()
                        .orElseThrow(() ->
                                ControlException.notFound(
                                        "node " + node + " has no device " + id,
                                        "'ashlar node show " + node + "' lists its devices"));
        if (found.failure().isEmpty()) {
            throw ControlException.conflict(
                    "in_use",
                    "device " + id + " works",
                    "only a device that has failed is replaced; to take out one that works, start with 'ashlar device drain'");
        }
        if (Boolean.TRUE.equals(request.force())) {
            checkNotLocked(state, record.id(), id);
        } else {
            checkNotLastCopy(state, record.id(), id);
            checkFragments(state, id);
        }
        if (ChangeRequest.isCurrentDryRun()) {
            return Optional.empty(); // the new device has no id yet
        }
        try {
            return Optional.of(new Schemas.DeviceReplaced(id.value(), local.replace(id).value()));
        } catch (DeviceException e) {
            String message = String.valueOf(e.getMessage());
            int semicolon = message.lastIndexOf("; ");
            throw ControlException.conflict(
                    "device",
                    semicolon < 0 ? message : message.substring(0, semicolon),
                    semicolon < 0 ? "look at the node's log" : message.substring(semicolon + 2));
        }
    }

    /** Prevents the accidental loss of a group's last replica. */
    private static void checkNotLastCopy(ControlState state, NodeId node, DeviceId device) {
        List<String> only = new ArrayList<>();
        for (PgConfig group : state.placementGroups().values()) {
            Member member = group.members().get(node);
            if (member != null && member.device().equals(device) && group.members().size() == 1) {
                only.add(group.id().toString());
            }
        }
        if (!only.isEmpty()) {
            String more = only.size() > GROUPS_NAMED ? " and " + (only.size() - GROUPS_NAMED) : "";
            throw ControlException.conflict(
                    "last_copy",
                    "device "
                            + device
                            + " has the only up-to-date replica of placement groups "
                            + String.join(
                                    ", ", only.subList(0, Math.min(GROUPS_NAMED, only.size())))
                            + more,
                    "recover its data, or pass --force to discard it");
        }
    }

    /**
     * With more failed devices than a code survives, any of them may be the way back to the data.
     */
    private static void checkFragments(ControlState state, DeviceId device) {
        for (Pool pool : state.pools().values()) {
            PoolCoding coding = pool.coding();
            if (coding.holders().containsKey(device)
                    && new FragmentRedundancy(
                                            pool,
                                            state.nodes(),
                                            (_, other) -> !other.equals(device))
                                    .spare()
                            < 0) {
                throw ControlException.conflict(
                        "last_copy",
                        "device %s has fragments of pool %s that cannot be rebuilt, since other devices are lost too"
                                .formatted(device, pool.name()),
                        "recover its data, or pass --force to discard it");
            }
        }
    }

    private static DeviceId parse(String text) {
        try {
            UUID id = UUID.fromString(text);
            if (id.toString().equalsIgnoreCase(text)) {
                return new DeviceId(id);
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        throw ControlException.invalid(
                "'" + text + "' is not a device id", "'ashlar node show NODE' lists its devices");
    }

    /** A failed device may come back, so its last copy of a locked snapshot is not discarded. */
    private static void checkNotLocked(ControlState state, NodeId node, DeviceId device) {
        if (LockedPools.of(state).isEmpty()) {
            return;
        }
        try {
            checkNotLastCopy(state, node, device);
            checkFragments(state, device);
        } catch (ControlException e) {
            throw ControlException.conflict(
                    "locked",
                    e.getMessage() + ", and snapshots are locked",
                    "recover its data, or end the locks with 'ashlar lock release'");
        }
    }
}
