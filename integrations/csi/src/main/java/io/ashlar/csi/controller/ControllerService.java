package io.ashlar.csi.controller;

import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.rpc.Calls;
import io.ashlar.csi.rpc.KeyLocks;
import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.ControllerExpandVolumeResponse;
import io.ashlar.csi.v1.ControllerGetCapabilitiesRequest;
import io.ashlar.csi.v1.ControllerGetCapabilitiesResponse;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.ControllerModifyVolumeRequest;
import io.ashlar.csi.v1.ControllerModifyVolumeResponse;
import io.ashlar.csi.v1.ControllerPublishVolumeRequest;
import io.ashlar.csi.v1.ControllerPublishVolumeResponse;
import io.ashlar.csi.v1.ControllerServiceCapability;
import io.ashlar.csi.v1.ControllerUnpublishVolumeRequest;
import io.ashlar.csi.v1.ControllerUnpublishVolumeResponse;
import io.ashlar.csi.v1.CreateSnapshotRequest;
import io.ashlar.csi.v1.CreateSnapshotResponse;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.CreateVolumeResponse;
import io.ashlar.csi.v1.DeleteSnapshotRequest;
import io.ashlar.csi.v1.DeleteSnapshotResponse;
import io.ashlar.csi.v1.DeleteVolumeRequest;
import io.ashlar.csi.v1.DeleteVolumeResponse;
import io.ashlar.csi.v1.GetCapacityRequest;
import io.ashlar.csi.v1.GetCapacityResponse;
import io.ashlar.csi.v1.GetSnapshotRequest;
import io.ashlar.csi.v1.GetSnapshotResponse;
import io.ashlar.csi.v1.ListSnapshotsRequest;
import io.ashlar.csi.v1.ListSnapshotsResponse;
import io.ashlar.csi.v1.ListVolumesRequest;
import io.ashlar.csi.v1.ListVolumesResponse;
import io.ashlar.csi.v1.ValidateVolumeCapabilitiesRequest;
import io.ashlar.csi.v1.ValidateVolumeCapabilitiesResponse;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.function.Function;

/** Routes the controller's calls. Changes of one volume or snapshot run one at a time. */
public final class ControllerService extends ControllerGrpc.ControllerImplBase {
    private final KeyLocks locks = new KeyLocks(Duration.ofSeconds(10));
    private final Cluster cluster;
    private final Volumes volumes;
    private final Mappings mappings;
    private final Snapshots snapshots;

    /**
     * @param secrets empty if nodes do not authenticate
     */
    public ControllerService(Cluster cluster, Optional<HostSecrets> secrets) {
        this.cluster = cluster;
        volumes = new Volumes(cluster);
        mappings = new Mappings(cluster, secrets);
        snapshots = new Snapshots(cluster);
    }

    @Override
    public void controllerGetCapabilities(
            ControllerGetCapabilitiesRequest request,
            StreamObserver<ControllerGetCapabilitiesResponse> observer) {
        var response = ControllerGetCapabilitiesResponse.newBuilder();
        // csi.proto declares only the capabilities that the driver has.
        for (var type :
                EnumSet.range(
                        ControllerServiceCapability.RPC.Type.CREATE_DELETE_VOLUME,
                        ControllerServiceCapability.RPC.Type.GET_SNAPSHOT)) {
            response.addCapabilities(
                    ControllerServiceCapability.newBuilder()
                            .setRpc(ControllerServiceCapability.RPC.newBuilder().setType(type)));
        }
        Calls.reply(observer, response.build());
    }

    @Override
    public void createVolume(
            CreateVolumeRequest request, StreamObserver<CreateVolumeResponse> observer) {
        change(
                "CreateVolume",
                request.getName(),
                observer,
                _ -> new VolumeCreation(cluster, request).run());
    }

    @Override
    public void deleteVolume(
            DeleteVolumeRequest request, StreamObserver<DeleteVolumeResponse> observer) {
        change("DeleteVolume", request.getVolumeId(), observer, _ -> volumes.delete(request));
    }

    @Override
    public void controllerExpandVolume(
            ControllerExpandVolumeRequest request,
            StreamObserver<ControllerExpandVolumeResponse> observer) {
        change(
                "ControllerExpandVolume",
                request.getVolumeId(),
                observer,
                _ -> volumes.expand(request));
    }

    @Override
    public void controllerModifyVolume(
            ControllerModifyVolumeRequest request,
            StreamObserver<ControllerModifyVolumeResponse> observer) {
        change(
                "ControllerModifyVolume",
                request.getVolumeId(),
                observer,
                _ -> volumes.modify(request));
    }

    @Override
    public void validateVolumeCapabilities(
            ValidateVolumeCapabilitiesRequest request,
            StreamObserver<ValidateVolumeCapabilitiesResponse> observer) {
        Calls.query("ValidateVolumeCapabilities", observer, () -> volumes.validate(request));
    }

    @Override
    public void listVolumes(
            ListVolumesRequest request, StreamObserver<ListVolumesResponse> observer) {
        Calls.query("ListVolumes", observer, () -> volumes.list(request));
    }

    @Override
    public void getCapacity(
            GetCapacityRequest request, StreamObserver<GetCapacityResponse> observer) {
        Calls.query("GetCapacity", observer, () -> volumes.capacity(request));
    }

    @Override
    public void controllerPublishVolume(
            ControllerPublishVolumeRequest request,
            StreamObserver<ControllerPublishVolumeResponse> observer) {
        change(
                "ControllerPublishVolume " + request.getNodeId(),
                request.getVolumeId(),
                observer,
                project -> mappings.publish(request, project));
    }

    @Override
    public void controllerUnpublishVolume(
            ControllerUnpublishVolumeRequest request,
            StreamObserver<ControllerUnpublishVolumeResponse> observer) {
        change(
                "ControllerUnpublishVolume " + request.getNodeId(),
                request.getVolumeId(),
                observer,
                project -> mappings.unpublish(request, project));
    }

    @Override
    public void createSnapshot(
            CreateSnapshotRequest request, StreamObserver<CreateSnapshotResponse> observer) {
        change("CreateSnapshot", request.getName(), observer, _ -> snapshots.create(request));
    }

    @Override
    public void deleteSnapshot(
            DeleteSnapshotRequest request, StreamObserver<DeleteSnapshotResponse> observer) {
        change("DeleteSnapshot", request.getSnapshotId(), observer, _ -> snapshots.delete(request));
    }

    @Override
    public void getSnapshot(
            GetSnapshotRequest request, StreamObserver<GetSnapshotResponse> observer) {
        Calls.query("GetSnapshot", observer, () -> snapshots.get(request));
    }

    @Override
    public void listSnapshots(
            ListSnapshotsRequest request, StreamObserver<ListSnapshotsResponse> observer) {
        Calls.query("ListSnapshots", observer, () -> snapshots.list(request));
    }

    /**
     * Asks for the token's project first. That refuses a token without one, and selects a node that
     * answers before a change is sent.
     */
    private <T> void change(
            String call,
            String subject,
            StreamObserver<T> observer,
            Function<String, T> inProject) {
        Calls.change(
                call + " " + subject,
                observer,
                () -> locks.with(subject, () -> inProject.apply(cluster.project())));
    }
}
