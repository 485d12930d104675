package io.ashlar.systemtests.administration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.version.FormatVersion;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.ImageDigest;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.packages.Release;
import io.ashlar.systemtests.packages.ReleasedVersion;
import io.ashlar.systemtests.released.DataSet;
import io.ashlar.systemtests.released.Records;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/**
 * Clusters that released versions have written open whole, also after crashes during their
 * migration, after a recovery, without one of their nodes, and after a split. Their backups
 * restore. {@link DataSet} supplies the data.
 */
@Tag("needs.zstd")
final class ReleasedDataIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long ENCODED_BYTES_MIN = 1 << 20;
    private static final long SCHEDULE_LOCK_SECONDS = Duration.ofHours(12).toSeconds();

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
                ReleasedDataIT::crashDuringMigration,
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

    /** The only Raft log is that of the recovery, so the state comes from the exports. */
    @Test
    @Tag("volumes")
    void anOldClusterIsRecoveredFromItsStateExports() throws Exception {
        check(
                ReleasedVersion.V0_5,
                ReleasedDataIT::recover,
                (cluster, _) -> assertScrubFindsNothing(cluster));
    }

    @Test
    @Tag("volumes")
    void anOldClusterServesWithoutANodeThatIsGone() throws Exception {
        DataSet data = DataSet.of(ReleasedVersion.V0_6);
        withCluster(
                data,
                (cluster, _) -> {
                    startAndWaitForThird(cluster);
                    assertThat(cluster.ashlar(1, "node", "remove", "3", "--yes").errors())
                            .contains("no longer waits");
                    for (String name : data.contents().path("sha256").propertyNames()) {
                        if (data.contents()
                                .at("/volumes/" + name + "/pool")
                                .asString("")
                                .equals("default")) {
                            Waiting.until(
                                    name + " is served",
                                    TIMEOUT,
                                    () ->
                                            cluster.api(1)
                                                    .volume(name)
                                                    .path("health")
                                                    .asString()
                                                    .equals("DEGRADED"));
                            assertThat(ImageDigest.of(cluster.api(1), name))
                                    .as(name)
                                    .isEqualTo(
                                            data.contents().path("sha256").path(name).asString());
                        }
                    }
                    assertThat(cluster.ashlar(1, "upgrade", "finalize", "--yes").errors())
                            .contains("not supported by node 3");
                });
    }

    @Test
    @Tag("upgrade")
    void anUnfinalizedClusterOfThePreviousReleaseIsUpgradedNodeByNode() throws Exception {
        DataSet data = DataSet.of(ReleasedVersion.V0_6);
        withCluster(
                data,
                (cluster, _) -> {
                    clusterOf(Release.program(ReleasedVersion.newest()), data).start();
                    assertRecords(cluster, data, data.version().format());
                    for (int node = 1; node <= DevCluster.NODES; node++) {
                        cluster.stopNode(node);
                        cluster.start();
                        assertRecords(cluster, data, FormatVersion.PREVIOUS.number());
                    }
                    assertContents(cluster, data);
                    assertScrubFindsNothing(cluster);
                });
    }

    /** A stored set whose release is not listed would never be tested. */
    @Test
    @Tag("volumes")
    void everyStoredDataSetBelongsToAListedRelease() throws Exception {
        assertThat(Stream.of(ReleasedVersion.values()).map(ReleasedVersion::shortCommit))
                .containsAll(DataSet.storedCommits());
    }

    /** Kills all nodes while they wait, just after the finalize, and as they open their devices. */
    private static void crashDuringMigration(DevCluster cluster, DataSet data) throws Exception {
        if (data.version().format() < FormatVersion.PREVIOUS.number()) {
            List<String> disks = diskFiles(cluster);
            startAndWaitForThird(cluster);
            assertWaits(cluster);
            cluster.killAtOnce(1, 2);
            assertThat(diskFiles(cluster)).isNotEmpty().isEqualTo(disks);
            crashAt(cluster, "is active; the node restarts");
        }
        if (data.version() == ReleasedVersion.oldest()) {
            crashAt(cluster, "was upgraded to use a payload file");
            assertThat(logs(cluster))
                    .as("the crash is in time")
                    .anyMatch(log -> !log.contains("all blocks have been moved"));
        }
        crashAt(cluster, " starts in cluster ");
    }

    private static void startAndWaitForThird(DevCluster cluster) throws Exception {
        cluster.startNode(1);
        cluster.startNode(2);
        Waiting.until(
                "the cluster waits only for node 3",
                TIMEOUT,
                () ->
                        cluster.api(1)
                                .get("/v1/upgrade")
                                .at("/waiting/message")
                                .asString("")
                                .endsWith("waits for node 3"));
    }

    private static void assertWaits(DevCluster cluster) throws Exception {
        String remedy = "upgrade and start node 3, or run 'ashlar node remove ID'";
        assertThat(cluster.ashlar(2, "status").output()).containsOnlyOnce(remedy);
        assertThat(cluster.ashlar(2, "upgrade", "status").output()).contains(remedy);
        assertThatThrownBy(() ->
                        cluster.api(1).change("POST", "/v1/host-groups", "{\"name\": \"new\"}"))
                .hasMessageContaining(remedy);
        assertThat(cluster.api(1).get("/v1/ok-to-stop?nodes=3").path("ok").asBoolean(true))
                .isFalse();
        assertThatThrownBy(() ->
                        new Socket(cluster.portal(1).getAddress(), cluster.portal(1).getPort())
                                .close())
                .isInstanceOf(ConnectException.class);
    }

    /** The name, size and time of everything in the nodes' data directories. */
    private static List<String> diskFiles(DevCluster cluster) throws Exception {
        String find = "find \"$0\"/node*/data* -printf '%p %s %T@\\n' | sort";
        return Program.run(TIMEOUT, "bash", "-c", find, cluster.directory().toString())
                .orThrow()
                .output()
                .lines()
                .toList();
    }

    /** Starts the nodes, and kills them as soon as one logs the text. */
    private static void crashAt(DevCluster cluster, String text) throws Exception {
        for (int node = 1; node <= DevCluster.NODES; node++) {
            if (Files.exists(log(cluster, node))) {
                Files.move(
                        log(cluster, node),
                        Files.createTempFile(cluster.directory(), "node" + node + "-", ".log"),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
        try (ExecutorService starter = Executors.newSingleThreadExecutor()) {
            // It fails once a node is killed.
            Future<?> start =
                    starter.submit(() -> {
                        cluster.start();
                        return null;
                    });
            while (!start.isDone() && logs(cluster).stream().noneMatch(log -> log.contains(text))) {
                Thread.sleep(5);
            }
            while (!start.isDone()) {
                cluster.killAll();
                Thread.sleep(20);
            }
        }
        cluster.killAll();
        cluster.close(); // waits until the processes are gone
        assertThat(logs(cluster)).anyMatch(log -> log.contains(text));
    }

    private static Path log(DevCluster cluster, int node) {
        return cluster.directory().resolve("node" + node + "/node.log");
    }

    private static List<String> logs(DevCluster cluster) throws IOException {
        List<String> logs = new ArrayList<>();
        for (int node = 1; node <= DevCluster.NODES; node++) {
            Path log = log(cluster, node);
            logs.add(Files.exists(log) ? Files.readString(log, StandardCharsets.ISO_8859_1) : "");
        }
        return logs;
    }

    private static void recover(DevCluster cluster, DataSet data) throws Exception {
        // The configurations in the data set name the directory in which it was made.
        startAndWaitForThird(cluster);
        cluster.close();
        cluster.startNode(3);
        cluster.close();
        for (int node = 1; node <= DevCluster.NODES; node++) {
            Program.run(
                            TIMEOUT,
                            "rm",
                            "-r",
                            cluster.directory() + "/node" + node + "/metadata/raft")
                    .orThrow();
            cluster.startNode(node);
        }
        List<String> command =
                List.of(
                        HOME.resolve("bin/ashlar").toString(),
                        "recovery",
                        "start",
                        "--yes",
                        "--config=" + cluster.directory() + "/node1/node.yaml");
        assertThat(Program.run(TIMEOUT, Map.of("ASHLAR_NO_BUILD", "1"), command).orThrow().output())
                .contains("a state export on node", "Surveyed: nodes 1, 2, 3");
        cluster.start();
        cluster.api(1).change("POST", "/v1/recovery/release", "{\"all\": true}");
        cluster.api(1).change("POST", "/v1/recovery/finish", "");
    }

    private static void check(ReleasedVersion version, Scenario scenario) throws Exception {
        check(version, (_, _) -> {}, scenario);
    }

    /**
     * @param before runs first, on the stopped cluster
     */
    private static void check(ReleasedVersion version, Scenario before, Scenario scenario)
            throws Exception {
        withCluster(
                DataSet.of(version),
                (cluster, data) -> {
                    before.run(cluster, data);
                    cluster.start();
                    assertRecords(cluster, data, FormatVersion.PREVIOUS.number());
                    assertContents(cluster, data);
                    scenario.run(cluster, data);
                    if (data.hasBackups()) {
                        restoreBackups(cluster, data);
                    }
                });
    }

    private static DevCluster clusterOf(Path program, DataSet data) {
        String first = data.contents().path("address").asString();
        int dot = first.lastIndexOf('.') + 1;
        DevCluster.Site site =
                new DevCluster.Site(
                        List.of(), first.substring(0, dot), Integer.parseInt(first.substring(dot)));
        Path directory =
                Path.of(
                        System.getProperty("ashlar.target"),
                        "released-" + data.version().shortCommit());
        return new DevCluster(program, directory, site, 0, List.of(), Map.of());
    }

    private static void withCluster(DataSet data, Scenario scenario) throws Exception {
        System.out.println("data of " + data.version().shortCommit() + " from " + data.directory());
        DevCluster cluster = clusterOf(HOME, data);
        data.unpackCluster(cluster.directory());
        try {
            scenario.run(cluster, data);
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
                            TIMEOUT,
                            HOME.resolve("bin/ashlar").toString(),
                            "backup",
                            "extract",
                            repository,
                            "nightly",
                            image.toString(),
                            "--clear",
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
