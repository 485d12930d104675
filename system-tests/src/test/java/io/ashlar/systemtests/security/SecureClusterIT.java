package io.ashlar.systemtests.security;

import static io.ashlar.systemtests.security.Machines.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.iscsi.IscsiSession;
import io.ashlar.systemtests.iscsi.ScsiCommand;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.nvme.NvmeController;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The life of a cluster that is secure from its creation. OpenSSL and curl play the strangers. */
@Tag("security")
@Tag("needs.openssl")
@Tag("needs.curl")
@Tag("needs.iproute2")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SecureClusterIT {
    private static final String SECTION = "{directory: tls}";
    private static final String SHORT_LIVED = "{directory: tls, certificateLifetime: 20s}";
    private static final String CONSOLE_PAGE =
            "console/src/main/resources/io/ashlar/console/index.html";
    private static final String HOST = "iqn.2001-04.org.example:owner";

    @TempDir private static Path root;
    private static Machines machines;
    private static String usedToken;

    @BeforeAll
    static void createTheCluster() throws Exception {
        machines = new Machines(root, "127.0.34.");
        machines.init().orThrow();
        machines.edit(1, SECTION, SHORT_LIVED);
        machines.start(1);
        for (int node : new int[] {2, 3}) {
            usedToken = machines.joinToken(1);
            if (node == 2) {
                machines.setUp(node, "node", "join", "--token", usedToken, "--dry-run").orThrow();
                failLocalChecks(node);
            }
            machines.setUp(node, "node", "join", "--token", usedToken).orThrow();
            machines.edit(node, SECTION, SHORT_LIVED);
        }
        machines.start(2, 3);
        assertThat(machines.awaitHealthy(3).path("warnings")).isEmpty();
    }

    /** These must not use up the token, with which the node joins afterwards. */
    private static void failLocalChecks(int node) throws Exception {
        Files.createDirectories(machines.file(node, "etc"));
        for (String obstacle : List.of("etc/cluster.keys", "etc/tls")) {
            Path file = Files.writeString(machines.file(node, obstacle), "something else");
            assertThat(machines.setUp(node, "node", "join", "--token", usedToken).errors())
                    .contains(file.toString());
            Files.delete(file);
        }
    }

    @AfterAll
    static void stop() throws Exception {
        machines.killAll();
    }

    @Test
    @Order(1)
    void aJoinBringsTheClusterKeysAndCannotBeReplayed() throws Exception {
        assertThat(machines.file(3, "etc/cluster.keys"))
                .hasSameBinaryContentAs(machines.file(1, "etc/cluster.keys"));
        Program.Result replay = machines.setUp(4, "node", "join", "--token", usedToken);
        assertThat(replay.exitCode()).isEqualTo(1);
        assertThat(replay.errors())
                .contains("the join token was already used", "ashlar node token");

        String otherCa = machines.joinToken(1).replaceFirst("[0-9a-f]{64}", "0".repeat(64));
        assertThat(machines.setUp(4, "node", "join", "--token", otherCa).errors())
                .contains("is not trusted", "was not signed by the CA");
        assertThat(machines.configuration(4)).doesNotExist();
    }

    @Test
    @Order(2)
    void aStrangerGetsNothingFromAnyListeningPort() throws Exception {
        machines.json(1, "host", "create", HOST);
        JsonNode secret = machines.json(1, "volume", "create", "secret", "--size=16MiB");
        machines.json(1, "volume", "map", "secret", HOST);
        JsonNode shared =
                machines.json(1, "volume", "create", "shared", "--size=16MiB", "--any-host");
        String target = machines.json(1, "status").path("target").asString();
        String subsystem = target.replaceFirst("^iqn", "nqn");
        makeForeignCertificate(machines.json(1, "status").path("cluster").asString());

        Map<Integer, Probe> probes =
                Map.of(
                        3260, () -> seesOnlyLun(target, shared.path("anyHostLun").asInt()),
                        4420, () -> seesOnlyNamespace(subsystem, shared, secret),
                        8009,
                                () ->
                                        assertThatThrownBy(() ->
                                                        readNamespace(8009, subsystem, secret))
                                                .isInstanceOf(IOException.class),
                        7460, () -> needsANodeCertificate(7460),
                        7461, () -> needsANodeCertificate(7461),
                        7462, () -> needsANodeCertificate(7462),
                        7480, SecureClusterIT::needsAToken);
        assertThat(listeningSockets())
                .isEqualTo(
                        probes.keySet().stream()
                                .map(port -> "tcp " + address(port))
                                .collect(Collectors.toSet()));
        for (Probe probe : probes.values()) {
            probe.run();
        }
        for (String port :
                List.of(
                        "DATA connection",
                        "LIVENESS connection",
                        "Raft connection",
                        "API connection")) {
            assertThat(machines.log(1).lines())
                    .anyMatch(line ->
                            line.contains(port) && line.contains("was not signed by the CA"));
        }
        machines.awaitLog(1, "the peer has no certificate");
    }

    private interface Probe {
        void run() throws Exception;
    }

    private static String address(int port) {
        return machines.ip(1) + ":" + machines.port(1, port).getPort();
    }

    /** TCP and UDP, on any address. */
    private static Set<String> listeningSockets() throws Exception {
        return Program.run(TIMEOUT, "ss", "-Hltunp")
                .orThrow()
                .output()
                .lines()
                .filter(line -> line.contains("pid=" + machines.pid(1) + ","))
                .map(line -> line.split("\\s+", -1))
                .map(fields -> fields[0] + " " + fields[4].replaceAll("\\[::ffff:(.*)]", "$1"))
                .collect(Collectors.toSet());
    }

    private static void seesOnlyLun(String target, int shared) throws Exception {
        try (var session = IscsiSession.login(SessionOptions.of(machines.port(1, 3260), target))) {
            List<Integer> readable = new ArrayList<>();
            for (int lun = 0; lun < 8; lun++) {
                session.execute(ScsiCommand.testUnitReady(lun), TIMEOUT); // takes a unit attention
                if (session.execute(ScsiCommand.readCapacity16(lun), TIMEOUT).isGood()) {
                    readable.add(lun);
                }
            }
            assertThat(readable).containsExactly(shared);
        }
    }

    private static void seesOnlyNamespace(String subsystem, JsonNode shared, JsonNode secret)
            throws Exception {
        assertThat(readNamespace(4420, subsystem, shared)).hasSize(512);
        assertThatThrownBy(() -> readNamespace(4420, subsystem, secret))
                .hasMessageContaining("status 0x");
    }

    private static byte[] readNamespace(int port, String subsystem, JsonNode volume)
            throws IOException {
        try (var controller =
                new NvmeController(
                        machines.port(1, port), subsystem, "nqn.2014-08.org.example:stranger")) {
            return controller.read(volume.path("id").asInt(), 0, 512);
        }
    }

    /** Self-signed, with the subject of node 2. */
    private static void makeForeignCertificate(String cluster) throws Exception {
        Program.run(
                        TIMEOUT,
                        "openssl",
                        "req",
                        "-x509",
                        "-newkey",
                        "ec",
                        "-pkeyopt",
                        "ec_paramgen_curve:P-256",
                        "-nodes",
                        "-subj",
                        "/O=" + cluster + "/CN=node2",
                        "-keyout",
                        root.resolve("foreign.key").toString(),
                        "-out",
                        root.resolve("foreign.crt").toString())
                .orThrow();
    }

    private static String[] foreign(String prefix) {
        return new String[] {
            prefix + "cert",
            root.resolve("foreign.crt").toString(),
            prefix + "key",
            root.resolve("foreign.key").toString()
        };
    }

    private static Program.Result run(List<String> command, String... more) throws Exception {
        return Program.run(
                TIMEOUT, Map.of(), Stream.concat(command.stream(), Stream.of(more)).toList());
    }

    /** With -quiet, s_client prints only what the server sends after the handshake. */
    private static void needsANodeCertificate(int port) throws Exception {
        List<String> client =
                List.of(
                        "openssl",
                        "s_client",
                        "-quiet",
                        "-alpn",
                        "h2,ashlar",
                        "-connect",
                        address(port));
        for (String[] options : List.of(new String[0], foreign("-"), new String[] {"-tls1_2"})) {
            Program.Result result = run(client, options);
            assertThat(result.exitCode()).as("%s", result).isNotZero();
            assertThat(result.output()).isEmpty();
        }
        Program.Result plain =
                run(
                        List.of(
                                "curl",
                                "-sS",
                                "--noproxy",
                                "*",
                                "--http2-prior-knowledge",
                                "http://" + address(port)));
        assertThat(plain.exitCode()).isNotZero();
        assertThat(plain.output()).isEmpty();
    }

    private static Program.Result curl(String url, String... options) throws Exception {
        String ca = machines.file(1, "etc/tls/ca.crt").toString();
        return run(
                List.of("curl", "-sS", "--noproxy", "*", "--cacert", ca, "-w", "%{http_code}", url),
                options);
    }

    private static void needsAToken() throws Exception {
        // The console's page is public, and is the same static file in every cluster.
        Path page = Path.of(System.getProperty("ashlar.home"), CONSOLE_PAGE);
        assertThat(curl("https://" + address(7480) + "/").orThrow().output())
                .isEqualTo(Files.readString(page) + "200");
        for (String path :
                List.of("/other", "/metrics", "/v1/status", "/v1/openapi.json", "/v1/join")) {
            assertThat(curl("https://" + address(7480) + path).orThrow().output())
                    .contains("the request has no token")
                    .endsWith("401");
        }
        assertThat(curl("https://" + address(7480) + "/v1/status", foreign("--")).output())
                .isEqualTo("000");
        assertThat(curl("http://" + address(7480) + "/v1/status").output()).isEqualTo("000");
        assertThat(machines.ashlar("status", "--api", address(7480)).errors())
                .contains("secure cluster", "ashlar login");
    }

    @Test
    @Order(3)
    void usersLogInWithTokensThatRootCreatesAndRevokes() throws Exception {
        String viewer =
                machines.json(2, "token", "create", "prometheus", "--role=viewer")
                        .path("secret")
                        .asString();
        assertThat(
                        curl(
                                        "https://" + machines.api(3) + "/metrics",
                                        "-H",
                                        "Authorization: Bearer " + viewer)
                                .output())
                .contains("ashlar_")
                .endsWith("200");

        JsonNode made =
                machines.json(1, "token", "create", "alice", "--role=operator", "--expires=1d");
        Path file =
                Files.writeString(root.resolve("token"), made.path("secret").asString() + "\r\n");
        machines.ashlar(
                        "login",
                        machines.api(2),
                        "--token-file=" + file,
                        "--ca-fingerprint",
                        made.path("caFingerprint").asString())
                .orThrow();
        machines.ashlar("volume", "create", "alices", "--size=16MiB").orThrow();
        machines.ashlar("snapshot", "create", "alices", "now").orThrow();
        machines.ashlar("volume", "export", "alices@now", root.resolve("export.img").toString())
                .orThrow();
        machines.ashlar("volume", "import", root.resolve("export.img").toString(), "copy")
                .orThrow();
        int other = machines.json(1, "volume", "show", "alices").path("owner").asInt() % 3 + 1;
        machines.ashlar("volume", "move", "alices", Integer.toString(other)).orThrow();
        assertThat(machines.ashlar("token", "list").errors()).contains("needs the role admin");
        assertThat(
                        machines.ashlar("audit")
                                .orThrow()
                                .output()
                                .lines()
                                .filter(line -> line.contains("alices")))
                .hasSizeGreaterThanOrEqualTo(2)
                .allMatch(line -> line.contains(" alice "));

        assertThat(machines.asRoot(3, "token", "list").orThrow().output())
                .contains("alice", "prometheus");
        machines.asRoot(3, "token", "revoke", "alice").orThrow();
        assertThat(machines.ashlar("volume", "list").errors()).contains("unknown or was revoked");
        assertThat(machines.ashlar("logout").orThrow().output()).contains("deleted");

        JsonNode admin = machines.json(1, "token", "create", "bob", "--role=admin");
        String bob = "Authorization: Bearer " + admin.path("secret").asString();
        String child = "{\"name\": \"script\", \"role\": \"admin\"}";
        assertThat(
                        curl("https://" + machines.api(2) + "/v1/tokens", "-H", bob, "-d", child)
                                .output())
                .endsWith("201");
        assertThat(machines.asRoot(3, "token", "revoke", "bob").orThrow().output())
                .contains("revoked what it created: script");
        assertThat(machines.asRoot(1, "token", "list").orThrow().output()).doesNotContain("script");
    }

    @Test
    @Order(3)
    void joinTokensAreListedAndRevokedThroughAnyNode() throws Exception {
        JsonNode made = machines.json(2, "node", "token");
        String id = made.path("id").asString();
        assertThat(machines.asRoot(3, "token", "list-join").orThrow().output())
                .contains(id, "root@node2")
                .doesNotContain("did not list");
        machines.asRoot(3, "token", "revoke-join", id).orThrow();
        assertThat(
                        machines.setUp(4, "node", "join", "--token", made.path("secret").asString())
                                .errors())
                .contains("the join token was revoked");
        assertThat(machines.asRoot(1, "audit").orThrow().output().lines())
                .anyMatch(line -> line.contains(id + "/revoke") && line.contains("root@node3"));
    }

    @Test
    @Order(3)
    void filesArePrivateAndHealthReportsADirectoryThatIsNot() throws Exception {
        for (String directory : List.of("metadata", "disk")) {
            // The certificate and the copy of the configuration are public.
            List<String> find =
                    List.of("find", machines.file(2, directory).toString(), "-ignore_readdir_race");
            assertThat(
                            run(
                                            find,
                                            "-perm",
                                            "/077",
                                            "!",
                                            "-name",
                                            "node.crt",
                                            "!",
                                            "-name",
                                            "node.yaml")
                                    .output())
                    .isEmpty();
        }
        Path disk = machines.file(2, "disk");
        Files.setPosixFilePermissions(disk, PosixFilePermissions.fromString("rwxr-xr-x"));
        Waiting.until(
                "health reports the directory",
                TIMEOUT,
                () ->
                        machines.json(1, "status")
                                .path("warnings")
                                .toString()
                                .contains(disk.toString()),
                () -> machines.json(1, "status").toString());
        Files.setPosixFilePermissions(disk, PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    @Order(3)
    void aPathCannotForgeALineOfTheLog() throws Exception {
        machines.asRoot(1, "api", "POST", "/v1/x%0Aforged%1B");
        machines.awaitLog(1, "/v1/x\\nforged\\u001b");
        assertThat(machines.log(1)).doesNotContain("\nforged", "\u001b");
    }

    private static Instant expiry(int node) throws Exception {
        try (InputStream in = Files.newInputStream(machines.file(node, "metadata/node.crt"))) {
            var certificate =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(in);
            return certificate.getNotAfter().toInstant();
        }
    }

    private static void awaitExpiryOf(Instant end, VerifyingLoad load) throws InterruptedException {
        Waiting.until(
                "the certificate has expired",
                TIMEOUT,
                () -> {
                    load.check();
                    return Instant.now().isAfter(end.plusSeconds(1));
                });
    }

    @Test
    @Order(4)
    void renewalsCostAHostNothingAndANodeReturnsAfterItsExpiry() throws Exception {
        VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(2, 1));
        try (MultipathClient host = machines.attachNew("busy")) {
            load.fill(host);
            load.start(host);
            long ended = endedStreams();
            Instant first = expiry(1);
            awaitExpiryOf(first, load);
            assertThat(expiry(1)).isAfter(first);
            assertThat(endedStreams()).as("streams that a renewal ended").isEqualTo(ended);

            // Its new connections need the renewed certificates of the others, and a new one of its
            // own.
            machines.kill(3);
            awaitExpiryOf(expiry(3), load);
            machines.start(3);
            machines.awaitHealthy(3);
            assertThat(load.stop(TIMEOUT).operations()).isPositive();
            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        }
    }

    private static long endedStreams() throws IOException {
        return machines.log(1)
                .lines()
                .filter(line -> line.matches(".* stream to .* ended: .*"))
                .count();
    }

    @Test
    @Order(5)
    void aLaterNodeJoinsAndIsRefusedOnceItIsRemoved() throws Exception {
        machines.json(1, "cluster", "set", "--rebalance=false");
        machines.setUp(4, "node", "join", "--token", machines.joinToken(2)).orThrow();
        machines.start(4);
        machines.awaitHealthy(4);
        machines.json(1, "node", "drain", "4");
        Waiting.until(
                "node 4 is empty",
                TIMEOUT,
                () -> {
                    JsonNode node = machines.json(1, "node", "show", "4");
                    return Stream.of("replicas", "planned", "volumes")
                            .allMatch(field -> node.path(field).asInt() == 0);
                });
        machines.stop(4);
        machines.asRoot(1, "node", "remove", "4", "--yes").orThrow();

        String url = "https://" + machines.api(1) + "/v1/status";
        String certificate = machines.file(4, "metadata/node.crt").toString();
        String key = machines.file(4, "etc/tls/node.key").toString();
        assertThat(curl(url, "--cert", certificate, "--key", key).output())
                .contains("the certificate of node 4 is revoked")
                .endsWith("401");

        Process removed = machines.launch(4);
        assertThat(removed.waitFor(TIMEOUT)).as(machines.log(4)).isTrue();
        assertThat(machines.log(4)).contains("removed from the cluster");
        assertThat(
                        machines.awaitHealthy(3)
                                .path("nodes")
                                .valueStream()
                                .map(node -> node.path("id").asInt()))
                .containsExactlyElementsOf(IntStream.of(1, 2, 3).boxed().toList());
    }
}
