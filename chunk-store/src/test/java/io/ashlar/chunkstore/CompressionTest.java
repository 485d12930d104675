package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.TestDevice.PG;
import static io.ashlar.chunkstore.TestDevice.append;
import static io.ashlar.chunkstore.TestDevice.blocks;
import static io.ashlar.chunkstore.TestDevice.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Blocks of compressed pools take less room, and nobody else notices that they are compressed. */
class CompressionTest {
    private static final int BLOCKS = 1000;
    private static final PgId COMPRESSED = new PgId(2, 0);
    private static final IntPredicate OF_POOL_2 = pool -> pool == 2;

    @TempDir Path directory;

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
}
