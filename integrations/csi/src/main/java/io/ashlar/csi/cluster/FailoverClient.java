package io.ashlar.csi.cluster;

import io.ashlar.api.Call;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.api.Schemas;
import io.ashlar.common.PrintableText;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.rpc.Backoff;
import io.ashlar.csi.rpc.Calls;
import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.io.IOException;
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each request to the node that answered last, and to the others if that one fails. The API's
 * errors become CSI's status codes. Thread-safe.
 */
public final class FailoverClient {
    private static final Logger LOG = LoggerFactory.getLogger(FailoverClient.class);
    private static final int DEFAULT_PORT = 7480;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

    /** A node starts no step of a change after 15 s, and a step takes at most 20 s. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(40);

    /** Covers an election and a failover. The sidecars retry after that. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(20);

    private static final Set<String> TRANSIENT_CODES = Set.of("stale", "timed_out", "done_before");

    private final List<URI> nodes;
    private final Credentials credentials;
    private final AtomicInteger preferred = new AtomicInteger();

    public FailoverClient(List<URI> nodes, Credentials credentials) {
        this.nodes = List.copyOf(nodes);
        this.credentials = credentials;
    }

    /** Parses {@code [https://]HOST[:PORT]}. */
    public static URI parseAddress(String text) {
        String address = text.strip().replaceAll("^https://|/$", "");
        boolean hasPort = address.matches(".*:\\d+");
        return Portal.parse(hasPort ? address : address + ":" + DEFAULT_PORT)
                .filter(parsed -> address.startsWith("[") || !parsed.host().contains(":"))
                .map(parsed -> URI.create("https://" + parsed))
                .filter(uri -> uri.getHost() != null)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "'"
                                        + text
                                        + "' is not the HTTPS address of a node; write HOST, HOST:PORT or [IPV6]:PORT"));
    }

    <T> T call(Call<T> call) {
        return request(call).resultOf(call);
    }

    /**
     * All attempts share an idempotency key, so one that a node executes late cannot undo a newer
     * change.
     */
    Response request(Call<?> call) {
        UUID key = UUID.randomUUID();
        Map<String, String> failures = new TreeMap<>();
        Set<URI> untrusted = new HashSet<>();
        var backoff = new Backoff(RETRY_TIME);
        do {
            int first = preferred.get();
            for (int i = 0; i < nodes.size(); i++) {
                Calls.checkNotCancelled();
                int index = (first + i) % nodes.size();
                URI node = nodes.get(index);
                String problem;
                try {
                    Response response = send(node, call, key);
                    if (response.isSuccess()) {
                        return response;
                    }
                    Schemas.Failure failure = transientFailure(response);
                    if (failure.code().equals("done_before")) {
                        // Only the response is lost, and the driver's requests are idempotent.
                        key = UUID.randomUUID();
                    }
                    problem = failure.message();
                } catch (IOException e) {
                    if (isUntrusted(e)) {
                        untrusted.add(node);
                    }
                    problem = CsiException.describe(e);
                }
                if (failures.put(node.getAuthority(), problem) == null) {
                    LOG.warn(
                            "{} {}{} failed: {}",
                            call.method(),
                            node,
                            call.target(),
                            PrintableText.escape(problem));
                }
                preferred.compareAndSet(index, (index + 1) % nodes.size());
            }
            if (untrusted.containsAll(nodes)) {
                throw CsiException.failedPrecondition(
                        "no node has a trusted certificate; check the driver's CA and API addresses: %s",
                        failures);
            }
        } while (backoff.pause());
        throw new CsiException(
                Code.UNAVAILABLE,
                "no node completed %s; check 'ashlar status' and the driver's API addresses: %s",
                call,
                failures);
    }

    private Response send(URI node, Call<?> call, UUID key) throws IOException {
        boolean isChange = !call.method().equals("GET");
        Duration timeout = isChange ? CHANGE_TIMEOUT : READ_TIMEOUT;
        var request = new Request(call, timeout).token(credentials.token());
        if (isChange) {
            request.idempotencyKey(key.toString());
        }
        try {
            return credentials.client().send(node, request, timeout, Integer.MAX_VALUE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CsiException(Code.CANCELLED, "the driver is stopping");
        }
    }

    /**
     * Returns an error that a retry may overcome.
     *
     * @throws CsiException if the cluster has refused the request
     */
    static Schemas.Failure transientFailure(Response response) throws IOException {
        Schemas.Failure failure =
                response.failure()
                        .filter(each -> each.code() != null && each.remedy() != null)
                        .orElseThrow(() ->
                                new IOException(
                                        "the response with status "
                                                + response.status()
                                                + " is not from Ashlar's API"));
        if (response.status() >= 500 || TRANSIENT_CODES.contains(failure.code())) {
            return failure;
        }
        if (response.status() == 401 || response.status() == 403) {
            throw new CsiException(
                    response.status() == 401 ? Code.UNAUTHENTICATED : Code.PERMISSION_DENIED,
                    "%s; the driver's Secret needs an operator token of a project",
                    failure.message());
        }
        Code code =
                switch (failure.code()) {
                    case "invalid" -> Code.INVALID_ARGUMENT;
                    case "not_found" -> Code.NOT_FOUND;
                    case "exists" -> Code.ALREADY_EXISTS;
                    case "quota_exceeded" -> Code.RESOURCE_EXHAUSTED;
                    default -> Code.FAILED_PRECONDITION;
                };
        throw new CsiException(code, "%s; %s", failure.message(), failure.remedy());
    }

    private static boolean isUntrusted(@Nullable Throwable error) {
        return error != null
                && (error instanceof CertificateException || isUntrusted(error.getCause()));
    }
}
