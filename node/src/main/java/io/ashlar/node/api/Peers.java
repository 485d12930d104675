package io.ashlar.node.api;

import io.ashlar.api.NodeSchemas;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.NodeRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;

/** Requests to the other nodes' APIs. */
public interface Peers {
    /** Queries all nodes in parallel, for at most a second. Nodes that do not reply are omitted. */
    Map<NodeId, NodeSchemas.Local> ask(Collection<NodeRecord> nodes);

    /** Like {@link #ask}, for any path. */
    default <T> Map<NodeId, T> get(Collection<NodeRecord> nodes, String path, Class<T> type) {
        return Map.of();
    }

    /**
     * The body of one node's response to a GET.
     *
     * @throws ApiException on an error or without a response
     */
    byte[] download(NodeRecord node, String path, Duration timeout);

    /**
     * Forwards a request to one node, and returns its response, even an error.
     *
     * @throws ApiException without a response
     */
    ApiResponse post(NodeRecord node, String path, Object body, Duration timeout);
}
