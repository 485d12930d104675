package io.ashlar.http.client;

import io.ashlar.api.NodeSchemas;
import io.ashlar.api.PlainHttp;
import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlException;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.command.AdminRequest;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.security.PeerTls;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Queries the other nodes through their admin APIs. */
public final class HttpPeers implements NodeClient, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final String scheme;
    private final HttpClient client;

    /** In a secure cluster this node's certificate authenticates its requests. */
    public HttpPeers(Optional<PeerTls> tls) {
        HttpClient.Builder builder = PlainHttp.client(TIMEOUT);
        tls.ifPresent(peer ->
                builder.sslContext(
                        peer.trust().withServersIn(peer.membership()).context(peer.keys())));
        scheme = tls.isPresent() ? "https://" : "http://";
        client = builder.executor(Executors.newVirtualThreadPerTaskExecutor()).build();
    }

    @Override
    public Map<NodeId, NodeSchemas.Local> ask(Collection<NodeRecord> nodes) {
        Map<NodeId, NodeSchemas.Local> answers = get(nodes, "/v1/local", NodeSchemas.Local.class);
        answers.entrySet().removeIf(each -> each.getValue().node() != each.getKey().value());
        return answers;
    }

    @Override
    public <T> Map<NodeId, T> get(Collection<NodeRecord> nodes, String path, Class<T> type) {
        Map<NodeId, T> answers = new ConcurrentSkipListMap<>();
        var threads = new ArrayList<Thread>();
        for (NodeRecord node : nodes) {
            threads.add(Thread.ofVirtual().start(() -> get(node, path, type, answers)));
        }
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new TreeMap<>(answers);
    }

    private <T> void get(NodeRecord node, String path, Class<T> type, Map<NodeId, T> answers) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(scheme + node.addresses().api() + path))
                        .timeout(TIMEOUT)
                        .build();
        try {
            var response = client.send(request, HttpResponse.BodyHandlers.ofByteArray());
            if (response.statusCode() == 200) {
                answers.put(node.id(), Json.PEERS.readValue(response.body(), type));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (java.io.IOException | RuntimeException e) {
            // No response, or an unparsable one: the node counts as down.
        }
    }

    @Override
    public ApiResponse post(NodeRecord node, String path, Object body, Duration timeout) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(scheme + node.addresses().api() + path))
                        .timeout(timeout)
                        .header("Content-Type", "application/json")
                        .POST(
                                HttpRequest.BodyPublishers.ofByteArray(
                                        Json.PEERS.writeValueAsBytes(body)));
        Optional<ChangeRequest> change = ChangeRequest.current();
        change.ifPresent(c -> request.headers(origin(c.toAdminRequest())));
        var response = send(node, request.build());
        if (response.statusCode() / 100 == 2) {
            change.ifPresent(ChangeRequest::onStep);
        }
        return new ApiResponse(response.statusCode(), ApiResponse.JSON, response.body());
    }

    @Override
    public byte[] download(NodeRecord node, String path, Duration timeout) {
        URI uri = URI.create(scheme + node.addresses().api() + path);
        var response = send(node, HttpRequest.newBuilder(uri).timeout(timeout).build());
        if (response.statusCode() != 200) {
            throw silent(node, "status " + response.statusCode());
        }
        return response.body();
    }

    private HttpResponse<byte[]> send(NodeRecord node, HttpRequest request) {
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofByteArray());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw silent(node, "interrupted");
        } catch (java.io.IOException e) {
            throw silent(node, Reason.of(e));
        }
    }

    private static ControlException silent(NodeRecord node, String why) {
        return ControlException.unavailable(
                "node_silent",
                "node " + node.id().value() + " does not answer (" + why + ")",
                "start it if it is down, and check before you retry");
    }

    @Override
    public void close() {
        client.shutdownNow();
    }

    /** Headers that make the other node audit the original caller. */
    private static String[] origin(AdminRequest request) {
        return Stream.of(
                        ApiRequest.FOR_HEADER,
                        request.address(),
                        ApiRequest.USER_HEADER,
                        request.user(),
                        ApiRequest.TOKEN_HEADER,
                        request.token())
                .map(text -> text.replaceAll("[^ -~]", "?"))
                .toArray(String[]::new);
    }
}
