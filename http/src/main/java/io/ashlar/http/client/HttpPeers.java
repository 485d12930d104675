package io.ashlar.http.client;

import io.ashlar.api.Api;
import io.ashlar.api.ApiClient;
import io.ashlar.api.ClientJson;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.api.Schemas;
import io.ashlar.api.TlsContexts;
import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.HistoryQuery;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.security.PeerTls;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/** Queries the other nodes through their admin APIs. */
public final class HttpPeers implements NodeClient, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** An overloaded node must not leave a gap in the history; this is a background request. */
    private static final Duration COUNTS_TIMEOUT = Duration.ofSeconds(8);

    /** A year of history may have to be read from an HDD. */
    private static final Duration HISTORY_TIMEOUT = Duration.ofSeconds(4);

    private final String scheme;
    private final ApiClient client;

    /** In a secure cluster this node's certificate authenticates its requests. */
    public HttpPeers(Optional<PeerTls> tls) {
        this(tls, TIMEOUT);
    }

    public HttpPeers(Optional<PeerTls> tls, Duration connectTimeout) {
        SSLContext context =
                tls.map(peer -> peer.trust().withServersIn(peer.membership()).context(peer.keys()))
                        .orElseGet(TlsContexts::none);
        scheme = tls.isPresent() ? "https://" : "http://";
        client =
                new ApiClient(context, connectTimeout, Executors.newVirtualThreadPerTaskExecutor());
    }

    @Override
    public Map<NodeId, Schemas.Local> ask(Collection<NodeRecord> nodes) {
        Map<NodeId, Schemas.Local> answers =
                get(nodes, Api.showLocal().target(), Schemas.Local.class);
        answers.entrySet().removeIf(each -> each.getValue().node() != each.getKey().value());
        return answers;
    }

    @Override
    public <T> Map<NodeId, T> get(Collection<NodeRecord> nodes, String path, Class<T> type) {
        return get(nodes, path, type, TIMEOUT);
    }

    @Override
    public Map<NodeId, Schemas.OwnerCounts> briefCounts(Collection<NodeRecord> nodes) {
        return get(
                nodes,
                Api.showLocalStatistics(true).target(),
                Schemas.OwnerCounts.class,
                COUNTS_TIMEOUT);
    }

    @Override
    public Map<NodeId, Schemas.LocalHistory> history(
            Collection<NodeRecord> nodes, HistoryQuery query) {
        String path =
                Api.showLocalHistory(
                                query.kind().name(),
                                query.id(),
                                query.fromSeconds(),
                                query.stepSeconds(),
                                query.steps())
                        .target();
        return get(nodes, path, Schemas.LocalHistory.class, HISTORY_TIMEOUT);
    }

    private <T> Map<NodeId, T> get(
            Collection<NodeRecord> nodes, String path, Class<T> type, Duration timeout) {
        Map<NodeId, T> answers = new ConcurrentSkipListMap<>();
        var threads = new ArrayList<Thread>();
        for (NodeRecord node : nodes) {
            threads.add(Thread.ofVirtual().start(() -> get(node, path, type, timeout, answers)));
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

    private <T> void get(
            NodeRecord node, String path, Class<T> type, Duration timeout, Map<NodeId, T> answers) {
        try {
            answers.put(
                    node.id(), ClientJson.MAPPER.readValue(download(node, path, timeout), type));
        } catch (RuntimeException e) {
            // No response, or an unparsable one: the node counts as down.
        }
    }

    @Override
    public ApiResponse post(NodeRecord node, String path, Object body, Duration timeout) {
        var request = new Request("POST", path, body, timeout);
        Optional<ChangeRequest> change = ChangeRequest.current();
        change.ifPresent(c -> addOrigin(request, c.toAdminRequest()));
        var response = send(node, request);
        if (response.isSuccess()) {
            change.ifPresent(ChangeRequest::onStep);
        }
        return new ApiResponse(response.status(), ApiResponse.JSON, response.body());
    }

    @Override
    public byte[] download(NodeRecord node, String path, Duration timeout) {
        var response = send(node, new Request("GET", path, null, timeout));
        if (response.status() != 200) {
            throw silent(node, "status " + response.status());
        }
        return response.body();
    }

    private Response send(NodeRecord node, Request request) {
        try {
            return send(node.addresses().api(), request);
        } catch (IOException e) {
            throw silent(node, Reason.of(e));
        }
    }

    /** One attempt, at a node that need not be registered. */
    public Response send(String address, Request request) throws IOException {
        try {
            return client.send(URI.create(scheme + address), request);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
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
        client.close();
    }

    /** Headers that make the other node audit the original caller. */
    private static void addOrigin(Request request, AdminRequest origin) {
        request.header(ApiRequest.FOR_HEADER, origin.address())
                .header(ApiRequest.USER_HEADER, origin.user())
                .header(ApiRequest.TOKEN_HEADER, origin.token());
    }
}
