package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.common.ByteSize;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.Timestamps;
import io.ashlar.http.contract.ApiPath;
import io.ashlar.http.contract.Contract;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.access.AuditEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Describes an audit entry in words. Each operation's {@code x-ashlar-audit} in the contract is a
 * template that names path parameters and fields of the body; the other fields follow in
 * parentheses.
 */
final class AuditSummary {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    /** A stored detail starts with the name of each object that the path selects by id. */
    private static final Pattern NAME = Pattern.compile("\\G\\[([^=\\s]+)=(\\S+)](?: |$)");

    /** The query comes next, as {@link Map#toString} prints it. */
    private static final Pattern QUERY = Pattern.compile("\\{(\\w+=.*?)}(?: |$)");

    private static final Pattern WORD_START = Pattern.compile("(?=[A-Z])");
    private static final String TRUNCATED = "…";
    private static final List<Template> TEMPLATES = templates();

    private record Template(String method, List<String> pattern, String text) {}

    private AuditSummary() {}

    static String of(String action, String detail) {
        if (action.startsWith(ChangeRequest.DELAYED)) {
            return "delayed by the cluster lock: "
                    + of(action.substring(ChangeRequest.DELAYED.length()), detail);
        }
        int space = action.indexOf(' ');
        Map<String, String> names = new LinkedHashMap<>();
        NAME.matcher(detail).results().forEach(name -> names.put(name.group(1), name.group(2)));
        List<String> segments = List.of(action.substring(space + 1).split("/", -1));
        for (Template template : TEMPLATES) {
            Map<String, String> parameters =
                    action.startsWith(template.method)
                            ? ApiPath.match(template.pattern, segments)
                            : null;
            if (parameters != null) {
                Map<String, String> named = new LinkedHashMap<>(parameters);
                named.replaceAll((_, value) -> names.getOrDefault(value, value));
                return fill(template.text, named, fields(withoutNames(detail)));
            }
        }
        return (action + " " + detail).strip();
    }

    /** The query and body of a stored detail. */
    static String withoutNames(String detail) {
        return NAME.matcher(detail).replaceAll("");
    }

    private static String fill(
            String template, Map<String, String> parameters, Map<String, String> fields) {
        String text =
                PLACEHOLDER
                        .matcher(template)
                        .replaceAll(match -> {
                            String name = match.group(1);
                            String value =
                                    parameters.containsKey(name)
                                            ? parameters.get(name)
                                            : fields.remove(name);
                            return Matcher.quoteReplacement(
                                    Objects.requireNonNullElse(value, TRUNCATED));
                        });
        return fields.isEmpty()
                ? text
                : fields.entrySet().stream()
                        .map(field -> words(field.getKey()) + ": " + field.getValue())
                        .collect(Collectors.joining("; ", text + " (", ")"));
    }

    private static String words(String camelCase) {
        return WORD_START.matcher(camelCase).replaceAll(" ").toLowerCase(Locale.ROOT);
    }

    private static Map<String, String> fields(String detail) {
        Map<String, String> fields = new LinkedHashMap<>();
        String body = detail;
        Matcher query = QUERY.matcher(detail);
        if (query.lookingAt()) {
            fields.put("options", query.group(1));
            body = detail.substring(query.end());
        }
        if (body.startsWith("{")) {
            readBody(body, fields);
        } else if (!body.isEmpty()) {
            fields.put("reason", body);
        }
        return fields;
    }

    /** Reads token by token, because a long body is truncated. */
    private static void readBody(String body, Map<String, String> fields) {
        String field = "more";
        try (JsonParser parser = Json.MAPPER.createParser(body)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                boolean isNested = parser.streamReadContext().getNestingDepth() > 1;
                if (token == JsonToken.PROPERTY_NAME && !isNested) {
                    field = parser.currentName();
                } else if (token.isScalarValue()) {
                    String key =
                            isNested && parser.streamReadContext().inObject()
                                    ? parser.currentName() + "="
                                    : "";
                    fields.merge(field, key + value(parser), (a, b) -> a + ", " + b);
                }
            }
        } catch (JacksonException _) {
            fields.merge(field, TRUNCATED, (a, b) -> a + ", " + b);
        }
    }

    private static String value(JsonParser parser) {
        String name = parser.currentName();
        boolean isSize =
                parser.currentToken() == JsonToken.VALUE_NUMBER_INT
                        && name != null
                        && name.toLowerCase(Locale.ROOT).contains("bytes");
        return isSize ? ByteSize.format(parser.getLongValue()) : parser.getString();
    }

    private static List<Template> templates() {
        List<Template> templates = new ArrayList<>();
        for (var path : Contract.document().path("paths").properties()) {
            for (var operation : path.getValue().properties()) {
                String text = operation.getValue().path("x-ashlar-audit").asString("");
                if (!text.isEmpty()) {
                    templates.add(
                            new Template(
                                    operation.getKey().toUpperCase(Locale.ROOT),
                                    List.of(path.getKey().split("/", -1)),
                                    text));
                }
            }
        }
        return List.copyOf(templates);
    }

    static Schemas.Audit view(AuditEntry entry) {
        String detail = withoutNames(entry.detail());
        return new Schemas.Audit(
                entry.index(),
                Timestamps.of(entry.millis()),
                entry.user().isEmpty() ? null : entry.user(),
                entry.address(),
                entry.node().value(),
                entry.action(),
                detail.isEmpty() ? null : detail,
                entry.token().isEmpty() ? null : entry.token(),
                of(entry.action(), entry.detail()));
    }
}
