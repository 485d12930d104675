package io.ashlar.systemtests.openstack;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Accepts and records Cinder's requests to Nova: size changes, and swaps of migrating volumes. */
final class NovaStub implements AutoCloseable {
    private static final byte[] ACCEPTED =
            "{\"events\": [{\"code\": 200}], \"volumeAttachment\": {}}"
                    .getBytes(StandardCharsets.UTF_8);

    private record Request(String path, JsonNode body) {}

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    NovaStub() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", this::accept);
        server.start();
    }

    private void accept(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode body = JsonMapper.shared().readTree(exchange.getRequestBody());
            requests.add(new Request(exchange.getRequestURI().getPath(), body));
            exchange.sendResponseHeaders(200, ACCEPTED.length);
            exchange.getResponseBody().write(ACCEPTED);
        }
    }

    /** The section of cinder.conf. */
    String configuration() {
        return "[nova]\nauth_type = none\nendpoint = http://127.0.0.1:%d\n"
                .formatted(server.getAddress().getPort());
    }

    /** Returns the id of the volume that Cinder wants in place of this one. */
    String awaitSwap(String volume) throws InterruptedException {
        Waiting.until(
                "Cinder asks Nova to swap " + volume,
                CinderClient.TIMEOUT,
                () -> !swaps(volume).isEmpty());
        return swaps(volume).getFirst();
    }

    private List<String> swaps(String volume) {
        return requests.stream()
                .filter(request -> request.path.endsWith("/os-volume_attachments/" + volume))
                .map(request -> request.body.at("/volumeAttachment/volumeId").asString())
                .toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
