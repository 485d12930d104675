package io.ashlar.http.client;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.ClientJson;
import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.Peers;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.metadata.cluster.NodeRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Requests to the other nodes' APIs. */
public interface NodeClient extends Peers {
    /** The routes of the reports that a node gives about itself. */
    Map<Class<?>, String> REPORTS =
            Stream.of(
                            Api.showLocalCapacity(),
                            Api.showLocalStatistics(false),
                            Api.showLocalSlowestCommands(),
                            Api.showLocalQuorum(),
                            Api.listLocalPaths(),
                            Api.listLocalJoinTokens())
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    call -> call.result().getRawClass(), Call::target));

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
    default Map<NodeId, Schemas.FenceProof> fenceProofs(
            Collection<NodeRecord> nodes, VolumeId volume) {
        return get(
                nodes, Api.showLocalFenceProof(volume.value()).target(), Schemas.FenceProof.class);
    }

    @Override
    default Map<NodeId, Schemas.LocalUsage> usage(
            Collection<NodeRecord> nodes, long volume, boolean withSnapshots) {
        return get(
                nodes,
                Api.showLocalUsage(volume, withSnapshots).target(),
                Schemas.LocalUsage.class);
    }

    @Override
    default Schemas.RepositoryCheck checkRepository(NodeRecord node, String repository) {
        String path = Api.checkLocalBackupRepository(repository).target();
        return ClientJson.MAPPER.readValue(
                download(node, path, CHECK_TIMEOUT), Schemas.RepositoryCheck.class);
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
