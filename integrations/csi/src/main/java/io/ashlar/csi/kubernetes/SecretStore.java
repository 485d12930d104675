package io.ashlar.csi.kubernetes;

import io.ashlar.csi.model.Ids;
import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.model.NodeSecrets;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The nodes' Secrets, in a namespace of their own (ADR 42). A node may only create Secrets, since
 * the response to an update would show another node's. So the newest Secret of a node counts, and
 * the controller deletes the others. Thread-safe.
 */
public final class SecretStore {
    private static final String TYPE = "csi.ashlar.io/node";

    /**
     * The annotation has the node's name, and the label, which may be too short for it, its hash.
     */
    private static final String NODE_KEY = "csi.ashlar.io/node";

    private record Stored(String name, NodeId node, Instant created, NodeSecrets secrets) {}

    private final KubernetesApi api;
    private final String path;

    public SecretStore(KubernetesApi api, String namespace) {
        this.api = api;
        path = "/api/v1/namespaces/" + namespace + "/secrets";
    }

    /**
     * @param nodeName as in Kubernetes
     */
    public void put(String nodeName, NodeSecrets secrets) {
        NodeId node = NodeId.ofName(nodeName);
        Map<String, String> data = new TreeMap<>(Map.of("chap", secrets.chap()));
        secrets.dhchap().ifPresent(key -> data.put("dhchap", key));
        var metadata =
                Map.of(
                        "name", node.name().replace('.', '-') + "-" + Ids.hash(nodeName + data),
                        "labels", Map.of(NODE_KEY, label(node)),
                        "annotations", Map.of(NODE_KEY, nodeName));
        api.create(
                path,
                Map.of("metadata", metadata, "type", TYPE, "immutable", true, "stringData", data));
    }

    /** Empty if the node has not stored its secrets. */
    public Optional<NodeSecrets> find(NodeId node) {
        List<Stored> stored = list("&labelSelector=" + NODE_KEY + "%3D" + label(node));
        return Optional.ofNullable(newest(stored).get(node)).map(Stored::secrets);
    }

    /** Returns every node's secrets, and deletes the Secrets that these replace. */
    public Map<NodeId, NodeSecrets> collect() {
        List<Stored> stored = list("");
        Map<NodeId, Stored> newest = newest(stored);
        Map<NodeId, NodeSecrets> secrets = new HashMap<>();
        for (Stored each : stored) {
            Stored kept = newest.getOrDefault(each.node, each);
            if (each.created.isBefore(kept.created)) {
                api.delete(path + "/" + each.name);
            }
            secrets.put(each.node, kept.secrets);
        }
        return secrets;
    }

    private static Map<NodeId, Stored> newest(List<Stored> stored) {
        return stored.stream()
                .collect(
                        Collectors.toMap(
                                Stored::node,
                                each -> each,
                                BinaryOperator.maxBy(Comparator.comparing(Stored::created))));
    }

    private List<Stored> list(String selector) {
        return api.get(path + "?fieldSelector=type%3D" + TYPE + selector)
                .path("items")
                .valueStream()
                .flatMap(secret -> parse(secret).stream())
                .toList();
    }

    /** Empty for a Secret that no node service has written. */
    private static Optional<Stored> parse(JsonNode secret) {
        JsonNode metadata = secret.path("metadata");
        NodeId node;
        try {
            node = NodeId.ofName(metadata.path("annotations").path(NODE_KEY).asString(""));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        return value(secret, "chap")
                .map(chap ->
                        new Stored(
                                metadata.path("name").asString(),
                                node,
                                Instant.parse(metadata.path("creationTimestamp").asString()),
                                new NodeSecrets(chap, value(secret, "dhchap"))));
    }

    private static Optional<String> value(JsonNode secret, String key) {
        return secret.path("data")
                .optional(key)
                .map(value -> new String(value.binaryValue(), StandardCharsets.US_ASCII));
    }

    private static String label(NodeId node) {
        return Ids.hash(node.name()).toString();
    }
}
