package io.ashlar.http.routes;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.http.client.NodeClient;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.support.BundleWriter;
import io.ashlar.metadata.cluster.NodeRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/**
 * Support bundles: a ZIP archive with the cluster's state, and each node's logs, metrics and thread
 * dump. It is needed most when the cluster is broken, so it works without a leader, and notes what
 * it could not collect instead of failing.
 */
public final class SupportBundles {
    /** Names the nodes that are missing from the bundle, separated by commas. */
    public static final String MISSING_HEADER = "Ashlar-Missing-Nodes";

    private static final int LOG_BYTES_MAX = 16 << 20;

    /** Of all nodes together, which bounds the memory and time that a bundle takes. */
    private static final int ALL_LOG_BYTES_MAX = 128 << 20;

    /** Below the 40 s that the {@code ashlar} command waits. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Executor THREADS = task -> Thread.ofVirtual().name("bundle").start(task);

    /** Each becomes a file with the name of its resource. None of them holds a secret. */
    private static final List<Call<?>> STATE =
            List.of(
                    Api.showStatus(),
                    Api.showHealth(),
                    Api.showSettings(),
                    Api.showCapacity(null),
                    Api.listPlacementGroups(),
                    Api.showScrubs(),
                    Api.listJobs(),
                    Api.listTrash(),
                    Api.listSnapshots(null, null, null, null),
                    Api.listSchedules(),
                    Api.listBackupRepositories(),
                    Api.listBackupPolicies(),
                    Api.listRestores(),
                    Api.listMirrorPeers(),
                    Api.listMirrors(),
                    Api.listHosts(),
                    Api.listHostGroups(),
                    Api.listKeys(),
                    Api.listStatistics(null),
                    Api.listSlowestCommands(null, null),
                    Api.listEvents(),
                    Api.listAudit(4096));

    private final ControlAccess control;
    private final NodeId self;
    private final Supplier<String> localMetrics;
    private final NodeClient peers;
    private final ObjIntConsumer<BundleWriter> diagnostics;
    private final Function<ApiRequest, ApiResponse> api;
    private final Semaphore running = new Semaphore(1);

    public SupportBundles(
            ControlAccess control,
            NodeId self,
            Supplier<String> localMetrics,
            NodeClient peers,
            ObjIntConsumer<BundleWriter> diagnostics,
            Function<ApiRequest, ApiResponse> api) {
        this.diagnostics = diagnostics;
        this.control = control;
        this.self = self;
        this.localMetrics = localMetrics;
        this.peers = peers;
        this.api = api;
    }

    ApiResponse ofThisNode(ApiRequest request) {
        return zip(part(request.query("logBytes", 1, LOG_BYTES_MAX, LOG_BYTES_MAX)), Map.of());
    }

    private byte[] part(int logBytes) {
        BundleWriter part = new BundleWriter();
        diagnostics.accept(part, logBytes);
        part.add("metrics.txt", localMetrics.get());
        part.add("local.json", read(Api.showLocal()));
        return part.finish();
    }

    ApiResponse ofCluster() {
        if (!running.tryAcquire()) {
            throw ControlException.unavailable(
                    "busy", "this node is making a support bundle", "try again in a minute");
        }
        try {
            return collect();
        } finally {
            running.release();
        }
    }

    private ApiResponse collect() {
        SortedMap<Integer, CompletableFuture<byte[]>> parts = askNodes();
        SortedMap<String, CompletableFuture<String>> state = new TreeMap<>();
        STATE.forEach(
                call -> state.put(call.path().replaceFirst(".*/", ""), start(() -> read(call))));

        BundleWriter bundle = new BundleWriter();
        state.forEach((resource, json) -> {
            try {
                bundle.add("cluster/" + resource + ".json", json.join());
            } catch (CompletionException e) {
                bundle.add("cluster/" + resource + ".missing", e.getCause() + "\n");
            }
        });
        SortedMap<Integer, String> missing = new TreeMap<>();
        parts.forEach((node, part) -> {
            try {
                bundle.addAll("node-" + node + "/", part.join());
            } catch (CompletionException e) {
                bundle.add("node-" + node + ".missing", e.getCause() + "\n");
                missing.put(node, node.toString());
            }
        });
        return zip(
                bundle.finish(),
                missing.isEmpty()
                        ? Map.of()
                        : Map.of(MISSING_HEADER, String.join(",", missing.values())));
    }

    private SortedMap<Integer, CompletableFuture<byte[]>> askNodes() {
        Collection<NodeRecord> nodes = control.newestKnown().nodes().values();
        int logBytes = Math.min(LOG_BYTES_MAX, ALL_LOG_BYTES_MAX / Math.max(1, nodes.size()));
        SortedMap<Integer, CompletableFuture<byte[]>> parts = new TreeMap<>();
        parts.put(self.value(), start(() -> part(logBytes)));
        for (NodeRecord node : nodes) {
            if (!node.id().equals(self)) {
                String path = Api.makeLocalSupportBundle(logBytes).target();
                parts.put(node.id().value(), start(() -> peers.download(node, path, TIMEOUT)));
            }
        }
        return parts;
    }

    private static <T> CompletableFuture<T> start(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, THREADS)
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** This node's API response from its local view, or the error body. */
    private String read(Call<?> call) {
        var request = ApiRequest.of(call, Caller.UNKNOWN);
        ApiResponse response = ControlAccess.withoutBarriers(() -> api.apply(request));
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private static ApiResponse zip(byte[] archive, Map<String, String> headers) {
        return new ApiResponse(200, "application/zip", archive, headers);
    }
}
