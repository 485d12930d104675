package io.ashlar.systemtests.soak;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends idempotent requests to node 1, and repeats them during a failover. Thread-safe. */
final class Administrator {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final DevCluster cluster;
    private final NodeApi api;

    Administrator(DevCluster cluster) {
        this.cluster = cluster;
        this.api = cluster.api(1);
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return send("GET", path, Map.of());
    }

    /** Any error that does not ask for a retry is thrown at once. */
    JsonNode send(String method, String path, Map<String, ?> body)
            throws IOException, InterruptedException {
        String json = body.isEmpty() ? "" : JsonMapper.shared().writeValueAsString(body);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (boolean isRetry = false; ; isRetry = true) {
            try {
                return api.change(method, path, json);
            } catch (IOException e) {
                String message = String.valueOf(e.getMessage());
                if (isRetry && method.equals("DELETE") && message.contains(" answered 404")) {
                    return JsonMapper.shared().createObjectNode();
                }
                boolean isFinal =
                        message.contains(" answered ")
                                && !message.contains(" answered 503")
                                && !message.contains("\"stale\"");
                if (isFinal || System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
            Thread.sleep(Duration.ofMillis(500));
        }
    }

    /** Returns false if a lock prevents it. */
    boolean delete(String path) throws IOException, InterruptedException {
        try {
            send("DELETE", path, Map.of());
            return true;
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains("\"locked\"")) {
                return false;
            }
            throw e;
        }
    }

    /** The codes of the warnings and critical conditions. */
    List<String> conditions() throws IOException, InterruptedException {
        return get("/v1/health")
                .path("conditions")
                .valueStream()
                .filter(each -> !each.path("severity").asString().equals("INFO"))
                .map(each -> each.path("code").asString())
                .toList();
    }

    /** A host with a path to each node, for a volume that is mapped to every host. */
    MultipathClient attach(String volume) throws IOException, InterruptedException {
        int lun = get("/v1/volumes/" + volume).required("anyHostLun").asInt();
        return cluster.host(volume, lun, MultipathOptions.DEFAULT, 1, 2, 3);
    }
}
