package io.ashlar.http.contract;

import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Creation;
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
    public static final String BINARY = "application/octet-stream";

    /** The CRC-32C of a piece of data, as eight hexadecimal digits. */
    public static final String CHECKSUM_HEADER = "Ashlar-Crc32c";

    private static final String CACHE_CONTROL = "Cache-Control";

    public ApiResponse(int status, String contentType, byte[] body) {
        this(status, contentType, body, Map.of());
    }

    public static ApiResponse ok(Object view) {
        return json(200, view);
    }

    /** A response that must not be cached or stored in the control state. */
    public static <T> ApiResponse secret(int status, T view) {
        return json(status, view).with(Map.of(CACHE_CONTROL, "no-store"));
    }

    public ApiResponse with(Map<String, String> newHeaders) {
        return new ApiResponse(status, contentType, body, newHeaders);
    }

    public boolean isSecret() {
        return headers.containsKey(CACHE_CONTROL);
    }

    /** The status says whether the object existed or is new. */
    public static <T> ApiResponse json(int existing, int created, Creation.Result<T> result) {
        return json(result.isNew() ? created : existing, result.object());
    }

    public static ApiResponse of(ControlException e) {
        return json(status(e), e.failure());
    }

    public static int status(ControlException e) {
        return switch (e.kind()) {
            case INVALID -> 400;
            case UNAUTHENTICATED -> 401;
            case FORBIDDEN -> 403;
            case NOT_FOUND -> 404;
            case CONFLICT -> 409;
            case TOO_LARGE -> 413;
            case KEY_REUSED -> 422;
            case INTERNAL -> 500;
            case UNAVAILABLE -> 503;
            case UNCONFIRMED -> 504;
        };
    }

    public static ApiResponse empty() {
        return new ApiResponse(204, JSON, new byte[0]);
    }

    public static <T> ApiResponse json(int status, T view) {
        return new ApiResponse(status, JSON, Json.MAPPER.writeValueAsBytes(view));
    }
}
