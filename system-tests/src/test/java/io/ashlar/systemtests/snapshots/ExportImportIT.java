package io.ashlar.systemtests.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Copies of volumes in files and on another cluster are what the volumes were, or are refused. */
@ExtendWith(WithCluster.class)
@Tag("volumes")
@Tag("needs.qemu-block-extra")
@Tag("needs.qemu-utils")
final class ExportImportIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path TARGET = Path.of(System.getProperty("ashlar.target"));
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int MIB = 1 << 20;
    private static final int PAGE = 4096;
    private static final int VOLUME_MIB = 64;
    private static final int LARGE_MIB = 128;

    @TempDir private Path files;

    /** Another cluster, of one node, since all that it has to be is another one. */
    private static final class Elsewhere implements AutoCloseable {
        private static final int OFFSET = Integer.getInteger("ashlar.portOffset", 0) + 400;
        private static final String API = "http://127.0.0.1:" + (7480 + OFFSET);
        private final String directory =
                TARGET.toAbsolutePath().resolve("elsewhere").normalize().toString();

        void start() throws Exception {
            run(
                            "dev",
                            "--event-loops=" + DevCluster.EVENT_LOOPS,
                            "--dir",
                            directory,
                            "--detach",
                            "--nodes",
                            "1",
                            "--heap",
                            "384m",
                            "--port-offset",
                            Integer.toString(OFFSET))
                    .orThrow();
        }

        Program.Result ashlar(String... arguments) throws Exception {
            List<String> all = new ArrayList<>(List.of(arguments));
            all.addAll(List.of("--api", API));
            return run(all.toArray(String[]::new));
        }

        @Override
        public void close() throws Exception {
            run("dev", "stop", "--dir", directory).orThrow();
            Program.run(TIMEOUT, "rm", "-r", directory).orThrow();
        }
    }

    private static Program.Result run(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(HOME + "/bin/ashlar"));
        command.addAll(List.of(arguments));
        return Program.run(TIMEOUT, Map.of("ASHLAR_NO_BUILD", "1"), command);
    }

    /** Volumes with snapshots are not deleted with the others. */
    private static void forgetSnapshots(DevCluster cluster) throws Exception {
        for (JsonNode each : cluster.ashlarJson(1, "snapshot", "list")) {
            String name = each.path("volume").asString() + "@" + each.path("name").asString();
            cluster.ashlar(1, "snapshot", "delete", name, "--yes").orThrow();
        }
    }

    private String file(String name) {
        return files.resolve(name).toString();
    }

    private static byte[] random(SplittableRandom random, int bytes) {
        byte[] data = new byte[bytes];
        random.nextBytes(data);
        return data;
    }

    /** Pages here and there, and some longer parts. */
    private static void scribble(SplittableRandom random, MultipathClient host, byte[] contents)
            throws Exception {
        for (int i = 0; i < 40; i++) {
            int bytes = i % 8 == 0 ? MIB / 2 : PAGE * (1 + random.nextInt(4));
            int at = random.nextInt((contents.length - bytes) / PAGE) * PAGE;
            byte[] data = i % 5 == 4 ? new byte[bytes] : random(random, bytes);
            host.write(at / host.blockBytes(), data);
            System.arraycopy(data, 0, contents, at, bytes);
        }
    }

    private void assertContents(String raw, byte[] expected) throws IOException {
        assertThat(Arrays.mismatch(Files.readAllBytes(files.resolve(raw)), expected))
                .as("first byte of " + raw + " that differs")
                .isEqualTo(-1);
    }

    @Test
    void aCopyOnAnotherClusterFollowsByWhatHasChanged(DevCluster cluster) throws Exception {
        // Protects who keeps a second site, or backups: nothing is missing, nothing is half there.
        int lun = cluster.volume("source", VOLUME_MIB + "MiB");
        SplittableRandom random = new SplittableRandom(37);
        byte[] contents = new byte[VOLUME_MIB * MIB];
        List<byte[]> days = new ArrayList<>();
        try (MultipathClient host =
                cluster.host("source", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            for (String day : List.of("monday", "tuesday", "wednesday")) {
                scribble(random, host, contents);
                cluster.ashlar(1, "snapshot", "create", "source", day).orThrow();
                days.add(contents.clone());
            }
        }
        // What was written since then goes; thursday is tuesday again.
        cluster.ashlar(1, "snapshot", "rollback", "source@tuesday", "--yes").orThrow();
        cluster.ashlar(1, "snapshot", "create", "source", "thursday").orThrow();
        days.add(days.get(1));

        cluster.ashlar(1, "volume", "export", "source@monday", file("raw")).orThrow();
        assertContents("raw", days.get(0));
        cluster.ashlar(1, "volume", "export", "source@monday", file("image"), "--format", "qcow2")
                .orThrow();
        Program.run(TIMEOUT, "qemu-img", "convert", "-O", "raw", file("image"), file("plain"))
                .orThrow();
        assertContents("plain", days.get(0));
        cluster.ashlar(1, "volume", "import", file("image"), "unpacked", "--format", "qcow2")
                .orThrow();
        cluster.ashlar(1, "volume", "export", "unpacked", file("unpacked")).orThrow();
        assertContents("unpacked", days.get(0));
        cluster.ashlar(2, "volume", "export", "source", file("now")).orThrow();
        assertContents("now", days.get(3));
        assertThat(cluster.ashlarJson(1, "snapshot", "list", "source").toString())
                .doesNotContain("export-");
        stream(cluster, "monday", null);
        stream(cluster, "tuesday", "monday");
        stream(cluster, "wednesday", "tuesday");
        stream(cluster, "thursday", "wednesday");
        assertThat(Files.size(files.resolve("tuesday")))
                .isLessThan(Files.size(files.resolve("monday")));

        try (Elsewhere other = new Elsewhere()) {
            other.start();
            other.ashlar("volume", "import", file("monday"), "copy").orThrow();
            copyOf(other, "copy@monday", "1");
            assertContents("1", days.get(0));
            refuseWhatIsNotGood(other, days.get(0));
            int number = 2;
            for (String day : List.of("tuesday", "wednesday", "thursday")) {
                other.ashlar("volume", "import", file(day), "copy").orThrow();
                String raw = Integer.toString(number);
                copyOf(other, "copy", raw);
                assertContents(raw, days.get(number - 1));
                number++;
            }
            // The way back: what was imported is known at home.
            other.ashlar("volume", "export", "copy@thursday", file("back"), "--from", "monday")
                    .orThrow();
            cluster.ashlar(1, "volume", "import", file("monday"), "restored").orThrow();
            cluster.ashlar(3, "volume", "import", file("back"), "restored").orThrow();
            cluster.ashlar(2, "volume", "export", "restored", file("restored")).orThrow();
            assertContents("restored", days.get(3));
        }
        forgetSnapshots(cluster);
        cluster.assertReplicasEqual();
    }

    private void stream(DevCluster cluster, String day, String from) throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "volume",
                                "export",
                                "source@" + day,
                                file(day),
                                "--format",
                                "stream"));
        if (from != null) {
            command.addAll(List.of("--from", from));
        }
        cluster.ashlar(1, command.toArray(String[]::new)).orThrow();
    }

    /** Exports it there as a plain file. */
    private void copyOf(Elsewhere other, String what, String raw) throws Exception {
        other.ashlar("volume", "export", what, file(raw)).orThrow();
    }

    /** Truncated, with a bit flipped, and with another base: the volume stays as it was. */
    private void refuseWhatIsNotGood(Elsewhere other, byte[] contents) throws Exception {
        byte[] good = Files.readAllBytes(files.resolve("tuesday"));
        Files.write(files.resolve("short"), Arrays.copyOf(good, good.length - 50));
        byte[] flipped = good.clone();
        flipped[good.length * 2 / 3] ^= 4;
        Files.write(files.resolve("flipped"), flipped);
        for (String bad : List.of("short", "flipped", "wednesday")) {
            Program.Result refused = other.ashlar("volume", "import", file(bad), "copy");
            assertThat(refused.exitCode()).as(refused.toString()).isEqualTo(1);
            assertThat(refused.errors())
                    .contains(bad.equals("wednesday") ? "base snapshot" : "nothing was changed");
            String raw = "after-" + bad;
            copyOf(other, "copy", raw);
            assertContents(raw, contents);
        }
        Program.Result whole = other.ashlar("volume", "import", file("short"), "new");
        assertThat(whole.exitCode()).isEqualTo(1);
        JsonNode volumes =
                JsonMapper.builder()
                        .build()
                        .readTree(other.ashlar("volume", "list", "-o", "json").orThrow().output());
        assertThat(volumes.toString()).doesNotContain("\"new\"");
    }

    @Test
    void anExportAndAnImportOutliveANodeAndTheirOwnEnd(DevCluster cluster) throws Exception {
        // Protects long copies: a node that goes is no reason to begin anew, nor is Ctrl-C.
        int lun = cluster.volume("large", LARGE_MIB + "MiB");
        SplittableRandom random = new SplittableRandom(38);
        try (MultipathClient host = cluster.host("large", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            for (int mib = 0; mib < LARGE_MIB; mib++) {
                host.write((long) mib * MIB / host.blockBytes(), random(random, MIB));
            }
        }
        cluster.ashlar(1, "snapshot", "create", "large", "now").orThrow();
        assertThat(onTerminal("volume export large@now " + file("quiet"), cluster.apiUrl(2)))
                .contains("\r[", "%", "/s", " left");
        System.out.print(
                cluster.ashlar(3, "volume", "import", file("quiet"), "timed").orThrow().output());

        withoutNode(cluster, 1, "export", "large@now", file("killed"));
        assertSame("killed", "quiet");
        withoutNode(cluster, 2, "import", file("quiet"), "again");
        cluster.ashlar(3, "volume", "export", "again", file("again")).orThrow();
        assertSame("again", "quiet");

        interrupted(cluster, "export", "large@now", file("stopped"));
        assertSame("stopped", "quiet");
        interrupted(cluster, "export", "large@now", file("stream"), "--format", "stream");
        interrupted(cluster, "import", file("stream"), "copied");
        cluster.ashlar(1, "volume", "export", "copied", file("copied")).orThrow();
        assertSame("copied", "quiet");
        forgetSnapshots(cluster);
        cluster.assertReplicasEqual();
    }

    private static String onTerminal(String verb, String api) throws Exception {
        String command = HOME + "/bin/ashlar " + verb + " --api " + api;
        String output =
                Program.run(
                                TIMEOUT,
                                Map.of("ASHLAR_NO_BUILD", "1"),
                                List.of("script", "-qec", command, "/dev/null"))
                        .orThrow()
                        .output();
        System.out.println(output.substring(output.indexOf("exported to")));
        return output;
    }

    private void assertSame(String one, String other) throws IOException {
        assertThat(Files.mismatch(files.resolve(one), files.resolve(other))).isEqualTo(-1);
    }

    /** Runs a verb, and kills a node once it is at work: that which it asks. */
    private void withoutNode(DevCluster cluster, int node, String... verb) throws Exception {
        Process process = atWork(cluster, node, verb);
        try {
            cluster.killAtOnce(node);
            signal(process, "CONT");
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(errors())).isZero();
        } finally {
            Program.end(process);
            cluster.startNode(node);
            cluster.awaitHealthy();
        }
    }

    /** Stops a verb while it is at work, and has it go on. */
    private void interrupted(DevCluster cluster, String... verb) throws Exception {
        Process process = atWork(cluster, 1, verb);
        process.destroy(); // as Ctrl-C does
        signal(process, "CONT");
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as("it is stopped meanwhile").isNotZero();
        assertThat(Files.readString(errors())).contains("--resume");
        List<String> command = new ArrayList<>(List.of("volume"));
        command.addAll(List.of(verb));
        command.add("--resume");
        cluster.ashlar(2, command.toArray(String[]::new)).orThrow();
    }

    private Path errors() {
        return files.resolve("errors");
    }

    private static void signal(Process process, String name) throws Exception {
        Program.run(TIMEOUT, "kill", "-" + name, Long.toString(process.pid())).orThrow();
    }

    /**
     * Starts a verb that asks this node first, and stops it in its tracks once it moves data: it
     * must not end before what is to happen meanwhile.
     */
    private Process atWork(DevCluster cluster, int node, String... verb) throws Exception {
        List<String> command = new ArrayList<>(List.of(HOME + "/bin/ashlar", "volume"));
        command.addAll(List.of(verb));
        List<String> nodes = new ArrayList<>();
        for (int i = 0; i < DevCluster.NODES; i++) {
            int each = 1 + (node - 1 + i) % DevCluster.NODES;
            nodes.add(cluster.apiUrl(each));
        }
        command.addAll(List.of("--api", String.join(",", nodes)));
        Process process =
                Program.start(
                        Map.of("ASHLAR_NO_BUILD", "1"), command, files.resolve("out"), errors());
        Path part = Path.of(verb[2] + ".part");
        Waiting.until(
                "it is at work",
                TIMEOUT,
                () ->
                        verb[0].equals("export")
                                ? Files.exists(part) && Files.size(part) > 0
                                : isImporting(cluster, node, verb[2]),
                () -> Files.readString(errors()));
        signal(process, "STOP");
        assertThat(process.isAlive()).as("it is still at work").isTrue();
        return process;
    }

    private static boolean isImporting(DevCluster cluster, int node, String volume)
            throws Exception {
        for (JsonNode each : cluster.api(node).volumes()) {
            if (each.path("name").asString().equals(volume)) {
                return each.path("imported").asLong() > 0; // so the verb knows that it has begun
            }
        }
        return false;
    }
}
