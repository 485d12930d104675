package io.ashlar.http.routes;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.http.ApiServer;
import io.ashlar.http.contract.Contract;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.NodeAdmission;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.NodeKeyManager;
import io.ashlar.security.Pem;
import io.ashlar.security.Secrets;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The API of a secure node, served over HTTPS on loopback. */
public abstract class SecureApiFixture {
    protected static final UUID CLUSTER = new UUID(3, 4);
    protected static final CertificateAuthority CA =
            CertificateAuthority.create(CLUSTER, Instant.now());
    protected static final ClusterTrust TRUST = ClusterTrust.of(CA.certificate());
    protected static final String ROOT = Secrets.newApiToken();

    protected final ApiFixture fixture = new ApiFixture();
    HttpClient client;

    /** Applies from the next {@link #start}. */
    protected boolean isJoinLocalOnly;

    protected ApiSecurity security;

    @TempDir Path files;
    protected ApiServer server;

    record Operation(String method, String path, String role) {}

    static List<Operation> operations() {
        List<Operation> all = new ArrayList<>();
        for (var path : Contract.document().path("paths").properties()) {
            for (var operation : path.getValue().properties()) {
                if (!operation.getKey().equals("parameters")) {
                    all.add(
                            new Operation(
                                    operation.getKey().toUpperCase(Locale.ROOT),
                                    path.getKey(),
                                    operation.getValue().path("x-ashlar-role").asString()));
                }
            }
        }
        return all;
    }

    @BeforeEach
    protected void start() throws IOException {
        client = HttpClient.newBuilder().sslContext(TRUST.context()).build();
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }

        Files.writeString(files.resolve("cluster.keys"), "the keys\n");

        TlsDirectory directory = new TlsDirectory(files.resolve("tls"));
        directory.write(CA, CertificateAuthority.newKeyPair());
        var credentials =
                new NodeCredentials(
                        new NodeCredentials.Settings(
                                directory,
                                files,
                                CLUSTER,
                                new NodeId(1),
                                List.of("127.0.0.1"),
                                Duration.ofDays(1)),
                        InstantSource.system());
        security =
                new ApiSecurity(
                        credentials,
                        credentials.tls(
                                peer -> NodeAdmission.refusal(fixture.metadata.state(), peer)),
                        Secrets.hash(ROOT),
                        CLUSTER,
                        List.of(new Voter(new NodeId(1), "127.0.0.1:4")),
                        Optional.of(files.resolve("cluster.keys")),
                        new HostPort("127.0.0.1", port),
                        isJoinLocalOnly);
        server =
                ApiServer.start(
                        fixture.api(Optional.of(security)),
                        new BootTimeClock(),
                        new HostPort("127.0.0.1", port),
                        ApiServer.CONNECTIONS_MAX,
                        Duration.ofHours(1));
    }

    @AfterEach
    protected void stop() {
        client.shutdownNow();
        server.close();
    }

    protected HttpResponse<String> send(
            String token, String method, String path, Object body, String... headers)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.port() + path));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        request.method(
                method,
                body == null
                        ? HttpRequest.BodyPublishers.noBody()
                        : HttpRequest.BodyPublishers.ofString(
                                Json.MAPPER.writeValueAsString(body)));
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    protected static JsonNode json(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return Json.MAPPER.readTree(response.body());
    }

    protected static void assertRefused(HttpResponse<String> response, int status, String message) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).contains(message);
    }

    protected String token(String name, String role, Long seconds) throws Exception {
        return tokenBy(ROOT, name, role, seconds);
    }

    String tokenBy(String creator, String name, String role, Long seconds) throws Exception {
        var body = new Schemas.CreateToken(name, role, seconds, null);
        return json(send(creator, "POST", "/v1/tokens", body)).path("secret").asString();
    }

    protected String joinToken(Long seconds) throws Exception {
        return joinTokenBy(ROOT, seconds);
    }

    protected String joinTokenBy(String creator, Long seconds) throws Exception {
        var body = new Schemas.CreateJoinToken(seconds, null);
        return json(send(creator, "POST", "/v1/join-tokens", body)).path("secret").asString();
    }

    protected HttpResponse<String> join(String token, int node, KeyPair keys) throws Exception {
        var body = new Schemas.Join(node, "127.0.0.1", Pem.of(keys.getPublic()), null, null, null);
        return send(token, "POST", "/v1/join", body);
    }

    /** Later requests present a node certificate that is valid for an hour. */
    protected void present(CertificateAuthority ca, int node, KeyPair keys, Instant issued) {
        var subject =
                new CertificateAuthority.Subject(
                        CLUSTER, new NodeId(node), keys.getPublic(), List.of("127.0.0.1"));
        var certificate = ca.issue(subject, issued, Duration.ofHours(1));
        client.shutdownNow();
        var manager = new NodeKeyManager(keys.getPrivate(), () -> certificate, ca.certificate());
        client = HttpClient.newBuilder().sslContext(TRUST.context(manager)).build();
    }

    /** Each entry as "TOKEN ACTION". */
    List<String> auditLog() {
        return fixture.metadata.state().administration().audit().stream()
                .map(entry -> entry.token() + " " + entry.action())
                .toList();
    }

    /** Sends a request's head, and waits until the server has parsed it. The body is withheld. */
    Socket beginUpload(String token, String method, String path, int bodyBytes) throws IOException {
        Socket socket = TRUST.context().getSocketFactory().createSocket("127.0.0.1", server.port());
        socket.setSoTimeout(60_000);
        String head =
                "%s %s HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer %s\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n";
        socket.getOutputStream()
                .write(head.formatted(method, path, token, bodyBytes).getBytes(US_ASCII));
        assertThat(responseHead(socket)).startsWith("HTTP/1.1 100");
        return socket;
    }

    static String responseHead(Socket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).as("after %s", head).isNotNegative();
            head.append((char) next);
        }
        return head.toString();
    }
}
