package io.ashlar.cli.client;

import io.ashlar.api.ApiClient;
import io.ashlar.api.Call;
import io.ashlar.api.ClientJson;
import io.ashlar.api.HealthManual;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.api.TlsContexts;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.transport.DataClient;
import io.ashlar.common.Reason;
import io.ashlar.common.crypt.TrustedCas;
import io.ashlar.security.ClusterTrust;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The CLI's client for the admin API. Given several nodes, it tries them in order until one replies
 * and has a leader. Every change has an idempotency key, so it is safe to retry on the next node.
 */
public final class ClusterClient {
    /** The API addresses of a development cluster. */
    public static final String DEFAULT_URLS =
            "http://127.0.0.1:7480,http://127.0.0.2:7480,http://127.0.0.3:7480";

    private static final int PORT = 7480;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** The JDK counts the TLS handshake, which is slow in a new process, as part of connecting. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final int STATUS_UNAVAILABLE = 503;

    /** The local user, for the audit log. */
    private static final String USER =
            System.getProperty("user.name", "").replaceAll("[^!-~]", "?");

    private final List<URI> nodes;
    private final ApiClient client;
    private final String token;

    /** Null if no node uses HTTPS. */
    private final @Nullable TrustManager trust;

    private @Nullable DataClient data;

    /** A client of an open cluster. */
    public ClusterClient(String urls) {
        this(urls, Optional.empty());
    }

    /**
     * A client of these nodes.
     *
     * @param urls separated by commas; with credentials, an address without a scheme means HTTPS
     */
    public ClusterClient(String urls, Optional<Credentials> credentials) {
        List<URI> parsed = new ArrayList<>();
        for (String text : urls.split(",", -1)) {
            if (!text.isBlank()) {
                parsed.add(parse(text.strip(), credentials.isPresent() ? "https" : "http"));
            }
        }
        if (parsed.isEmpty()) {
            throw noAddress(urls);
        }
        nodes = List.copyOf(parsed);
        token = credentials.map(Credentials::token).orElse("");
        try {
            trust =
                    nodes.stream().noneMatch(node -> node.getScheme().equals("https"))
                            ? null
                            : trust(credentials);
            client =
                    trust == null
                            ? new ApiClient(TlsContexts.none(), CONNECT_TIMEOUT)
                            : new ApiClient(
                                    trust instanceof ClusterTrust ca
                                            ? ca.context()
                                            : TrustedCas.context(trust),
                                    HANDSHAKE_TIMEOUT);
        } catch (GeneralSecurityException | IOException e) {
            throw CliException.failed(
                    "this machine's CA certificates cannot be read: "
                            + e.getMessage()
                            + "; install the package ca-certificates, or correct SSL_CERT_FILE");
        }
    }

    private static TrustManager trust(Optional<Credentials> credentials)
            throws GeneralSecurityException, IOException {
        Optional<ClusterTrust> ca = credentials.flatMap(Credentials::trust);
        return ca.isPresent() ? ca.get() : TrustedCas.trustOfSystem(System.getenv());
    }

    /** Also accepts HOST:PORT, or an address with the default port. */
    private static URI parse(String text, String defaultScheme) {
        boolean hasScheme = text.contains("://");
        if (!hasScheme && !text.matches("[0-9.]+|localhost|\\[.*]|.*:[0-9]+/?")) {
            throw noAddress(text); // probably a misplaced argument
        }
        try {
            URI uri = URI.create(hasScheme ? text : defaultScheme + "://" + text);
            String path = String.valueOf(uri.getPath());
            String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
            if (scheme.matches("https?") && uri.getHost() != null && uri.getQuery() == null) {
                int port = hasScheme || uri.getPort() >= 0 ? uri.getPort() : PORT;
                return URI.create(
                        scheme
                                + "://"
                                + uri.getHost()
                                + (port < 0 ? "" : ":" + port)
                                + (path.endsWith("/")
                                        ? path.substring(0, path.length() - 1)
                                        : path));
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        throw noAddress(text);
    }

    private static CliException noAddress(String text) {
        return CliException.usage(
                "'"
                        + text
                        + "' is not a node address; write for example 192.0.2.1:7480 or"
                        + " http://127.0.0.1:7480");
    }

    /** Sends the call, and returns its result. */
    public <T> T call(Call<T> call) {
        return send(call).value();
    }

    public <T> Reply<T> send(Call<T> call) {
        return new Reply<>(call, body(download(call)));
    }

    public static <T> T convert(JsonNode json, Class<T> type) {
        return convert(json, ClientJson.MAPPER.constructType(type));
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // the callers know the type
    static <T> T convert(JsonNode json, JavaType type) {
        try {
            return ClientJson.MAPPER.treeToValue(json, type);
        } catch (JacksonException e) {
            throw CliException.failed(
                    "this version of 'ashlar' does not understand the node's response: "
                            + e.getOriginalMessage());
        }
    }

    /** A successful response, whatever its type. */
    public Response download(Call<?> call) {
        return sendToAny(call, client::send);
    }

    /** Writes a successful response into an existing file. */
    public void download(Call<?> call, Path file) {
        sendToAny(call, (node, request) -> client.download(node, request, file));
    }

    private interface Attempt {
        Response send(URI node, Request request) throws IOException, InterruptedException;
    }

    /** Returns a successful response. */
    private Response sendToAny(Call<?> call, Attempt attempt) {
        String key = UUID.randomUUID().toString();
        Response refused = null;
        String unanswered = null;
        String mismatch = null;
        List<String> silent = new ArrayList<>();
        for (URI node : nodes) {
            try {
                Response response =
                        send(
                                node,
                                request(call.method(), call.target(), call.body(), key),
                                attempt);
                if (response.isSuccess()) {
                    return response;
                }
                if (response.status() != STATUS_UNAVAILABLE) {
                    throw refusal(response);
                }
                refused = response;
            } catch (ConnectionFailure.Mismatch e) {
                mismatch = Reason.of(e);
            } catch (IOException e) {
                if (call.method().equals("GET") || wasNotSent(e)) {
                    silent.add(node + " (" + Reason.of(e) + ")");
                } else {
                    unanswered = node + " was asked and did not answer (" + Reason.of(e) + ")";
                }
            }
        }
        if (unanswered != null) {
            throw CliException.failed(
                    unanswered
                            + ": the change may or may not have been made; check before you retry");
        }
        if (refused != null) {
            throw refusal(refused);
        }
        throw mismatch == null ? unreachable(silent) : CliException.failed(mismatch);
    }

    private static boolean wasNotSent(IOException e) {
        return e instanceof ConnectException || e instanceof HttpConnectTimeoutException;
    }

    /** The response, whatever its status, of the first node that accepts the connection. */
    public Response once(String verb, String path, @Nullable JsonNode body) {
        String method = verb.toUpperCase(Locale.ROOT);
        if (!method.matches("GET|POST|PUT|PATCH|DELETE")) {
            throw CliException.usage(
                    "'" + verb + "' is not a method; write GET, POST, PUT, PATCH or DELETE");
        }
        if (!path.matches("/(?:[\\w.~!$&'()*+,;=:@/?-]|%\\p{XDigit}{2})*+")) {
            throw CliException.usage(
                    "'" + path + "' is not a URL-encoded path; write for example /v1/status");
        }
        String key = UUID.randomUUID().toString();
        List<String> silent = new ArrayList<>();
        for (URI node : nodes) {
            try {
                return send(node, request(method, path, body, key), client::send);
            } catch (ConnectionFailure.Mismatch e) {
                throw CliException.failed(Reason.of(e));
            } catch (IOException e) {
                if (!wasNotSent(e)) {
                    throw CliException.failed(
                            "%s did not answer (%s): the request may or may not have taken effect"
                                    .formatted(node, Reason.of(e)));
                }
                silent.add(node + " (" + Reason.of(e) + ")");
            }
        }
        throw unreachable(silent);
    }

    /**
     * The manual of the node that gave this response. Empty if that node has none, or does not
     * answer at once.
     */
    public Optional<HealthManual> manualOf(Response response) {
        return nodes.stream()
                .filter(node -> response.uri().toString().startsWith(node + "/"))
                .findFirst()
                .filter(node -> serves(node, HealthManual.PATH))
                .map(node -> new HealthManual(node.toString()));
    }

    private boolean serves(URI node, String path) {
        try {
            return send(node, new Request("HEAD", path, null, PROBE_TIMEOUT), client::send)
                    .isSuccess();
        } catch (IOException _) {
            return false;
        }
    }

    public List<URI> nodes() {
        return nodes;
    }

    /** One request to one node, without an idempotency key. */
    Response exchange(URI node, Call<?> call) throws IOException {
        return send(node, new Request(call, TIMEOUT), client::send);
    }

    /** Like {@link #exchange}, for a call whose request or response has a piece of a volume. */
    Response exchangeData(URI node, Call<?> call) throws IOException {
        return send(node, () -> data().send(node, call, TIMEOUT));
    }

    private synchronized DataClient data() throws IOException {
        if (data == null) {
            data = new DataClient(trust, token, CONNECT_TIMEOUT);
        }
        return data;
    }

    private static Request request(String method, String path, @Nullable Object body, String key) {
        Request request = new Request(method, path, body, TIMEOUT);
        return method.equals("GET")
                ? request
                : request.idempotencyKey(key).header("Ashlar-User", USER);
    }

    private Response send(URI node, Request request, Attempt attempt) throws IOException {
        return send(
                node,
                () ->
                        attempt.send(
                                node,
                                request.token(node.getScheme().equals("https") ? token : "")));
    }

    private interface Sending {
        Response send() throws IOException, InterruptedException;
    }

    private static Response send(URI node, Sending sending) throws IOException {
        try {
            return sending.send();
        } catch (IOException e) {
            URI server = URI.create(node.getScheme() + "://" + node.getRawAuthority());
            Optional<String> mismatch = ConnectionFailure.mismatch(server, e);
            throw mismatch.isPresent() ? new ConnectionFailure.Mismatch(mismatch.get()) : e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /**
     * Parses a response; an empty object if it is not JSON.
     *
     * @throws CliException with the node's message, for an error status
     */
    public static JsonNode body(Response response) {
        if (!response.isSuccess()) {
            throw refusal(response);
        }
        try {
            return response.body().length == 0
                    ? ClientJson.MAPPER.createObjectNode()
                    : ClientJson.MAPPER.readTree(response.body());
        } catch (JacksonException e) {
            return ClientJson.MAPPER.createObjectNode();
        }
    }

    private static CliException refusal(Response response) {
        return response.failure()
                .map(failure -> CliException.refused(failure, response.status()))
                .orElseGet(() ->
                        CliException.failed(
                                "%s answered %s, which is not an Ashlar response; check the address"
                                        .formatted(response.uri(), response.status())));
    }

    private CliException unreachable(List<String> silent) {
        return CliException.unreachable(
                "no node answers: "
                        + String.join(", ", silent)
                        + "; start one, or name another with --api URL");
    }

    /** For {@code -o json}. */
    public static String pretty(Object value) {
        return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(value);
    }
}
