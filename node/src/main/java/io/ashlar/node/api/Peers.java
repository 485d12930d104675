package io.ashlar.node.api;

import io.ashlar.api.NodeSchemas;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.NodeRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;

/** The other nodes, as far as they answer now. */
public interface Peers {
    /** Asks all of them at the same time, for a second at most. Who does not answer is absent. */
    Map<NodeId, NodeSchemas.Local> ask(Collection<NodeRecord> nodes);

    /** Likewise, for what they answer at some path. */
    default <T> Map<NodeId, T> get(Collection<NodeRecord> nodes, String path, Class<T> type) {
        return Map.of();
    }

    /**
     * The body that one node answers to a GET.
     *
     * @throws ApiException if it does not answer, or with an error
     */
    byte[] download(NodeRecord node, String path, Duration timeout);

    /**
     * Hands a request on to one node, and gives its answer, whatever that is.
     *
     * @throws ApiException if it does not answer
     */
    ApiResponse post(NodeRecord node, String path, Object body, Duration timeout);
}
