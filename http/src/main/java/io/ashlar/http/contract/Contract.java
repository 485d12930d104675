package io.ashlar.http.contract;

import io.ashlar.api.Schemas;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * The API's OpenAPI document. It is written by hand in YAML, served as JSON, and loaded on first
 * use.
 */
public final class Contract {
    private static final String RESOURCE = "openapi.yaml";

    /** Extensions that only the code generator needs. */
    private static final List<String> FOR_THE_BUILD =
            List.of("x-ashlar-handler", "x-ashlar-common", "x-ashlar-builder");

    private Contract() {}

    private static final class Holder {
        static final JsonNode DOCUMENT = read();
    }

    public static JsonNode document() {
        return Holder.DOCUMENT;
    }

    private static JsonNode read() {
        try (InputStream in = Schemas.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                throw new IllegalStateException(RESOURCE + " is not in this build");
            }
            JsonNode document = YAMLMapper.builder().build().readTree(in);
            for (String key : FOR_THE_BUILD) {
                document.findParents(key).forEach(parent -> ((ObjectNode) parent).remove(key));
            }
            return document;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
