package io.ashlar.csi.controller;

import io.ashlar.api.Schemas;
import io.ashlar.csi.model.Ids;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.rpc.CsiException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The validated parameters of a storage class.
 *
 * @param properties those that are fixed at creation and that the class names, as fields of the API
 * @param labels the claim's name and namespace, if the provisioner passes them
 */
record ClassParameters(
        Protocol protocol,
        Map<String, Object> properties,
        Map<String, String> labels,
        QosChange qos) {
    private static final String POOL = "pool";
    private static final String ENCRYPTED = "encrypted";
    private static final String DURABILITY = "durability";
    private static final String BLOCK_BYTES = "logicalBlockBytes";
    private static final List<String> KEYS =
            Stream.concat(
                            Stream.of(Protocol.KEY, POOL, ENCRYPTED, DURABILITY, BLOCK_BYTES),
                            QosChange.KEYS.stream())
                    .toList();

    /** The prefix of the keys that the sidecars read or add. */
    private static final String RESERVED = "csi.storage.k8s.io/";

    private static final int LABEL_CHARACTERS_MAX = 63;

    static ClassParameters parse(Map<String, String> parameters) {
        requireKnown(parameters, KEYS);
        Map<String, Object> properties = new TreeMap<>();
        Map<String, String> labels = new TreeMap<>();
        parameters.forEach((key, text) -> {
            switch (key) {
                case POOL -> properties.put(key, poolName(text));
                case ENCRYPTED ->
                        properties.put(key, Boolean.valueOf(either(key, text, "true", "false")));
                case DURABILITY -> properties.put(key, either(key, text, "sync", "replicated"));
                case BLOCK_BYTES ->
                        properties.put(key, Integer.valueOf(either(key, text, "512", "4096")));
                case RESERVED + "pvc/name" -> labels.put("pvc", label(text));
                case RESERVED + "pvc/namespace" -> labels.put("namespace", label(text));
                default -> {}
            }
        });
        return new ClassParameters(
                Protocol.in(parameters), properties, labels, QosChange.in(parameters));
    }

    /** Refuses unknown keys, because a misspelled one would silently have no effect. */
    static void requireKnown(Map<String, String> parameters, List<String> known) {
        for (String key : parameters.keySet()) {
            if (!known.contains(key) && !key.startsWith(RESERVED)) {
                throw CsiException.invalid(
                        "the parameter '%s' is unknown; this kind of class takes %s",
                        key, known.isEmpty() ? "none" : String.join(", ", known));
            }
        }
    }

    private static String poolName(String text) {
        if (!Ids.isName(text)) {
            throw CsiException.invalid("pool is '%s'; use a name from 'ashlar pool list'", text);
        }
        return text;
    }

    private static String either(String key, String text, String first, String second) {
        if (!text.equals(first) && !text.equals(second)) {
            throw CsiException.invalid("%s is '%s'; use %s or %s", key, text, first, second);
        }
        return text;
    }

    private static String label(String text) {
        return text.substring(0, Math.min(text.length(), LABEL_CHARACTERS_MAX));
    }

    String pool() {
        return properties.getOrDefault(POOL, "default").toString();
    }

    /** The keys of the properties that the volume has another value for. */
    List<String> differences(Schemas.Volume volume) {
        Map<String, Object> actual =
                Map.of(
                        POOL, volume.pool(),
                        ENCRYPTED, Boolean.TRUE.equals(volume.encrypted()),
                        DURABILITY, Objects.requireNonNullElse(volume.durability(), "sync"),
                        BLOCK_BYTES, volume.logicalBlockBytes());
        return properties.entrySet().stream()
                .filter(each -> !each.getValue().equals(actual.get(each.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }
}
