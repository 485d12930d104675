package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.http.contract.Contract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * The reference in docs/api.md is made from the contract. To write it anew: {@code mvn test -pl
 * http -am -Dtest=ApiReferenceTest -Dsurefire.failIfNoSpecifiedTests=false -Dashlar.write=true}.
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
        contract.path("tags").forEach(this::writeTag);
        text.append("\n## Objects\n\n");
        writeParagraph(
                "`?` marks a field that may be absent or null, `[ ]` a list, and `{ }` a map. Byte"
                        + " counts are integers.");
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
                    writeOperation(path.getValue(), operation);
                }
            }
        }
    }

    private void writeOperation(JsonNode path, JsonNode operation) {
        String summary = operation.path("summary").asString();
        writeParagraph(summary + " " + operation.path("description").asString(""));
        List<JsonNode> query =
                Stream.of(path, operation)
                        .flatMap(holder -> holder.path("parameters").valueStream())
                        .map(this::resolve)
                        .filter(parameter -> parameter.path("in").asString().equals("query"))
                        .filter(parameter -> !parameter.path("name").asString().equals("dryRun"))
                        .toList();
        if (!query.isEmpty()) {
            text.append("\n| query | type | |\n| --- | --- | --- |\n");
            query.forEach(each -> writeRow(each.path("name"), each.path("schema"), each));
        }
        String facts = "";
        JsonNode body = operation.path("requestBody");
        if (!body.isMissingNode()) {
            facts += "Request: " + content(body) + ". ";
        }
        for (Map.Entry<String, JsonNode> answer : operation.path("responses").properties()) {
            if (!answer.getKey().equals("default")) {
                String status = answer.getKey().equals("200") ? "" : " " + answer.getKey();
                String type = content(answer.getValue());
                facts += "Returns" + status + (type.isEmpty() ? "" : " " + type) + ": ";
                facts += answer.getValue().path("description").asString() + ". ";
            }
        }
        facts +=
                "Role: "
                        + operation.path("x-ashlar-role").asString()
                        + (operation.path("x-ashlar-projects").asBoolean(false)
                                ? ", also of a project. "
                                : ". ");
        List<String> verbs =
                operation
                        .path("x-ashlar-verbs")
                        .valueStream()
                        .map(verb -> "`ashlar " + verb.asString() + "`")
                        .toList();
        if (!verbs.isEmpty()) {
            facts += "Used by " + String.join(", ", verbs) + ".";
        }
        text.append("\n");
        writeParagraph(facts);
    }

    private void writeRow(JsonNode name, JsonNode schema, JsonNode described) {
        String description = described.path("description").asString("");
        text.append("| `")
                .append(name.asString())
                .append("` | ")
                .append(type(schema))
                .append(" | ");
        text.append(description).append(description.isEmpty() ? "|\n" : " |\n");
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
        text.append("| field | type | |\n| --- | --- | --- |\n");
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            writeRow(StringNode.valueOf(field.getKey()), field.getValue(), field.getValue());
        }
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
                    case "array" -> "[ " + type(schema.path("items")) + " ]";
                    case "object" ->
                            schema.has("additionalProperties")
                                    ? "{ " + type(schema.path("additionalProperties")) + " }"
                                    : name;
                    default -> schema.has("enum") ? values(schema) : name;
                };
        return type + (mayBeNull ? "?" : "");
    }

    private static String values(JsonNode schema) {
        return String.join(
                ", ",
                schema.path("enum")
                        .valueStream()
                        .filter(value -> !value.isNull())
                        .map(value -> "`" + value.asString() + "`")
                        .toList());
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref")
                ? contract.at(node.path("$ref").asString().substring("#".length()))
                : node;
    }

    private void writeParagraph(String paragraph) {
        int length = 0;
        for (String word : paragraph.strip().split(" ")) {
            if (length + word.length() >= LINE_LENGTH) {
                text.append("\n");
                length = 0;
            }
            text.append(length == 0 ? "" : " ").append(word);
            length += word.length() + (length == 0 ? 0 : 1);
        }
        text.append("\n");
    }
}
