package io.ashlar.csi.controller;

import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.kubernetes.NodeVolumes;
import io.ashlar.csi.rpc.Calls;
import io.ashlar.csi.rpc.KeyLocks;
import io.ashlar.csi.v1.ControllerGetCapabilitiesResponse;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.ControllerServiceCapability;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.function.Function;

/** Routes the controller's calls. Changes of one volume or snapshot run one at a time. */
public final class ControllerService implements BindableService {
    private final KeyLocks locks = new KeyLocks(Duration.ofSeconds(10));
    private final Calls calls = new Calls(ControllerGrpc.getServiceDescriptor());
    private final Cluster cluster;

    /**
     * @param secrets empty if nodes do not authenticate
     * @param nodes empty outside Kubernetes
     */
    public ControllerService(
            Cluster cluster, Optional<HostSecrets> secrets, Optional<NodeVolumes> nodes) {
        this.cluster = cluster;
        var volumes = new Volumes(cluster);
        var mappings = new Mappings(cluster, secrets, nodes);
        var snapshots = new Snapshots(cluster);
        calls.constant(ControllerGrpc.getControllerGetCapabilitiesMethod(), capabilities());
        calls.query(ControllerGrpc.getValidateVolumeCapabilitiesMethod(), volumes::validate);
        calls.query(ControllerGrpc.getListVolumesMethod(), volumes::list);
        calls.query(ControllerGrpc.getGetCapacityMethod(), volumes::capacity);
        calls.query(ControllerGrpc.getGetSnapshotMethod(), snapshots::get);
        calls.query(ControllerGrpc.getListSnapshotsMethod(), snapshots::list);
        change(
                ControllerGrpc.getCreateVolumeMethod(),
                r -> r.getName(),
                r -> new VolumeCreation(cluster, r).run());
        change(ControllerGrpc.getDeleteVolumeMethod(), r -> r.getVolumeId(), volumes::delete);
        change(
                ControllerGrpc.getControllerExpandVolumeMethod(),
                r -> r.getVolumeId(),
                volumes::expand);
        change(
                ControllerGrpc.getControllerModifyVolumeMethod(),
                r -> r.getVolumeId(),
                volumes::modify);
        change(ControllerGrpc.getCreateSnapshotMethod(), r -> r.getName(), snapshots::create);
        change(ControllerGrpc.getDeleteSnapshotMethod(), r -> r.getSnapshotId(), snapshots::delete);
        calls.change(
                ControllerGrpc.getControllerPublishVolumeMethod(),
                r -> r.getNodeId() + " " + r.getVolumeId(),
                r -> inProject(r.getVolumeId(), project -> mappings.publish(r, project)));
        calls.change(
                ControllerGrpc.getControllerUnpublishVolumeMethod(),
                r -> r.getNodeId() + " " + r.getVolumeId(),
                r -> inProject(r.getVolumeId(), project -> mappings.unpublish(r, project)));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return calls.bindService();
    }

    private static ControllerGetCapabilitiesResponse capabilities() {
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
        return response.build();
    }

    private <Q, R> void change(
            MethodDescriptor<Q, R> method, Function<Q, String> subject, Function<Q, R> handler) {
        calls.change(method, subject, r -> inProject(subject.apply(r), _ -> handler.apply(r)));
    }

    /**
     * Asks for the token's project first. That refuses a token without one, and selects a node that
     * answers before a change is sent.
     */
    private <T> T inProject(String subject, Function<String, T> change) throws IOException {
        return locks.with(subject, () -> change.apply(cluster.project()));
    }
}
