package io.ashlar.cli;

import java.io.PrintStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpResponse;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Any request of the HTTP API, with the connection settings that the other commands use. */
@Command(
        name = "api",
        description = {
            "Send one request to the HTTP API, and print the response's body.",
            "It goes to the first node that accepts the connection, is not retried, and asks for"
                    + " no confirmation."
        })
final class ApiCommand implements Runnable {
    enum Method {
        GET,
        POST,
        PUT,
        PATCH,
        DELETE
    }

    @Mixin
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Connection connection;

    @Parameters(index = "0", paramLabel = "METHOD", description = "${COMPLETION-CANDIDATES}.")
    private Method method = Method.GET;

    @Parameters(index = "1", paramLabel = "PATH", description = "With its query, if any.")
    private String path = "";

    @Option(names = "--body", paramLabel = "JSON", description = "The request's body.")
    private @Nullable String body;

    @Option(
            names = "--include",
            description = "First print a line with the HTTP status and the content type.")
    private boolean include;

    @Override
    public void run() {
        checkPath();
        HttpResponse<byte[]> response = connection.client().once(method.name(), path, json());
        String type = response.headers().firstValue("Content-Type").orElse("");
        if (include) {
            connection.out().println(response.statusCode() + " " + type);
            connection.out().flush();
        }
        if (type.contains("json") && !connection.isForPeople()) {
            connection.print(ApiClient.body(response), () -> "");
        } else {
            PrintStream out = System.out; // the body may be volume data
            out.writeBytes(response.body());
            out.flush();
            if (response.statusCode() / 100 != 2) {
                ApiClient.body(response); // throws, with the node's reason
            }
        }
    }

    private void checkPath() {
        try {
            if (path.startsWith("/") && new URI(path).getRawFragment() == null) {
                return;
            }
        } catch (URISyntaxException e) {
            // reported below
        }
        throw connection.usage(
                "'" + path + "' is not a URL-encoded path; write for example /v1/status");
    }

    private @Nullable JsonNode json() {
        try {
            return body == null ? null : JsonMapper.shared().readTree(body);
        } catch (JacksonException e) {
            throw connection.usage("--body is not JSON: " + e.getOriginalMessage());
        }
    }
}
