package io.ashlar.cli.request;

import io.ashlar.api.Response;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.CliException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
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
            "Send a request to the HTTP API, and print the response's body.",
            "It goes to the first node that accepts the connection, is not retried, and asks for"
                    + " no confirmation."
        })
public final class ApiCommand implements Runnable {
    @Mixin private Connection connection;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "METHOD",
            description = "GET, POST, PUT, PATCH or DELETE.")
    private String method = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PATH",
            description = "With its query, if any.")
    private String path = "";

    @Option(names = "--body", paramLabel = "JSON", description = "The request's body.")
    private @Nullable String body;

    @Option(
            names = "--batch",
            description =
                    "Read concurrent requests from standard input, and print their responses, as"
                            + " lines of JSON.")
    private boolean isBatch;

    @Override
    public void run() {
        if (isBatch ? !method.isEmpty() || body != null : path.isEmpty()) {
            throw connection.usage("give either METHOD and PATH, or --batch");
        }
        if (isBatch) {
            batch();
        } else {
            print(connection.client().once(method, path, json()));
        }
    }

    private void batch() {
        try {
            var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            new ApiBatch(connection.client(), connection.out()).run(in);
        } catch (IOException e) {
            throw CliException.failed("cannot read standard input: " + e.getMessage());
        }
    }

    private void print(Response response) {
        boolean isJson = response.header("Content-Type").contains("json");
        if (isJson || !response.isSuccess()) {
            JsonNode json = ClusterClient.body(response);
            connection.print(json, () -> ClusterClient.pretty(json) + "\n");
        } else {
            System.out.writeBytes(response.body()); // metrics, or volume data
        }
    }

    private @Nullable JsonNode json() {
        try {
            return body == null ? null : JsonMapper.shared().readTree(body);
        } catch (JacksonException e) {
            throw connection.usage("--body is not JSON: " + e.getOriginalMessage());
        }
    }
}
