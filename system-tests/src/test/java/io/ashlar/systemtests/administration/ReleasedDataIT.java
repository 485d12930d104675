package io.ashlar.systemtests.administration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.FormatVersion;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.ImageDigest;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Clusters that released versions have written open whole, also after all nodes died right behind
 * the first start, and after a split. Their backups restore. The data lies beside the repository;
 * without it there is nothing to test.
 */
@Order(20)
@Tag("needs.zstd")
final class ReleasedDataIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path RELEASED = HOME.resolve("../shared/released").normalize();
    private static final Duration UNPACK_TIMEOUT = Duration.ofMinutes(1);
    private static final long ENCODED_BYTES_MIN = 1 << 20;
    private static final List<String> FIELDS =
            List.of("bytes", "logicalBlockBytes", "pool", "durability", "labels", "identity");

    /** What a test does with a cluster whose records and contents have been verified. */
    private interface Scenario {
        void run(DevCluster cluster, JsonNode digests) throws Exception;
    }

    /** The oldest data passes through every migration. */
    @Test
    void whatTheFirstReleaseStoredIsThere() throws Exception {
        assumeReleasedData();
        check(RELEASED.resolve("add8f14"), ReleasedDataIT::assertExport);
    }

    /** The newest data is what users upgrade from. It has stripes and a locked snapshot. */
    @Test
    void encodedDataAndALockSurviveTheUpgrade() throws Exception {
        assumeReleasedData();
        check(
                RELEASED.resolve("d2d2ae4"),
                (cluster, digests) -> {
                    assertExport(cluster, digests);
                    assertEncodedAndLocked(cluster, 3);
                    cluster.ashlar(1, "upgrade", "finalize", "--yes").orThrow();
                    assertEncodedAndLocked(cluster, FormatVersion.NEWEST.number());
                    assertThat(cluster.scrub().findValues("damaged"))
                            .isNotEmpty()
                            .allMatch(count -> count.asLong() == 0);
                    assertContents(cluster, digests);
                });
    }

    private static void assertEncodedAndLocked(DevCluster cluster, int format) throws Exception {
        NodeApi api = cluster.api(1);
        assertThat(api.get("/v1/upgrade").at("/formats/version").asInt()).isEqualTo(format);
        assertThat(api.get("/v1/pools/cold").at("/coding/code").asString()).isEqualTo("2+1");
        Waiting.until(
                "the primaries have counted the stripes",
                Duration.ofMinutes(1),
                () ->
                        api.get("/v1/capacity").findValues("liveBytes").stream()
                                        .mapToLong(JsonNode::asLong)
                                        .sum()
                                >= ENCODED_BYTES_MIN);
        String snapshot = "/v1/volumes/coded/snapshots/locked";
        assertThat(api.get(snapshot).hasNonNull("lockedUntil")).isTrue();
        assertThatThrownBy(() -> api.change("DELETE", snapshot, ""))
                .hasMessageContaining("\"code\":\"locked\"");
    }

    @Test
    @Tag("volumes")
    void releasedDataSurvivesACrashAndASplit() throws Exception {
        assumeReleasedData();
        List<Path> versions;
        try (Stream<Path> all = Files.list(RELEASED)) {
            versions =
                    all.filter(path -> Files.exists(path.resolve("contents.json")))
                            .sorted()
                            .toList();
        }
        assertThat(versions).isNotEmpty();
        for (Path version : versions) {
            check(
                    version,
                    (cluster, digests) -> {
                        assertExport(cluster, digests);
                        crashAndSplit(cluster, digests);
                    });
        }
    }

    private static void assumeReleasedData() {
        Assumptions.assumeTrue(Files.isDirectory(RELEASED), "there is no " + RELEASED);
    }

    private static void check(Path version, Scenario scenario) throws Exception {
        System.out.println("data of " + version.getFileName());
        JsonNode expected = json(version.resolve("contents.json"));
        String first = expected.path("address").asString();
        int dot = first.lastIndexOf('.') + 1;
        DevCluster.Site site =
                new DevCluster.Site(
                        List.of(), first.substring(0, dot), Integer.parseInt(first.substring(dot)));
        Path directory =
                Path.of(System.getProperty("ashlar.target"), "released-" + version.getFileName());
        unpack(version.resolve("cluster.tar.zst"), directory);
        DevCluster cluster = new DevCluster(HOME, directory, site, 0, List.of(), Map.of());
        try {
            cluster.start();
            assertRecords(cluster, expected);
            assertContents(cluster, expected.path("sha256"));
            scenario.run(cluster, expected.path("sha256"));
            if (Files.exists(version.resolve("backups.json"))) {
                restoreBackups(cluster, version);
            }
        } catch (Exception | AssertionError failure) {
            System.out.println(cluster.logTails());
            throw failure;
        } finally {
            cluster.destroy();
        }
    }

    private static JsonNode json(Path file) {
        return JsonMapper.builder().build().readTree(file.toFile());
    }

    private static void unpack(Path archive, Path directory) throws Exception {
        // An interrupted run leaves files that would mix with the archive's.
        Program.run(UNPACK_TIMEOUT, "rm", "-rf", directory.toString()).orThrow();
        Files.createDirectories(directory);
        String script = "zstd -q -d --long=27 -c \"$0\" | tar -C \"$1\" -xf -";
        Program.run(UNPACK_TIMEOUT, "sh", "-c", script, archive.toString(), directory.toString())
                .orThrow();
    }

    /** Extracts each volume of the newest backup, and restores all of them into the cluster. */
    private static void restoreBackups(DevCluster cluster, Path version) throws Exception {
        Path directory = cluster.directory().resolve("released-backups");
        unpack(version.resolve("backups.tar.zst"), directory);
        String repository = directory.resolve("repository").toString();
        String key = directory.resolve("test.key").toString();
        cluster.ashlar(1, "backup", "repository", "add", "released", repository, "--key-file", key)
                .orThrow();
        cluster.ashlar(
                        1,
                        "backup",
                        "restore",
                        "released",
                        "nightly",
                        "--suffix",
                        ".restored",
                        "--wait")
                .orThrow();
        JsonNode digests = json(version.resolve("backups.json"));
        assertThat(digests).isNotEmpty();
        for (var volume : digests.properties()) {
            String name = volume.getKey();
            Path image = directory.resolve(name + ".img");
            Program.run(
                            UNPACK_TIMEOUT,
                            HOME.resolve("bin/ashlar").toString(),
                            "backup",
                            "extract",
                            repository,
                            "nightly",
                            image.toString(),
                            "--volume",
                            name,
                            "--key-file",
                            key)
                    .orThrow();
            assertThat(sha256(image))
                    .as("the extract of " + name)
                    .isEqualTo(volume.getValue().asString());
            assertThat(ImageDigest.of(cluster.api(2), name + ".restored"))
                    .as("the restore of " + name)
                    .isEqualTo(volume.getValue().asString());
        }
    }

    private static void crashAndSplit(DevCluster cluster, JsonNode digests) throws Exception {
        cluster.killAtOnce(1, 2, 3);
        cluster.start();
        assertContents(cluster, digests);
        splitPools(cluster);
        assertContents(cluster, digests);
    }

    private static void splitPools(DevCluster cluster) throws Exception {
        cluster.ashlar(1, "upgrade", "finalize", "--yes").orThrow();
        for (JsonNode pool : cluster.api(1).get("/v1/pools")) {
            cluster.api(1)
                    .change(
                            "PUT",
                            "/v1/pools/" + pool.path("name").asString() + "/settings",
                            "{\"placementGroups\": "
                                    + 2 * pool.path("placementGroups").asInt()
                                    + "}");
        }
        cluster.awaitHealthy();
    }

    private static void assertRecords(DevCluster cluster, JsonNode expected) throws Exception {
        for (var volume : expected.path("volumes").properties()) {
            JsonNode found = cluster.api(1).volume(volume.getKey());
            for (String field : FIELDS) {
                assertThat(found.path(field))
                        .as("%s of %s", field, volume.getKey())
                        .isEqualTo(volume.getValue().path(field));
            }
        }
        assertThat(names(cluster.api(2).get("/v1/trash"))).isEqualTo(words(expected, "trash"));
        assertThat(names(cluster.api(3).get("/v1/host-groups")))
                .isEqualTo(words(expected, "groups"));
    }

    private static TreeSet<String> names(JsonNode list) {
        TreeSet<String> names = new TreeSet<>();
        list.forEach(each -> names.add(each.path("name").asString()));
        return names;
    }

    private static TreeSet<String> words(JsonNode expected, String field) {
        TreeSet<String> words = new TreeSet<>();
        expected.path(field).forEach(each -> words.add(each.asString()));
        return words;
    }

    /** Reads every volume and snapshot, through all nodes at once. */
    private static void assertContents(DevCluster cluster, JsonNode digests) throws Exception {
        Map<String, Future<String>> found = new TreeMap<>();
        try (ExecutorService readers = Executors.newFixedThreadPool(DevCluster.NODES)) {
            for (String name : digests.propertyNames()) {
                int node = found.size() % DevCluster.NODES + 1;
                found.put(name, readers.submit(() -> ImageDigest.of(cluster.api(node), name)));
            }
        }
        assertThat(found).isNotEmpty();
        for (var each : found.entrySet()) {
            assertThat(each.getValue().get())
                    .as(each.getKey())
                    .isEqualTo(digests.path(each.getKey()).asString());
        }
    }

    /** The CLI starts a JVM for each image, so it exports only one. */
    private static void assertExport(DevCluster cluster, JsonNode digests) throws Exception {
        String name = digests.propertyNames().iterator().next();
        Path image = cluster.directory().resolve(name + ".img");
        cluster.ashlar(1, "volume", "export", "--clear", name, image.toString()).orThrow();
        assertThat(sha256(image)).as(name).isEqualTo(digests.path(name).asString());
    }

    private static String sha256(Path file) throws Exception {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        try (InputStream in = Files.newInputStream(file)) {
            byte[] piece = new byte[1 << 20];
            for (int count = in.read(piece); count > 0; count = in.read(piece)) {
                digest.update(piece, 0, count);
            }
        } catch (IOException e) {
            throw new AssertionError(file + " cannot be read", e);
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
