package io.ashlar.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.api.AccessSchemas;
import io.ashlar.common.BootTimeClock;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.NodeAdmission;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.HostPort;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.NodeKeyManager;
import io.ashlar.security.Pem;
import io.ashlar.security.Secrets;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.net.ServerSocket;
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
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The API of a secure node, over HTTPS: who may do what. */
class SecureApiTest {
    private static final UUID CLUSTER = new UUID(3, 4);
    private static final CertificateAuthority CA =
            CertificateAuthority.create(CLUSTER, Instant.now());
    private static final ClusterTrust TRUST = ClusterTrust.of(CA.certificate());
    private static final String ROOT = Secrets.newApiToken();
    private static final List<String> ROLES = List.of("viewer", "operator", "admin");

    private final ApiFixture fixture = new ApiFixture();
    private HttpClient client = HttpClient.newBuilder().sslContext(TRUST.context()).build();

    @TempDir private Path files;
    private ApiServer server;

    @BeforeEach
    void start() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        Files.createDirectories(files.resolve("data"));
        Files.writeString(files.resolve("cluster.keys"), "the keys\n");
        Files.writeString(
                files.resolve("node.yaml"),
                """
                cluster: %s
                node: 1
                addresses: {iscsi: '127.0.0.1:1', data: '127.0.0.1:2', liveness: '127.0.0.1:3',
                  raft: '127.0.0.1:4', api: '127.0.0.1:%s'}
                voters: [{node: 1, raft: '127.0.0.1:4'}]
                metadataDirectory: .
                dataDirectories: [data]
                keyFile: cluster.keys
                security: {directory: tls}
                """
                        .formatted(CLUSTER, port));
        NodeConfiguration configuration = ConfigurationFile.read(files.resolve("node.yaml"));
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
        var security =
                new ApiSecurity(
                        credentials,
                        credentials.tls(
                                peer -> NodeAdmission.refusal(fixture.metadata.state(), peer)),
                        Secrets.hash(ROOT),
                        configuration);
        server =
                ApiServer.start(
                        fixture.api(Optional.of(security)),
                        new BootTimeClock(),
                        new HostPort("127.0.0.1", port),
                        16);
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        server.close();
    }

    private HttpResponse<String> send(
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

    private static JsonNode json(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return Json.MAPPER.readTree(response.body());
    }

    private static void assertRefused(HttpResponse<String> response, int status, String message) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).contains(message);
    }

    private String token(String name, String role, Long seconds) throws Exception {
        var body = new AccessSchemas.CreateToken(name, role, seconds);
        return json(send(ROOT, "POST", "/v1/tokens", body)).path("secret").asString();
    }

    private String joinToken(Long seconds) throws Exception {
        var body = new AccessSchemas.CreateJoinToken(seconds);
        return json(send(ROOT, "POST", "/v1/join-tokens", body)).path("secret").asString();
    }

    private HttpResponse<String> join(String token, int node, KeyPair keys) throws Exception {
        var body = new AccessSchemas.Join(node, "127.0.0.1", Pem.of(keys.getPublic()), null);
        return send(token, "POST", "/v1/join", body);
    }

    private record Operation(String method, String path, String role) {}

    private static List<Operation> operations() {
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

    /** Each operation of the contract against each role, a join token, a wrong token and none. */
    @TestFactory
    Stream<DynamicTest> everyOperationNeedsItsRole() throws Exception {
        Map<String, String> tokens =
                Map.of(
                        "viewer", token("v", "viewer", null),
                        "operator", token("o", "operator", null),
                        "admin", token("a", "admin", null),
                        "join", joinToken(null));
        assertThat(operations()).hasSizeGreaterThan(90);
        return operations().stream()
                .map(each ->
                        DynamicTest.dynamicTest(
                                each.method + " " + each.path, () -> check(each, tokens)));
    }

    private void check(Operation operation, Map<String, String> tokens) throws Exception {
        String path = operation.path.replaceAll("\\{[^}]*}", "77");
        assertThat(tokens).containsKey(operation.role);
        long before = fixture.metadata.state().index();
        for (String stranger : List.of("", Secrets.newApiToken())) {
            HttpResponse<String> response = send(stranger, operation.method, path, null);
            assertRefused(response, 401, "unauthenticated");
            assertThat(response.headers().firstValue("WWW-Authenticate")).contains("Bearer");
        }
        List<String> allowed =
                operation.role.equals("join")
                        ? List.of("join")
                        : ROLES.subList(ROLES.indexOf(operation.role), ROLES.size());
        for (var token : tokens.entrySet()) {
            if (!allowed.contains(token.getKey())) {
                assertRefused(
                        send(token.getValue(), operation.method, path, null), 403, "forbidden");
            }
        }
        assertThat(fixture.metadata.state().index()).isEqualTo(before);
        for (String role : allowed) {
            assertThat(send(tokens.get(role), operation.method, path, null).statusCode())
                    .as(role)
                    .isNotIn(401, 403);
        }
    }

    /** Protects the roles themselves from a careless line in the contract. */
    @Test
    void viewersOnlyReadMetadataAndOperatorsCannotGainAccess() {
        for (Operation operation : operations()) {
            if (!operation.method.equals("GET") || operation.path.matches(".*/(data|digest)")) {
                assertThat(operation.role).as("%s", operation).isNotEqualTo("viewer");
            }
            if (operation.path.matches("/v1/(tokens|join-tokens|keys/).*")) {
                assertThat(operation.role).as("%s", operation).isEqualTo("admin");
            }
        }
        assertThat(operations()).contains(new Operation("GET", "/metrics", "viewer"));
    }

    @Test
    void aStrangerLearnsNothingAboutRoutes() throws Exception {
        for (String method : List.of("GET", "HEAD", "OPTIONS", "PUT")) {
            assertThat(send("", method, "/nothing", null).statusCode()).isEqualTo(401);
            assertThat(send("", method, "/v1/status", null).statusCode()).isEqualTo(401);
        }
    }

    @Test
    void theConsoleLoadsWithoutATokenAndItsRequestsNeedOne() throws Exception {
        assertThat(send("", "GET", "/", null).statusCode()).isEqualTo(200);
        assertThat(send("", "POST", "/", null).statusCode()).isEqualTo(401);
        String own = "https://127.0.0.1:" + server.port();
        assertRefused(send("", "GET", "/v1/identity", null, "Origin", own), 401, "no token");
        json(send(ROOT, "GET", "/v1/identity", null, "Origin", own));
        assertRefused(
                send(ROOT, "GET", "/v1/identity", null, "Origin", "https://example.org"),
                403,
                "another site");
    }

    @Test
    void aCallerLearnsItsOwnRole() throws Exception {
        for (String role : ROLES) {
            JsonNode identity =
                    json(send(token("my-" + role, role, null), "GET", "/v1/identity", null));
            assertThat(identity.path("role").asString()).isEqualTo(role);
            assertThat(identity.path("token").asString()).isEqualTo("my-" + role);
        }
    }

    /** Protects clients, which discard a token after a 401, from a node that has just started. */
    @Test
    void aNodeThatLagsDoesNotCallATokenUnknown() throws Exception {
        fixture.metadata.failingBarriers = 2;
        String token = Secrets.newApiToken();
        assertRefused(send(token, "GET", "/v1/local", null), 503, "out_of_touch");
        assertRefused(send(token, "GET", "/v1/local", null), 401, "unknown or was revoked");
    }

    @Test
    void revokedAndExpiredTokensAreRefused() throws Exception {
        String token = token("ci", "operator", null);
        json(send(token, "GET", "/v1/volumes", null));
        assertThat(send(ROOT, "DELETE", "/v1/tokens/ci", null).statusCode()).isEqualTo(204);
        assertRefused(send(token, "GET", "/v1/volumes", null), 401, "unknown or was revoked");

        String brief = token("brief", "viewer", 1L);
        Awaitility.await()
                .untilAsserted(() ->
                        assertRefused(
                                send(brief, "GET", "/v1/volumes", null),
                                401,
                                "'brief' expired at"));
    }

    @Test
    void onlyTheHashOfATokenIsStoredAlsoWithAnIdempotencyKey() throws Exception {
        var body = new AccessSchemas.CreateToken("ci", "admin", null);
        String secret =
                json(send(ROOT, "POST", "/v1/tokens", body, "Idempotency-Key", "k"))
                        .path("secret")
                        .asString();
        assertThat(fixture.metadata.state().toString())
                .contains(Secrets.hash(secret))
                .doesNotContain(secret);
        assertRefused(
                send(ROOT, "POST", "/v1/tokens", body, "Idempotency-Key", "k"), 409, "done_before");
        assertThat(send(secret, "GET", "/v1/tokens", null).body())
                .contains("\"ci\"")
                .doesNotContain(Secrets.hash(secret));
    }

    @Test
    void theAuditLogNamesTheTokenWhateverTheCallerClaims() throws Exception {
        String token = token("ci", "operator", null);
        json(
                send(
                        token,
                        "POST",
                        "/v1/hosts",
                        Map.of("name", "iqn.2001-04.org.example:a"),
                        Caller.TOKEN_HEADER,
                        "boss",
                        Caller.FOR_HEADER,
                        "192.0.2.99"));
        JsonNode log = json(send(token, "GET", "/v1/audit", null));
        assertThat(log.valueStream().map(entry -> entry.path("token").asString()))
                .containsExactly("root@node1", "ci");
        assertThat(log.toString()).doesNotContain("192.0.2.99");
    }

    @Test
    void aJoinTokenWorksOnceAndExpires() throws Exception {
        String token = joinToken(null);
        KeyPair keys = CertificateAuthority.newKeyPair();
        assertRefused(join(token, 2, keys), 409, "node 2 is in the cluster already");
        JsonNode joined = json(join(token, 9, keys));
        assertThat(TRUST.verify(Pem.certificate(joined.path("certificate").asString())).node())
                .isEqualTo(new NodeId(9));
        assertThat(joined.path("clusterKeys").asString()).isEqualTo("the keys\n");
        assertThat(fixture.metadata.state().toString()).doesNotContain("PRIVATE KEY");
        assertRefused(join(token, 10, CertificateAuthority.newKeyPair()), 401, "was already used");

        String brief = joinToken(1L);
        Awaitility.await()
                .untilAsserted(() ->
                        assertRefused(send(brief, "GET", "/v1/join", null), 401, "has expired"));
    }

    private void present(CertificateAuthority ca, int node, KeyPair keys, Instant issued) {
        var subject =
                new CertificateAuthority.Subject(
                        CLUSTER, new NodeId(node), keys.getPublic(), List.of("127.0.0.1"));
        var certificate = ca.issue(subject, issued, Duration.ofHours(1));
        client.shutdownNow();
        var manager = new NodeKeyManager(keys.getPrivate(), () -> certificate, ca.certificate());
        client = HttpClient.newBuilder().sslContext(TRUST.context(manager)).build();
    }

    @Test
    void aNodesCertificateWorksFromItsJoinUntilItsRemoval() throws Exception {
        KeyPair keys = CertificateAuthority.newKeyPair();
        json(join(joinToken(null), 9, keys));
        present(CA, 8, CertificateAuthority.newKeyPair(), Instant.now());
        assertRefused(send("", "GET", "/v1/local", null), 401, "node 8 has not joined");
        present(CA, 9, keys, Instant.now().minus(Duration.ofHours(2)));
        assertThatThrownBy(() -> send("", "GET", "/v1/local", null))
                .isInstanceOf(IOException.class);
        present(CertificateAuthority.create(CLUSTER, Instant.now()), 9, keys, Instant.now());
        assertThatThrownBy(() -> send("", "GET", "/v1/local", null))
                .isInstanceOf(IOException.class);

        present(CA, 9, keys, Instant.now());
        json(send("", "GET", "/v1/local", null));
        assertThat(send("", "DELETE", "/v1/nodes/9", null).statusCode()).isEqualTo(204);
        assertRefused(send("", "GET", "/v1/local", null), 401, "is revoked");
    }

    @Test
    void onlyTls13IsSpoken() throws Exception {
        try (var socket =
                (javax.net.ssl.SSLSocket)
                        TRUST.context()
                                .getSocketFactory()
                                .createSocket("127.0.0.1", server.port())) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
        }
    }
}
