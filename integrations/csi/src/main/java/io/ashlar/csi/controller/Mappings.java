package io.ashlar.csi.controller;

import io.ashlar.api.Schemas;
import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.kubernetes.NodeVolumes;
import io.ashlar.csi.model.Access;
import io.ashlar.csi.model.Attachment;
import io.ashlar.csi.model.Ids;
import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.model.Target;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.v1.ControllerPublishVolumeRequest;
import io.ashlar.csi.v1.ControllerPublishVolumeResponse;
import io.ashlar.csi.v1.ControllerUnpublishVolumeRequest;
import io.ashlar.csi.v1.ControllerUnpublishVolumeResponse;
import io.grpc.Status.Code;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Publishes volumes to nodes. A single-node volume has an exclusive mapping, so the cluster itself
 * refuses a second node until the first is unmapped and fenced.
 */
record Mappings(Cluster cluster, Optional<HostSecrets> secrets, Optional<NodeVolumes> nodeVolumes) {

    static List<NodeId> nodesOf(Schemas.Volume volume, String project) {
        return volume.mappings().stream()
                .flatMap(mapping -> NodeId.ofInitiator(mapping.host(), project).stream())
                .distinct()
                .toList();
    }

    ControllerPublishVolumeResponse publish(
            ControllerPublishVolumeRequest request, String project) {
        String nodeId = CsiException.required("node_id", request.getNodeId());
        Access access = Access.of(request.getVolumeCapability());
        Protocol protocol = Protocol.in(request.getVolumeContextMap());
        UUID id = Ids.volume(request.getVolumeId());
        NodeId node =
                NodeId.parse(nodeId)
                        .orElseThrow(() ->
                                new CsiException(
                                        Code.NOT_FOUND,
                                        "there is no node '%s'; use the id from NodeGetInfo",
                                        nodeId));
        String initiator = node.initiator(protocol, project);

        // Mapping comes last, so that a call that fails leaves no mapping.
        long bytes = cluster.volume(id).bytes();
        var target = new Target(protocol, cluster.targetName(protocol), initiator);
        List<Portal> portals = cluster.portals(protocol);
        boolean isReadOnly = request.getReadonly() || access.isReadOnly();
        boolean isBlank = !access.isBlock() && !isReadOnly && cluster.isBlank(id);
        Schemas.Host host = cluster.ensureHost(initiator);
        if (Boolean.TRUE.equals(host.fenced())) {
            throw CsiException.failedPrecondition(
                    "%s is fenced; reboot it, then run 'ashlar host unfence %s'",
                    nodeId, initiator);
        }
        secrets.ifPresent(each -> each.update(node, protocol, host));
        int lun = cluster.map(id, initiator, isReadOnly, access.isSingleNode());
        var attachment = new Attachment(target, portals, lun, bytes, isReadOnly, isBlank);
        return ControllerPublishVolumeResponse.newBuilder()
                .putAllPublishContext(attachment.toContext())
                .build();
    }

    /** Returns when the node is fenced. Without a node id, it unpublishes from all nodes. */
    ControllerUnpublishVolumeResponse unpublish(
            ControllerUnpublishVolumeRequest request, String project) {
        Ids.findVolume(request.getVolumeId())
                .ifPresent(volume -> {
                    for (NodeId node : nodes(volume, request.getNodeId(), project)) {
                        boolean isClean =
                                nodeVolumes
                                        .filter(all -> all.hasUnstaged(node, request.getVolumeId()))
                                        .isPresent();
                        // The request does not name the protocol. A mapping that is gone may still
                        // need its fence.
                        for (Protocol protocol : Protocol.values()) {
                            cluster.unmap(volume, node.initiator(protocol, project), isClean);
                        }
                    }
                });
        return ControllerUnpublishVolumeResponse.getDefaultInstance();
    }

    private List<NodeId> nodes(UUID volume, String nodeId, String project) {
        return nodeId.isEmpty()
                ? Cluster.ifFound(() -> nodesOf(cluster.volume(volume), project)).orElse(List.of())
                : NodeId.parse(nodeId).stream().toList();
    }
}
