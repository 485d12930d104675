package io.ashlar.http.client;

import io.ashlar.api.AccessSchemas;
import io.ashlar.api.BackupSchemas;
import io.ashlar.api.ClusterSchemas;
import io.ashlar.api.HostSchemas;
import io.ashlar.api.StatisticsSchemas;
import io.ashlar.api.VolumeSchemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.Peers;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.state.NodeRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;

/** Requests to the other nodes' APIs. */
public interface NodeClient extends Peers {
    /** The routes of the reports that a node gives about itself. */
    Map<Class<?>, String> REPORTS =
            Map.of(
                    ClusterSchemas.LocalCapacity.class,
                    "/v1/local/capacity",
                    StatisticsSchemas.OwnerCounts.class,
                    "/v1/local/statistics",
                    HostSchemas.HostPaths.class,
                    "/v1/local/paths",
                    AccessSchemas.JoinTokenList.class,
                    "/v1/local/join-tokens");

    Duration CHECK_TIMEOUT = Duration.ofSeconds(15);

    /** Like {@link #ask}, for any path. */
    default <T> Map<NodeId, T> get(Collection<NodeRecord> nodes, String path, Class<T> type) {
        return Map.of();
    }

    @Override
    default <T> Map<NodeId, T> get(Collection<NodeRecord> nodes, Class<T> report) {
        return get(nodes, Objects.requireNonNull(REPORTS.get(report)), report);
    }

    @Override
    default Map<NodeId, VolumeSchemas.FenceProof> fenceProofs(
            Collection<NodeRecord> nodes, VolumeId volume) {
        return get(
                nodes,
                "/v1/local/volumes/" + volume.value() + "/fence-proof",
                VolumeSchemas.FenceProof.class);
    }

    @Override
    default BackupSchemas.RepositoryCheck checkRepository(NodeRecord node, String repository) {
        String path = "/v1/local/backup-repositories/" + repository + "/check";
        return Json.PEERS.readValue(
                download(node, path, CHECK_TIMEOUT), BackupSchemas.RepositoryCheck.class);
    }

    /**
     * The body of one node's response to a GET.
     *
     * @throws ControlException on an error or without a response
     */
    byte[] download(NodeRecord node, String path, Duration timeout);

    /**
     * Forwards a request to one node, and returns its response, even an error.
     *
     * @throws ControlException without a response
     */
    ApiResponse post(NodeRecord node, String path, Object body, Duration timeout);
}
