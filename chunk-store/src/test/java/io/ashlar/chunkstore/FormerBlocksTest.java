package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.TestDevice.PG;
import static io.ashlar.chunkstore.TestDevice.blocks;
import static io.ashlar.chunkstore.TestDevice.chunk;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.journal.PowerCut;
import io.ashlar.chunkstore.rocks.FormerDevice;
import io.ashlar.common.BlockRange;
import io.ashlar.common.RandomSource;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What versions 1 and 2 stored is moved to where new blocks go. Whatever comes in between, nobody
 * sees a difference.
 */
class FormerBlocksTest {
    private static final int CHUNKS = 24;
    private static final int CHUNK_BLOCKS = 256;
    private static final int HOLE = 7;

    @TempDir Path temporary;
    private Path directory;

    /** What blocks have, by chunk; the first of each chunk says how often it was written since. */
    private final long[] seeds = new long[CHUNKS];

    @BeforeEach
    void makeFormerDevice() throws Exception {
        directory = temporary.resolve("device");
        try (FormerDevice device = new FormerDevice(config(directory))) {
            for (int i = 0; i < CHUNKS; i++) {
                seeds[i] = i;
                device.write(new StoreOp.Copy(PG, range(i), blocks(CHUNK_BLOCKS, i)));
            }
        }
    }

    /**
     * Its journal holds all that the tests do, so that RocksDB writes no files meanwhile. It has a
     * capacity of its own, since the migration waits while the device's space is low.
     */
    private static DeviceConfig config(Path directory) {
        return TestDevice.config(directory)
                .withJournalBytes(64 << 20)
                .withCapacityBytes(2L << 30)
                .withMemory(64 << 20, 4 << 20);
    }

    private static BlockRange range(int chunk) {
        return new BlockRange(chunk(chunk), HOLE, CHUNK_BLOCKS);
    }

    private void verify(TestDevice device) {
        for (int i = 0; i < CHUNKS; i++) {
            assertThat(device.readOk(range(i)).data())
                    .as("chunk %s", i)
                    .isEqualTo(blocks(CHUNK_BLOCKS, seeds[i]).data());
        }
        assertThat(device.chunks(PG, Optional.empty(), 2 * CHUNKS)).hasSize(CHUNKS);
    }

    private void overwrite(TestDevice device, int chunk) {
        seeds[chunk] += 1000;
        StoreOp op = new StoreOp.Copy(PG, range(chunk), blocks(CHUNK_BLOCKS, seeds[chunk]));
        assertThat(device.write(op)).isEqualTo(WriteResult.DURABLE);
    }

    private static void awaitEnd(TestDevice device) {
        while (device.device.formerBytes() > 0) {
            assertThat(device.device.failure()).isEmpty();
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** All is moved while hosts write, and the device then has the current version. */
    @Test
    void whatWasStoredIsMovedWhileHostsWrite() throws Exception {
        try (TestDevice device = new TestDevice(config(directory))) {
            assertThat(device.device.formerBytes()).isPositive();
            RandomSource random = RandomSource.seeded(1);
            for (int i = 0; i < 200 && device.device.formerBytes() > 0; i++) {
                overwrite(device, random.nextInt(CHUNKS));
            }
            verify(device);
            awaitEnd(device);
            overwrite(device, 0); // the version rises at a commit
            verify(device);
        }
        assertThat(Files.readString(directory.resolve("ashlar-device")))
                .startsWith("ashlar-device 5\n");
        try (TestDevice device = new TestDevice(config(directory))) {
            assertThat(device.device.formerBytes()).isZero();
            verify(device);
        }
    }

    @Test
    void blocksThatChangeBeforeTheirMigrationAreCountedOnce() {
        try (TestDevice device = new TestDevice(config(directory))) {
            overwrite(device, CHUNKS - 1);
            StoreOp trim = TestDevice.trim(1, new BlockRange(chunk(CHUNKS - 2), HOLE, 3));
            assertThat(device.write(trim)).isEqualTo(WriteResult.DURABLE);
            awaitEnd(device);
            CompletableFuture<Map<Integer, Long>> counts = new CompletableFuture<>();
            device.device.blocksOfPools(Set.of(PG.pool()), Runnable::run, counts::complete);
            assertThat(TestDevice.await(counts))
                    .containsEntry(PG.pool(), CHUNKS * CHUNK_BLOCKS - 3L);
        }
    }

    /** Power goes at any moment, and takes what it likes of what was not forced. */
    @Test
    @Tag("long")
    void aPowerCutInTheMiddleLosesNothing() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process =
                new ProcessBuilder(
                                java,
                                "--enable-native-access=ALL-UNNAMED",
                                "-XX:+UseSerialGC",
                                "-Xmx128m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                FormerBlocksTest.class.getName(),
                                directory.toString())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        RandomSource random = RandomSource.seeded(2);
        int images = 0;
        int torn = 0;
        try (BufferedReader out = process.inputReader()) {
            String line = out.readLine();
            long next = Long.MAX_VALUE;
            for (; line != null && Long.parseLong(line) > 0; line = out.readLine()) {
                if (Long.parseLong(line) < next) {
                    signal(process, "STOP");
                    Path image = temporary.resolve("image" + images++);
                    Images.copy(directory, image);
                    torn += PowerCut.tear(image.resolve("blocks"), random);
                    check(image);
                    next = Long.parseLong(line) - (7L << 20);
                    signal(process, "CONT");
                }
            }
        } finally {
            process.destroyForcibly();
        }
        assertThat(images).isGreaterThan(2);
        assertThat(torn).isPositive();
    }

    private void check(Path image) {
        try (TestDevice device = new TestDevice(config(image))) {
            verify(device);
            awaitEnd(device);
            verify(device);
        }
    }

    private static void signal(Process process, String name) throws Exception {
        Process kill = new ProcessBuilder("kill", "-" + name, "" + process.pid()).start();
        assertThat(kill.waitFor(30, TimeUnit.SECONDS)).isTrue();
        if (name.equals("STOP")) {
            Path status = Path.of("/proc", "" + process.pid(), "stat");
            while (!Files.readString(status).contains(") T ")) {
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    /**
     * Opens a device and tells how much is left to move, until it is killed. Arguments: its
     * directory.
     */
    public static void main(String[] arguments) throws IOException {
        try (TestDevice device = new TestDevice(config(Path.of(arguments[0])))) {
            long last = Long.MAX_VALUE;
            while (last > 0) {
                long left = device.device.formerBytes();
                if (left != last) {
                    System.out.println(left);
                    last = left;
                }
                LockSupport.parkNanos(100_000);
            }
            System.in.read();
        }
    }
}
