package io.ashlar.systemtests.cluster;

import io.ashlar.api.ApiClient;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client of an HTTP API with JSON. An error status is thrown as an {@link IOException}.
 *
 * @param base the URL that paths are appended to
 */
public record JsonApi(ApiClient client, String base, Map<String, String> headers) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    public JsonNode get(String path) throws IOException, InterruptedException {
        return send("GET", path, null);
    }

    public JsonNode post(String path, Object body) throws IOException, InterruptedException {
        return send("POST", path, body);
    }

    public void delete(String path) throws IOException, InterruptedException {
        send("DELETE", path, null);
    }

    /**
     * @param body anything that Jackson can serialize, or null for none
     */
    public JsonNode send(String method, String path, Object body)
            throws IOException, InterruptedException {
        var request = new Request(method, path, body, TIMEOUT);
        headers.forEach(request::header);
        Response response = client.send(URI.create(base), request);
        if (!response.isSuccess()) {
            throw new IOException(
                    "%s %s: %d %s"
                            .formatted(
                                    method,
                                    path,
                                    response.status(),
                                    new String(response.body(), StandardCharsets.UTF_8)));
        }
        return JsonMapper.shared().readTree(response.body());
    }
}
