package io.ashlar.systemtests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.TlsContexts;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.JsonApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.SecureCluster;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The NBD export of a secure cluster. Its promises: a client reads exactly the snapshot, the
 * changed blocks turn a copy of one snapshot into the other, and a token reads only what the API
 * would give it.
 */
@Tag("backup")
@Tag("needs.libnbd-bin")
@Tag("needs.qemu-block-extra")
final class NbdExportIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int PORT = 10809;
    private static final int MIB = 1 << 20;
    private static final int BLOCK = 4096;
    private static final int EPERM = 1;
    private static final int EIO = 5;
    private static final int EINVAL = 22;
    private static final int ERR_POLICY = -2;
    private static final int ERR_INVALID = -3;
    private static final int ERR_TLS_REQUIRED = -5;
    private static final int ERR_UNKNOWN = -6;
    private static final Path HOME =
            Path.of(System.getProperty("ashlar.home")).toAbsolutePath().normalize();

    @TempDir static Path directory;
    @AutoClose private static SecureCluster cluster;
    private static JsonApi admin;
    private static SSLContext tls;
    private static String token;
    private static byte[] tuesday;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                new SecureCluster(
                        HOME,
                        Path.of(System.getProperty("ashlar.target"), "nbd", "cluster")
                                .toAbsolutePath(),
                        new DevCluster.Site(List.of(), "127.0.58.", 1));
        cluster.close();
        cluster.start();
        admin = cluster.api(1, cluster.adminToken());
        tls = TlsContexts.trusting(Files.readAllBytes(cluster.caFile()));
        token = token("reader", "operator", null);
        Volume db = new Volume("db", 40 * MIB);
        db.change(new Random(1), 10);
        db.snapshot("monday");
        db.change(new Random(2), 10);
        tuesday = db.snapshot("tuesday");
    }

    private static String token(String name, String role, String project) throws Exception {
        Map<String, String> body = new HashMap<>(Map.of("name", name, "role", role));
        body.put("project", project);
        return admin.post("/tokens", body).path("secret").asString();
    }

    /** A volume, and what it must contain. */
    private static final class Volume {
        final String name;
        byte[] model;

        Volume(String name, int bytes) throws Exception {
            this.name = name;
            model = new byte[bytes];
            admin.post("/volumes", Map.of("name", name, "bytes", bytes, "anyHost", true));
        }

        /** Writes and discards random ranges. */
        void change(Random random, int count) throws Exception {
            List<String> command = new ArrayList<>(List.of("qemu-io", "-f", "raw", "-d", "unmap"));
            for (int i = 0; i < count; i++) {
                int length = BLOCK * (1 + random.nextInt(random.nextBoolean() ? 4 : 1200));
                int offset = BLOCK * random.nextInt((model.length - length) / BLOCK + 1);
                int pattern = random.nextInt(4) == 0 ? 0 : 1 + random.nextInt(255);
                Arrays.fill(model, offset, offset + length, (byte) pattern);
                command.addAll(
                        List.of(
                                "-c",
                                "write %s %d %d"
                                        .formatted(
                                                pattern == 0 ? "-z -u" : "-P " + pattern,
                                                offset,
                                                length)));
            }
            JsonNode volume = admin.get("/volumes/" + name);
            command.add(
                    "iscsi://%s/%s/%d"
                            .formatted(
                                    cluster.address(volume.path("owner").asInt()),
                                    admin.get("/status").path("target").asString(),
                                    volume.path("anyHostLun").asInt()));
            Program.run(TIMEOUT, Map.of(), command).orThrow();
        }

        byte[] snapshot(String snapshot) throws Exception {
            admin.post("/snapshots", Map.of("volumes", List.of(name), "name", snapshot));
            return model.clone();
        }
    }

    private static RawNbdClient connect() throws IOException {
        return new RawNbdClient(cluster.address(2), PORT).startTls(tls);
    }

    private static RawNbdClient open(String export) throws IOException {
        RawNbdClient client = connect();
        assertThat(client.go(export)).as(client.message()).isEqualTo(RawNbdClient.ACK);
        return client;
    }

    private static String uri(String export) throws IOException {
        Path pki = Files.createDirectories(directory.resolve("trust"));
        Files.copy(
                cluster.caFile(), pki.resolve("ca-cert.pem"), StandardCopyOption.REPLACE_EXISTING);
        return "nbds://%s/%s/%s?tls-certificates=%s"
                .formatted(cluster.address(3), token, export, pki);
    }

    @Test
    void theManualsCommandsReadTheSnapshot() throws Exception {
        String script =
                Files.readAllLines(HOME.resolve("docs/nbd.md")).stream()
                        .filter(line -> line.startsWith("    "))
                        .collect(Collectors.joining("\n"))
                        .replace("192.0.2.1", cluster.address(1))
                        .replace("/etc/ashlar/tls/ca.crt", cluster.caFile().toString());
        Map<String, String> environment =
                Map.of(
                        "PATH",
                        HOME.resolve("bin") + ":" + System.getenv("PATH"),
                        "ASHLAR_NO_BUILD",
                        "1",
                        "ASHLAR_LOGIN",
                        cluster.login().toString());
        String output =
                Program.run(
                                TIMEOUT,
                                environment,
                                List.of(
                                        "bash",
                                        "-ec",
                                        "cd "
                                                + directory
                                                + "\n"
                                                + script
                                                + "\nqemu-img compare full.img full.qcow2"))
                        .orThrow()
                        .output();
        assertThat(output)
                .contains(
                        "is_read_only: true",
                        "qemu:dirty-bitmap:monday",
                        "hole,zero",
                        "dirty",
                        "clean",
                        "Images are identical");
        assertThat(directory.resolve("full.img")).hasBinaryContent(tuesday);
        assertThat(admin.get("/audit").valueStream().map(JsonNode::toString))
                .anyMatch(
                        entry -> entry.contains("nightly") && entry.contains("exported snapshot"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void changedBlocksTurnAnyOlderCopyIntoTheNewestOne(long seed) throws Exception {
        Random random = new Random(seed);
        Volume volume = new Volume("random" + seed, 24 * MIB + BLOCK);
        String path = "/volumes/" + volume.name;
        SequencedMap<String, byte[]> snapshots = new LinkedHashMap<>();
        for (int round = 0; round < 8; round++) {
            volume.change(random, 1 + random.nextInt(6));
            List<String> bases = new ArrayList<>(snapshots.keySet());
            String newest = "s" + round;
            snapshots.put(newest, volume.snapshot(newest));
            if (bases.isEmpty()) {
                continue;
            }
            String base = bases.get(random.nextInt(bases.size()));
            assertThat(
                            Arrays.mismatch(
                                    updated(snapshots.get(base), base, volume.name + "@" + newest),
                                    volume.model))
                    .as("%s since %s", newest, base)
                    .isEqualTo(-1);
            switch (random.nextInt(3)) {
                case 0 -> {
                    admin.delete(path + "/snapshots/" + base);
                    snapshots.remove(base);
                }
                case 1 -> {
                    admin.post(path + "/snapshots/" + base + "/rollback", Map.of("discard", true));
                    volume.model = Arrays.copyOf(snapshots.get(base), volume.model.length);
                }
                default -> {
                    volume.model = Arrays.copyOf(volume.model, volume.model.length + 3 * MIB);
                    admin.send("PATCH", path, Map.of("bytes", volume.model.length));
                }
            }
        }
        Path full = directory.resolve(volume.name);
        Program.run(TIMEOUT, "nbdcopy", uri(volume.name + "@s7"), full.toString()).orThrow();
        assertThat(Arrays.mismatch(Files.readAllBytes(full), snapshots.get("s7"))).isEqualTo(-1);
    }

    /** Protects concurrent reads, whose replies share a connection. */
    @ParameterizedTest
    @ValueSource(ints = {BLOCK, 4 * MIB})
    void manyReadsOnOneConnectionReturnTheSnapshot(int requestBytes) throws Exception {
        Path copy = directory.resolve("copy" + requestBytes);
        Program.run(
                        TIMEOUT,
                        "nbdcopy",
                        "--connections=1",
                        "--requests=64",
                        "--no-extents",
                        "--queue-size=" + 64 * MIB,
                        "--request-size=" + requestBytes,
                        uri("db@tuesday"),
                        copy.toString())
                .orThrow();
        assertThat(Arrays.mismatch(Files.readAllBytes(copy), tuesday)).isEqualTo(-1);
    }

    /** Protects a backup program's run: the former pool refuses the reads in flight. */
    @Test
    void readsContinueWhileTheVolumeMovesToAnotherPool() throws Exception {
        Volume volume = new Volume("moving", 16 * MIB);
        volume.change(new Random(8), 12);
        byte[] expected = volume.snapshot("s");
        admin.post("/pools", Map.of("name", "second", "placementGroups", 8));
        Path copy = directory.resolve("moving");
        for (String pool : List.of("second", "default", "second")) {
            JsonNode job =
                    admin.post(
                            "/jobs", Map.of("kind", "MOVE_POOL", "volume", "moving", "pool", pool));
            Waiting.until(
                    "the move has ended",
                    TIMEOUT,
                    () -> {
                        var result =
                                Program.run(
                                        TIMEOUT,
                                        "nbdcopy",
                                        "--request-size=" + BLOCK,
                                        uri("moving@s"),
                                        copy.toString());
                        assertThat(result.exitCode()).as(result.output()).isZero();
                        assertThat(Arrays.mismatch(Files.readAllBytes(copy), expected))
                                .isEqualTo(-1);
                        return admin.get("/jobs/" + job.path("id"))
                                .path("state")
                                .asString()
                                .equals("DONE");
                    });
        }
    }

    /** Reads the ranges that nbdinfo calls dirty into a copy of the base. */
    private static byte[] updated(byte[] copy, String base, String export) throws Exception {
        String map =
                Program.run(
                                TIMEOUT,
                                "nbdinfo",
                                "--json",
                                "--map=qemu:dirty-bitmap:" + base,
                                uri(export))
                        .orThrow()
                        .output();
        try (RawNbdClient client = open(token + "/" + export)) {
            byte[] result = copy.clone();
            for (JsonNode range : JsonMapper.shared().readTree(map)) {
                int offset = range.path("offset").asInt();
                int end = offset + range.path("length").asInt();
                result = end > result.length ? Arrays.copyOf(result, end) : result;
                for (int at = offset;
                        at < end && range.path("type").asInt() == 1;
                        at += client.data.length) {
                    assertThat(client.request(RawNbdClient.READ, at, Math.min(end - at, 8 * MIB)))
                            .isZero();
                    System.arraycopy(client.data, 0, result, at, client.data.length);
                }
            }
            return result;
        }
    }

    @Test
    void unchangedBlocksAreCleanAndAnUnknownBaseIsAnError() throws Exception {
        Volume volume = new Volume("small", 64 * MIB);
        volume.change(new Random(5), 20);
        volume.snapshot("a");
        volume.snapshot("b");
        String totals =
                Program.run(
                                TIMEOUT,
                                "nbdinfo",
                                "--totals",
                                "--map=qemu:dirty-bitmap:a",
                                uri("small@b"))
                        .orThrow()
                        .output();
        assertThat(totals).contains("100.0%").doesNotContain("dirty");
        assertThat(
                        Program.run(
                                        TIMEOUT,
                                        "nbdinfo",
                                        "--map=qemu:dirty-bitmap:none",
                                        uri("small@b"))
                                .exitCode())
                .isNotZero();
    }

    @Test
    void aTokenReadsOnlyWhatItMayExport() throws Exception {
        admin.post("/projects", Map.of("name", "acme"));
        try (var plain = new RawNbdClient(cluster.address(2), PORT);
                RawNbdClient client = connect()) {
            assertThat(plain.go(token + "/db@tuesday")).isEqualTo(ERR_TLS_REQUIRED);
            assertThat(client.go("db@tuesday")).isEqualTo(ERR_UNKNOWN);
            assertThat(client.message()).contains("TOKEN/VOLUME@SNAPSHOT");
            assertThat(client.go("ashlar_" + "a".repeat(43) + "/db@tuesday")).isEqualTo(ERR_POLICY);
            assertThat(client.go(token("viewer", "viewer", null) + "/db@tuesday"))
                    .isEqualTo(ERR_POLICY);
            assertThat(client.go(token("tenant", "operator", "acme") + "/db@tuesday"))
                    .isEqualTo(ERR_UNKNOWN);
            assertThat(client.go(token + "/db@tuesday/../monday")).isEqualTo(ERR_UNKNOWN);
            assertThat(client.message()).doesNotContain(token);
        }
        try (RawNbdClient client = open(token("brief", "operator", null) + "/db@tuesday")) {
            assertThat(client.request(RawNbdClient.READ, 0, BLOCK)).isZero();
            admin.delete("/tokens/brief");
            Waiting.until(
                    "the revoked token is refused",
                    TIMEOUT,
                    () -> client.request(RawNbdClient.READ, 0, BLOCK) == EPERM);
        }
    }

    @Test
    void aConnectionStaysWithItsSnapshot() throws Exception {
        Volume volume = new Volume("renamed", 8 * MIB);
        volume.change(new Random(6), 8);
        byte[] first = volume.snapshot("s");
        try (RawNbdClient client = open(token + "/renamed@s")) {
            admin.send("PATCH", "/volumes/renamed/snapshots/s", Map.of("name", "old"));
            volume.change(new Random(7), 8);
            volume.snapshot("s");
            admin.send("PUT", "/volumes/renamed/name", Map.of("name", "other"));
            assertThat(client.request(RawNbdClient.READ, 0, first.length)).isZero();
            assertThat(Arrays.mismatch(client.data, first)).isEqualTo(-1);
            admin.delete("/volumes/other/snapshots/old");
            Waiting.until(
                    "the client's node knows of the deletion",
                    TIMEOUT,
                    () -> {
                        int error = client.request(RawNbdClient.READ, 0, BLOCK);
                        assertThat(
                                        error == EIO
                                                || Arrays.equals(
                                                        client.data, Arrays.copyOf(first, BLOCK)))
                                .isTrue();
                        return error == EIO;
                    });
        }
    }

    @Test
    void requestsPastALimitGetAnErrorAndTheConnectionContinues() throws Exception {
        try (RawNbdClient client = open(token + "/db@tuesday")) {
            assertThat(client.request(RawNbdClient.READ, 0, 32 * MIB + 1)).isEqualTo(EINVAL);
            assertThat(client.request(RawNbdClient.READ, 0, -1)).isEqualTo(EINVAL);
            assertThat(client.request(RawNbdClient.READ, 0, 0)).isEqualTo(EINVAL);
            assertThat(client.request(RawNbdClient.READ, tuesday.length - 1, 2)).isEqualTo(EINVAL);
            assertThat(client.request(RawNbdClient.READ, Long.MAX_VALUE, 2)).isEqualTo(EINVAL);
            assertThat(client.request(RawNbdClient.READ, -BLOCK, BLOCK)).isEqualTo(EINVAL);
            assertThat(client.request(RawNbdClient.WRITE, 0, MIB)).isEqualTo(EPERM);
            assertThat(client.request(99, 0, BLOCK)).isEqualTo(EINVAL);
            int offset = 5 * MIB + 7;
            assertThat(client.request(RawNbdClient.READ, offset, 32 * MIB)).isZero();
            assertThat(
                            Arrays.mismatch(
                                    client.data,
                                    Arrays.copyOfRange(tuesday, offset, offset + 32 * MIB)))
                    .isEqualTo(-1);
        }
        try (RawNbdClient client = connect()) {
            assertThat(client.option(RawNbdClient.OPT_GO, 4, new byte[] {127, 0, 0, 0}))
                    .isEqualTo(ERR_INVALID);
            assertThat(client.option(RawNbdClient.OPT_GO, Integer.MAX_VALUE, new byte[0]))
                    .isEqualTo(ERR_INVALID);
        }
    }

    @Test
    void neitherOneTokenNorIdleConnectionsKeepOthersOut() throws Exception {
        String export = token("greedy", "operator", null) + "/db@tuesday";
        List<RawNbdClient> clients = new ArrayList<>();
        try {
            while (clients.size() < 16) {
                clients.add(open(export));
            }
            clients.add(connect());
            assertThat(clients.getLast().go(export)).isEqualTo(ERR_POLICY);
            assertThat(clients.getLast().message()).contains("use fewer");
            while (clients.size() < 200) {
                clients.add(new RawNbdClient(cluster.address(2), PORT));
            }
            clients.add(open(token + "/db@tuesday"));
            assertThat(clients.getFirst().request(RawNbdClient.READ, 0, BLOCK)).isZero();
        } finally {
            for (RawNbdClient client : clients) {
                client.close();
            }
        }
        Waiting.until(
                "the token can connect again",
                TIMEOUT,
                () -> {
                    try (RawNbdClient client = connect()) {
                        return client.go(export) == RawNbdClient.ACK;
                    }
                });
        assertThat(admin.get("/health").findValuesAsString("code"))
                .doesNotContain("ERRORS_LOGGED", "NODE_DOWN");
    }
}
