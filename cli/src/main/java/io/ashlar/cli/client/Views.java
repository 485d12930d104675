package io.ashlar.cli.client;

import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Converts responses to records, ignoring fields that a newer node adds. */
public final class Views {
    private static final JsonMapper MAPPER =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    private Views() {}

    public static <T> T of(JsonNode json, Class<T> type) {
        return MAPPER.treeToValue(json, type);
    }
}
