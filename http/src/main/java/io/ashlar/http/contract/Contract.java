package io.ashlar.http.contract;

import io.ashlar.api.Schemas;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * The API's OpenAPI document. It is written by hand in YAML, served as JSON, and loaded on first
 * use.
 */
public final class Contract {
    private static final String RESOURCE = "openapi.yaml";

    private Contract() {}

    private static final class Holder {
        static final JsonNode DOCUMENT = read();
    }

    public static JsonNode document() {
        return Holder.DOCUMENT;
    }

    /** Names of the query parameters that an operation takes. */
    public static Set<String> queryOf(String method, String path) {
        JsonNode route = document().path("paths").path(path);
        JsonNode operation = route.path(method.toLowerCase(Locale.ROOT));
        return Stream.concat(
                        route.path("parameters").valueStream(),
                        operation.path("parameters").valueStream())
                .map(Contract::resolved)
                .filter(parameter -> parameter.path("in").asString("").equals("query"))
                .map(parameter -> parameter.path("name").asString())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The least role that may use an operation; admin if the contract names none. */
    public static String roleOf(String method, String path) {
        return document()
                .path("paths")
                .path(path)
                .path(method.toLowerCase(Locale.ROOT))
                .path("x-ashlar-role")
                .asString("admin");
    }

    /** Whether a project's token may use an operation; not unless the contract says so. */
    public static boolean admitsProjects(String method, String path) {
        return document()
                .path("paths")
                .path(path)
                .path(method.toLowerCase(Locale.ROOT))
                .path("x-ashlar-projects")
                .asBoolean(false);
    }

    public static boolean takesBody(String method, String path) {
        return document()
                .path("paths")
                .path(path)
                .path(method.toLowerCase(Locale.ROOT))
                .has("requestBody");
    }

    private static JsonNode resolved(JsonNode parameter) {
        JsonNode reference = parameter.path("$ref");
        return reference.isMissingNode()
                ? parameter
                : document().at(reference.asString().substring(1)); // without its '#'
    }

    private static JsonNode read() {
        try (InputStream in = Schemas.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                throw new IllegalStateException(RESOURCE + " is not in this build");
            }
            return YAMLMapper.builder().build().readTree(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
