package io.ashlar.systemtests.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client of an HTTP API with JSON. An error status is thrown as an {@link IOException}.
 *
 * @param headers names and values in turn
 */
public record JsonApi(HttpClient http, String base, List<String> headers) {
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
        String json = body == null ? "" : JsonMapper.shared().writeValueAsString(body);
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(base + path))
                        .timeout(TIMEOUT)
                        .headers(headers.toArray(String[]::new))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(json))
                        .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(
                    "%s %s: %d %s".formatted(method, path, response.statusCode(), response.body()));
        }
        return JsonMapper.shared().readTree(response.body());
    }
}
