package io.ashlar.cli.client;

import io.ashlar.api.Call;
import tools.jackson.databind.JsonNode;

/**
 * A successful response. Its JSON is kept as it came, so that {@code -o json} shows fields that
 * this build does not know.
 */
public record Reply<T>(Call<T> call, JsonNode json) {

    public T value() {
        return ClusterClient.convert(json, call.result());
    }
}
