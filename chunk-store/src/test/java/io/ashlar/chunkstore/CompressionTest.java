package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.TestDevice.PG;
import static io.ashlar.chunkstore.TestDevice.append;
import static io.ashlar.chunkstore.TestDevice.blocks;
import static io.ashlar.chunkstore.TestDevice.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.common.time.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocks of compressed pools take less room, and nobody else notices that they are compressed. */
class CompressionTest {
    private static final int BLOCKS = 1000;
    private static final PgId COMPRESSED = new PgId(2, 0);
    private static final IntPredicate OF_POOL_2 = pool -> pool == 2;

    /** Offsets in a blob file of the first record's header, key and value. */
    private static final int HEADER_AT = 35;

    private static final int KEY_AT = 70;
    private static final int VALUE_AT = 200;

    @TempDir Path directory;
    private long sequence;

    private static DeviceConfig config(Path directory) {
        return TestDevice.config(directory);
    }

    /** What the same blocks take in blob files when they are written to a group. */
    private long blobBytes(String name, PgId pg, Blocks blocks) throws IOException {
        Path here = directory.resolve(name);
        RocksChunkDevice.format(config(here), RandomSource.system());
        try (TestDevice device = new TestDevice(config(here), OF_POOL_2)) {
            device.write(new StoreOp.Copy(pg, range(0, blocks.count()), blocks));
            for (int i = 1; i < 600; i++) { // the journal gives its room back, and files have it
                device.write(new StoreOp.Committed(pg, i));
            }
        }
        try (TestDevice device = new TestDevice(config(here))) {
            assertThat(device.read(pg, range(0, blocks.count())))
                    .isInstanceOfSatisfying(
                            ReadResult.Ok.class,
                            ok -> assertThat(ok.blocks().data()).isEqualTo(blocks.data()));
        }
        long bytes = 0;
        try (Stream<Path> files = Files.list(here.resolve("db"))) {
            for (Path file : files.filter(path -> path.toString().endsWith(".blob")).toList()) {
                bytes += Files.size(file);
            }
        }
        return bytes;
    }

    private static Blocks random(int count) {
        RandomSource random = RandomSource.seeded(1);
        byte[] bytes = new byte[count * Sizes.BLOCK_BYTES];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) random.nextLong();
        }
        return Blocks.checksummed(Payload.of(bytes));
    }

    /** What it is all for. */
    @Test
    void dataThatRepeatsItselfTakesLessRoom() throws IOException {
        assertThat(blobBytes("plain", PG, blocks(BLOCKS, 1))).as("it lies in pages").isZero();
        assertThat(blobBytes("compressed", COMPRESSED, blocks(BLOCKS, 1)))
                .isBetween(BLOCKS * 1000L, BLOCKS * 2500L);
    }

    /** Encrypted data, and what is packed already, must not grow, nor cost its readers anything. */
    @Test
    void dataThatDoesNotShrinkIsStoredAsItIs() throws IOException {
        assertThat(blobBytes("compressed", COMPRESSED, random(100))).as("in pages").isZero();
    }

    /**
     * However small a block becomes, it lies in a blob file: compaction is not to copy it about.
     */
    @Test
    void blocksOfOneByteLieInBlobFilesToo() throws IOException {
        byte[] bytes = new byte[BLOCKS * Sizes.BLOCK_BYTES];
        java.util.Arrays.fill(bytes, (byte) 7);
        assertThat(blobBytes("same", COMPRESSED, Blocks.checksummed(Payload.of(bytes))))
                .isBetween(BLOCKS * 50L, BLOCKS * 200L);
    }

    /** A pool may change its mind: each block says how it is stored. */
    @Test
    void blocksChangeWhenTheyAreWrittenAgain() {
        RocksChunkDevice.format(config(directory), RandomSource.system());
        for (IntPredicate compressed : List.<IntPredicate>of(OF_POOL_2, _ -> false, OF_POOL_2)) {
            try (TestDevice device = new TestDevice(config(directory), compressed)) {
                for (int i = 0; i < 20; i++) {
                    int round = i;
                    device.write(new StoreOp.Copy(COMPRESSED, range(i, 9), blocks(9, i)));
                    assertThat(device.read(COMPRESSED, range(i, 9)))
                            .isInstanceOfSatisfying(
                                    ReadResult.Ok.class,
                                    ok ->
                                            assertThat(ok.blocks().data())
                                                    .isEqualTo(blocks(9, round).data()));
                }
            }
        }
    }

    /** Scrub compares replicas, of which one may have written before its pool was known to it. */
    @Test
    void digestsAndChecksumsAreOfContentsOnly() {
        Blocks blocks = blocks(40, 3);
        Inspection[] found = new Inspection[2];
        long[] digests = new long[2];
        for (int i = 0; i < 2; i++) {
            try (TestDevice device =
                    TestDevice.formatted(directory.resolve("" + i), List.of(false, true).get(i))) {
                device.write(append(1, range(0, 40), blocks));
                found[i] = device.inspect(range(0, 41));
                digests[i] = device.digest(TestDevice.CHUNK);
            }
        }
        assertThat(digests[0]).isNotZero().isEqualTo(digests[1]);
        assertThat(found[0].checksums()).isEqualTo(found[1].checksums());
        assertThat(found[1].damaged().isEmpty()).isTrue();
    }

    /** RocksDB's garbage collection cannot relocate a corrupt block, and fails its compaction. */
    @ParameterizedTest
    @ValueSource(ints = {HEADER_AT, KEY_AT, VALUE_AT})
    @Tag("long")
    void aCorruptBlockOnlyPostponesGarbageCollection(int offset) throws Exception {
        DeviceConfig config = config(directory).withCapacityBytes(256 << 20);
        List<Path> blobs = writeBlobFilePerChunk(config);
        Images.flip(blobs.getFirst(), offset);

        try (TestDevice device = new TestDevice(withShortTicks(config), true)) {
            trimOldestAndNewest(device);
            awaitOrFailure(device, () -> !Files.exists(blobs.getLast()));
            assertThat(device.device.failure()).isEmpty();
            assertThat(blobs.getFirst()).exists();
            assertThat(device.read(PG, range(0, 1))).isInstanceOf(ReadResult.Corrupt.class);

            device.write(new StoreOp.Copy(PG, range(0, 1), blocks(1, 0)));
            awaitOrFailure(device, () -> !Files.exists(blobs.getFirst()));
            assertThat(device.device.failure()).isEmpty();
            for (int chunk = 0; chunk < 7; chunk++) {
                var kept = new BlockRange(TestDevice.chunk(chunk), 0, 10);
                assertThat(device.readOk(kept).data()).isEqualTo(blocks(10, chunk).data());
            }
        }
    }

    /** Free pages count as space, although the payload file keeps them allocated. */
    @Test
    @Tag("long")
    void aCorruptBlockDoesNotFailADeviceWithFreePages() throws Exception {
        DeviceConfig config = config(directory).withCapacityBytes(148 << 20);
        List<Path> blobs = writeBlobFilePerChunk(config);
        try (TestDevice device = new TestDevice(withoutTicks(config), true)) {
            Blocks filler = random(100);
            for (int chunk = 8; chunk < 305; chunk++) {
                device.write(new StoreOp.Copy(PG, startOf(chunk), filler));
            }
            for (int chunk = 8; chunk < 305; chunk++) {
                trim(device, chunk, 10, 90);
            }
        }
        Images.flip(blobs.getFirst(), VALUE_AT);

        try (TestDevice device = new TestDevice(withShortTicks(config), true)) {
            trimOldestAndNewest(device);
            awaitOrFailure(device, () -> !Files.exists(blobs.getLast()));
            assertThat(device.device.failure()).isEmpty();
        }
    }

    /** Without its header, none of a file's blocks can be read. */
    @Test
    @Tag("long")
    void aCorruptBlobFileHeaderFailsTheDevice() throws Exception {
        DeviceConfig config = config(directory).withCapacityBytes(256 << 20);
        Images.flip(writeBlobFilePerChunk(config).getFirst(), 0);

        try (TestDevice device = new TestDevice(withShortTicks(config), true)) {
            trimOldestAndNewest(device);
            awaitOrFailure(device, () -> false);
            assertThat(device.device.failure().orElseThrow()).contains("blob log header");
        }
    }

    /** A failed device is rebuilt elsewhere, but a full one would stop its groups' writes. */
    @Test
    @Tag("long")
    void aCorruptBlockFailsADeviceThatNeedsGarbageCollection() throws Exception {
        // The space that a flush of the memtables frees must not suffice for another 16 MiB region.
        DeviceConfig config = config(directory).withCapacityBytes(58 << 20);
        Images.flip(writeBlobFilePerChunk(config).getFirst(), VALUE_AT);

        try (TestDevice device = new TestDevice(withShortTicks(config), true)) {
            Blocks filler = random(100);
            int chunk = 8;
            while (device.write(new StoreOp.Copy(PG, startOf(chunk), filler))
                    .equals(WriteResult.DURABLE)) {
                chunk++;
            }
            trimOldestAndNewest(device);
            awaitOrFailure(device, () -> false);
            assertThat(device.device.failure().orElseThrow())
                    .contains("space is low", "Blob CRC mismatch");
        }
    }

    private static DeviceConfig withShortTicks(DeviceConfig config) {
        return config.withTickNanos(TimeUnit.MILLISECONDS.toNanos(4));
    }

    private static DeviceConfig withoutTicks(DeviceConfig config) {
        return config.withTickNanos(TimeUnit.HOURS.toNanos(1));
    }

    private static BlockRange startOf(int chunk) {
        return new BlockRange(TestDevice.chunk(chunk), 0, 100);
    }

    /** Writes eight chunks, and returns their blob files, oldest first. */
    private List<Path> writeBlobFilePerChunk(DeviceConfig config) throws IOException {
        RocksChunkDevice.format(config, RandomSource.system());
        try (TestDevice device = new TestDevice(withoutTicks(config), true)) {
            var state = new StoreOp.PutState(PG, Payload.of(new byte[16 << 10]));
            for (int chunk = 0; chunk < 8; chunk++) {
                device.write(new StoreOp.Copy(PG, startOf(chunk), blocks(100, chunk)));
                // Wrapping the journal flushes the memtables.
                for (long bytes = 0; bytes <= config.journalBytes(); bytes += 16 << 10) {
                    device.writeCached(state);
                }
            }
        }
        List<Path> blobs = Images.files(directory, ".blob");
        assertThat(blobs).hasSize(8);
        return blobs;
    }

    /** Leaves 90 % garbage in the two oldest blob files, and only garbage in the newest. */
    private void trimOldestAndNewest(TestDevice device) {
        trim(device, 0, 10, 90);
        trim(device, 1, 10, 90);
        trim(device, 7, 0, 1024);
    }

    private void trim(TestDevice device, int chunk, int first, int count) {
        device.write(
                TestDevice.trim(++sequence, new BlockRange(TestDevice.chunk(chunk), first, count)));
    }

    private static void awaitOrFailure(TestDevice device, BooleanSupplier isDone)
            throws InterruptedException {
        Clock clock = new BootTimeClock();
        long deadline = clock.nanos() + TimeUnit.SECONDS.toNanos(40);
        while (!isDone.getAsBoolean() && device.device.failure().isEmpty()) {
            assertThat(clock.nanos()).isLessThan(deadline);
            Thread.sleep(20);
        }
    }
}
