package io.ashlar.csi.node;

import io.ashlar.csi.initiator.Initiators;
import io.ashlar.csi.initiator.PortalFilter;
import io.ashlar.csi.kubernetes.SecretStore;
import io.ashlar.csi.model.Access;
import io.ashlar.csi.model.Attachment;
import io.ashlar.csi.model.Ids;
import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.rpc.Calls;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.rpc.KeyLocks;
import io.ashlar.csi.rpc.Periodic;
import io.ashlar.csi.v1.NodeExpandVolumeRequest;
import io.ashlar.csi.v1.NodeExpandVolumeResponse;
import io.ashlar.csi.v1.NodeGetCapabilitiesRequest;
import io.ashlar.csi.v1.NodeGetCapabilitiesResponse;
import io.ashlar.csi.v1.NodeGetInfoRequest;
import io.ashlar.csi.v1.NodeGetInfoResponse;
import io.ashlar.csi.v1.NodeGetVolumeStatsRequest;
import io.ashlar.csi.v1.NodeGetVolumeStatsResponse;
import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.NodePublishVolumeResponse;
import io.ashlar.csi.v1.NodeServiceCapability;
import io.ashlar.csi.v1.NodeStageVolumeRequest;
import io.ashlar.csi.v1.NodeStageVolumeResponse;
import io.ashlar.csi.v1.NodeUnpublishVolumeRequest;
import io.ashlar.csi.v1.NodeUnpublishVolumeResponse;
import io.ashlar.csi.v1.NodeUnstageVolumeRequest;
import io.ashlar.csi.v1.NodeUnstageVolumeResponse;
import io.ashlar.csi.v1.Topology;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Validates and routes the kubelet's calls. Changes of one volume run one at a time. */
public final class NodeService extends NodeGrpc.NodeImplBase {
    private static final String STAGING_PATH = "staging_target_path";
    private static final String TARGET_PATH = "target_path";

    private final KeyLocks locks = new KeyLocks(Duration.ofSeconds(10));
    private final NodeId node;
    private final Optional<Enrollment> enrollment;
    private final NodeGetInfoResponse info;
    private final StateDirectory state;
    private final Initiators initiators;
    private final Staging staging;
    private final Publishing publishing;

    /**
     * @param store empty if the node need not authenticate; it still uses secrets that it has
     */
    public NodeService(
            String nodeName,
            Optional<SecretStore> store,
            int volumesMax,
            Map<String, String> topology,
            Path stateDirectory,
            PortalFilter portals)
            throws IOException {
        node = NodeId.ofName(nodeName);
        var response =
                NodeGetInfoResponse.newBuilder()
                        .setNodeId(node.toString())
                        .setMaxVolumesPerNode(volumesMax);
        if (!topology.isEmpty()) {
            response.setAccessibleTopology(Topology.newBuilder().putAllSegments(topology));
        }
        info = response.build();
        state = new StateDirectory(stateDirectory);
        var secrets = new SecretFile(stateDirectory, node);
        if (store.isPresent()) {
            secrets.createIfMissing();
        }
        initiators = Initiators.of(portals, secrets.read());
        enrollment = store.map(each -> new Enrollment(nodeName, initiators, each));
        staging = new Staging(state, initiators);
        publishing = new Publishing(state);
    }

    /**
     * Call it before the registration, so that a new node's first mapping is authenticated already.
     */
    public void startBackgroundWork() {
        new PathMonitor(node, state, initiators, locks).start();
        enrollment.ifPresent(each -> {
            each.attempt();
            Periodic.start("enrollment", PathMonitor.ROUND, "enroll", each::attempt);
        });
    }

    @Override
    public void nodeGetCapabilities(
            NodeGetCapabilitiesRequest request,
            StreamObserver<NodeGetCapabilitiesResponse> observer) {
        var response = NodeGetCapabilitiesResponse.newBuilder();
        // csi.proto declares only the capabilities that the driver has.
        for (var type :
                EnumSet.range(
                        NodeServiceCapability.RPC.Type.STAGE_UNSTAGE_VOLUME,
                        NodeServiceCapability.RPC.Type.SINGLE_NODE_MULTI_WRITER)) {
            response.addCapabilities(
                    NodeServiceCapability.newBuilder()
                            .setRpc(NodeServiceCapability.RPC.newBuilder().setType(type)));
        }
        Calls.reply(observer, response.build());
    }

    @Override
    public void nodeGetInfo(
            NodeGetInfoRequest request, StreamObserver<NodeGetInfoResponse> observer) {
        Calls.reply(observer, info);
    }

    @Override
    public void nodeStageVolume(
            NodeStageVolumeRequest request, StreamObserver<NodeStageVolumeResponse> observer) {
        change(
                "NodeStageVolume",
                request.getVolumeId(),
                observer,
                () -> {
                    Path path = path(STAGING_PATH, request.getStagingTargetPath());
                    Access access = Access.of(request.getVolumeCapability());
                    staging.stage(
                            Ids.volume(request.getVolumeId()),
                            Attachment.parse(request.getPublishContextMap()),
                            path,
                            access);
                    return NodeStageVolumeResponse.getDefaultInstance();
                });
    }

    @Override
    public void nodeUnstageVolume(
            NodeUnstageVolumeRequest request, StreamObserver<NodeUnstageVolumeResponse> observer) {
        change(
                "NodeUnstageVolume",
                request.getVolumeId(),
                observer,
                () -> {
                    Path path = path(STAGING_PATH, request.getStagingTargetPath());
                    staging.unstage(Ids.volume(request.getVolumeId()), path);
                    return NodeUnstageVolumeResponse.getDefaultInstance();
                });
    }

    @Override
    public void nodePublishVolume(
            NodePublishVolumeRequest request, StreamObserver<NodePublishVolumeResponse> observer) {
        change(
                "NodePublishVolume",
                request.getVolumeId(),
                observer,
                () -> {
                    Path target = path(TARGET_PATH, request.getTargetPath());
                    Access access = Access.of(request.getVolumeCapability());
                    if (request.getStagingTargetPath().isEmpty()) {
                        throw CsiException.failedPrecondition(
                                "%s is missing; stage the volume first", STAGING_PATH);
                    }
                    publishing.publish(
                            Ids.volume(request.getVolumeId()),
                            path(STAGING_PATH, request.getStagingTargetPath()),
                            target,
                            access,
                            request.getReadonly());
                    return NodePublishVolumeResponse.getDefaultInstance();
                });
    }

    @Override
    public void nodeUnpublishVolume(
            NodeUnpublishVolumeRequest request,
            StreamObserver<NodeUnpublishVolumeResponse> observer) {
        change(
                "NodeUnpublishVolume",
                request.getVolumeId(),
                observer,
                () -> {
                    Publishing.unpublish(path(TARGET_PATH, request.getTargetPath()));
                    return NodeUnpublishVolumeResponse.getDefaultInstance();
                });
    }

    @Override
    public void nodeExpandVolume(
            NodeExpandVolumeRequest request, StreamObserver<NodeExpandVolumeResponse> observer) {
        change(
                "NodeExpandVolume",
                request.getVolumeId(),
                observer,
                () -> {
                    var volume =
                            MountedVolume.find(
                                    state, request.getVolumeId(), request.getVolumePath());
                    long bytes = volume.expand(request.getCapacityRange().getRequiredBytes());
                    return NodeExpandVolumeResponse.newBuilder().setCapacityBytes(bytes).build();
                });
    }

    @Override
    public void nodeGetVolumeStats(
            NodeGetVolumeStatsRequest request,
            StreamObserver<NodeGetVolumeStatsResponse> observer) {
        Calls.query(
                "NodeGetVolumeStats " + request.getVolumeId(),
                observer,
                () ->
                        MountedVolume.find(state, request.getVolumeId(), request.getVolumePath())
                                .statistics(initiators));
    }

    private <T> void change(
            String call, String volume, StreamObserver<T> observer, Calls.Handler<T> handler) {
        Calls.change(
                call + " " + volume,
                observer,
                () ->
                        locks.with(
                                CsiException.required("volume_id", volume).toLowerCase(Locale.ROOT),
                                handler));
    }

    private static Path path(String field, String text) {
        if (!CsiException.required(field, text).startsWith("/")
                || text.contains("\0")
                || Path.of(text).normalize().getNameCount() == 0) {
            throw CsiException.invalid(
                    "%s is '%s'; it must be an absolute path below /", field, text);
        }
        return Path.of(text).normalize();
    }
}
