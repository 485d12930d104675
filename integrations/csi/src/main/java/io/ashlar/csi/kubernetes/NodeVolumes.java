package io.ashlar.csi.kubernetes;

import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.rpc.CsiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Detects a forced detach, which a CSI request does not indicate. A detach is forced if the node's
 * status still lists the volume as in use.
 */
public record NodeVolumes(KubernetesApi api, String driver) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeVolumes.class);

    /** Whether a node is ready, and has unstaged a volume. False if that is not known. */
    public boolean hasUnstaged(NodeId node, String volumeId) {
        try {
            return hasUnstaged(api.get("/api/v1/nodes/" + node.name()), driver, volumeId);
        } catch (CsiException e) {
            LOG.warn("the LUN of volume {} stays taken on {}: {}", volumeId, node, e.getMessage());
            return false;
        }
    }

    static boolean hasUnstaged(JsonNode node, String driver, String volumeId) {
        JsonNode status = node.path("status");
        String name = "kubernetes.io/csi/" + driver + "^" + volumeId;
        return status.path("conditions")
                        .valueStream()
                        .anyMatch(each ->
                                each.path("type").asString("").equals("Ready")
                                        && each.path("status").asString("").equals("True"))
                && status.path("volumesInUse")
                        .valueStream()
                        .noneMatch(each -> each.asString("").equals(name));
    }
}
