package io.ashlar.systemtests.administration;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.FailingDisk;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Every verb of the {@code ashlar} command on a real cluster. Whoever adds a verb adds it here: the
 * test fails for those that the completion script knows and nobody ran.
 */
@Tag("interfaces")
@Tag("needs.gcc")
@Tag("needs.libc6-dev")
final class EveryVerbIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path TARGET = Path.of(System.getProperty("ashlar.target"));
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String HOST = "iqn.1993-08.org.debian:01:abc";
    private static final int ADDED = 4;
    private static final byte[] PAGE = "Ashlar! ".repeat(512).getBytes(StandardCharsets.US_ASCII);

    @Test
    void everyVerbDoesItsWorkAndPrintsWhatTheContractSays() throws Exception {
        // Protects operators and their scripts: what is documented is there, and works.
        FailingDisk disk = new FailingDisk(HOME, TARGET, "io-errors-of-verbs");
        DevCluster cluster =
                new DevCluster(
                        HOME,
                        TARGET.resolve("verbs"),
                        Integer.getInteger("ashlar.portOffset", 0) + 300,
                        List.of("--devices", "2", "--device-size", "768MiB", "--heap", "512m"),
                        disk.environment());
        cluster.destroy();
        try (cluster) {
            cluster.start();
            try {
                Verbs verbs = new Verbs(cluster);
                volumes(verbs);
                copies(cluster, verbs);
                backups(cluster, verbs);
                mirrors(verbs);
                hosts(cluster, verbs);
                questionsAndRepeats(cluster, verbs);
                theCluster(cluster, verbs);
                upgrade(verbs);
                nodes(cluster, verbs);
                aDevice(cluster, verbs, disk);
                locks(verbs);
                cluster.dev("stop");
                verbs.note("dev stop");
                assertThat(verbs.left()).as("verbs that nobody ran; run them here").isEmpty();
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
        }
        cluster.destroy();
    }

    private static void projects(Verbs verbs) throws Exception {
        verbs.run("project create", "acme", "--capacity", "1GiB");
        verbs.run("project set", "acme", "--volumes", "2");
        verbs.run("project add-host", "acme", HOST);
        assertThat(verbs.run("project show", "acme").at("/used/hosts").asInt()).isEqualTo(1);
        assertThat(verbs.run("project list")).hasSize(1);
        verbs.run("project remove-host", "acme", HOST);
        verbs.run("project delete", "acme");
    }

    private static void backups(DevCluster cluster, Verbs verbs) throws Exception {
        String repository =
                Files.createDirectory(cluster.directory().resolve("backups")).toString();
        String key = cluster.directory().resolve("backups.key").toString();
        verbs.run("backup repository add", "nas", repository, "--key-file", key);
        assertThat(verbs.run("backup repository list")).hasSize(1);
        assertThat(verbs.run("backup repository check", "nas")).hasSize(DevCluster.NODES);
        verbs.run("volume create", "kept", "--size", "1MiB");
        verbs.run("backup policy set", "daily", "kept", "--repository", "nas", "--wait");
        verbs.run("backup run", "daily", "--wait");
        verbs.run("backup verify", "daily", "--wait");
        assertThat(verbs.run("backup status", "daily").path("verified").isString()).isTrue();
        verbs.run("backup policy delete", "daily", "--yes");
        assertThat(verbs.run("backup list", "nas")).hasSize(2);
        verbs.run("backup restore", "nas", "daily", "--as", "again", "--wait");
        verbs.run("backup prune", "nas");
        verbs.run(
                "backup delete",
                "nas",
                verbs.run("backup list", "nas").path(0).path("id").asString(),
                "--yes");
        assertThat(verbs.run("backup list", "nas")).hasSize(1);
        verbs.run("backup repository delete", "nas");
        Waiting.until(
                "the policy's snapshot is deleted",
                TIMEOUT,
                () -> verbs.run("snapshot list", "kept").isEmpty());
        verbs.run("volume delete", "kept", "--now", "--yes");
        verbs.run("volume delete", "again", "--now", "--yes");
        // BackupIT and FillingVolumeIT run these, with their servers.
        verbs.note("backup extract");
        verbs.note("volume live-import");
    }

    private static void mirrors(Verbs verbs) throws Exception {
        verbs.run("mirror peer invite", "south");
        assertThat(verbs.run("mirror peer list")).hasSize(1);
        verbs.run("mirror peer delete", "south");
        assertThat(verbs.run("mirror status")).isEmpty();
        // MirrorIT runs these, with a second cluster.
        List.of(
                        "peer add",
                        "peer set",
                        "accept",
                        "set",
                        "sync",
                        "pause",
                        "resume",
                        "failover",
                        "promote",
                        "resync",
                        "rehearse",
                        "verify",
                        "delete")
                .forEach(verb -> verbs.note("mirror " + verb));
    }

    private static void upgrade(Verbs verbs) throws Exception {
        assertThat(verbs.run("upgrade status").path("phase").asString()).isEqualTo("CURRENT");
        int active = verbs.run("upgrade finalize").path("active").asInt();
        List<String> supported = List.of(HOME + "/bin/ashlar", "upgrade", "supported");
        assertThat(
                        Program.run(
                                        Duration.ofMinutes(1),
                                        Map.of("ASHLAR_NO_BUILD", "1"),
                                        supported)
                                .orThrow()
                                .output())
                .endsWith(" " + active + "\n");
        verbs.note("upgrade supported");
    }

    private static void volumes(Verbs verbs) throws Exception {
        verbs.run("pool create", "small", "--replicas", "2", "--groups", "8");
        verbs.run("pool list");
        verbs.run("pool set", "small", "--compression", "lz4");
        assertThat(verbs.run("pool show", "small").path("compression").asString()).isEqualTo("lz4");
        verbs.run("volume create", "one", "--size", "64MiB", "--pool", "small", "--any-host");
        verbs.run("volume resize", "one", "--size", "128MiB");
        verbs.run("volume resize", "one", "--size", "64MiB", "--shrink", "--yes");
        verbs.run("volume qos", "one", "--iops", "1000", "--bandwidth", "100MiB");
        verbs.run("volume qos", "one", "--none");
        verbs.run("volume priority", "one", "--weight", "300", "--reserved-iops", "500");
        verbs.run("pool latency", "small", "2.5ms");
        verbs.run("pool qos", "small", "--bandwidth", "1GiB", "--burst", "10s");
        assertThat(verbs.run("top", "--once").path("volumes")).isNotEmpty();
        verbs.run("volume rename", "one", "two");
        verbs.run("volume label", "two", "tier=gold", "app=shop");
        assertThat(verbs.run("volume list", "--label", "tier=gold")).hasSize(1);
        assertThat(verbs.run("volume list", "--label", "tier=tin")).isEmpty();
        JsonNode volume = verbs.run("volume show", "two");
        int other = volume.path("owner").asInt() == 1 ? 2 : 1;
        verbs.run("volume move", "two", Integer.toString(other));
        assertThat(verbs.run("volume fence-proof", "two").path("ownerChanges")).isNotEmpty();
        verbs.run("volume clear-reservations", "two");
        verbs.run("volume clear-protection", "two");

        verbs.run("snapshot create", "two", "monday");
        assertThat(verbs.run("snapshot list", "two")).hasSize(1);
        verbs.run("snapshot protect", "two@monday");
        verbs.run("snapshot unprotect", "two@monday", "--yes");
        verbs.run("snapshot label", "two@monday", "kind=weekly");
        verbs.run("snapshot rename", "two@monday", "good");
        verbs.run("volume clone", "two@good", "copy");
        assertThat(verbs.run("snapshot show", "two@good").path("clones")).hasSize(1);
        verbs.run("volume flatten", "copy");
        verbs.run("snapshot rollback", "two@good", "--keep", "bad", "--yes");
        JsonNode rewound = verbs.run("volume rewind", "two", "--by", "0s", "--yes");
        assertThat(rewound.path("snapshot").asString()).isEqualTo("good");
        verbs.run("snapshot delete", "two@bad", "--yes");
        verbs.run("volume delete", "copy", "--now", "--yes");
        verbs.run("volume move-pool", "two", "default");
        Waiting.until(
                "volume two lies in the other pool",
                Duration.ofMinutes(1),
                () -> verbs.run("volume show", "two").path("pool").asString().equals("default"));
        verbs.run("snapshot delete", "two@good", "--yes");

        verbs.run("volume delete", "two", "--yes");
        assertThat(verbs.run("volume trash")).hasSize(1);
        JsonNode restored = verbs.run("volume restore", "two", "--as", "three");
        assertThat(restored.path("anyHostLun")).isEqualTo(volume.path("anyHostLun"));
        assertThat(restored.path("identity")).isEqualTo(volume.path("identity"));
        verbs.run("volume create", "quick", "--size", "64MiB", "--durability", "replicated");
        verbs.run("volume set", "quick", "--durability", "sync");
        assertThat(verbs.run("volume show", "quick").path("durability").isNull()).isTrue();
        verbs.run("volume delete", "quick", "--now", "--yes");
        verbs.run("volume delete", "three", "--dry-run");
        verbs.run("volume show", "three");
        verbs.run("volume delete", "three", "--yes");
        verbs.run("volume purge", "three", "--yes");
        assertThat(verbs.run("volume trash")).isEmpty();
    }

    private static void copies(DevCluster cluster, Verbs verbs) throws Exception {
        Path raw = Files.write(cluster.directory().resolve("page.img"), PAGE);
        Path stream = cluster.directory().resolve("page.ash");
        verbs.run("volume import", raw.toString(), "page", "--size", "64MiB", "--pool", "small");
        verbs.run("snapshot create", "page", "first");
        JsonNode extents = verbs.run("snapshot diff", "page", "--to", "first").path("extents");
        assertThat(extents).hasSize(1);
        verbs.run("volume export", "page@first", stream.toString(), "--format", "stream");
        verbs.run(
                "volume import", stream.toString(), "page-copy", "--encrypted", "--pool", "small");
        assertThat(verbs.run("volume show", "page-copy").path("encrypted").asBoolean()).isTrue();
        assertThat(verbs.run("snapshot show", "page-copy@first").path("id"))
                .isEqualTo(verbs.run("snapshot show", "page@first").path("id"));
        for (String volume : new String[] {"page", "page-copy"}) {
            Path back = cluster.directory().resolve(volume + ".back");
            verbs.run("volume export", volume + "@first", back.toString(), "--clear");
            try (InputStream in = Files.newInputStream(back)) {
                assertThat(in.readNBytes(PAGE.length)).isEqualTo(PAGE);
            }
            verbs.run("snapshot delete", volume + "@first", "--yes");
            verbs.run("volume delete", volume, "--now", "--yes");
        }
        verbs.run("pool delete", "small", "--dry-run");
        verbs.run("pool delete", "small", "--yes");
        assertThat(verbs.run("pool list")).hasSize(1);
    }

    private static void hosts(DevCluster cluster, Verbs verbs) throws Exception {
        verbs.run("volume create", "data", "--size", "64MiB");
        verbs.run("host create", HOST);
        Path secret = Files.writeString(cluster.directory().resolve("secret"), "correct-horse-1");
        verbs.run("host chap", HOST, "--secret-file", secret.toString());
        keys(cluster, verbs);
        assertThat(verbs.run("host dhchap", HOST, "--generate").path("key").asString())
                .startsWith("DHHC-1:01:");
        assertThat(verbs.run("host tls", HOST, "--generate").path("tls").asBoolean()).isTrue();
        verbs.run("host dhchap", HOST, "--none");
        verbs.run("host tls", HOST, "--none");
        verbs.run("host chap", HOST, "--none");
        verbs.run("host nqn", HOST, "nqn.2014-08.org.example:host");
        verbs.run("volume map", "data", HOST, "--lun", "5");
        verbs.run("host list");
        assertThat(verbs.run("host paths").path("silent")).isEmpty();
        assertThat(verbs.run("host show", HOST).path("mappings")).hasSize(1);
        verbs.run("volume unmap", "data", HOST);
        verbs.run("host-group create", "esx");
        verbs.run("host-group add", "esx", HOST);
        verbs.run("volume map", "data", "--group", "esx");
        verbs.run("host-group list");
        verbs.run("host-group show", "esx");
        verbs.run("volume unmap", "data", "--group", "esx");
        verbs.run("volume map", "data", "--any-host", "--lun", "9");
        assertThat(verbs.run("volume show", "data").path("anyHostLun").asInt()).isEqualTo(9);
        verbs.run("volume unmap", "data", "--any-host");
        verbs.run("host-group remove", "esx", HOST);
        verbs.run("host-group delete", "esx");
        verbs.run("host set", HOST, "--site", "");
        verbs.run("host fence", HOST);
        verbs.run("host unfence", HOST);
        projects(verbs);
        verbs.run("host delete", HOST);
    }

    private static void keys(DevCluster cluster, Verbs verbs) throws Exception {
        Path file = cluster.directory().resolve("cluster.keys");
        Program.run(
                        Duration.ofMinutes(1),
                        Map.of("ASHLAR_NO_BUILD", "1"),
                        List.of(HOME + "/bin/ashlar", "key", "create", file.toString()))
                .orThrow();
        verbs.note("key create");
        keyFromCron(file.resolveSibling("cron"));
        assertThat(verbs.run("key rotate").path("hosts").asInt()).isEqualTo(1);
        assertThat(verbs.run("key list").path(1).path("nodes")).hasSize(DevCluster.NODES);
    }

    /** Without HOME and any language, in a directory and with a file of letters beyond ASCII. */
    private static void keyFromCron(Path directory) throws Exception {
        String line =
                "n=$(printf 'schl\\303\\274ssel'); mkdir -p \"$2/$n\"; cd \"$2/$n\"; \"$1\" key create"
                        + " \"$n.keys\" && test -s \"$n.keys\"";
        Program.run(
                        Duration.ofMinutes(1),
                        "env",
                        "-i",
                        "PATH=" + System.getenv("PATH"),
                        "JAVA_HOME=" + System.getProperty("java.home"),
                        "ASHLAR_NO_BUILD=1",
                        "sh",
                        "-c",
                        line,
                        "sh",
                        HOME + "/bin/ashlar",
                        directory.toString())
                .orThrow();
    }

    /** On a terminal what deletes asks; and a request that is repeated at another node is one. */
    private static void questionsAndRepeats(DevCluster cluster, Verbs verbs) throws Exception {
        String delete = HOME + "/bin/ashlar volume delete data --now --api " + cluster.apiUrl(1);
        assertThat(onTerminal(delete, "n").output()).contains("Continue?", "not done");
        verbs.run("volume show", "data");
        assertThat(onTerminal(delete, "y").output()).contains("volume data deleted");
        assertThat(cluster.ashlar(1, "volume", "show", "data").exitCode()).isEqualTo(1);

        String body = "{\"name\": \"once\", \"size\": \"64MiB\"}";
        try (HttpClient client = HttpClient.newHttpClient()) {
            String first = null;
            for (int node = 1; node <= DevCluster.NODES; node++) {
                HttpResponse<String> answer =
                        client.send(
                                HttpRequest.newBuilder(
                                                URI.create(cluster.apiUrl(node) + "/v1/volumes"))
                                        .header("Idempotency-Key", "every-verb-1")
                                        .POST(HttpRequest.BodyPublishers.ofString(body))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString());
                assertThat(answer.statusCode()).as(answer.body()).isEqualTo(201);
                first = first == null ? answer.body() : first;
                assertThat(answer.body()).isEqualTo(first);
            }
        }
    }

    private static Program.Result onTerminal(String command, String answer) throws Exception {
        return Program.run(
                Duration.ofMinutes(1),
                Map.of("ASHLAR_NO_BUILD", "1"),
                List.of(
                        "sh",
                        "-c",
                        "echo " + answer + " | script -qec '" + command + "' /dev/null"));
    }

    private static void theCluster(DevCluster cluster, Verbs verbs) throws Exception {
        verbs.run("status");
        verbs.run("api", "GET", "/v1/openapi.json");
        verbs.run("capacity");
        assertThat(verbs.run("capacity", "--lose", "2").path("loss").path("problems")).isNotEmpty();
        assertThat(verbs.run("audit").toString())
                .contains("/v1/volumes", System.getProperty("user.name"))
                .doesNotContain("correct-horse-1");
        assertThat(verbs.run("events").isArray()).isTrue();
        verbs.run("cluster show");
        verbs.run("cluster set", "--trash", "1d", "--yes");
        verbs.run("snapshot schedule set", "often", "once", "--every", "1min", "--keep", "1");
        verbs.run("scrub start", "once");
        verbs.run("scrub status");
        verbs.run("rebalance");
        verbs.run("job list");
        // A drain without a place for what is there stays open.
        verbs.run("node drain", "3");
        String job = "";
        for (JsonNode each : verbs.run("job list")) {
            job = each.path("kind").asString().equals("DRAIN") ? each.path("id").toString() : job;
        }
        verbs.run("job show", job);
        verbs.run("job pause", job);
        verbs.run("job resume", job);
        verbs.run("job cancel", job);
        Program.run(TIMEOUT, HOME.resolve("bin/ashlar").toString(), "help", "volume", "create")
                .orThrow();
        verbs.note("help");
    }

    private static void nodes(DevCluster cluster, Verbs verbs) throws Exception {
        Waiting.until(
                "node 3 can be stopped",
                TIMEOUT,
                () -> cluster.api(1).get("/v1/ok-to-stop?nodes=3").path("ok").asBoolean());
        verbs.run("node ok-to-stop", "3");
        verbs.run("node maintenance begin", "3", "--for", "10min");
        assertThat(cluster.api(1).node(3).path("primaries").asInt()).isZero();
        verbs.run("node maintenance end", "3");
        verbs.run("node cordon", "3");
        verbs.run("node uncordon", "3");
        verbs.run("node set", "3", "--weight", "auto");
        verbs.run("node list");
        cluster.dev("add-node");
        verbs.note("dev add-node");
        String added = Integer.toString(ADDED);
        Waiting.until(
                "the new node is up",
                TIMEOUT,
                () -> cluster.api(1).node(ADDED).path("up").asBoolean());
        verbs.run("node show", added);
        verbs.run("node replace", "3", added);
        verbs.run("node uncordon", "3");
        cluster.dev("kill-node", added);
        verbs.note("dev kill-node");
        Waiting.until(
                "it is missed", TIMEOUT, () -> !cluster.api(1).node(ADDED).path("up").asBoolean());
        verbs.run("node rebuild", added);
        Waiting.until(
                "its copies are made anew elsewhere",
                TIMEOUT,
                () -> {
                    JsonNode node = cluster.api(1).node(ADDED);
                    return node.path("replicas").asInt()
                                    + node.path("planned").asInt()
                                    + node.path("volumes").asInt()
                            == 0;
                });
        verbs.run("node remove", added);
        cluster.dev("wipe-node", added);
        verbs.note("dev wipe-node");
        for (String verb : List.of("pause-node", "resume-node", "stop-node", "start-node")) {
            cluster.dev(verb, "3");
            verbs.note("dev " + verb);
        }
        assertThat(verbs.run("snapshot schedule list")).hasSize(1);
        Waiting.until(
                "a snapshot is taken by itself",
                TIMEOUT,
                () -> !cluster.api(1).get("/v1/snapshots?volume=once").isEmpty());
        verbs.run("snapshot schedule delete", "often", "--yes");
        cluster.dev("status");
        verbs.note("dev status");
        cluster.awaitHealthy();
        cluster.dev("load", "--seconds", "1");
        cluster.dev("load", "--seconds", "1", "--protocol", "nvme");
        verbs.note("dev load");
    }

    private static void aDevice(DevCluster cluster, Verbs verbs, FailingDisk disk)
            throws Exception {
        JsonNode device = cluster.device(2, 0);
        int lun = cluster.volume("writes", "128MiB", "--block-size", "4096");
        try (MultipathClient host =
                cluster.host("writes", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            assertThat(host.blockBytes()).isEqualTo(PAGE.length);
            host.write(7, PAGE);
            assertThat(host.read(7, 1)).isEqualTo(PAGE);
            disk.fail(device.path("directory").asString());
            int chunkBlocks = (4 << 20) / host.blockBytes();
            for (int chunk = 0; chunk < 32; chunk++) { // some of them lie on that device
                host.write((long) chunk * chunkBlocks, PAGE);
            }
            Waiting.until(
                    "the device is taken out",
                    TIMEOUT,
                    () -> !cluster.device(2, 0).path("failure").asString("").isEmpty());
        }
        disk.repair();
        verbs.run("device replace", "2", device.path("id").asString());
        cluster.awaitHealthy();
        String other = cluster.device(2, 1).path("id").asString();
        verbs.run("device set", "2", other, "--class", "auto");
        verbs.run("device drain", "2", other);
        verbs.run("device uncordon", "2", other);
    }

    private static void locks(Verbs verbs) throws Exception {
        verbs.run("volume create", "vault", "--size", "1MiB");
        verbs.run("snapshot create", "vault", "kept");
        verbs.run("snapshot lock", "vault@kept", "--for", "1d");
        verbs.run("lock set", "--delay", "1d");
        assertThat(verbs.run("lock show").path("lockedSnapshots").asInt()).isOne();
        verbs.run("lock cancel", "--all");
        assertThat(verbs.run("lock release", "vault").path("missingVotes").asInt()).isPositive();
        // NotificationIT runs these, with a mail server.
        List.of("notify set", "notify test", "notify list", "notify delete").forEach(verbs::note);
        // SingleSignOnIT runs these, with a provider.
        List.of("sso set", "sso show", "sso delete").forEach(verbs::note);
    }
}
