package io.ashlar.http.client;

import io.ashlar.api.Api;
import io.ashlar.api.ApiClient;
import io.ashlar.api.Call;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.PeerAttributes;
import io.ashlar.api.Schemas.PeerReport;
import io.ashlar.api.Schemas.PeerSnapshot;
import io.ashlar.api.TlsContexts;
import io.ashlar.common.Reason;
import io.ashlar.common.time.Clock;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.mirrors.PeerClient;
import io.ashlar.control.mirrors.Window;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.security.ClusterTrust;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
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

    /** How a peer that is too old refuses the check of an offer. */
    private static final String OFFER_UNKNOWN = "the body has a field 'snapshots'";

    private final String name;
    private final UUID cluster;
    private final List<String> urls;
    private final String token;
    private final Clock clock;
    private final ApiClient client;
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
        SSLContext tls =
                isSecure ? ClusterTrust.pinned(link.caFingerprint()).context() : TlsContexts.none();
        // No callback blocks, and handing each TLS record to another thread costs more than
        // decrypting it.
        client = new ApiClient(tls, CONNECT_TIMEOUT, Runnable::run);
    }

    @Override
    public void pair(Schemas.PeerPairing pairing) {
        send(Api.pairPeer(pairing), shortRequests, SHORT_TIMEOUT);
    }

    @Override
    public void offer(UUID mirror, Schemas.PeerOffer offer) {
        send(Api.offerMirror(mirror.toString(), offer), shortRequests, SHORT_TIMEOUT);
    }

    @Override
    public PeerReport report(UUID mirror) {
        PeerReport report =
                get(Api.readPeerReport(mirror.toString()), shortRequests, SHORT_TIMEOUT);
        if (!cluster.equals(report.cluster())) {
            throw wrongServer();
        }
        if (report.extras() == null) {
            throw tooOld();
        }
        return report;
    }

    @Override
    public List<PeerAttributes> attributes(UUID mirror, UUID point) {
        return List.copyOf(read(Api.describePoint(mirror.toString(), point.toString())));
    }

    @Override
    public List<PeerSnapshot> snapshots(UUID mirror, UUID key) {
        return List.copyOf(read(Api.listMirroredSnapshots(mirror.toString(), key.toString())));
    }

    @Override
    public Schemas.Extents extents(Remote volume, Optional<UUID> base, long offset) {
        return read(
                Api.listPointExtents(
                        volume.mirror().toString(),
                        volume.point().toString(),
                        volume.key().toString(),
                        offset,
                        base.orElse(null)));
    }

    @Override
    public byte[] data(Remote volume, Window window) {
        var call =
                Api.readPoint(
                        volume.mirror().toString(),
                        volume.point().toString(),
                        volume.key().toString(),
                        window.text());
        return send(call, reads, READ_TIMEOUT).body();
    }

    @Override
    public Schemas.PeerDigest digest(Remote volume, long offset) {
        return read(
                Api.digestPoint(
                        volume.mirror().toString(),
                        volume.point().toString(),
                        volume.key().toString(),
                        offset));
    }

    private <T> T read(Call<T> call) {
        return get(call, reads, READ_TIMEOUT);
    }

    private <T> T get(Call<T> call, Semaphore slots, Duration timeout) {
        try {
            return send(call, slots, timeout).resultOf(call);
        } catch (JacksonException _) {
            throw wrongServer();
        }
    }

    private Response send(Call<?> call, Semaphore slots, Duration timeout) {
        try {
            if (!slots.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw unreachable("earlier requests are still waiting");
            }
            try {
                return sendToAny(call, timeout);
            } finally {
                slots.release();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw unreachable("interrupted");
        }
    }

    private Response sendToAny(Call<?> call, Duration timeout) throws InterruptedException {
        long end = clock.nanos() + timeout.toNanos();
        // The timeout for the response's headers leaves time for another node.
        Duration headers = Duration.ofSeconds(Math.min(20, timeout.toSeconds() / 2));
        var request = new Request(call, headers).token(token);
        ControlException failure = unreachable("timed out");
        for (String url : inOrder()) {
            long left = end - clock.nanos();
            if (left <= 0) {
                break;
            }
            try {
                Response response =
                        client.send(
                                URI.create(url), request, Duration.ofNanos(left), BODY_BYTES_MAX);
                if (response.isSuccess()) {
                    failedNanos.remove(url);
                    return response;
                }
                failure = refusal(response);
                if (response.status() < 500) {
                    throw failure;
                }
            } catch (IOException e) {
                failure = unreachable(Reason.of(e));
            }
            failedNanos.put(url, clock.nanos());
        }
        throw failure;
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

    private ControlException refusal(Response response) {
        Schemas.Failure failure = response.failure().orElseThrow(this::wrongServer);
        if (String.valueOf(failure.message()).startsWith(OFFER_UNKNOWN)) {
            return tooOld();
        }
        return ControlException.conflict(
                REFUSED,
                "peer " + name + ": " + PeerClient.printable(failure.message()),
                PeerClient.printable(failure.remedy()));
    }

    private ControlException tooOld() {
        return ControlException.conflict(
                "format_version",
                "peer " + name + " is too old for a mirror with this cluster",
                "upgrade it to release 0.7.0 or later, and run 'ashlar upgrade finalize' there");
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
        client.close();
    }
}
