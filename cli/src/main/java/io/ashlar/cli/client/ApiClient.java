package io.ashlar.cli.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.api.ClusterSchemas;
import io.ashlar.api.PlainHttp;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.Reason;
import io.ashlar.common.TrustedCas;
import io.ashlar.security.ClusterTrust;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The CLI's client for the admin API. Given several nodes, it tries them in order until one replies
 * and has a leader. Every change has an idempotency key, so it is safe to retry on the next node.
 */
public final class ApiClient {
    /** The API addresses of a development cluster. */
    public static final String DEFAULT_URLS =
            "http://127.0.0.1:7480,http://127.0.0.2:7480,http://127.0.0.3:7480";

    private static final int PORT = 7480;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** The JDK counts the TLS handshake, which is slow in a new process, as part of connecting. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final int STATUS_UNAVAILABLE = 503;

    /** The local user, for the audit log. */
    private static final String USER =
            System.getProperty("user.name", "").replaceAll("[^!-~]", "?");

    /** Tolerant of fields that a newer node adds. */
    private static final JsonMapper MAPPER =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    /** Leaves out unused fields, which a node of an older build would refuse as unknown. */
    private static final JsonMapper REQUESTS =
            JsonMapper.builder()
                    .changeDefaultPropertyInclusion(
                            inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_NULL))
                    .build();

    private final List<URI> nodes;
    private final HttpClient client;
    private final String token;

    /** A client of an open cluster. */
    public ApiClient(String urls) {
        this(urls, Optional.empty());
    }

    /**
     * A client of these nodes.
     *
     * @param urls separated by commas; with credentials, an address without a scheme means HTTPS
     */
    public ApiClient(String urls, Optional<Credentials> credentials) {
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
        HttpClient.Builder builder = PlainHttp.client(CONNECT_TIMEOUT);
        if (nodes.stream().anyMatch(node -> node.getScheme().equals("https"))) {
            builder.connectTimeout(HANDSHAKE_TIMEOUT)
                    .sslContext(
                            credentials
                                    .flatMap(Credentials::trust)
                                    .map(ClusterTrust::context)
                                    .orElseGet(ApiClient::publicCas));
        }
        client = builder.build();
    }

    private static SSLContext publicCas() {
        try {
            return TrustedCas.ofSystem(System.getenv());
        } catch (GeneralSecurityException | IOException e) {
            throw CliException.failed(
                    "this machine's CA certificates cannot be read: "
                            + e.getMessage()
                            + "; install the package ca-certificates, or correct SSL_CERT_FILE");
        }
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

    /** Quotes one segment of a path. */
    public static String segment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    public <T> T get(String path, Class<T> type) {
        return convert(get(path), MAPPER.constructType(type));
    }

    public <T> T get(String path, TypeReference<T> type) {
        return convert(get(path), MAPPER.constructType(type));
    }

    /** Sends a change, and converts the response. */
    public <T> T post(String path, Object body, Class<T> type) {
        return convert(change("POST", path, body), MAPPER.constructType(type));
    }

    private static <T> T convert(JsonNode json, tools.jackson.databind.JavaType type) {
        try {
            return MAPPER.treeToValue(json, type);
        } catch (JacksonException e) {
            throw CliException.failed(
                    "this version of 'ashlar' does not understand the node's response: "
                            + e.getOriginalMessage());
        }
    }

    /** The unconverted response. */
    public JsonNode get(String path) {
        return body(download(path));
    }

    /** A successful response to a GET, whatever its type. */
    public HttpResponse<byte[]> download(String path) {
        return download(path, HttpResponse.BodyHandlers.ofByteArray());
    }

    /** Writes a successful response to a GET into an existing file. */
    public void download(String path, Path file) {
        download(
                path,
                response ->
                        response.statusCode() / 100 == 2
                                ? BodySubscribers.mapping(
                                        BodySubscribers.ofFile(
                                                file,
                                                StandardOpenOption.WRITE,
                                                StandardOpenOption.TRUNCATE_EXISTING),
                                        _ -> new byte[0])
                                : BodySubscribers.ofByteArray());
    }

    private HttpResponse<byte[]> download(String path, HttpResponse.BodyHandler<byte[]> handler) {
        HttpResponse<byte[]> refused = null;
        String mismatch = null;
        List<String> silent = new ArrayList<>();
        for (URI node : nodes) {
            try {
                HttpResponse<byte[]> response = send(request(node, "GET", path, null, ""), handler);
                if (response.statusCode() / 100 == 2) {
                    return response;
                }
                if (response.statusCode() != STATUS_UNAVAILABLE) {
                    throw refusal(response);
                }
                refused = response;
            } catch (ConnectionFailure.Mismatch e) {
                mismatch = Reason.of(e);
            } catch (IOException e) {
                silent.add(node + " (" + Reason.of(e) + ")");
            }
        }
        if (refused != null) {
            throw refusal(refused);
        }
        throw mismatch == null ? unreachable(silent) : CliException.failed(mismatch);
    }

    /** Sends a change; returns the response body, if any. */
    public JsonNode change(String method, String path, @Nullable Object body) {
        String key = UUID.randomUUID().toString();
        HttpResponse<byte[]> refused = null;
        String unanswered = null;
        String mismatch = null;
        List<String> silent = new ArrayList<>();
        for (URI node : nodes) {
            try {
                HttpResponse<byte[]> response = send(node, method, path, body, key);
                if (response.statusCode() != STATUS_UNAVAILABLE) {
                    return body(response);
                }
                refused = response;
            } catch (ConnectionFailure.Mismatch e) {
                mismatch = Reason.of(e);
            } catch (ConnectException | HttpConnectTimeoutException e) {
                silent.add(node + " (" + Reason.of(e) + ")"); // nothing was sent
            } catch (IOException e) {
                unanswered = node + " was asked and did not answer (" + Reason.of(e) + ")";
            }
        }
        if (unanswered != null) {
            throw CliException.failed(
                    unanswered
                            + ": the change may or may not have been made; check before you retry");
        }
        if (refused != null) {
            return body(refused); // throws with the node's message
        }
        throw mismatch == null ? unreachable(silent) : CliException.failed(mismatch);
    }

    /** The response, whatever its status, of the first node that accepts the connection. */
    public HttpResponse<byte[]> once(String verb, String path, @Nullable JsonNode body) {
        String method = verb.toUpperCase(Locale.ROOT);
        if (!method.matches("GET|POST|PUT|PATCH|DELETE")) {
            throw CliException.usage(
                    "'" + verb + "' is not a method; write GET, POST, PUT, PATCH or DELETE");
        }
        if (!path.matches("/(?:[\\w.~!$&'()*+,;=:@/?-]|%\\p{XDigit}{2})*+")) {
            throw CliException.usage(
                    "'" + path + "' is not a URL-encoded path; write for example /v1/status");
        }
        String key = method.equals("GET") ? "" : UUID.randomUUID().toString();
        List<String> silent = new ArrayList<>();
        for (URI node : nodes) {
            try {
                return send(node, method, path, body, key);
            } catch (ConnectionFailure.Mismatch e) {
                throw CliException.failed(Reason.of(e));
            } catch (ConnectException | HttpConnectTimeoutException e) {
                silent.add(node + " (" + Reason.of(e) + ")");
            } catch (IOException e) {
                throw CliException.failed(
                        "%s did not answer (%s): the request may or may not have taken effect"
                                .formatted(node, Reason.of(e)));
            }
        }
        throw unreachable(silent);
    }

    public List<URI> nodes() {
        return nodes;
    }

    /** One request to one node, with an optional binary body. */
    HttpResponse<byte[]> exchange(URI node, String method, String path, byte @Nullable [] body)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node + path));
        request.timeout(TIMEOUT);
        if (body != null) {
            request.header("Content-Type", "application/octet-stream");
        }
        request.method(
                method,
                body == null
                        ? HttpRequest.BodyPublishers.noBody()
                        : HttpRequest.BodyPublishers.ofByteArray(body));
        return send(request);
    }

    private HttpResponse<byte[]> send(
            URI node, String method, String path, @Nullable Object body, String key)
            throws IOException {
        return send(request(node, method, path, body, key));
    }

    private static HttpRequest.Builder request(
            URI node, String method, String path, @Nullable Object body, String key) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node + path));
        request.timeout(TIMEOUT);
        if (!key.isEmpty()) {
            request.header("Idempotency-Key", key);
            request.header("Ashlar-User", USER);
        }
        if (body == null) {
            request.method(method, HttpRequest.BodyPublishers.noBody());
        } else {
            request.header("Content-Type", "application/json");
            request.method(
                    method,
                    HttpRequest.BodyPublishers.ofByteArray(REQUESTS.writeValueAsBytes(body)));
        }
        return request;
    }

    private HttpResponse<byte[]> send(HttpRequest.Builder request) throws IOException {
        return send(request, HttpResponse.BodyHandlers.ofByteArray());
    }

    private HttpResponse<byte[]> send(
            HttpRequest.Builder request, HttpResponse.BodyHandler<byte[]> handler)
            throws IOException {
        URI uri = request.build().uri();
        if (!token.isEmpty() && uri.getScheme().equals("https")) {
            request.header("Authorization", "Bearer " + token);
        }
        try {
            return client.send(request.build(), handler);
        } catch (IOException e) {
            URI node = URI.create(uri.getScheme() + "://" + uri.getRawAuthority());
            Optional<String> mismatch = ConnectionFailure.mismatch(node, e);
            throw mismatch.isPresent() ? new ConnectionFailure.Mismatch(mismatch.get()) : e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /**
     * Parses a response.
     *
     * @throws CliException with the node's message, for an error status
     */
    public static JsonNode body(HttpResponse<byte[]> response) {
        if (response.statusCode() / 100 != 2) {
            throw refusal(response);
        }
        return parse(response.body());
    }

    /** An empty object if it is not JSON. */
    private static JsonNode parse(byte[] body) {
        try {
            return body.length == 0 ? MAPPER.createObjectNode() : MAPPER.readTree(body);
        } catch (JacksonException e) {
            return MAPPER.createObjectNode();
        }
    }

    private static CliException refusal(HttpResponse<byte[]> response) {
        JsonNode json = parse(response.body());
        if (json.has("message")) {
            ClusterSchemas.Failure failure = MAPPER.treeToValue(json, ClusterSchemas.Failure.class);
            return CliException.failed(failure.message() + "; " + failure.remedy());
        }
        return CliException.failed(
                response.uri()
                        + " answered "
                        + response.statusCode()
                        + ", which is not an Ashlar response; check the address");
    }

    private CliException unreachable(List<String> silent) {
        return CliException.unreachable(
                "no node answers: "
                        + String.join(", ", silent)
                        + "; start one, or name another with --api URL");
    }

    /** For {@code -o json}. */
    public static String pretty(Object value) {
        return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(value);
    }
}
