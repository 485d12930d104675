package io.ashlar.simulation.control;

import io.ashlar.api.ClientJson;

/** Builds the API's request bodies from short texts. */
final class Json {
    private Json() {}

    /**
     * @param fields those of a JSON object, with single quotes
     */
    static <T> T of(Class<T> type, String fields, Object... values) {
        return ClientJson.MAPPER.readValue(
                "{" + fields.formatted(values).replace('\'', '"') + "}", type);
    }
}
