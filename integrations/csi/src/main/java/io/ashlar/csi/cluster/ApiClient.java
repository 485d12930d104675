package io.ashlar.csi.cluster;

import io.ashlar.api.ClusterSchemas;
import io.ashlar.common.PrintableText;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.rpc.Backoff;
import io.ashlar.csi.rpc.Calls;
import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends each request to the node that answered last, and to the others if that one fails. The API's
 * errors become CSI's status codes. Thread-safe.
 */
public final class ApiClient {
    private static final Logger LOG = LoggerFactory.getLogger(ApiClient.class);
    private static final int DEFAULT_PORT = 7480;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

    /** A node starts no step of a change after 15 s, and a step takes at most 20 s. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(40);

    /** Covers an election and a failover. The sidecars retry after that. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(20);

    private static final Set<String> TRANSIENT_CODES = Set.of("stale", "timed_out", "done_before");

    /** Initialized on first use, because the node service parses no JSON. */
    private static final class Json {
        static final JsonMapper MAPPER =
                JsonMapper.builder()
                        .disable(
                                DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                        .build();
    }

    /**
     * @param link the header that names a list's next page, or empty
     */
    record Response(int status, String body, String link) {
        <T> T as(Class<T> type) {
            return Json.MAPPER.readValue(body, type);
        }
    }

    private final List<URI> nodes;
    private final Credentials credentials;
    private final AtomicInteger preferred = new AtomicInteger();

    public ApiClient(List<URI> nodes, Credentials credentials) {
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

    Response get(String path) {
        return request("GET", path, null);
    }

    /**
     * All attempts share an idempotency key, so one that a node executes late cannot undo a newer
     * change.
     */
    Response request(String method, String path, @Nullable Object body) {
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
                    Response response = send(node, method, path, body, key);
                    if (response.status() < 300) {
                        return response;
                    }
                    ClusterSchemas.Failure failure = transientFailure(response);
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
                            method,
                            node,
                            path,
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
                "no node completed %s %s; check 'ashlar status' and the driver's API addresses: %s",
                method,
                path,
                failures);
    }

    private Response send(URI node, String method, String path, @Nullable Object body, UUID key)
            throws IOException {
        var request =
                HttpRequest.newBuilder(node.resolve(path))
                        .header("Authorization", "Bearer " + credentials.token());
        boolean isChange = !method.equals("GET");
        if (isChange) {
            String json = body == null ? "" : Json.MAPPER.writeValueAsString(body);
            request.header("Idempotency-Key", key.toString())
                    .header("Content-Type", "application/json")
                    .method(method, HttpRequest.BodyPublishers.ofString(json));
        }
        // The request's own timeout would not cover the response's body.
        long seconds = (isChange ? CHANGE_TIMEOUT : READ_TIMEOUT).toSeconds();
        var pending =
                credentials
                        .client()
                        .sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
        try {
            HttpResponse<String> response = pending.get(seconds, TimeUnit.SECONDS);
            return new Response(
                    response.statusCode(),
                    response.body(),
                    response.headers().firstValue("Link").orElse(""));
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("no response within " + seconds + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CsiException(Code.CANCELLED, "the driver is stopping");
        } finally {
            pending.cancel(true);
        }
    }

    /**
     * Returns an error that a retry may overcome.
     *
     * @throws CsiException if the cluster has refused the request
     */
    static ClusterSchemas.Failure transientFailure(Response response) throws IOException {
        ClusterSchemas.Failure failure;
        try {
            failure = response.as(ClusterSchemas.Failure.class);
        } catch (JacksonException e) {
            failure = null;
        }
        if (failure == null || failure.code() == null || failure.remedy() == null) {
            throw new IOException(
                    "the response with status " + response.status() + " is not from Ashlar's API");
        }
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
