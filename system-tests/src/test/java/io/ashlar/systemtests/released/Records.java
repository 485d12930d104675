package io.ashlar.systemtests.released;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.packages.ReleasedVersion;
import java.io.IOException;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads a cluster's objects and settings in the form of {@code contents.json}. The generator reads
 * them from the release and the test from this build, so only fields that both have are included.
 */
public final class Records {
    /** The length of the recorded history. */
    static final int HISTORY_MINUTES = 2;

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private Records() {}

    /**
     * What the data set of a release has, except for the history. Every node is asked for a part.
     */
    public static ObjectNode read(DevCluster cluster, ReleasedVersion version)
            throws IOException, InterruptedException {
        NodeApi api = cluster.api(1);
        ObjectNode records = JSON.objectNode();
        records.set("target", api.status().get("target"));
        ObjectNode volumes = records.putObject("volumes");
        for (JsonNode listed : api.volumes()) {
            String name = listed.path("name").asString();
            if (!name.equals("demo")) {
                volumes.set(name, volume(api.volume(name)));
            }
        }
        records.set("trash", map(cluster.api(2).get("/v1/trash"), each -> each.get("name")));
        records.set("groups", map(cluster.api(3).get("/v1/host-groups"), each -> each.get("name")));
        records.set("keys", map(api.get("/v1/keys"), each -> each.get("id")));
        records.set("hosts", rows(api.get("/v1/hosts"), "name", "chap"));
        records.set("pools", rows(api.get("/v1/pools"), "name", "replicas", "compression"));
        records.set("protected", snapshots(api, each -> each.path("isProtected").asBoolean()));
        records.set(
                "schedules",
                map(
                        api.get("/v1/schedules"),
                        each -> fields(each, "name", "volumes", "everySeconds", "keep")));
        if (version.isAtLeast(ReleasedVersion.V0_6)) {
            JsonNode quotas = api.get("/v1/projects/acme").path("quotas");
            records.set(
                    "quotas", fields(quotas, "bytes", "volumes", "snapshotBytes", "lockSeconds"));
            records.set("failover", api.get("/v1/settings").get("failover"));
            records.set("channels", rows(api.get("/v1/channels"), "name", "summary"));
        }
        if (version.isAtLeast(ReleasedVersion.V0_7)) {
            records.set("name", api.get("/v1/settings").get("name"));
        }
        return records;
    }

    /**
     * For each kind of series, the steps that each node has stored.
     *
     * @param fromSeconds the start of the first minute, since 1970
     */
    public static ObjectNode history(DevCluster cluster, long fromSeconds)
            throws IOException, InterruptedException {
        ObjectNode ids = JSON.objectNode().put("CAPACITY", 0).put("CLUSTER", 0);
        ids.set("POOL", cluster.api(1).get("/v1/pools/cold").get("id"));
        ids.set("VOLUME", cluster.api(1).volume("coded").get("id"));
        ObjectNode history = JSON.objectNode();
        for (int node = 1; node <= DevCluster.NODES; node++) {
            NodeApi api = cluster.api(node);
            for (String kind : ids.propertyNames()) {
                String path =
                        "/v1/local/history?kind=%s&id=%s&from=%d&steps=%d"
                                .formatted(kind, ids.get(kind), fromSeconds, HISTORY_MINUTES);
                history.withArrayProperty(kind).add(api.get(path).get("steps"));
            }
        }
        return history;
    }

    /** The names, as VOLUME@SNAPSHOT and sorted, of the snapshots that match. */
    static ArrayNode snapshots(NodeApi api, Predicate<JsonNode> filter)
            throws IOException, InterruptedException {
        ArrayNode names = JSON.arrayNode();
        api.get("/v1/snapshots")
                .valueStream()
                .filter(filter)
                .map(each -> each.path("volume").asString() + "@" + each.path("name").asString())
                .sorted()
                .forEach(names::add);
        return names;
    }

    private static ObjectNode volume(JsonNode volume) {
        ObjectNode record =
                fields(
                        volume,
                        "bytes",
                        "logicalBlockBytes",
                        "pool",
                        "durability",
                        "labels",
                        "identity",
                        "anyHostLun");
        record.put("encrypted", volume.path("encrypted").asBoolean(false));
        record.set("mappings", rows(volume.path("mappings"), "host", "lun"));
        record.putNull("qos");
        if (volume.hasNonNull("qos")) {
            record.set("qos", fields(volume.get("qos"), "iops", "bytesPerSecond", "burstSeconds"));
        }
        record.putNull("reservation");
        if (volume.hasNonNull("reservations")) {
            record.putArray("reservation")
                    .add(volume.at("/reservations/type"))
                    .add(map(volume.at("/reservations/registrants"), each -> each.get("key")));
        }
        return record;
    }

    /** An absent field becomes null. */
    private static ObjectNode fields(JsonNode object, String... names) {
        ObjectNode fields = JSON.objectNode();
        for (String name : names) {
            fields.set(name, object.get(name));
        }
        return fields;
    }

    /** For each object of a list, the list of these fields' values. */
    private static ArrayNode rows(JsonNode objects, String... names) {
        return map(objects, each -> map(fields(each, names), Function.identity()));
    }

    private static ArrayNode map(JsonNode values, Function<JsonNode, JsonNode> function) {
        ArrayNode results = JSON.arrayNode();
        values.forEach(each -> results.add(function.apply(each)));
        return results;
    }
}
