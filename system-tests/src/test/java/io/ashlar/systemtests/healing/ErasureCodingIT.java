package io.ashlar.systemtests.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.FailingDisk;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Six nodes with a 4+2 pool. Each test begins with the encoded data that the one before has left.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("coding")
@Tag("needs.gcc")
@Tag("needs.libc6-dev")
final class ErasureCodingIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path TARGET = Path.of(System.getProperty("ashlar.target"));
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int MIB = 1 << 20;
    private static final int BLOCK = 4096;
    private static final int VOLUME_BYTES = 64 * MIB;

    /** Behind the journal. */
    private static final long PAYLOADS_AT = 64 * MIB + 8192;

    private static final SplittableRandom RANDOM = new SplittableRandom(71);
    private static final Map<String, byte[]> EXPECTED = new TreeMap<>();
    private static final Set<Integer> RUNNING = new TreeSet<>(List.of(1, 2, 3, 4, 5, 6));

    private static DevCluster cluster;
    private static FailingDisk disk;
    private static byte[] monday;

    @BeforeAll
    static void start() throws Exception {
        disk = new FailingDisk(HOME, TARGET, "coding-errors");
        cluster =
                new DevCluster(
                        HOME,
                        TARGET.resolve("coding"),
                        Integer.getInteger("ashlar.portOffset", 0) + 470,
                        List.of(
                                "--nodes",
                                "6",
                                "--devices",
                                "2",
                                "--event-loops",
                                "2",
                                "--heap",
                                "512m"),
                        disk.environment());
        cluster.destroy();
        cluster.start();
        run("cluster set --voters 5");
    }

    @AfterAll
    static void stop() throws Exception {
        disk.repair();
        cluster.keepLogs(TARGET.resolve("logs-coding"));
        cluster.destroy();
    }

    @Test
    @Order(1)
    void aPoolWithSnapshotsAndACloneIsEncodedByOneCommand() throws Exception {
        create("db");
        create("pay", "--encrypted");
        run("snapshot create db monday");
        monday = EXPECTED.get("db").clone();
        write("db", 0, 16 * MIB);
        run("snapshot create db tuesday");
        write("db", 8 * MIB, 16 * MIB);
        run("volume clone db@monday test --any-host");
        EXPECTED.put("test", monday.clone());
        write("test", 32 * MIB, 8 * MIB);
        long data = 2L * VOLUME_BYTES + 40 * MIB;

        run("pool set default --code 4+2 --cold-after 2s");
        awaitEncoded(data, 0.01);
        assertThat(storedBytes() / (double) data).isBetween(1.5, 1.6);
        System.out.println(run("capacity"));
        assertThat(run("health")).contains("2 more");
        verifyWithout(1, 2);
    }

    @Test
    @Order(2)
    void deletedSnapshotsAndASplitLeaveItReadable() throws Exception {
        run("snapshot delete db@tuesday --yes");
        int groups = api().placementGroups().size();
        run("pool set default --groups " + 2 * groups + " --yes");
        awaitEncoded(2L * VOLUME_BYTES + 32 * MIB, 0.01);
        verifyWithout(3, 4);
    }

    @Test
    @Order(3)
    void backupsAndExportsReadEncodedData(@TempDir Path files) throws Exception {
        run("volume export db@monday " + files.resolve("monday.img"));
        assertThat(files.resolve("monday.img")).hasBinaryContent(monday);
        Path repository = Files.createDirectory(files.resolve("repository"));
        String key = " --key-file " + files.resolve("key");
        run("backup repository add offsite " + repository + key);
        run("backup policy set nightly test,pay --repository offsite --at 02:00 --wait");
        write("pay", 20 * MIB, 2 * MIB);
        awaitEncoded(2L * VOLUME_BYTES + 34 * MIB, 0.01);
        run("backup run nightly --wait"); // incremental, of changes that are encoded already
        for (String volume : List.of("test", "pay")) {
            Path image = files.resolve(volume + ".img");
            Program.run(
                            TIMEOUT,
                            "%s/bin/ashlar backup extract %s nightly %s --clear --volume %s%s"
                                    .formatted(HOME, repository, image, volume, key)
                                    .split(" "))
                    .orThrow();
            assertThat(image).hasBinaryContent(EXPECTED.get(volume));
        }
        run("backup policy delete nightly --yes");
        run("backup repository delete offsite --yes");
    }

    @Test
    @Order(4)
    void diskLossBitRotAndDrainsUnderLoadEndAtFullRedundancy() throws Exception {
        VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withSeed(71));
        try (MultipathClient host =
                cluster.host(
                        "load",
                        cluster.volume("load", "256MiB"),
                        MultipathOptions.DEFAULT,
                        1,
                        2,
                        3)) {
            load.fill(host);
            load.start(host);
            for (int node : List.of(2, 5)) {
                disk.fail(cluster.device(node, 0).path("directory").asString());
                Waiting.until(
                        "the disk has failed",
                        TIMEOUT,
                        () -> !cluster.device(node, 0).path("failure").asString("").isEmpty());
            }
            awaitFullRedundancy();
            disk.repair();

            run("device drain 3 " + cluster.device(3, 0).path("id").asString());
            Waiting.until(
                    "the disk has no fragments",
                    TIMEOUT,
                    () -> !cluster.device(3, 0).path("fragments").asBoolean(false));

            cluster.addNode();
            RUNNING.add(7);
            run("node drain 6");
            Waiting.until(
                    "the node has no fragments",
                    TIMEOUT,
                    () -> !api().node(6).path("fragments").asBoolean(false));
            System.out.println(load.stop(TIMEOUT));
            load.verifyAll(host);
        }
        run("volume delete load --now --yes");
        awaitFullRedundancy();

        double replaced = total("ashlar_coding_replaced_bytes_total");
        rot(cluster.device(4, 0));
        cluster.scrub();
        assertThat(total("ashlar_coding_replaced_bytes_total")).isGreaterThan(replaced);
        awaitFullRedundancy();
        cluster.stopNode(6);
        RUNNING.remove(6);
        run("node remove 6 --yes");
        verifyWithout(1, 5);
    }

    @Test
    @Order(5)
    void randomOverwritesSettleBelowTheLimit() throws Exception {
        for (String volume : List.of("test", "pay")) {
            run("volume delete " + volume + " --now --yes");
            EXPECTED.remove(volume);
        }
        run("snapshot delete db@monday --yes");
        for (int round = 0; round < 4; round++) {
            byte[] contents = EXPECTED.get("db");
            try (MultipathClient host = attach("db")) {
                for (int i = 0; i < 1500; i++) {
                    write(host, contents, BLOCK * RANDOM.nextInt(VOLUME_BYTES / BLOCK), BLOCK);
                }
            }
            awaitEncoded(VOLUME_BYTES, 0.07);
            System.out.printf("%.2f times the data%n", storedBytes() / (double) VOLUME_BYTES);
            assertThat(storedBytes() / (double) VOLUME_BYTES).isLessThan(2.2);
        }
        verify();
    }

    @Test
    @Order(6)
    void removingTheCodeDecodes() throws Exception {
        run("pool set default --code none");
        Waiting.until(
                "the pool is decoded",
                TIMEOUT,
                () -> !api().get("/v1/pools/default").hasNonNull("coding"));
        Waiting.until(
                "only replicas are left",
                TIMEOUT,
                () -> storedBytes() == 3L * VOLUME_BYTES,
                () -> "" + storedBytes());
        verify();
    }

    private static NodeApi api() {
        return cluster.api(RUNNING.iterator().next());
    }

    private static String run(String command) throws Exception {
        return cluster.ashlar(RUNNING.iterator().next(), command.split(" ")).orThrow().output();
    }

    private static void create(String volume, String... options) throws Exception {
        cluster.volume(volume, VOLUME_BYTES + "", options);
        EXPECTED.put(volume, new byte[VOLUME_BYTES]);
        write(volume, 0, VOLUME_BYTES);
    }

    private static MultipathClient attach(String volume) throws Exception {
        return cluster.host(
                "coding",
                api().volume(volume).path("anyHostLun").asInt(),
                MultipathOptions.DEFAULT,
                RUNNING.stream().mapToInt(node -> node).toArray());
    }

    private static void write(String volume, int offset, int bytes) throws Exception {
        try (MultipathClient host = attach(volume)) {
            for (int at = offset; at < offset + bytes; at += MIB) {
                write(host, EXPECTED.get(volume), at, MIB);
            }
        }
    }

    private static void write(MultipathClient host, byte[] contents, int offset, int bytes)
            throws Exception {
        byte[] data = new byte[bytes];
        RANDOM.nextBytes(data);
        host.write(offset / host.blockBytes(), data);
        System.arraycopy(data, 0, contents, offset, bytes);
    }

    private static void verify() throws Exception {
        for (var volume : EXPECTED.entrySet()) {
            try (MultipathClient host = attach(volume.getKey())) {
                for (int at = 0; at < VOLUME_BYTES; at += MIB) {
                    byte[] read = host.read(at / host.blockBytes(), MIB / host.blockBytes());
                    assertThat(Arrays.mismatch(read, 0, MIB, volume.getValue(), at, at + MIB))
                            .as("the first wrong byte of %s after %d", volume.getKey(), at)
                            .isEqualTo(-1);
                }
            }
        }
    }

    /**
     * Every chunk has its own order of devices, so two nodes hold all pairs of fragment numbers.
     */
    private static void verifyWithout(int one, int other) throws Exception {
        verify();
        cluster.killAtOnce(one, other);
        RUNNING.removeAll(List.of(one, other));
        try {
            Waiting.until("health counts both nodes", TIMEOUT, () -> failuresSurvived() == 0);
            verify();
        } finally {
            cluster.startNode(one);
            cluster.startNode(other);
            RUNNING.addAll(List.of(one, other));
        }
        awaitFullRedundancy();
    }

    private static int failuresSurvived() throws Exception {
        return api().get("/v1/health").path("failuresSurvived").path("default").asInt(-1);
    }

    private static void awaitFullRedundancy() throws Exception {
        Waiting.until(
                "full redundancy",
                TIMEOUT,
                () ->
                        cluster.isWhole()
                                && failuresSurvived() == 2
                                && api().get("/v1/pools/default")
                                                .path("coding")
                                                .path("groupsLeft")
                                                .asInt()
                                        == 0,
                () -> run("health") + run("job list"));
    }

    /**
     * Waits until the data is in stripes, and nothing else takes space.
     *
     * @param rest the part that may stay replicated, as up to 63 of a chunk's 1,024 blocks do
     */
    private static void awaitEncoded(long data, double rest) throws Exception {
        Waiting.until(
                "the data is encoded",
                TIMEOUT,
                () -> {
                    JsonNode encoded =
                            api().get("/v1/capacity").path("pools").path(0).path("encoded");
                    long live = encoded.path("liveBytes").asLong();
                    long replicated = storedBytes() - encoded.path("fragmentBytes").asLong();
                    return live > (1 - rest) * data
                            && live <= data
                            && replicated >= 0
                            && replicated < (0.02 + 3 * rest) * data;
                },
                () ->
                        storedBytes()
                                + " bytes are stored; "
                                + api().get("/v1/capacity").path("pools"));
    }

    /** The blocks on all disks: replicas, fragments and stripe maps. */
    private static long storedBytes() throws Exception {
        long blocks = 0;
        for (int node : RUNNING) {
            blocks +=
                    cluster.api(node)
                            .get("/v1/local/capacity")
                            .path("blocks")
                            .valueStream()
                            .mapToLong(JsonNode::asLong)
                            .sum();
        }
        return blocks * BLOCK;
    }

    private static double total(String metric) throws Exception {
        double sum = 0;
        for (int node : RUNNING) {
            sum += cluster.api(node).metric(metric);
        }
        return sum;
    }

    private static void rot(JsonNode device) throws IOException {
        try (var file =
                new RandomAccessFile(device.path("directory").asString() + "/blocks", "rw")) {
            for (long at = PAYLOADS_AT; at < file.length(); at += 1 + RANDOM.nextInt(MIB)) {
                file.seek(at);
                int before = file.read();
                file.seek(at);
                file.write(before ^ 0x55);
            }
        }
    }
}
