package io.ashlar.api;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A request that can be sent to any node, any number of times. Not thread-safe. */
public final class Request {
    private final HttpRequest.Builder http = HttpRequest.newBuilder();
    private final String path;

    /**
     * @param path URL-encoded, with its query
     * @param body a byte array is sent as it is, anything else as JSON
     * @param timeout for the response's headers
     */
    public Request(String method, String path, @Nullable Object body, Duration timeout) {
        this.path = path;
        http.timeout(timeout);
        switch (body) {
            case null -> http.method(method, BodyPublishers.noBody());
            case byte[] bytes ->
                    http.header("Content-Type", "application/octet-stream")
                            .method(method, BodyPublishers.ofByteArray(bytes));
            default ->
                    http.header("Content-Type", "application/json")
                            .method(
                                    method,
                                    BodyPublishers.ofByteArray(
                                            ClientJson.MAPPER.writeValueAsBytes(body)));
        }
    }

    public Request(Call<?> call, Duration timeout) {
        this(call.method(), call.target(), call.body(), timeout);
    }

    /** An empty token adds nothing. */
    public Request token(String token) {
        return token.isEmpty() ? this : header("Authorization", "Bearer " + token);
    }

    /** The cluster applies a change once, however often it is sent with the same key. */
    public Request idempotencyKey(String key) {
        return header("Idempotency-Key", key);
    }

    /** Replaces characters that are not printable ASCII. */
    public Request header(String name, String value) {
        http.setHeader(name, value.replaceAll("[^ -~]", "?"));
        return this;
    }

    HttpRequest to(URI node) {
        return http.uri(URI.create(node + path)).build();
    }
}
