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
import io.ashlar.csi.v1.NodeGetCapabilitiesResponse;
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
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Validates and routes the kubelet's calls. Changes of one volume run one at a time. */
public final class NodeService implements BindableService {
    private static final String STAGING_PATH = "staging_target_path";
    private static final String TARGET_PATH = "target_path";

    private final KeyLocks locks = new KeyLocks(Duration.ofSeconds(10));
    private final NodeId node;
    private final Optional<Enrollment> enrollment;
    private final Calls calls = new Calls(NodeGrpc.getServiceDescriptor());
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
        state = new StateDirectory(stateDirectory);
        var secrets = new SecretFile(stateDirectory, node);
        if (store.isPresent()) {
            secrets.createIfMissing();
        }
        initiators = Initiators.of(portals, secrets.read());
        enrollment = store.map(each -> new Enrollment(nodeName, initiators, each));
        staging = new Staging(state, initiators);
        publishing = new Publishing(state);
        calls.constant(NodeGrpc.getNodeGetInfoMethod(), response.build());
        calls.constant(NodeGrpc.getNodeGetCapabilitiesMethod(), capabilities());
        calls.query(NodeGrpc.getNodeGetVolumeStatsMethod(), r -> r.getVolumeId(), this::statistics);
        change(NodeGrpc.getNodeStageVolumeMethod(), r -> r.getVolumeId(), this::stage);
        change(NodeGrpc.getNodeUnstageVolumeMethod(), r -> r.getVolumeId(), this::unstage);
        change(NodeGrpc.getNodePublishVolumeMethod(), r -> r.getVolumeId(), this::publish);
        change(NodeGrpc.getNodeUnpublishVolumeMethod(), r -> r.getVolumeId(), this::unpublish);
        change(NodeGrpc.getNodeExpandVolumeMethod(), r -> r.getVolumeId(), this::expand);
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
    public ServerServiceDefinition bindService() {
        return calls.bindService();
    }

    private static NodeGetCapabilitiesResponse capabilities() {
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
        return response.build();
    }

    private NodeStageVolumeResponse stage(NodeStageVolumeRequest request) throws IOException {
        Path path = path(STAGING_PATH, request.getStagingTargetPath());
        Access access = Access.of(request.getVolumeCapability());
        staging.stage(
                Ids.volume(request.getVolumeId()),
                Attachment.parse(request.getPublishContextMap()),
                path,
                access);
        return NodeStageVolumeResponse.getDefaultInstance();
    }

    private NodeUnstageVolumeResponse unstage(NodeUnstageVolumeRequest request) throws IOException {
        Path path = path(STAGING_PATH, request.getStagingTargetPath());
        staging.unstage(Ids.volume(request.getVolumeId()), path);
        return NodeUnstageVolumeResponse.getDefaultInstance();
    }

    private NodePublishVolumeResponse publish(NodePublishVolumeRequest request) throws IOException {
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
    }

    private NodeUnpublishVolumeResponse unpublish(NodeUnpublishVolumeRequest request)
            throws IOException {
        Publishing.unpublish(path(TARGET_PATH, request.getTargetPath()));
        return NodeUnpublishVolumeResponse.getDefaultInstance();
    }

    private NodeExpandVolumeResponse expand(NodeExpandVolumeRequest request) throws IOException {
        var volume = MountedVolume.find(state, request.getVolumeId(), request.getVolumePath());
        long bytes = volume.expand(request.getCapacityRange().getRequiredBytes());
        return NodeExpandVolumeResponse.newBuilder().setCapacityBytes(bytes).build();
    }

    private NodeGetVolumeStatsResponse statistics(NodeGetVolumeStatsRequest request)
            throws IOException {
        return MountedVolume.find(state, request.getVolumeId(), request.getVolumePath())
                .statistics(initiators);
    }

    private <Q, R> void change(
            MethodDescriptor<Q, R> method, Function<Q, String> volume, Calls.Unary<Q, R> handler) {
        calls.change(
                method,
                volume,
                request -> {
                    String id = CsiException.required("volume_id", volume.apply(request));
                    return locks.with(id.toLowerCase(Locale.ROOT), () -> handler.answer(request));
                });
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
