package io.ashlar.systemtests.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.iscsi.IscsiSession;
import io.ashlar.systemtests.iscsi.LoginRefused;
import io.ashlar.systemtests.iscsi.ScsiCommand;
import io.ashlar.systemtests.iscsi.ScsiResult;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * A pattern that hosts write to an encrypted volume is in no file of any node, nor is a host's
 * secret; and without the key the volume stays closed, and opens again with it.
 */
@Tag("volumes")
final class EncryptionIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path TARGET = Path.of(System.getProperty("ashlar.target"));
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String HOST = "iqn.2026-11.io.ashlar:has-a-secret";
    private static final String SECRET = "correct-horse-battery-1";

    /** 64 bytes each, so that any 512 written bytes hold some of them whole. */
    private static final String HIDDEN = pattern("nobody may ever find this text!");

    private static final String PLAIN = pattern("who looks for this can find it.");

    private static final int PAGE = 4096;
    private static final int MIB = 1 << 20;
    private static final int CHUNK = 4 << 20;
    private static final int CHUNKS = 16;
    private static final int COMPARE_AND_WRITE = 0x89;
    private static final int LOGIN_SERVICE_UNAVAILABLE = 0x0301;

    /** A stream that outlives the key with which it was sealed. */
    private final Path sealed = TARGET.resolve("sealed.ash");

    private final DevCluster cluster =
            new DevCluster(
                    HOME,
                    TARGET.resolve("encryption"),
                    Integer.getInteger("ashlar.portOffset", 0) + 400,
                    List.of("--heap", "512m"),
                    Map.of());

    private static String pattern(String text) {
        return (text + "/" + text + "\n").substring(0, 64);
    }

    private static byte[] filled(String pattern, int bytes) {
        return pattern.repeat(bytes / pattern.length()).getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void nothingOnTheDisksTellsWhatIsEncryptedAndNothingOpensWithoutTheKey() throws Exception {
        // Protects who sends a disk back to its maker, or has one stolen.
        cluster.destroy();
        try (cluster) {
            cluster.start();
            try {
                int plain = cluster.volume("plain", "64MiB");
                int hidden = cluster.volume("hidden", "64MiB", "--encrypted");
                assertThat(cluster.api(2).volume("hidden").path("encrypted").asBoolean()).isTrue();
                hostWithASecret();
                write(plain, PLAIN);
                write(hidden, HIDDEN);
                int clone = cloneOf("hidden");
                int copy = copyOf("hidden", hidden);
                byte[] token;
                // By one path: a token is told only to the nexus that made it.
                try (MultipathClient host =
                        cluster.host("writer", hidden, MultipathOptions.DEFAULT, 1)) {
                    token = TokenKeys.token(host, hidden);
                }
                assertThat(TokenKeys.filesWithKeyOf(token, cluster.directory())).isEmpty();
                look("after writes, with a clone and a copy");

                rebuildANode();
                look("after a node was rebuilt");

                rotate();
                look("after the rotation of keys");
                check(plain, PLAIN);
                check(hidden, HIDDEN);
                check(clone, HIDDEN);
                check(copy, HIDDEN);
                cluster.assertReplicasEqual();
                cluster.dev("stop");
                look("after the end of all nodes");
                assertThat(TokenKeys.filesWithKeyOf(token, cluster.directory())).isEmpty();

                withoutKeys(plain, hidden);
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
        }
        cluster.destroy();
    }

    private MultipathClient host(int lun) throws Exception {
        return cluster.host("writer", lun, MultipathOptions.DEFAULT, 1, 2, 3);
    }

    private void hostWithASecret() throws Exception {
        Path secret = Files.createTempFile("secret", "");
        try {
            Files.writeString(secret, SECRET);
            cluster.ashlar(1, "host", "create", HOST).orThrow();
            cluster.ashlar(1, "host", "chap", HOST, "--secret-file", secret.toString()).orThrow();
        } finally {
            Files.delete(secret);
        }
    }

    /** A page of every chunk, and in the first one what is written in parts and by comparison. */
    private void write(int lun, String pattern) throws Exception {
        try (MultipathClient host = host(lun)) {
            int blocks = PAGE / host.blockBytes();
            for (int chunk = 0; chunk < CHUNKS; chunk++) {
                host.write((long) chunk * CHUNK / host.blockBytes(), filled(pattern, PAGE));
            }
            for (int block = blocks; block < 2 * blocks; block++) {
                host.write(block, filled(pattern, host.blockBytes()));
            }
            for (int block = 2 * blocks; block < 3 * blocks; block++) {
                byte[] operands = new byte[2 * host.blockBytes()];
                byte[] written = filled(pattern, host.blockBytes());
                System.arraycopy(written, 0, operands, host.blockBytes(), written.length);
                ByteBuffer cdb = ByteBuffer.allocate(16).put(0, (byte) COMPARE_AND_WRITE);
                cdb.putLong(2, block).put(13, (byte) 1);
                ScsiResult result = host.execute(new ScsiCommand(lun, cdb.array(), operands, 0));
                assertThat(result.isGood()).as("%s", result).isTrue();
            }
        }
    }

    private void check(int lun, String pattern) throws Exception {
        try (MultipathClient host = host(lun)) {
            int blocks = PAGE / host.blockBytes();
            assertThat(host.read(0, 3 * blocks)).isEqualTo(filled(pattern, 3 * PAGE));
            for (int chunk = 1; chunk < CHUNKS; chunk++) {
                long at = (long) chunk * CHUNK / host.blockBytes();
                assertThat(host.read(at, blocks)).isEqualTo(filled(pattern, PAGE));
            }
        }
    }

    /** It shows what the volume has, and a part of a block that it writes lies over that. */
    private int cloneOf(String volume) throws Exception {
        cluster.ashlar(1, "snapshot", "create", volume, "then").orThrow();
        JsonNode clone =
                cluster.ashlarJson(1, "volume", "clone", volume + "@then", "clone", "--any-host");
        assertThat(clone.path("encrypted").asBoolean()).isTrue();
        int lun = clone.path("anyHostLun").asInt();
        try (MultipathClient host = host(lun)) {
            host.write(1, filled(HIDDEN, host.blockBytes()));
        }
        check(lun, HIDDEN);
        return lun;
    }

    /** By streams, a whole one and an increment, which tell nothing either. */
    private int copyOf(String volume, int lun) throws Exception {
        try (MultipathClient host = host(lun)) {
            host.write(MIB / host.blockBytes(), filled(HIDDEN, PAGE));
        }
        Path files = Files.createTempDirectory("streams");
        try {
            String whole = files.resolve("whole").toString();
            String more = files.resolve("more").toString();
            cluster.ashlar(1, "snapshot", "create", volume, "later").orThrow();
            cluster.ashlar(1, "volume", "export", volume + "@then", whole, "--format", "stream")
                    .orThrow();
            cluster.ashlar(
                            1,
                            "volume",
                            "export",
                            volume + "@later",
                            more,
                            "--format",
                            "stream",
                            "--from",
                            "then")
                    .orThrow();
            assertThat(filesWith(HIDDEN, files)).as("sealed streams").isEmpty();
            String clear = files.resolve("clear").toString();
            cluster.ashlar(
                            1,
                            "volume",
                            "export",
                            volume + "@then",
                            clear,
                            "--format",
                            "stream",
                            "--clear")
                    .orThrow();
            assertThat(filesWith(HIDDEN, files)).as("what is in clear").containsExactly(clear);
            cluster.ashlar(2, "volume", "import", whole, "copy").orThrow();
            cluster.ashlar(3, "volume", "import", more, "copy").orThrow();
            Files.move(Path.of(whole), sealed, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Program.run(TIMEOUT, "rm", "-r", files.toString()).orThrow();
        }
        assertThat(cluster.api(1).volume("copy").path("encrypted").asBoolean()).isTrue();
        return cluster.ashlarJson(1, "volume", "clone", "copy@later", "shown", "--any-host")
                .path("anyHostLun")
                .asInt();
    }

    /** Its disk is lost; the other nodes copy everything to it. */
    private void rebuildANode() throws Exception {
        cluster.dev("stop-node", "3");
        cluster.wipeNode(3);
        cluster.startNode(3);
        cluster.awaitHealthy();
    }

    private void rotate() throws Exception {
        Path file = cluster.directory().resolve("cluster.keys");
        cluster.ashlar(1, "key", "rotate").orThrow();
        Program.run(
                        TIMEOUT,
                        Map.of("ASHLAR_NO_BUILD", "1"),
                        List.of(HOME + "/bin/ashlar", "key", "create", file.toString()))
                .orThrow();
        Waiting.until(
                "all nodes have read the new key",
                TIMEOUT,
                () -> {
                    JsonNode keys = cluster.api(1).get("/v1/keys");
                    return keys.size() == 2 && keys.path(1).path("nodes").size() == 3;
                });
        JsonNode rotated = cluster.ashlarJson(2, "key", "rotate");
        assertThat(rotated.path("hosts").asInt()).isEqualTo(1);
        assertThat(rotated.path("volumes").asInt()).isEqualTo(4);
        JsonNode old = cluster.ashlarJson(3, "key", "list").path(0);
        assertThat(old.path("hosts").asInt() + old.path("volumes").asInt()).isZero();
        assertThat(cluster.ashlar(3, "key", "list").output()).contains("Keep the older keys");
        // Without it the cluster works, but its exports cannot be read.
        List<String> lines = Files.readAllLines(file);
        String id = old.path("id").asString();
        lines.removeIf(line -> line.startsWith(id));
        Files.write(file, lines);
        Waiting.until(
                "no node has the old key",
                TIMEOUT,
                () -> cluster.api(1).get("/v1/keys").size() == 1);
        Program.Result refused = cluster.ashlar(1, "volume", "import", sealed.toString(), "late");
        assertThat(refused.exitCode()).as("%s", refused).isEqualTo(1);
        assertThat(refused.errors()).contains("cluster key " + id, "key file");
    }

    /** Looks for the patterns in every file of every node. */
    private void look(String when) throws Exception {
        assertThat(filesWith(PLAIN)).as("the search finds what is not encrypted").isNotEmpty();
        assertThat(filesWith(HIDDEN)).as(when).isEmpty();
        assertThat(filesWith(SECRET)).as(when).isEmpty();
        System.out.println("nothing is found " + when);
    }

    private List<String> filesWith(String text) throws Exception {
        return filesWith(text, cluster.directory());
    }

    private static List<String> filesWith(String text, Path directory) throws Exception {
        // Files may go while it reads; that is no reason to fail (-s).
        Program.Result found =
                Program.run(TIMEOUT, "grep", "-rslaF", "-e", text.strip(), directory.toString());
        return found.output().lines().toList();
    }

    private void withoutKeys(int plain, int hidden) throws Exception {
        Path file = cluster.directory().resolve("cluster.keys");
        Path away = Files.move(file, cluster.directory().resolve("keys-elsewhere"));
        cluster.start();
        check(plain, PLAIN);
        assertThat(cluster.api(1).status().path("warnings").toString())
                .contains("node 1", "node 2", "node 3", "cluster key", "4 encrypted volumes");
        LoginRefused refused =
                catchThrowableOfType(
                        LoginRefused.class,
                        () ->
                                IscsiSession.login(
                                                SessionOptions.of(
                                                                cluster.portal(1),
                                                                cluster.targetName())
                                                        .withInitiatorName(HOST))
                                        .close());
        assertThat(refused.status()).isEqualTo(LOGIN_SERVICE_UNAVAILABLE);

        try (MultipathClient host = host(hidden)) {
            CompletableFuture<byte[]> read = new CompletableFuture<>();
            Thread.ofPlatform()
                    .start(() -> {
                        try {
                            read.complete(host.read(0, PAGE / host.blockBytes()));
                        } catch (Exception e) {
                            read.completeExceptionally(e);
                        }
                    });
            Waiting.until("a node says that the volume is closed", TIMEOUT, () -> closed() > 0);
            assertThat(read).isNotDone();
            Files.move(away, file);
            assertThat(read.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(filled(HIDDEN, PAGE));
        }
        assertThat(closed()).as("one line on each node at most").isBetween(1L, 3L);
        check(hidden, HIDDEN);
        Waiting.until(
                "no warning is left",
                TIMEOUT,
                () -> cluster.api(1).status().path("warnings").isEmpty());
    }

    /** Lines of all nodes' logs that say that the volume is closed. */
    private long closed() throws Exception {
        long lines = 0;
        for (int node = 1; node <= DevCluster.NODES; node++) {
            Path log = cluster.directory().resolve("node" + node).resolve("node.log");
            lines +=
                    Arrays.stream(Files.readString(log).split("\n"))
                            .filter(line -> line.contains("volume hidden cannot be decrypted"))
                            .count();
        }
        return lines;
    }
}
