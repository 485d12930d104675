package io.ashlar.systemtests.administration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.version.FormatVersion;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.ImageDigest;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.packages.ReleasedVersion;
import io.ashlar.systemtests.released.DataSet;
import io.ashlar.systemtests.released.Records;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/**
 * Clusters that released versions have written open whole, also after all nodes died right behind
 * the first start, and after a split. Their backups restore. {@link DataSet} supplies the data.
 */
@Order(20)
@Tag("needs.zstd")
final class ReleasedDataIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Duration EXTRACT_TIMEOUT = Duration.ofMinutes(1);
    private static final long ENCODED_BYTES_MIN = 1 << 20;
    private static final long SCHEDULE_LOCK_SECONDS = Duration.ofHours(12).toSeconds();

    /** What a test does with a cluster whose records and contents have been verified. */
    private interface Scenario {
        void run(DevCluster cluster, DataSet data) throws Exception;
    }

    /** The oldest data passes through every migration. */
    @Test
    void whatTheFirstReleaseStoredIsThere() throws Exception {
        check(ReleasedVersion.oldest(), ReleasedDataIT::assertExport);
    }

    /** The newest data is what users upgrade from. */
    @Test
    void whatTheNewestReleaseStoredSurvivesTheUpgrade() throws Exception {
        check(
                ReleasedVersion.newest(),
                (cluster, data) -> {
                    assertExport(cluster, data);
                    if (data.version().format() < FormatVersion.NEWEST.number()) {
                        finalizeUpgrade(cluster, data);
                        assertContents(cluster, data);
                    }
                    assertScrubFindsNothing(cluster);
                });
    }

    @ParameterizedTest
    @EnumSource(ReleasedVersion.class)
    @Tag("volumes")
    void releasedDataSurvivesACrashAndASplit(ReleasedVersion version) throws Exception {
        check(
                version,
                (cluster, data) -> {
                    assertExport(cluster, data);
                    cluster.killAtOnce(1, 2, 3);
                    cluster.start();
                    assertContents(cluster, data);
                    finalizeUpgrade(cluster, data);
                    assertScrubFindsNothing(cluster);
                    splitPools(cluster);
                    assertContents(cluster, data);
                });
    }

    /** A stored set whose release is not listed would never be tested. */
    @Test
    @Tag("volumes")
    void everyStoredDataSetBelongsToAListedRelease() throws Exception {
        assertThat(Stream.of(ReleasedVersion.values()).map(ReleasedVersion::shortCommit))
                .containsAll(DataSet.storedCommits());
    }

    private static void check(ReleasedVersion version, Scenario scenario) throws Exception {
        DataSet data = DataSet.of(version);
        System.out.println("data of " + version.shortCommit() + " from " + data.directory());
        String first = data.contents().path("address").asString();
        int dot = first.lastIndexOf('.') + 1;
        DevCluster.Site site =
                new DevCluster.Site(
                        List.of(), first.substring(0, dot), Integer.parseInt(first.substring(dot)));
        Path directory =
                Path.of(System.getProperty("ashlar.target"), "released-" + version.shortCommit());
        data.unpackCluster(directory);
        DevCluster cluster = new DevCluster(HOME, directory, site, 0, List.of(), Map.of());
        try {
            cluster.start();
            assertRecords(cluster, data, version.format());
            assertContents(cluster, data);
            scenario.run(cluster, data);
            if (data.hasBackups()) {
                restoreBackups(cluster, data);
            }
        } catch (Exception | AssertionError failure) {
            System.out.println(cluster.logTails());
            throw failure;
        } finally {
            cluster.destroy();
        }
    }

    private static void assertRecords(DevCluster cluster, DataSet data, int format)
            throws Exception {
        assertThat(cluster.api(1).get("/v1/upgrade").at("/formats/version").asInt())
                .isEqualTo(format);
        JsonNode expected = data.contents();
        for (var found : Records.read(cluster, data.version()).properties()) {
            assertThat(found.getValue())
                    .as(found.getKey())
                    .isEqualTo(expected.path(found.getKey()));
        }
        if (data.version().isAtLeast(ReleasedVersion.V0_5)) {
            assertEncodedAndLocked(cluster.api(1));
        }
        if (data.version().isAtLeast(ReleasedVersion.V0_6)) {
            assertLockingSchedule(cluster.api(1), expected.at("/lockedRun/0").asString());
            JsonNode history = Records.history(cluster, expected.path("historyFrom").asLong());
            assertThat(history).as("history").isEqualTo(expected.path("history"));
        }
    }

    private static void assertEncodedAndLocked(NodeApi api) throws Exception {
        assertThat(api.get("/v1/pools/cold").at("/coding/code").asString()).isEqualTo("2+1");
        Waiting.until(
                "the primaries have counted the stripes",
                Duration.ofMinutes(1),
                () ->
                        api.get("/v1/capacity").findValues("liveBytes").stream()
                                        .mapToLong(JsonNode::asLong)
                                        .sum()
                                >= ENCODED_BYTES_MIN);
        assertLocked(api, "coded@locked");
    }

    private static void assertLockingSchedule(NodeApi api, String lockedSnapshot) throws Exception {
        assertThat(api.get("/v1/schedules").valueStream())
                .filteredOn(schedule -> schedule.path("name").asString().equals("weekly-locking"))
                .extracting(schedule -> schedule.path("lockSeconds").asLong())
                .containsExactly(SCHEDULE_LOCK_SECONDS);
        assertLocked(api, lockedSnapshot);
    }

    private static void assertLocked(NodeApi api, String snapshot) throws Exception {
        String path = "/v1/volumes/" + snapshot.replace("@", "/snapshots/");
        assertThat(api.get(path).hasNonNull("lockedUntil")).as(snapshot).isTrue();
        assertThatThrownBy(() -> api.change("DELETE", path, ""))
                .hasMessageContaining("\"code\":\"locked\"");
    }

    private static void finalizeUpgrade(DevCluster cluster, DataSet data) throws Exception {
        cluster.ashlar(1, "upgrade", "finalize", "--yes").orThrow();
        assertThat(cluster.api(1).get("/v1/jobs"))
                .as("the scrub that finalize starts")
                .anyMatch(job ->
                        job.path("deep").asBoolean()
                                && job.path("startedBy").asString().startsWith("cluster"));
        assertRecords(cluster, data, FormatVersion.NEWEST.number());
    }

    private static void assertScrubFindsNothing(DevCluster cluster) throws Exception {
        assertThat(cluster.scrub().findValues("damaged"))
                .isNotEmpty()
                .allMatch(count -> count.asLong() == 0);
    }

    private static void splitPools(DevCluster cluster) throws Exception {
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

    /** Extracts each volume of the newest backup, and restores all of them into the cluster. */
    private static void restoreBackups(DevCluster cluster, DataSet data) throws Exception {
        Path directory = cluster.directory().resolve("released-backups");
        data.unpackBackups(directory);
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
        JsonNode digests = data.backupDigests();
        assertThat(digests).isNotEmpty();
        for (var volume : digests.properties()) {
            String name = volume.getKey();
            Path image = directory.resolve(name + ".img");
            Program.run(
                            EXTRACT_TIMEOUT,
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

    /** Reads every volume and snapshot, through all nodes at once. */
    private static void assertContents(DevCluster cluster, DataSet data) throws Exception {
        JsonNode digests = data.contents().path("sha256");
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
    private static void assertExport(DevCluster cluster, DataSet data) throws Exception {
        JsonNode digests = data.contents().path("sha256");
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
