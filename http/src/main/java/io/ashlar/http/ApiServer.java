package io.ashlar.http;

import io.ashlar.api.Schemas;
import io.ashlar.common.HostPort;
import io.ashlar.common.time.Clock;
import io.ashlar.control.access.Authenticator;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlException;
import io.ashlar.http.contract.ApiPath;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.http.routes.AdminApi;
import io.ashlar.security.NodeIdentity;
import io.ashlar.security.PeerTls;
import io.ashlar.security.RefusalLog;
import io.helidon.common.tls.Tls;
import io.helidon.http.DirectHandler;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.RequestException;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.WebServerConfig;
import io.helidon.webserver.http.DirectHandlers;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server for {@link AdminApi}, with a virtual thread for each connection. A secure node
 * speaks HTTPS, and authenticates and authorizes a request before it reads its body. It also serves
 * the web console and the manual; requests that a browser sends for any other web page are refused.
 */
public final class ApiServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);
    private static final Logger AUDIT = LoggerFactory.getLogger("io.ashlar.audit");
    private static final int BODY_BYTES_MAX = 64 << 10;

    /** Maximum 1 MiB data transfers in memory per direction; further requests wait. */
    private static final int PIECES_MAX = 24;

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(30);

    /** Connection limit of a node that has enough file descriptors. */
    public static final int CONNECTIONS_MAX = 256;

    private static final HeaderName KEY_HEADER = HeaderNames.create("Idempotency-Key");
    private static final HeaderName USER_HEADER = HeaderNames.create(ApiRequest.USER_HEADER);
    private static final HeaderName FOR_HEADER = HeaderNames.create(ApiRequest.FOR_HEADER);

    private static final HeaderName TOKEN_HEADER = HeaderNames.create(ApiRequest.TOKEN_HEADER);
    private static final HeaderName FETCH_SITE_HEADER = HeaderNames.create("Sec-Fetch-Site");

    private final AdminApi api;
    private final RefusalLog refusals = new RefusalLog("API");
    private final Clock clock;
    private final WebServer server;
    private final Transfers transfers;
    private final ManualFiles manual;
    private final Semaphore uploads = new Semaphore(PIECES_MAX, true);
    private final Semaphore downloads = new Semaphore(PIECES_MAX, true);

    private ApiServer(
            AdminApi api,
            Clock clock,
            HostPort address,
            int connectionsMax,
            Duration transferTimeout,
            Path manualArchive) {
        this.transfers = new Transfers(transferTimeout, clock);
        this.manual = new ManualFiles(manualArchive);
        this.api = api;
        this.clock = clock;
        WebServerConfig.Builder builder = WebServer.builder();
        api.security().ifPresent(security -> secure(builder, security.tls()));
        this.server =
                builder.address(InetAddress.ofLiteral(address.host()))
                        .port(address.port())
                        .maxPayloadSize(SnapshotContents.PIECE_BYTES_MAX)
                        .directHandlers(failureBodies())
                        .maxTcpConnections(connectionsMax)
                        // Also closes connections whose client sent "Connection: close".
                        .idleConnectionTimeout(Duration.ofSeconds(30))
                        .idleConnectionPeriod(Duration.ofSeconds(10))
                        .shutdownGracePeriod(Duration.ofMillis(200))
                        .shutdownHook(false)
                        .protocolsDiscoverServices(false)
                        .addConnectionSelector(new Http10Support())
                        .routing(routing -> routing.any(this::answer))
                        .build();
    }

    /** Nodes authenticate with certificates, other clients with tokens. */
    private void secure(WebServerConfig.Builder builder, PeerTls tls) {
        var context = new ServerTlsContext(tls.trust().reporting(refusals).context(tls.keys()));
        builder.tls(Tls.builder().sslContext(context).build()).useNio(false);
    }

    /**
     * Starts to listen.
     *
     * @param connectionsMax further connections wait in the listen backlog
     * @throws IllegalStateException if the port is taken
     */
    public static ApiServer start(AdminApi api, Clock clock, HostPort address, int connectionsMax) {
        return start(api, clock, address, connectionsMax, TRANSFER_TIMEOUT);
    }

    public static ApiServer start(
            AdminApi api,
            Clock clock,
            HostPort address,
            int connectionsMax,
            Duration transferTimeout) {
        Path manualArchive = ManualFiles.installedArchive();
        return start(api, clock, address, connectionsMax, transferTimeout, manualArchive);
    }

    static ApiServer start(
            AdminApi api,
            Clock clock,
            HostPort address,
            int connectionsMax,
            Duration transferTimeout,
            Path manualArchive) {
        ApiServer result =
                new ApiServer(api, clock, address, connectionsMax, transferTimeout, manualArchive);
        RuntimeException cause = null;
        try {
            result.server.start();
        } catch (RuntimeException e) {
            cause = e;
        }
        // Helidon only logs a port conflict; it does not throw.
        if (cause != null || !result.server.isRunning()) {
            String message =
                    "api: cannot listen on "
                            + address
                            + "; stop what listens there, or choose another port";
            throw new IllegalStateException(message, cause);
        }
        if (api.security().isEmpty()) {
            LOG.warn("the API on {} is open: it has neither TLS nor authentication", address);
        }
        return result;
    }

    public int port() {
        return server.port();
    }

    private void answer(ServerRequest request, ServerResponse response) {
        String method = request.prologue().method().text();
        try {
            answer(request, response, method);
        } catch (RequestException e) {
            // A malformed or oversized chunk. The web server would read on, without a timeout.
            response.header(HeaderValues.CONNECTION_CLOSE);
            send(response, method, ApiResponse.json(e.status().code(), failure(e.status())));
            throw new CloseConnectionException("the body cannot be read", e);
        }
    }

    private void answer(ServerRequest request, ServerResponse response, String method) {
        String path = ApiPath.of(request.path().rawPath(), request.path().path());
        if (isRead(method)
                && !request.content().hasEntity()
                && sendFile(response, method, path, header(request, HeaderNames.IF_NONE_MATCH))) {
            return;
        }
        Caller caller;
        try {
            caller =
                    api.isPublic(method, path)
                            ? new Caller(
                                    request.remotePeer().host(), "", "", new Caller.Anonymous())
                            : api.authenticate(presented(request));
        } catch (ControlException e) {
            refusals.accept(request.remotePeer().host() + ": " + e.getMessage());
            refuse(request, response, method, e);
            return;
        }
        long begun = clock.nanos();
        boolean isPiece = api.carriesPiece(method, path);
        int bodyBytesMax =
                isPiece && !isRead(method) ? SnapshotContents.PIECE_BYTES_MAX : BODY_BYTES_MAX;
        try {
            checkHead(request, bodyBytesMax);
            api.authorize(caller, method, path);
        } catch (ControlException e) {
            audit(caller, method, path, ApiResponse.status(e), clock.nanos() - begun);
            refuse(request, response, method, e);
            return;
        }
        Semaphore pieces = isRead(method) ? downloads : uploads;
        if (isPiece) {
            pieces.acquireUninterruptibly();
        }
        try {
            byte[] body = transfers.read(request, bodyBytesMax + 1);
            ApiResponse answer =
                    body.length > bodyBytesMax
                            ? ApiResponse.of(tooLarge(bodyBytesMax))
                            : api.handle(
                                    new ApiRequest(
                                            method,
                                            path,
                                            query(request),
                                            body,
                                            caller,
                                            header(request, KEY_HEADER)));
            audit(caller, method, path, answer.status(), clock.nanos() - begun);
            send(response, method, answer);
        } finally {
            if (isPiece) {
                pieces.release();
            }
        }
    }

    /** False if the path belongs neither to the manual nor to the console. */
    private boolean sendFile(
            ServerResponse response, String method, String path, String ifNoneMatch) {
        if (ManualFiles.covers(path)) {
            send(response, method, manual.get(path, ifNoneMatch));
            return true;
        }
        Optional<ApiResponse> file = ConsoleFiles.get(path, ifNoneMatch);
        file.ifPresent(found -> send(response, method, found));
        return file.isPresent();
    }

    private void checkHead(ServerRequest request, int bodyBytesMax) {
        if (isForged(request)) {
            throw ControlException.forbidden(
                    "the request is cross-origin, or its Host header is not accepted",
                    "use the console, 'ashlar' or a program, with the node's IP address");
        }
        if (request.headers().contentLength().orElse(0) > bodyBytesMax) {
            throw tooLarge(bodyBytesMax);
        }
        for (var parameter : request.query().toMap().entrySet()) {
            if (parameter.getValue().size() > 1) { // which value is meant would be ambiguous
                throw ControlException.invalid(
                        "'" + parameter.getKey() + "' is given more than once", "give it once");
            }
        }
    }

    /** Discards the body first: closing a socket with unread data can destroy the response. */
    private void refuse(
            ServerRequest request,
            ServerResponse response,
            String method,
            ControlException refusal) {
        transfers.read(request, 0);
        send(response, method, ApiResponse.of(refusal));
    }

    private static Map<String, String> query(ServerRequest request) {
        Map<String, String> query = new HashMap<>();
        request.query()
                .toMap()
                .forEach((key, all) -> query.put(key, all.isEmpty() ? "" : all.getFirst()));
        return query;
    }

    private static boolean isRead(String method) {
        return method.equals("GET") || method.equals("HEAD");
    }

    private void send(ServerResponse response, String method, ApiResponse answer) {
        response.status(answer.status());
        response.header("X-Content-Type-Options", "nosniff");
        if (answer.status() == 401) {
            response.header(HeaderNames.WWW_AUTHENTICATE, "Bearer");
        }
        answer.headers().forEach((name, value) -> response.header(name, value));
        byte[] body = answer.body();
        if (body.length > 0) {
            response.header(HeaderNames.CONTENT_TYPE, answer.contentType());
            // The headers of a GET, without the body (RFC 9110, section 9.3.2).
            if (method.equals("HEAD")) {
                response.headers().contentLength(body.length);
                body = new byte[0];
            }
        }
        transfers.send(response, body);
    }

    private void send(ServerResponse response, String method, StreamedResponse answer) {
        response.status(answer.status());
        response.header("X-Content-Type-Options", "nosniff");
        answer.headers().forEach((name, value) -> response.header(name, value));
        if (answer.bodyBytes() == 0) {
            transfers.send(response, new byte[0]);
        } else if (method.equals("HEAD")) {
            response.headers().contentLength(answer.bodyBytes());
            transfers.send(response, new byte[0]);
        } else {
            transfers.send(response, answer.body(), answer.bodyBytes());
        }
    }

    private static ControlException tooLarge(int bodyBytesMax) {
        return new ControlException(
                ControlException.Kind.TOO_LARGE,
                "too_large",
                "the body has more than " + bodyBytesMax + " bytes",
                "send less");
    }

    /** Gives the documented error body to responses that Helidon generates itself. */
    private static DirectHandlers failureBodies() {
        DirectHandler handler =
                (_, _, status, headers, _) ->
                        DirectHandler.TransportResponse.builder()
                                .status(status)
                                .headers(headers)
                                .keepAlive(false)
                                .header(HeaderNames.CONTENT_TYPE, ApiResponse.JSON)
                                .entity(Json.MAPPER.writeValueAsBytes(failure(status)))
                                .build();
        DirectHandlers.Builder handlers = DirectHandlers.builder();
        for (DirectHandler.EventType type : DirectHandler.EventType.values()) {
            handlers.addHandler(type, handler);
        }
        return handlers.build();
    }

    private static Schemas.Failure failure(Status status) {
        return switch (status.code()) {
            case 413 -> tooLarge(SnapshotContents.PIECE_BYTES_MAX).failure();
            case 500 -> AdminApi.INTERNAL_FAILURE;
            default ->
                    new Schemas.Failure(
                            "invalid",
                            "the HTTP request cannot be processed: " + status.reasonPhrase(),
                            "check its method, path and headers");
        };
    }

    private static Authenticator.Presented presented(ServerRequest request) {
        return new Authenticator.Presented(
                request.remotePeer().host(),
                header(request, USER_HEADER),
                header(request, HeaderNames.AUTHORIZATION),
                request.remotePeer()
                        .tlsCertificates()
                        .filter(chain -> chain.length > 0)
                        .flatMap(chain -> NodeIdentity.of(chain[0])),
                header(request, FOR_HEADER),
                header(request, TOKEN_HEADER));
    }

    private static String header(ServerRequest request, HeaderName name) {
        return request.headers().first(name).orElse("");
    }

    /**
     * A foreign page can make a browser send requests here, but cannot hide that. DNS rebinding
     * shows in the host name; it gains nothing against a secure API, which may have any name.
     */
    private boolean isForged(ServerRequest request) {
        String scheme = api.security().isPresent() ? "https://" : "http://";
        String ownOrigin = scheme + header(request, HeaderNames.HOST);
        if (!request.headers()
                        .first(HeaderNames.ORIGIN)
                        .orElse(ownOrigin)
                        .equalsIgnoreCase(ownOrigin)
                || header(request, FETCH_SITE_HEADER).matches("cross-site|same-site")) {
            return true;
        }
        String host = request.requestedUri().host();
        if (api.security().isPresent() || host.equals("localhost")) {
            return false;
        }
        try {
            InetAddress.ofLiteral(
                    host.startsWith("[") ? host.substring(1, host.length() - 1) : host);
            return false;
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    /** Changes and forbidden requests are logged; reads and import progress at debug level. */
    private void audit(Caller caller, String method, String path, int status, long nanos) {
        boolean isFrequent = isRead(method) || (method.equals("PUT") && api.isDirect(method, path));
        boolean isSeen = !isFrequent || status == 403;
        var level = isSeen ? org.slf4j.event.Level.INFO : org.slf4j.event.Level.DEBUG;
        AUDIT.atLevel(level)
                .log(
                        "{} {} from {}{} answered {} after {} ms",
                        method,
                        path,
                        caller.address(),
                        caller.token().isEmpty() ? "" : " with token " + caller.token(),
                        status,
                        nanos / 1_000_000);
    }

    @Override
    public void close() {
        server.stop();
        transfers.close();
        manual.close();
    }
}
