package io.ashlar.systemtests.administration;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The commands of the pages on daily work and on hosts, as printed there and in that order. */
@Tag("interfaces")
@Tag("needs.qemu-block-extra")
@Tag("needs.qemu-utils")
final class DocumentedCommandsIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.target"), "documented");
    private static final int PORTS = Integer.getInteger("ashlar.portOffset", 0) + 320;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> PAGES =
            List.of("docs/operations.md", "docs/disks.md", "docs/hosts.md");

    /**
     * What needs a device's id, a snapshot of half an hour ago, or another cluster: tests of their
     * own run these verbs.
     */
    private static final List<String> ELSEWHERE =
            List.of("ashlar device", "ashlar volume rewind", "ashlar dev");

    private static final String QUESTION = "pass --yes";

    @Test
    void everyCommandWorksAsPrinted() throws Exception {
        // Protects who copies a command: it does what stands beside it.
        DevCluster cluster =
                new DevCluster(HOME, DIRECTORY, PORTS, List.of("--heap", "512m"), Map.of());
        cluster.destroy();
        try (cluster) {
            cluster.start();
            Path files = Files.createDirectories(DIRECTORY.resolve("files"));
            Files.writeString(files.resolve("secret"), "correct-horse-1\n");
            Files.writeString(files.resolve("other"), "correct-horse-2\n");
            Files.writeString(files.resolve("host.key"), nvmeKey("DHHC-1", 1));
            Files.writeString(files.resolve("controller.key"), nvmeKey("DHHC-1", 2));
            Files.writeString(files.resolve("tls.key"), nvmeKey("NVMeTLSkey-1", 3));
            Program.run(
                            TIMEOUT,
                            "qemu-img",
                            "create",
                            "-q",
                            "-f",
                            "qcow2",
                            files.resolve("disk.qcow2").toString(),
                            "16M")
                    .orThrow();
            List<String> failed = new ArrayList<>();
            for (String command : commands()) {
                prepare(cluster, command);
                Program.Result result = run(cluster, files, command);
                if (result.errors().contains(QUESTION)) { // there is no terminal to ask on
                    result = run(cluster, files, command + " --yes");
                }
                if (result.exitCode() != 0) {
                    failed.add(command + ": " + result.errors());
                    System.out.println(failed.getLast());
                }
            }
            assertThat(failed).isEmpty();
        } catch (Exception | AssertionError failure) {
            System.out.println(cluster.logTails());
            throw failure;
        }
        cluster.destroy();
    }

    /** As nvme-cli prints a key: 32 bytes and their CRC-32, in Base64. */
    private static String nvmeKey(String prefix, int seed) {
        byte[] key = new byte[32];
        new Random(seed).nextBytes(key);
        CRC32 crc = new CRC32();
        crc.update(key);
        ByteBuffer bytes = ByteBuffer.allocate(36).order(ByteOrder.LITTLE_ENDIAN);
        bytes.put(key).putInt((int) crc.getValue());
        return prefix + ":01:" + Base64.getEncoder().encodeToString(bytes.array()) + ":\n";
    }

    private static List<String> commands() throws IOException {
        List<String> commands = new ArrayList<>();
        for (String page : PAGES) {
            for (String line : Files.readAllLines(HOME.resolve(page))) {
                String command = line.strip().replaceFirst("\\s+# .*", "");
                if (line.startsWith("    ")
                        && command.startsWith("ashlar ")
                        && ELSEWHERE.stream().noneMatch(command::startsWith)) {
                    // Without this it goes on until somebody ends it.
                    commands.add(command.startsWith("ashlar top") ? command + " --once" : command);
                }
            }
        }
        assertThat(commands).hasSizeGreaterThan(40);
        return commands;
    }

    /** As a shell does, in a directory with the files that the pages speak of. */
    private static Program.Result run(DevCluster cluster, Path files, String command)
            throws IOException, InterruptedException {
        String script =
                """
                cd '%s'
                HOST=iqn.1993-08.org.debian:01:abc
                NQN=nqn.2014-08.org.nvmexpress:uuid:1f2e3d4c-5b6a-4978-8695-a4b3c2d1e0f9
                ashlar() { '%s/bin/ashlar' "$@"; }
                %s
                """
                        .formatted(files, HOME, command);
        return Program.run(
                TIMEOUT,
                Map.of("ASHLAR_NO_BUILD", "1", "ASHLAR_API", cluster.apiUrl(1)),
                List.of("sh", "-c", script));
    }

    /** Brings about what the page says must be so. */
    private static void prepare(DevCluster cluster, String command) throws Exception {
        switch (command) {
            case "ashlar volume move-pool db scratch" -> awaitJobs(cluster); // of 'flatten'
            case "ashlar pool delete scratch" -> {
                awaitJobs(cluster);
                cluster.ashlar(1, "volume", "move-pool", "db", "default").orThrow();
                awaitJobs(cluster);
            }
            case "ashlar volume move db 2" -> cluster.own(1, "db");
            case "ashlar node set 4 --weight 2000" -> {
                cluster.addNode();
                Waiting.until(
                        "node 4 is up",
                        TIMEOUT,
                        () -> cluster.api(1).node(4).path("up").asBoolean());
            }
            case "ashlar node maintenance begin 2 --for 2h", "ashlar node ok-to-stop 2" ->
                    cluster.awaitHealthy();
            case "ashlar node remove 2" -> {
                awaitJobs(cluster);
                cluster.stopNode(2);
            }
            case "ashlar node rebuild 3" -> {
                cluster.killNode(3);
                Waiting.until(
                        "node 3 is missed",
                        TIMEOUT,
                        () -> !cluster.api(1).node(3).path("up").asBoolean());
            }
            case "ashlar scrub status --groups" -> cluster.startNode(3);
            case "ashlar volume map db iqn.1993-08.org.debian:01:abc" ->
                    cluster.ashlar(1, "volume", "unmap", "db", "--any-host").orThrow();
            default -> {
                // it goes on from the command before
            }
        }
    }

    private static void awaitJobs(DevCluster cluster) throws InterruptedException {
        Waiting.until(
                "no job is under way",
                TIMEOUT,
                () -> {
                    for (JsonNode job : cluster.api(1).get("/v1/jobs")) {
                        if (job.path("state").asString().equals("RUNNING")) {
                            return false;
                        }
                    }
                    return true;
                });
    }
}
