package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.control.checks.survey.LastCopies;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.core.LocalDevices;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.locks.rules.LockedPools;
import io.ashlar.metadata.recovery.Choices;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Drains, classifies and replaces devices. */
public record DeviceOperations(
        ControlAccess control, ClusterOperations cluster, NodeId self, LocalDevices localDevices) {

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
        return Optional.of(record).filter(_ -> !record.id().equals(self));
    }

    /** Replaces a failed device of this node. The result is empty in a dry run. */
    public Optional<Schemas.DeviceReplaced> replace(
            String node, String device, Schemas.ReplaceDevice request) {
        ControlState state = control.current();
        NodeRecord record = Lookup.node(state, node);
        DeviceId id = parse(device);
        LocalDevice found =
                localDevices.all().stream()
                        .filter(d -> d.id().equals(id))
                        .findFirst()
                        .orElseThrow(() ->
                                ControlException.notFound(
                                        "node " + node + " has no device " + id,
                                        "'ashlar node show " + node + "' lists its devices"));
        if (found.failure().isEmpty()) {
            throw ControlException.conflict(
                    "in_use",
                    "device " + found.directory() + " works",
                    "only a device that has failed is replaced; to take out one that works, start with 'ashlar device drain'");
        }
        checkWipe(found, request.acceptLoss());
        Optional<String> loss = LastCopies.on(cluster.survey(state), record.id(), id);
        loss.ifPresent(what ->
                checkMayDiscard(
                        state,
                        "device " + found.directory() + " " + what,
                        Boolean.TRUE.equals(request.force())));
        try {
            if (ChangeRequest.isCurrentDryRun()) {
                localDevices.checkReplace(id, loss.isPresent());
                return Optional.empty(); // the new device has no id yet
            }
            return Optional.of(
                    new Schemas.DeviceReplaced(
                            id.value(), localDevices.replace(id, loss.isPresent()).value()));
        } catch (DeviceException e) {
            String message = String.valueOf(e.getMessage());
            // A dry run before the disk is swapped asks whether its data is still needed.
            String prefix =
                    ChangeRequest.isCurrentDryRun()
                                    && loss.isEmpty()
                                    && found.foreignVolumes().isEmpty()
                            ? "the device can be replaced (keep the old disk until the cluster is healthy), but "
                            : "";
            int semicolon = message.lastIndexOf("; ");
            throw ControlException.conflict(
                    "device",
                    prefix + (semicolon < 0 ? message : message.substring(0, semicolon)),
                    semicolon < 0 ? "look at the node's log" : message.substring(semicolon + 2));
        }
    }

    /** A foreign device is deleted only with a consent that names all of its volumes. */
    private static void checkWipe(LocalDevice device, @Nullable List<String> accepted) {
        String name = "device " + device.directory();
        if (device.foreignVolumes().isEmpty()) {
            if (accepted != null) {
                throw ControlException.conflict(
                        "device", name + " is not foreign", "leave out --wipe");
            }
            return;
        }
        Optional<String> consent =
                Choices.missingConsent(
                        device.foreignVolumes().get(),
                        Set.copyOf(accepted == null ? List.of() : accepted));
        if (accepted == null || consent.isPresent()) {
            throw ControlException.conflict(
                    "foreign",
                    name + " is foreign, and may have writes that the cluster lacks",
                    "to keep them, see docs/recovery.md; to delete them, pass --wipe "
                            + consent.orElse(""));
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
    private static void checkMayDiscard(ControlState state, String problem, boolean isForced) {
        if (!isForced) {
            throw ControlException.conflict(
                    "last_copy",
                    problem,
                    "bring back this or the other disks and nodes, or pass --force to discard it");
        }
        if (!LockedPools.of(state).isEmpty()) {
            throw ControlException.conflict(
                    "locked",
                    problem + ", and snapshots are locked",
                    "recover its data, or end the locks with 'ashlar lock release'");
        }
    }
}
