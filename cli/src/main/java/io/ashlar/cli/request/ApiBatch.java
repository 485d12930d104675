package io.ashlar.cli.request;

import io.ashlar.api.Response;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.common.CliException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** {@code ashlar api --batch}: concurrent requests and their responses, as lines of JSON. */
public record ApiBatch(ClusterClient client, PrintWriter out) {
    private static final int IN_FLIGHT_MAX = 64;
    private static final JsonMapper MAPPER = JsonMapper.shared();

    /** Returns when the input has ended and every request is answered. */
    public void run(BufferedReader in) throws IOException {
        Semaphore slots = new Semaphore(IN_FLIGHT_MAX);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String request = line.replace("\uFEFF", "");
                if (request.isBlank()) {
                    continue;
                }
                slots.acquireUninterruptibly();
                threads.execute(() -> {
                    try {
                        out.println(answer(request));
                    } finally {
                        slots.release();
                    }
                });
            }
        }
    }

    private ObjectNode answer(String line) {
        ObjectNode answer = MAPPER.createObjectNode();
        boolean isSent = false;
        try {
            JsonNode request = MAPPER.readTree(line);
            answer.set("id", request.get("id"));
            Response response =
                    client.once(
                            request.path("method").asString(""),
                            request.path("path").asString(""),
                            request.hasNonNull("body") ? request.get("body") : null);
            isSent = true;
            if (response.header("Content-Type").contains("json")) {
                answer.set("body", MAPPER.readTree(response.body()));
            } else if (response.body().length > 0) {
                answer.put("data", response.body());
            }
            return answer.put("status", response.status());
        } catch (JacksonException e) {
            return answer.put("error", "not JSON: " + e.getOriginalMessage()).put("sent", isSent);
        } catch (CliException e) {
            return answer.put("error", e.getMessage())
                    .put("sent", e.exitCode() == CliException.EXIT_FAILED);
        }
    }
}
