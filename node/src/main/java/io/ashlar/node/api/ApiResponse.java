package io.ashlar.node.api;

import java.util.Map;

/**
 * An API response, independent of the transport.
 *
 * @param status the HTTP status
 * @param body may be empty
 * @param headers additional headers
 */
public record ApiResponse(
        int status, String contentType, byte[] body, Map<String, String> headers) {
    public static final String JSON = "application/json";
    private static final String CACHE_CONTROL = "Cache-Control";

    public ApiResponse(int status, String contentType, byte[] body) {
        this(status, contentType, body, Map.of());
    }

    public static ApiResponse ok(Object view) {
        return json(200, view);
    }

    public static ApiResponse created(Object view) {
        return json(201, view);
    }

    /** A response that must not be cached or stored in the control state. */
    public static ApiResponse secret(int status, Object view) {
        return new ApiResponse(
                status,
                JSON,
                Json.MAPPER.writeValueAsBytes(view),
                Map.of(CACHE_CONTROL, "no-store"));
    }

    boolean isSecret() {
        return headers.containsKey(CACHE_CONTROL);
    }

    public static ApiResponse empty() {
        return new ApiResponse(204, JSON, new byte[0]);
    }

    public static ApiResponse json(int status, Object view) {
        return new ApiResponse(status, JSON, Json.MAPPER.writeValueAsBytes(view));
    }
}
