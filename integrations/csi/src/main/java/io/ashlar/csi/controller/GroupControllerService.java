package io.ashlar.csi.controller;

import io.ashlar.api.Schemas;
import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.model.Ids;
import io.ashlar.csi.model.SnapshotId;
import io.ashlar.csi.rpc.Calls;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.rpc.KeyLocks;
import io.ashlar.csi.v1.CreateVolumeGroupSnapshotRequest;
import io.ashlar.csi.v1.CreateVolumeGroupSnapshotResponse;
import io.ashlar.csi.v1.DeleteVolumeGroupSnapshotRequest;
import io.ashlar.csi.v1.DeleteVolumeGroupSnapshotResponse;
import io.ashlar.csi.v1.GetVolumeGroupSnapshotRequest;
import io.ashlar.csi.v1.GetVolumeGroupSnapshotResponse;
import io.ashlar.csi.v1.GroupControllerGetCapabilitiesResponse;
import io.ashlar.csi.v1.GroupControllerGrpc;
import io.ashlar.csi.v1.GroupControllerServiceCapability;
import io.ashlar.csi.v1.Snapshot;
import io.ashlar.csi.v1.VolumeGroupSnapshot;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status.Code;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Snapshots of several volumes at one point in time. A group's id is its name. Its members have
 * that as a label, so it survives when they are renamed.
 */
public final class GroupControllerService implements BindableService {
    static final String LABEL = "csi-group";

    private final KeyLocks locks = new KeyLocks(Duration.ofSeconds(10));
    private final Cluster cluster;

    public GroupControllerService(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public ServerServiceDefinition bindService() {
        var rpc =
                GroupControllerServiceCapability.RPC
                        .newBuilder()
                        .setType(
                                GroupControllerServiceCapability.RPC
                                        .Type
                                        .CREATE_DELETE_GET_VOLUME_GROUP_SNAPSHOT);
        var capabilities =
                GroupControllerGetCapabilitiesResponse.newBuilder()
                        .addCapabilities(GroupControllerServiceCapability.newBuilder().setRpc(rpc))
                        .build();
        return new Calls(GroupControllerGrpc.getServiceDescriptor())
                .constant(
                        GroupControllerGrpc.getGroupControllerGetCapabilitiesMethod(), capabilities)
                .change(
                        GroupControllerGrpc.getCreateVolumeGroupSnapshotMethod(),
                        r -> r.getName(),
                        r -> locks.with(r.getName(), () -> create(r)))
                .change(
                        GroupControllerGrpc.getDeleteVolumeGroupSnapshotMethod(),
                        r -> r.getGroupSnapshotId(),
                        r -> locks.with(r.getGroupSnapshotId(), () -> delete(r)))
                .query(GroupControllerGrpc.getGetVolumeGroupSnapshotMethod(), this::get)
                .bindService();
    }

    private CreateVolumeGroupSnapshotResponse create(CreateVolumeGroupSnapshotRequest request) {
        String id = Ids.name(request.getName());
        ClassParameters.requireKnown(request.getParametersMap(), List.of());
        if (request.getSourceVolumeIdsCount() == 0) {
            throw CsiException.invalid("source_volume_ids is missing");
        }
        Set<UUID> volumes =
                request.getSourceVolumeIdsList().stream()
                        .map(Ids::volume)
                        .collect(Collectors.toSet());
        List<Schemas.Snapshot> members = members(id);
        if (members.isEmpty()) {
            members = cluster.createSnapshots(volumes, id, Map.of(LABEL, id));
        } else if (members.size() != volumes.size()
                || !volumes.equals(
                        members.stream()
                                .map(Schemas.Snapshot::volumeIdentity)
                                .collect(Collectors.toSet()))) {
            throw new CsiException(
                    Code.ALREADY_EXISTS, "group snapshot %s exists already, of other volumes", id);
        }
        return CreateVolumeGroupSnapshotResponse.newBuilder()
                .setGroupSnapshot(describe(id, members))
                .build();
    }

    /**
     * The request may name more snapshots than are left, because an earlier call can have failed.
     */
    private DeleteVolumeGroupSnapshotResponse delete(DeleteVolumeGroupSnapshotRequest request) {
        List<String> members = snapshotIds(members(request.getGroupSnapshotId()));
        if (!request.getSnapshotIdsList().containsAll(members)) {
            throw mismatch(request.getGroupSnapshotId(), members);
        }
        members.stream().map(SnapshotId::of).forEach(cluster::deleteSnapshot);
        return DeleteVolumeGroupSnapshotResponse.getDefaultInstance();
    }

    private GetVolumeGroupSnapshotResponse get(GetVolumeGroupSnapshotRequest request) {
        String id = request.getGroupSnapshotId();
        List<Schemas.Snapshot> members = members(id);
        if (members.isEmpty()) {
            throw new CsiException(Code.NOT_FOUND, "there is no group snapshot '%s'", id);
        }
        if (!Set.copyOf(request.getSnapshotIdsList()).equals(Set.copyOf(snapshotIds(members)))) {
            throw mismatch(id, snapshotIds(members));
        }
        return GetVolumeGroupSnapshotResponse.newBuilder()
                .setGroupSnapshot(describe(id, members))
                .build();
    }

    /** Also refuses a token without a project. */
    private List<Schemas.Snapshot> members(String id) {
        CsiException.required("group_snapshot_id", id);
        cluster.project();
        return Ids.isName(id) ? cluster.snapshotsLabeled(LABEL, id) : List.of();
    }

    private static List<String> snapshotIds(List<Schemas.Snapshot> members) {
        return members.stream().map(each -> Snapshots.describe(each).getSnapshotId()).toList();
    }

    private static CsiException mismatch(String id, List<String> members) {
        return CsiException.invalid(
                "snapshot_ids differs from the members of group snapshot %s, which are %s",
                id, members);
    }

    private static VolumeGroupSnapshot describe(String id, List<Schemas.Snapshot> members) {
        List<Snapshot> snapshots =
                members.stream()
                        .map(Snapshots::describe)
                        .sorted(Comparator.comparing(Snapshot::getSnapshotId))
                        .toList();
        return VolumeGroupSnapshot.newBuilder()
                .setGroupSnapshotId(id)
                .addAllSnapshots(snapshots)
                .setCreationTime(snapshots.getFirst().getCreationTime())
                .setReadyToUse(true)
                .build();
    }
}
