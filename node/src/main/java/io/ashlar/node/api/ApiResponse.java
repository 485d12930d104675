package io.ashlar.node.api;

import java.util.Map;

/**
 * An answer without its transport.
 *
 * @param status of HTTP
 * @param contentType of the body
 * @param body may be empty
 * @param headers further ones
 */
record ApiResponse(int status, String contentType, byte[] body, Map<String, String> headers) {
    static final String JSON = "application/json";
    private static final String CACHE_CONTROL = "Cache-Control";

    ApiResponse(int status, String contentType, byte[] body) {
        this(status, contentType, body, Map.of());
    }

    static ApiResponse ok(Object view) {
        return json(200, view);
    }

    static ApiResponse created(Object view) {
        return json(201, view);
    }

    /** An answer that neither caches nor the control state may keep. */
    static ApiResponse secret(int status, Object view) {
        return new ApiResponse(
                status,
                JSON,
                Json.MAPPER.writeValueAsBytes(view),
                Map.of(CACHE_CONTROL, "no-store"));
    }

    boolean isSecret() {
        return headers.containsKey(CACHE_CONTROL);
    }

    static ApiResponse empty() {
        return new ApiResponse(204, JSON, new byte[0]);
    }

    static ApiResponse json(int status, Object view) {
        return new ApiResponse(status, JSON, Json.MAPPER.writeValueAsBytes(view));
    }
}
