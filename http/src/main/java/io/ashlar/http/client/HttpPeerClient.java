package io.ashlar.http.client;

import io.ashlar.api.ClusterSchemas;
import io.ashlar.api.MirrorSchemas;
import io.ashlar.api.MirrorSchemas.PeerAttributes;
import io.ashlar.api.MirrorSchemas.PeerReport;
import io.ashlar.api.MirrorSchemas.PeerSnapshot;
import io.ashlar.api.PlainHttp;
import io.ashlar.api.SnapshotSchemas;
import io.ashlar.common.Clock;
import io.ashlar.common.Reason;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.mirrors.PeerClient;
import io.ashlar.control.mirrors.Window;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.state.MirrorPeer;
import io.ashlar.security.ClusterTrust;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Requests to the API of a peer cluster, spread over its nodes. Thread-safe. */
public final class HttpPeerClient implements PeerClient {

    private static final int SHORT_REQUESTS_MAX = 4;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

    /** Below the time in which an operator's request must begin its first step. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(12);

    /** For 1 MiB on a slow link. */
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(2);

    private static final long AVOID_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int BODY_BYTES_MAX = 4 << 20;

    private final String name;
    private final UUID cluster;
    private final List<String> urls;
    private final String token;
    private final Clock clock;
    private final HttpClient http;
    private final Semaphore reads = new Semaphore(READS_MAX, true);
    private final Semaphore shortRequests = new Semaphore(SHORT_REQUESTS_MAX, true);
    private final AtomicInteger turn = new AtomicInteger();
    private final Map<String, Long> failedNanos = new ConcurrentHashMap<>();

    public HttpPeerClient(String name, MirrorPeer.Link link, String token, Clock clock) {
        this.clock = clock;
        this.name = name;
        this.cluster = link.cluster();
        this.token = token;
        boolean isSecure = !link.caFingerprint().isEmpty();
        urls =
                link.addresses().stream()
                        .map(address -> (isSecure ? "https://" : "http://") + address)
                        .toList();
        HttpClient.Builder builder = PlainHttp.client(CONNECT_TIMEOUT);
        if (isSecure) {
            builder.sslContext(ClusterTrust.pinned(link.caFingerprint()).context());
        }
        // No callback blocks, and handing each TLS record to another thread costs more than
        // decrypting it.
        http = builder.executor(Runnable::run).build();
    }

    @Override
    public void pair(MirrorSchemas.PeerPairing pairing) {
        send("/v1/peer/pairing", pairing, shortRequests, SHORT_TIMEOUT);
    }

    @Override
    public void offer(UUID mirror, MirrorSchemas.PeerOffer offer) {
        send("/v1/peer/mirrors/" + mirror, offer, shortRequests, SHORT_TIMEOUT);
    }

    @Override
    public PeerReport report(UUID mirror) {
        PeerReport report =
                parse(
                        send("/v1/peer/mirrors/" + mirror, null, shortRequests, SHORT_TIMEOUT),
                        PeerReport.class);
        if (!cluster.equals(report.cluster())) {
            throw wrongServer();
        }
        return report;
    }

    @Override
    public List<PeerAttributes> attributes(UUID mirror, UUID point) {
        return List.of(
                parse(
                        read("/v1/peer/mirrors/" + mirror + "/points/" + point),
                        PeerAttributes[].class));
    }

    @Override
    public List<PeerSnapshot> snapshots(UUID mirror, UUID key) {
        return List.of(
                parse(
                        read("/v1/peer/mirrors/" + mirror + "/snapshots/" + key),
                        PeerSnapshot[].class));
    }

    private static String path(Remote volume) {
        return "/v1/peer/mirrors/"
                + volume.mirror()
                + "/points/"
                + volume.point()
                + "/"
                + volume.key();
    }

    @Override
    public SnapshotSchemas.Extents extents(Remote volume, Optional<UUID> base, long offset) {
        return parse(
                read(
                        path(volume)
                                + "/extents?offset="
                                + offset
                                + base.map(id -> "&base=" + id).orElse("")),
                SnapshotSchemas.Extents.class);
    }

    @Override
    public byte[] data(Remote volume, Window window) {
        return read(path(volume) + "/data?ranges=" + window.text());
    }

    @Override
    public MirrorSchemas.PeerDigest digest(Remote volume, long offset) {
        return parse(
                read(path(volume) + "/digest?offset=" + offset), MirrorSchemas.PeerDigest.class);
    }

    private byte[] read(String path) {
        return send(path, null, reads, READ_TIMEOUT);
    }

    private byte[] send(String path, @Nullable Object body, Semaphore slots, Duration timeout) {
        try {
            if (!slots.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw unreachable("earlier requests are still waiting");
            }
            try {
                return sendToAny(path, body, timeout);
            } finally {
                slots.release();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw unreachable("interrupted");
        }
    }

    private byte[] sendToAny(String path, @Nullable Object body, Duration timeout)
            throws InterruptedException {
        long end = clock.nanos() + timeout.toNanos();
        ControlException failure = unreachable("timed out");
        for (String url : inOrder()) {
            long left = end - clock.nanos();
            if (left <= 0) {
                break;
            }
            var answer =
                    http.sendAsync(
                            request(url + path, body, timeout),
                            HttpResponse.BodyHandlers.limiting(
                                    HttpResponse.BodyHandlers.ofByteArray(), BODY_BYTES_MAX));
            try {
                HttpResponse<byte[]> response = answer.get(left, TimeUnit.NANOSECONDS);
                if (response.statusCode() / 100 == 2) {
                    failedNanos.remove(url);
                    return response.body();
                }
                failure = refusal(response);
                if (response.statusCode() < 500) {
                    throw failure;
                }
            } catch (ExecutionException e) {
                failure =
                        unreachable(
                                Reason.of(
                                        e.getCause() instanceof IOException cause
                                                ? cause
                                                : new IOException(e.getCause())));
            } catch (TimeoutException _) {
                failure = unreachable("timed out");
            } finally {
                answer.cancel(true);
            }
            failedNanos.put(url, clock.nanos());
        }
        throw failure;
    }

    private HttpRequest request(String url, @Nullable Object body, Duration timeout) {
        // Up to the response's headers; this leaves time for another node.
        Duration headers = Duration.ofSeconds(Math.min(20, timeout.toSeconds() / 2));
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url))
                        .timeout(headers)
                        .header("Authorization", "Bearer " + token);
        if (body != null) {
            request.header("Content-Type", ApiResponse.JSON)
                    .POST(
                            HttpRequest.BodyPublishers.ofByteArray(
                                    Json.PEERS.writeValueAsBytes(body)));
        }
        return request.build();
    }

    /** Round robin; nodes that have failed lately come last, the latest failure at the end. */
    private List<String> inOrder() {
        long now = clock.nanos();
        Map<String, Long> failed = Map.copyOf(failedNanos);
        List<String> order = new ArrayList<>(urls);
        Collections.rotate(order, turn.getAndIncrement());
        order.sort(
                Comparator.comparingLong(url ->
                        Math.max(-AVOID_NANOS, failed.getOrDefault(url, now - AVOID_NANOS) - now)));
        return order;
    }

    private ControlException refusal(HttpResponse<byte[]> response) {
        ClusterSchemas.Failure failure = parse(response.body(), ClusterSchemas.Failure.class);
        return ControlException.conflict(
                REFUSED,
                "peer " + name + ": " + PeerClient.printable(failure.message()),
                PeerClient.printable(failure.remedy()));
    }

    private <T> T parse(byte[] body, Class<T> type) {
        try {
            return Json.PEERS.readValue(body, type);
        } catch (JacksonException _) {
            throw wrongServer();
        }
    }

    private ControlException wrongServer() {
        return ControlException.conflict(
                UNREACHABLE,
                "another server answers at an address of peer " + name,
                "correct them with 'ashlar mirror peer set'");
    }

    private ControlException unreachable(String why) {
        return ControlException.conflict(
                UNREACHABLE,
                "peer " + name + " cannot be reached (" + PeerClient.printable(why) + ")",
                "check the link, and that every node can connect to " + String.join(", ", urls));
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
