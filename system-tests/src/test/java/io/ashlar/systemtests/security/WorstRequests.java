package io.ashlar.systemtests.security;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Builds destructive requests from the API's contract alone, so a new operation needs no change
 * here.
 */
final class WorstRequests {
    /** Nothing listens there. No request names another machine. */
    private static final String ADDRESS = "127.0.0.1:1";

    private static final Pattern REMOTE =
            Pattern.compile("(?i).*(address|url|uri|endpoint|issuer|source).*");

    /** The contract describes most sets of values in words, such as "ACTIVE or DRAINING". */
    private static final Pattern CONSTANT = Pattern.compile("\\b[A-Z][A-Z_]{3,}\\b");

    private static final List<Long> NUMBERS =
            List.of(0L, 0L, 1L, 1L, 1L, 2L, 3L, 60L, -1L, 1L << 20, Long.MAX_VALUE);

    record Call(String operation, String method, String path, Object body) {}

    private final JsonNode contract;
    private final Map<String, List<String>> targets;
    private final Random random;

    /**
     * @param targets values for the parameters and fields whose names contain the key
     */
    WorstRequests(JsonNode contract, Map<String, List<String>> targets, Random random) {
        this.contract = contract;
        this.targets = new TreeMap<>(targets);
        this.random = random;
    }

    /** One call of each operation, in random order. */
    List<Call> round() {
        List<Call> calls = new ArrayList<>();
        for (var path : contract.path("paths").properties()) {
            for (var operation : path.getValue().properties()) {
                if (operation.getValue().has("operationId")) {
                    calls.add(call(path.getKey(), operation.getKey(), operation.getValue()));
                }
            }
        }
        Collections.shuffle(calls, random);
        return calls;
    }

    private Call call(String pattern, String method, JsonNode operation) {
        String path =
                Pattern.compile("\\{(\\w+)}")
                        .matcher(pattern)
                        .replaceAll(name -> text(name.group(1), JsonMapper.shared().missingNode()));
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (JsonNode reference : operation.path("parameters")) {
            JsonNode parameter = resolved(reference);
            String name = parameter.path("name").asString();
            if (name.equals("reduceProtection")) {
                query.add(name + "=true");
            } else if (parameter.path("in").asString().equals("query")
                    && !name.equals("dryRun")
                    && random.nextBoolean()) {
                query.add(name + "=" + value(name, parameter.path("schema")));
            }
        }
        JsonNode schema =
                operation
                        .path("requestBody")
                        .path("content")
                        .path("application/json")
                        .path("schema");
        return new Call(
                operation.path("operationId").asString(),
                method.toUpperCase(Locale.ROOT),
                path + query,
                schema.isMissingNode() ? null : value("", schema));
    }

    private Object value(String name, JsonNode reference) {
        JsonNode schema = resolved(reference);
        JsonNode type = schema.path("type");
        return switch ((type.isArray() ? type.get(0) : type).asString("object")) {
            case "boolean" -> random.nextInt(5) > 0;
            case "integer", "number" -> any(NUMBERS);
            case "array" -> List.of(value(name, schema.path("items")));
            case "string" -> text(name, schema);
            default -> object(schema);
        };
    }

    /**
     * Few fields of a large schema, or one invalid value would protect the cluster from all others.
     */
    private Map<String, Object> object(JsonNode schema) {
        Map<String, Object> fields = new LinkedHashMap<>();
        double share = any(List.of(0.15, 0.5, 1.0));
        for (var field : schema.path("properties").properties()) {
            if (field.getKey().matches("force|name|volumes?")
                    ? random.nextInt(5) > 0
                    : random.nextDouble() < share) {
                fields.put(field.getKey(), value(field.getKey(), field.getValue()));
            }
        }
        return fields;
    }

    private String text(String name, JsonNode schema) {
        if (REMOTE.matcher(name).matches()) {
            return ADDRESS;
        }
        List<String> values =
                new ArrayList<>(
                        schema.path("enum")
                                .valueStream()
                                .filter(JsonNode::isString)
                                .map(JsonNode::asString)
                                .toList());
        CONSTANT.matcher(schema.path("description").asString(""))
                .results()
                .forEach(word -> values.add(word.group()));
        targets.forEach((key, names) -> {
            if (name.toLowerCase(Locale.ROOT).contains(key)) {
                values.addAll(names);
            }
        });
        return any(
                values.isEmpty()
                        ? targets.values().stream().flatMap(List::stream).toList()
                        : values);
    }

    private JsonNode resolved(JsonNode node) {
        return node.has("$ref") ? contract.at(node.path("$ref").asString().substring(1)) : node;
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
