package io.ashlar.systemtests.released;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.packages.Packages;
import io.ashlar.systemtests.packages.Release;
import io.ashlar.systemtests.packages.ReleasedVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Makes a {@link DataSet} by running a release and using each of its features that stores
 * something. A release that adds such a feature gets a step here.
 */
final class Generator {
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final int CHUNK_BYTES = 4 * MIB;
    private static final int MISSED_WRITES = 2_500;
    private static final int MINUTE_SECONDS = 60;
    private static final long WEEK_SECONDS = Duration.ofDays(7).toSeconds();
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String HOST = "iqn.2026-11.io.ashlar:released";
    private static final String ENCRYPTED = "'encrypted': true";
    private static final String LARGE_BLOCKS = "'logicalBlockBytes': 4096";
    private static final List<String> BACKED_UP = List.of("plain", "secret");

    /** Logs, and files that belong to a running process. */
    private static final List<String> NOT_PACKED =
            List.of("node.log*", "console.log", "pid", "LOG", "LOG.old*", "tmp", "native");

    private final ReleasedVersion version;
    private final DevCluster.Site site;
    private final ModelledCluster cluster;
    private final Path backups;
    private final ObjectNode contents = JsonMapper.shared().createObjectNode();
    private long historyFromSeconds;

    private Generator(ReleasedVersion version, Path work) throws IOException, InterruptedException {
        this.version = version;
        // Addresses are part of the data. Each release has its own, so that sets can run at once.
        this.site = new DevCluster.Site(List.of(), "127.0.98.", 10 * version.ordinal() + 1);
        this.cluster = new ModelledCluster(Release.program(version), work.resolve("cluster"), site);
        this.backups = work.resolve("backups");
    }

    /** Writes the files of the data set into a directory. */
    static void generate(ReleasedVersion version, Path directory)
            throws IOException, InterruptedException {
        System.out.println(
                "generating the data of " + version.shortCommit() + " from the Git history");
        Path work = Packages.TARGET.resolve("generating-" + version.shortCommit()).normalize();
        Generator generator = new Generator(version, work);
        DevCluster processes = generator.cluster.processes();
        processes.destroy(); // an interrupted run leaves its nodes running
        Archives.remove(work);
        try (processes) {
            generator.store();
        } catch (IOException | RuntimeException | AssertionError failure) {
            System.out.println(processes.logTails());
            throw failure;
        }
        generator.pack(directory);
        Archives.remove(work);
    }

    private void store() throws IOException, InterruptedException {
        cluster.start();
        storeVolumes();
        storeSnapshotsAndClones();
        storeSettings();
        if (version.isAtLeast(ReleasedVersion.V0_4)) {
            storeDirectCloneAndProject();
        }
        if (version.isAtLeast(ReleasedVersion.V0_5)) {
            storeStripesAndLock();
        }
        if (version.isAtLeast(ReleasedVersion.V0_6)) {
            storeQuotasAndChannels();
            storeLockingSchedule();
            storeHistory();
        }

        // The restart moves what is stored so far out of journals and logs; later writes are in
        // them.
        cluster.processes().close();
        cluster.start();
        if (version.isAtLeast(ReleasedVersion.V0_4)) {
            storeFullBackup();
        }
        for (String volume : List.of("plain", "secret", "cached", "compressed")) {
            cluster.write(volume, 20 * MIB, 48 * KIB);
            cluster.write(volume, 9 * KIB, 512);
        }
        if (version.isAtLeast(ReleasedVersion.V0_4)) {
            storeIncrementalBackup();
        }
        if (version.isAtLeast(ReleasedVersion.V0_7)) {
            cluster.send("PATCH", "settings", "{'name': 'north'}");
            cluster.createVolume("lost-lun", "'anyHost': true");
            cluster.deleteVolume("lost-lun", "?now=true");
            cluster.createVolume("missed", "'anyHost': true");
        }
        record();
        if (version.isAtLeast(ReleasedVersion.V0_7)) {
            crashWithChangeRecord();
        }
    }

    /** Node 3 misses more writes than a group's log holds, and then the others die too. */
    private void crashWithChangeRecord() throws IOException, InterruptedException {
        cluster.processes().killAtOnce(3);
        cluster.writeBlocks("missed", MISSED_WRITES);
        cluster.snapshot("while-away", List.of("missed"));
        cluster.write("missed", 8 * KIB, 4 * KIB);
        cluster.processes().killAtOnce(1, 2);
    }

    private void storeVolumes() throws IOException, InterruptedException {
        cluster.send(
                "POST",
                "pools",
                "{'name': 'lz4', 'compression': 'lz4', 'replicas': 2, 'inSyncMin': 1, 'placementGroups': 8}");
        createWithData("plain");
        createWithData("plain-4k", LARGE_BLOCKS);
        createWithData("secret", ENCRYPTED);
        createWithData("secret-4k", ENCRYPTED, LARGE_BLOCKS);
        createWithData("cached", "'durability': 'replicated'");
        createWithData("compressed", "'pool': 'lz4'");
        cluster.writeCompressible("compressed", MIB, 256 * KIB);
        createWithData("trashed");
        cluster.deleteVolume("trashed", "");
    }

    /** The data is at the start, on both sides of a chunk boundary, and at the end. */
    private void createWithData(String name, String... fields)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(Arrays.asList(fields));
        all.add("'anyHost': true");
        cluster.createVolume(name, all.toArray(String[]::new));
        cluster.write(name, 0, 512 * KIB);
        cluster.write(name, CHUNK_BYTES - 12 * KIB, 24 * KIB);
        cluster.write(name, ModelledCluster.VOLUME_BYTES - 8 * KIB, 8 * KIB);
    }

    private void storeSnapshotsAndClones() throws IOException, InterruptedException {
        List<String> volumes = List.of("plain", "plain-4k", "secret");
        cluster.snapshot("first", volumes);
        for (String volume : volumes) {
            cluster.write(volume, 96 * KIB, 64 * KIB);
            cluster.write(volume, 3 * CHUNK_BYTES, 4 * KIB);
        }
        cluster.snapshot("second", List.of("plain", "cached"));
        cluster.send("PATCH", "volumes/plain/snapshots/second", "{'isProtected': true}");
        // Less than a stored block, whose other sectors are in the snapshot's layer.
        cluster.write("plain", 1536, 512);
        for (String volume : List.of("plain", "secret")) {
            cluster.cloneImage(volume + "@first", volume + "-clone", true);
            cluster.write(volume + "-clone", 16 * KIB, 8 * KIB);
        }
        cluster.write("cached", 32 * KIB, 32 * KIB);
        cluster.rollBack("cached@second", "undone");
    }

    private void storeSettings() throws IOException, InterruptedException {
        cluster.send(
                "PATCH", "volumes/plain/labels", "{'labels': {'owner': 'sales', 'stage': 'live'}}");
        cluster.send("PUT", "volumes/compressed/qos", "{'iops': 2000, 'burstSeconds': 5}");
        cluster.send(
                "PUT",
                "schedules/weekly",
                "{'volumes': ['plain-4k'], 'everySeconds': %d, 'keep': 2}".formatted(WEEK_SECONDS));
        cluster.send("POST", "host-groups", "{'name': 'hypervisors'}");
        cluster.send("POST", "hosts", "{'name': '%s'}".formatted(HOST));
        cluster.send(
                "PUT",
                "hosts/" + HOST + "/chap",
                "{'secret': 'initiator-test-secret', 'mutualSecret': 'target-test-secret'}");
        cluster.createVolume("mapped");
        cluster.send("PUT", "hosts/" + HOST + "/volumes/mapped", "{'lun': 50}");
        cluster.reserve("plain-4k", 0xA5A5_0001L);
    }

    private void storeDirectCloneAndProject() throws IOException, InterruptedException {
        createWithData("original");
        cluster.cloneImage("original", "orphan", true);
        cluster.write("original", 0, 16 * KIB);
        cluster.deleteVolume("original", "?now=true&defer=true");
        cluster.snapshot("deleted", List.of("orphan"));
        cluster.write("orphan", 8 * KIB, 16 * KIB);
        cluster.snapshot("labelled", List.of("orphan"), "'labels': {'reason': 'upgrade'}");
        cluster.deleteSnapshot("orphan@deleted");

        cluster.send("POST", "projects", "{'name': 'acme', 'quotas': {'volumes': 5}}");
        cluster.cloneImage("orphan@labelled", "acme:clone", false);
        cluster.createVolume("exclusive");
        cluster.send(
                "PUT", "hosts/" + HOST + "/volumes/exclusive", "{'lun': 51, 'exclusive': true}");
        cluster.send("PUT", "pools/lz4/settings", "{'placementGroups': 16}");
        cluster.processes().awaitHealthy();
    }

    private void storeStripesAndLock() throws IOException, InterruptedException {
        cluster.send(
                "POST",
                "pools",
                "{'name': 'cold', 'replicas': 2, 'inSyncMin': 1, 'placementGroups': 8}");
        createWithData("coded", "'pool': 'cold'");
        createWithData("coded-secret", "'pool': 'cold'", ENCRYPTED);
        cluster.snapshot("locked", List.of("coded"));
        cluster.send(
                "PUT",
                "volumes/coded/snapshots/locked/lock",
                "{'seconds': %d}".formatted(WEEK_SECONDS));
        cluster.write("coded", 2 * CHUNK_BYTES, 512 * KIB);
        cluster.send("PUT", "pools/cold/settings", "{'code': '2+1', 'coldSeconds': 2}");
        Waiting.until(
                "the three large extents are encoded",
                TIMEOUT,
                () -> encodedBytes() >= 3 * 512 * KIB);

        // These writes stay replicated, and leave dead blocks in a stripe.
        cluster.send("PUT", "pools/cold/settings", "{'coldSeconds': %d}".formatted(WEEK_SECONDS));
        cluster.write("coded", 2 * CHUNK_BYTES + 8 * KIB, 8 * KIB);
        cluster.write("coded", 2 * CHUNK_BYTES + 301 * KIB, 512);
        cluster.send("PUT", "volumes/coded/priority", "{'weight': 250}");
    }

    private long encodedBytes() throws IOException, InterruptedException {
        return cluster.api().get("/v1/capacity").findValues("liveBytes").stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }

    private void storeQuotasAndChannels() throws IOException, InterruptedException {
        cluster.send(
                "PUT",
                "projects/acme/quotas",
                "{'bytes': %d, 'volumes': 5, 'snapshotBytes': %d, 'lockSeconds': %d}"
                        .formatted(512 * MIB, 768 * MIB, WEEK_SECONDS));
        cluster.send("PATCH", "settings", "{'failover': 'standard'}");
        // An unused port of a node's own loopback address: no message is ever delivered.
        String server = site.address(1) + ":7499";
        for (String kind : List.of("discord", "heartbeat", "teams")) {
            cluster.send(
                    "PUT",
                    "channels/" + kind,
                    "{'kind': '%s', 'urlSecret': 'https://%s/hook'}".formatted(kind, server));
        }
        cluster.send(
                "PUT",
                "channels/mail",
                """
                {'urlSecret': 'smtp://%s', 'from': 'storage@example.org', 'to': ['oncall@example.org'],
                 'oauthTokenUrl': 'https://%s/oauth', 'oauthClientId': 'storage',
                 'oauthClientSecret': 'client-test-secret'}
                """
                        .formatted(server, server));
    }

    /** The schedule has the shortest period until it has run once. */
    private void storeLockingSchedule() throws IOException, InterruptedException {
        String path = "schedules/weekly-locking";
        String schedule =
                "{'volumes': ['compressed'], 'everySeconds': %d, 'keep': 2, 'lockSeconds': 43200}";
        cluster.send("PUT", path, schedule.formatted(MINUTE_SECONDS));
        Waiting.until("the schedule has locked a snapshot", TIMEOUT, () -> !lockedRuns().isEmpty());
        cluster.send("PUT", path, schedule.formatted(WEEK_SECONDS));
        String snapshot = lockedRuns().get(0).asString();
        cluster.noteSnapshot(snapshot);
        contents.putArray("lockedRun").add(snapshot);
    }

    private JsonNode lockedRuns() throws IOException, InterruptedException {
        return Records.snapshots(
                cluster.api(),
                each ->
                        each.path("volume").asString().equals("compressed")
                                && each.hasNonNull("lockedUntil"));
    }

    /** Reads until every node has a point in every series, which takes two full minutes at most. */
    private void storeHistory() throws IOException, InterruptedException {
        try (MultipathClient host = cluster.attach("coded")) {
            Waiting.until(
                    "every series has a point",
                    TIMEOUT,
                    () -> {
                        host.read(0, 8);
                        long minute = Instant.now().getEpochSecond() / MINUTE_SECONDS;
                        historyFromSeconds = (minute - Records.HISTORY_MINUTES) * MINUTE_SECONDS;
                        Thread.sleep(Duration.ofSeconds(1));
                        return Records.history(cluster.processes(), historyFromSeconds)
                                .valueStream()
                                .flatMap(JsonNode::valueStream)
                                .noneMatch(JsonNode::isEmpty);
                    });
        }
    }

    private void storeFullBackup() throws IOException, InterruptedException {
        String repository = Files.createDirectories(backups.resolve("repository")).toString();
        String key = backups.resolve("test.key").toString();
        ashlar("backup", "repository", "add", "local", repository, "--key-file", key);
        String volumes = String.join(",", BACKED_UP);
        ashlar(
                "backup",
                "policy",
                "set",
                "nightly",
                volumes,
                "--repository=local",
                "--at=03:00",
                "--wait");
    }

    /** The cluster then forgets the repository, whose path will not exist when the set is used. */
    private void storeIncrementalBackup() throws IOException, InterruptedException {
        ashlar("backup", "run", "nightly", "--wait");
        cluster.send("DELETE", "backup-policies/nightly", "");
        cluster.send("DELETE", "backup-repositories/local", "");
    }

    private void ashlar(String... arguments) throws IOException, InterruptedException {
        cluster.processes().ashlar(1, arguments).orThrow();
    }

    private void record() throws IOException, InterruptedException {
        contents.put("address", site.address(1));
        contents.setAll(Records.read(cluster.processes(), version));
        if (version.isAtLeast(ReleasedVersion.V0_6)) {
            // A node that samples in the first half of a minute replaces the point of the minute
            // before.
            long endSeconds = historyFromSeconds + (long) Records.HISTORY_MINUTES * MINUTE_SECONDS;
            Waiting.until(
                    "the recorded points are final",
                    TIMEOUT,
                    () -> Instant.now().getEpochSecond() > endSeconds + MINUTE_SECONDS / 2);
            contents.put("historyFrom", historyFromSeconds);
            contents.set("history", Records.history(cluster.processes(), historyFromSeconds));
        }
    }

    private void pack(Path directory) throws IOException, InterruptedException {
        var writer = JsonMapper.shared().writerWithDefaultPrettyPrinter();
        SortedMap<String, String> digests = cluster.digests();
        digests.forEach(contents.putObject("sha256")::put);
        writer.writeValue(directory.resolve(DataSet.CONTENTS), contents);
        Archives.pack(
                cluster.processes().directory(), directory.resolve(DataSet.CLUSTER), NOT_PACKED);
        if (version.isAtLeast(ReleasedVersion.V0_4)) {
            digests.keySet().retainAll(BACKED_UP);
            writer.writeValue(directory.resolve(DataSet.BACKUP_DIGESTS), digests);
            Archives.pack(backups, directory.resolve(DataSet.BACKUPS), List.of());
        }
    }
}
