package io.ashlar.node.api.cluster;

import io.ashlar.api.NodeSchemas;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Member;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.metadata.state.PgConfig;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ChangeRequest;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Peers;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.local.LocalDevice;
import io.ashlar.node.api.local.LocalNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Drains and replaces devices. A replacement is forwarded to the device's node. */
public final class DeviceHandlers {
    /** Covers closing the old device and formatting the new one. */
    private static final Duration REPLACE_TIMEOUT = Duration.ofSeconds(60);

    private static final int GROUPS_NAMED = 5;

    private final ControlAccess control;
    private final LocalNode local;
    private final Peers peers;

    public DeviceHandlers(ControlAccess control, LocalNode local, Peers peers) {
        this.control = control;
        this.local = local;
        this.peers = peers;
    }

    public void addRoutes(Routes routes) {
        routes.add(
                "POST",
                "/v1/nodes/{node}/devices/{device}/replace",
                (r, p) ->
                        replace(
                                p.get("node"),
                                p.get("device"),
                                r.body(NodeSchemas.ReplaceDevice.class)));
        routes.add(
                "PUT",
                "/v1/nodes/{node}/devices/{device}/state",
                (r, p) ->
                        setState(
                                p.get("node"),
                                p.get("device"),
                                r.body(NodeSchemas.DeviceState.class)));
    }

    private ApiResponse setState(String node, String device, NodeSchemas.DeviceState request) {
        boolean isDraining = "DRAINING".equals(request.state());
        if (!isDraining && !"ACTIVE".equals(request.state())) {
            throw ApiException.invalid(
                    "there is no state '" + request.state() + "' of a device",
                    "give ACTIVE or DRAINING");
        }
        NodeId id = ClusterHandlers.named(control.current(), node).id();
        control.submit(new Command.DrainDevice(id, parse(device), isDraining));
        return ApiResponse.ok(request);
    }

    ApiResponse replace(String node, String device, NodeSchemas.ReplaceDevice request) {
        ControlState state = control.current();
        NodeRecord record =
                state.nodes().values().stream()
                        .filter(n -> Integer.toString(n.id().value()).equals(node))
                        .findFirst()
                        .orElseThrow(() ->
                                ApiException.notFound(
                                        "there is no node '" + node + "'",
                                        "list the nodes with 'ashlar node list'"));
        DeviceId id = parse(device);
        if (!record.id().equals(local.self().node())) {
            String path =
                    "/v1/nodes/"
                            + record.id().value()
                            + "/devices/"
                            + id
                            + "/replace"
                            + (ChangeRequest.isCurrentDryRun() ? "?dryRun=true" : "");
            return peers.post(record, path, request, REPLACE_TIMEOUT);
        }
        LocalDevice found =
                local.devices().stream()
                        .filter(d -> d.id().equals(id))
                        .findFirst()
                        .orElseThrow(() ->
                                ApiException.notFound(
                                        "node " + node + " has no device " + id,
                                        "'ashlar node show " + node + "' lists its devices"));
        if (found.failure().isEmpty()) {
            throw new ApiException(
                    409,
                    "in_use",
                    "device " + id + " works",
                    "only a device that has failed is replaced; to take out one that works, start with 'ashlar device drain'");
        }
        if (!Boolean.TRUE.equals(request.force())) {
            checkNotLastCopy(state, record.id(), id);
        }
        if (ChangeRequest.isCurrentDryRun()) {
            return ApiResponse.empty(); // the new device has no id yet
        }
        try {
            return ApiResponse.ok(
                    new NodeSchemas.DeviceReplaced(id.value(), local.replace(id).value()));
        } catch (DeviceException e) {
            String message = String.valueOf(e.getMessage());
            int semicolon = message.lastIndexOf("; ");
            throw new ApiException(
                    409,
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
            throw new ApiException(
                    409,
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

    private static DeviceId parse(String text) {
        try {
            UUID id = UUID.fromString(text);
            if (id.toString().equalsIgnoreCase(text)) {
                return new DeviceId(id);
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        throw ApiException.invalid(
                "'" + text + "' is not a device id", "'ashlar node show NODE' lists its devices");
    }
}
