package io.ashlar.systemtests.healing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.multipath.HardError;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes with a 2+1 pool, whose disks go back in time and rot beyond what the code survives.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("coding")
final class CodedDamageIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path TARGET = Path.of(System.getProperty("ashlar.target"));
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MIB = 1 << 20;
    private static final int BLOCK = 4096;
    private static final String UNSEALED = "is not as a graceful shutdown left it";

    private static final SplittableRandom RANDOM = new SplittableRandom(84);
    private static final byte[] CONTENTS = new byte[16 * MIB];

    private static DevCluster cluster;
    private static int lun;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                new DevCluster(
                        HOME,
                        TARGET.resolve("coded-damage"),
                        Integer.getInteger("ashlar.portOffset", 0) + 560,
                        List.of("--devices", "1"),
                        Map.of());
        cluster.destroy();
        cluster.start();
        lun = cluster.volume("db", CONTENTS.length + "");
        run("pool set default --code 2+1 --cold-after 2s --force");
        overwriteAndEncode();
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.keepLogs(TARGET.resolve("logs-coded-damage"));
        cluster.destroy();
    }

    @Test
    @Order(1)
    void aNodeOnAnOlderImageGetsItsFragmentsBackBeforeAnotherMayStop(@TempDir Path files)
            throws Exception {
        Path log = cluster.directory().resolve("node3/node.log");
        String directory = directoryOf(3).toString();
        cluster.stopNode(3);
        Program.run(TIMEOUT, "cp", "-a", directory, files.resolve("image").toString()).orThrow();
        cluster.startNode(3);
        awaitOkToStop(2);
        assertThat(log).content().doesNotContain(UNSEALED);
        overwriteAndEncode();

        cluster.stopNode(3);
        Program.run(TIMEOUT, "mv", directory, files.resolve("newer").toString()).orThrow();
        Program.run(TIMEOUT, "mv", files.resolve("image").toString(), directory).orThrow();
        cluster.startNode(3);
        awaitOkToStop(2);

        assertThat(log).content().contains(UNSEALED);
        cluster.killNode(2);
        try (MultipathClient host = attach()) {
            for (int at = 0; at < CONTENTS.length; at += MIB) {
                verify(host, at, MIB);
            }
        } finally {
            cluster.startNode(2);
        }
        awaitOkToStop(1);
    }

    /** Each of a chunk's two stripes has data fragments of 1 MiB, so these blocks share a row. */
    @Test
    @Order(2)
    void aLostRowFailsAloneIsNamedAndIsClearedByWrites() throws Exception {
        int one = 10 * BLOCK;
        int other = MIB + one;
        corrupt(one);
        corrupt(other);
        corrupt(one + BLOCK); // This row can be decoded.

        try (MultipathClient host = attach()) {
            assertThatThrownBy(() -> verify(host, one, BLOCK)).isInstanceOf(HardError.class);
            Waiting.until(
                    "health names the blocks",
                    TIMEOUT,
                    () ->
                            health().contains(
                                            "volume db: 2 blocks have no intact copy, in bytes 40960-45055, 1089536-1093631"),
                    CodedDamageIT::health);
            verify(host, one + BLOCK, MIB - BLOCK);

            write(host, one, BLOCK);
            write(host, other, BLOCK);
            Waiting.until(
                    "the loss is cleared",
                    TIMEOUT,
                    () -> !health().contains("BLOCKS_LOST"),
                    CodedDamageIT::health);
            for (int at = 0; at < CONTENTS.length; at += MIB) {
                verify(host, at, MIB);
            }
        }
    }

    private static String run(String command) throws Exception {
        return cluster.ashlar(1, command.split(" ")).orThrow().output();
    }

    private static String health() throws Exception {
        return cluster.api(1).get("/v1/health").toString();
    }

    private static Path directoryOf(int node) throws Exception {
        return Path.of(cluster.device(node, 0).path("directory").asString());
    }

    private static MultipathClient attach() throws Exception {
        return cluster.host("damage", lun, MultipathOptions.DEFAULT, 1, 3);
    }

    private static void awaitOkToStop(int node) throws Exception {
        Waiting.until(
                "node " + node + " may stop",
                TIMEOUT,
                () -> cluster.ashlar(1, "node", "ok-to-stop", node + "").exitCode() == 0,
                CodedDamageIT::health);
    }

    private static void write(MultipathClient host, int offset, int bytes) throws Exception {
        byte[] data = new byte[bytes];
        RANDOM.nextBytes(data);
        host.write(offset / host.blockBytes(), data);
        System.arraycopy(data, 0, CONTENTS, offset, bytes);
    }

    private static void verify(MultipathClient host, int offset, int bytes) throws Exception {
        byte[] read = host.read(offset / host.blockBytes(), bytes / host.blockBytes());
        assertThat(Arrays.mismatch(read, 0, bytes, CONTENTS, offset, offset + bytes))
                .as("the first wrong byte after %d", offset)
                .isEqualTo(-1);
    }

    /** All writes go to one layer, since none is frozen while the cold time is an hour. */
    private static void overwriteAndEncode() throws Exception {
        run("pool set default --cold-after 1h");
        double before = encodedBytes();
        try (MultipathClient host = attach()) {
            for (int at = 0; at < CONTENTS.length; at += MIB) {
                write(host, at, MIB);
            }
        }
        run("pool set default --cold-after 2s");
        Waiting.until(
                "the data is encoded", TIMEOUT, () -> encodedBytes() >= before + CONTENTS.length);
    }

    private static double encodedBytes() throws Exception {
        double sum = 0;
        for (int node = 1; node <= DevCluster.NODES; node++) {
            sum += cluster.api(node).metric("ashlar_coding_encoded_bytes_total");
        }
        return sum;
    }

    /** Flips a byte wherever a disk has the volume's block at this offset. */
    private static void corrupt(int offset) throws Exception {
        int found = 0;
        byte[] page = new byte[BLOCK];
        for (int node = 1; node <= DevCluster.NODES; node++) {
            try (var file =
                    new RandomAccessFile(directoryOf(node).resolve("blocks").toFile(), "rw")) {
                for (long at = 0; at + BLOCK <= file.length(); at += BLOCK) {
                    file.seek(at);
                    file.readFully(page);
                    if (Arrays.equals(page, 0, BLOCK, CONTENTS, offset, offset + BLOCK)) {
                        file.seek(at);
                        file.write(page[0] ^ 0x55);
                        found++;
                    }
                }
                file.getFD().sync();
            }
        }
        assertThat(found).as("copies of the block at %d", offset).isPositive();
    }
}
