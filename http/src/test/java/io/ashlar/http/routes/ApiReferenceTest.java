package io.ashlar.http.routes;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.http.contract.Contract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * The reference in docs/api.md is made from the contract. To write it anew: {@code bin/test
 * ApiReferenceTest -Dashlar.write=true}.
 */
class ApiReferenceTest {
    private static final Path PAGE = Path.of("../docs/api.md");
    private static final String BEGIN = "<!-- made from openapi.yaml by ApiReferenceTest -->\n";
    private static final int LINE_LENGTH = 118;
    private static final List<String> METHODS = List.of("get", "post", "put", "patch", "delete");

    private final JsonNode contract = Contract.document();
    private final StringBuilder text = new StringBuilder();

    /** Protects readers of the page: it says what the interface does today. */
    @Test
    void thePageIsUpToDate() throws IOException {
        String page = Files.readString(PAGE);
        String written = page.substring(0, page.indexOf(BEGIN) + BEGIN.length()) + reference();
        if (Boolean.getBoolean("ashlar.write")) {
            Files.writeString(PAGE, written);
            page = written;
        }
        assertThat(page)
                .as("docs/api.md is not what the contract says; see ApiReferenceTest")
                .isEqualTo(written);
    }

    private String reference() {
        text.append("\n## Shared query parameters\n\n");
        writeParameters(
                contract.path("components")
                        .path("parameters")
                        .valueStream()
                        .filter(ApiReferenceTest::isListed)
                        .toList());
        contract.path("tags").forEach(this::writeTag);
        text.append("\n## Objects\n");
        contract.path("components").path("schemas").properties().forEach(this::writeObject);
        return text.toString();
    }

    private void writeTag(JsonNode tag) {
        text.append("\n## ").append(tag.path("description").asString()).append("\n");
        for (Map.Entry<String, JsonNode> path : contract.path("paths").properties()) {
            for (String method : METHODS) {
                JsonNode operation = path.getValue().path(method);
                if (operation.path("tags").path(0).equals(tag.path("name"))) {
                    String name = method.toUpperCase(Locale.ROOT) + " " + path.getKey();
                    text.append("\n### ").append(name).append("\n\n");
                    writeOperation(path.getValue(), operation, !method.equals("get"));
                }
            }
        }
    }

    private void writeOperation(JsonNode path, JsonNode operation, boolean isChange) {
        String summary = operation.path("summary").asString();
        writeParagraph(summary + " " + operation.path("description").asString(""));
        List<JsonNode> query =
                Stream.of(path, operation)
                        .flatMap(holder -> holder.path("parameters").valueStream())
                        .filter(parameter -> isListed(resolve(parameter)))
                        .toList();
        List<JsonNode> own = query.stream().filter(each -> !each.has("$ref")).toList();
        if (!own.isEmpty()) {
            text.append("\n");
            writeParameters(own);
        }
        List<String> facts = new ArrayList<>();
        String shared =
                codes(
                        query.stream()
                                .filter(each -> each.has("$ref"))
                                .map(each -> resolve(each).path("name")));
        if (!shared.isEmpty()) {
            facts.add("[Query](#shared-query-parameters): " + shared);
        }
        if (operation.has("requestBody")) {
            facts.add("Request: " + content(operation.path("requestBody")));
        }
        operation.path("responses").properties().stream()
                .filter(response -> !response.getKey().equals("default"))
                .forEach(response -> facts.add(response(response.getKey(), response.getValue())));
        if (isChange && !takes(operation, "dryRun")) {
            facts.add("No dry run");
        }
        if (isChange && !takes(operation, "Idempotency-Key")) {
            facts.add("No idempotency key");
        }
        boolean admitsProjects = operation.path("x-ashlar-projects").asBoolean(false);
        String role = operation.path("x-ashlar-role").asString();
        facts.add("Role: " + role + (admitsProjects ? " (also projects)" : ""));
        String verbs = codes(operation.path("x-ashlar-verbs").valueStream());
        if (!verbs.isEmpty()) {
            facts.add("CLI: " + verbs);
        }
        text.append("\n");
        writeParagraph(String.join(". ", facts) + ".");
    }

    private boolean takes(JsonNode operation, String parameter) {
        return operation
                .path("parameters")
                .valueStream()
                .anyMatch(each -> resolve(each).path("name").asString().equals(parameter));
    }

    /** The page's introduction explains the parameters of paths, the headers and dry runs. */
    private static boolean isListed(JsonNode parameter) {
        return parameter.path("in").asString().equals("query")
                && !parameter.path("name").asString().equals("dryRun");
    }

    private String response(String status, JsonNode response) {
        String type = content(response);
        String description = response.path("description").asString();
        return "Returns"
                + (status.equals("200") ? "" : " " + status)
                + (type.isEmpty() ? "" : " " + type)
                + (repeats(description, type) ? "" : ": " + description);
    }

    /** Whether a description has only words of the type's name, as "The report" of HealthReport. */
    private static boolean repeats(String description, String type) {
        List<String> words =
                List.of(
                        type.replaceAll("(?<=[a-z])(?=[A-Z])", " ")
                                .toLowerCase(Locale.ROOT)
                                .split("\\W+"));
        return Stream.of(description.toLowerCase(Locale.ROOT).replaceFirst("^the ", "").split(" "))
                .allMatch(word -> words.contains(word) || words.contains(singular(word)));
    }

    private static String singular(String word) {
        return word.replaceFirst("ies$", "y").replaceFirst("s$", "");
    }

    private void writeParameters(List<JsonNode> parameters) {
        for (JsonNode parameter : parameters) {
            writeItem(
                    "`?" + parameter.path("name").asString() + "`",
                    type(parameter.path("schema"))
                            + (parameter.path("required").asBoolean(false) ? "; required" : ""),
                    parameter.path("description").asString(""));
        }
    }

    private void writeObject(Map.Entry<String, JsonNode> named) {
        JsonNode schema = named.getValue();
        text.append("\n### ").append(named.getKey()).append("\n\n");
        if (schema.has("enum")) {
            writeParagraph("One of " + values(schema) + ".");
            return;
        }
        if (schema.has("description")) {
            writeParagraph(schema.path("description").asString());
            text.append("\n");
        }
        // Fields without a description share an item with the others of their type.
        Map<String, List<String>> undescribed = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            if (!field.getValue().has("description")) {
                undescribed
                        .computeIfAbsent(type(field.getValue()), _ -> new ArrayList<>())
                        .add("`" + field.getKey() + "`");
            }
        }
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            String type = type(field.getValue());
            if (field.getValue().has("description")) {
                String description = field.getValue().path("description").asString();
                writeItem("`" + field.getKey() + "`", type, description);
            } else if (undescribed.containsKey(type)) {
                writeItem(String.join(", ", undescribed.remove(type)), type, "");
            }
        }
    }

    private void writeItem(String names, String type, String description) {
        String item = "- " + names + " (" + type + ")";
        writeWrapped(description.isEmpty() ? item : item + ": " + description, "  ");
    }

    private String content(JsonNode carrier) {
        JsonNode media = carrier.path("content");
        return media.isEmpty() ? "" : type(media.iterator().next().path("schema"));
    }

    private String type(JsonNode schema) {
        if (schema.has("$ref")) {
            String name = schema.path("$ref").asString().replaceFirst(".*/", "");
            return "[" + name + "](#" + name.toLowerCase(Locale.ROOT) + ")";
        }
        if (schema.has("anyOf")) {
            return type(schema.path("anyOf").path(0)) + "?";
        }
        boolean mayBeNull = schema.path("type").isArray();
        String name = (mayBeNull ? schema.path("type").path(0) : schema.path("type")).asString();
        String type =
                switch (name) {
                    case "array" -> type(schema.path("items")) + "[]";
                    case "object" ->
                            schema.has("additionalProperties")
                                    ? "{" + type(schema.path("additionalProperties")) + "}"
                                    : name;
                    default -> schema.has("enum") ? values(schema) : name;
                };
        return type + (mayBeNull ? "?" : "");
    }

    private static String values(JsonNode schema) {
        return codes(schema.path("enum").valueStream().filter(value -> !value.isNull()));
    }

    private static String codes(Stream<JsonNode> values) {
        return values.map(value -> "`" + value.asString() + "`").collect(joining(", "));
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref")
                ? contract.at(node.path("$ref").asString().substring("#".length()))
                : node;
    }

    private void writeParagraph(String paragraph) {
        writeWrapped(paragraph, "");
    }

    private void writeWrapped(String paragraph, String indent) {
        int length = 0;
        for (String word : paragraph.strip().split(" ")) {
            if (length > 0) {
                boolean fits = length + word.length() < LINE_LENGTH;
                text.append(fits ? " " : "\n" + indent);
                length = fits ? length + 1 : indent.length();
            }
            text.append(word);
            length += word.length();
        }
        text.append("\n");
    }
}
