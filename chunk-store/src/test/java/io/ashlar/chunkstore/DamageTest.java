package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.TestDevice.CHUNK;
import static io.ashlar.chunkstore.TestDevice.PG;
import static io.ashlar.chunkstore.TestDevice.append;
import static io.ashlar.chunkstore.TestDevice.blocks;
import static io.ashlar.chunkstore.TestDevice.config;
import static io.ashlar.chunkstore.TestDevice.range;
import static io.ashlar.chunkstore.TestDevice.trim;
import static io.ashlar.chunkstore.TestDevice.zeros;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Crashes and rot: what was acknowledged is there, or its absence is reported; never wrong data.
 */
class DamageTest {
    /** Where payloads begin in the file, of which the journal has the first part. */
    private static final long PAYLOADS_AT = 2 * 4096 + DeviceConfig.JOURNAL_BYTES_MIN;

    @TempDir Path temporary;
    private Path directory;

    @BeforeEach
    void chooseDirectory() {
        directory = temporary.resolve("device");
    }

    private static DeviceConfig config(Path directory) {
        return TestDevice.config(directory);
    }

    private TestDevice formatted(boolean isCompressed) {
        RocksChunkDevice.format(config(directory), RandomSource.system());
        return new TestDevice(config(directory), isCompressed);
    }

    /** A process that dies loses nothing, whether it was forced or cached. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aProcessThatDiesLosesNothing(boolean isCompressed) throws IOException {
        long written = 0;
        int withTables = 0;
        try (TestDevice device = formatted(isCompressed)) {
            for (int image = 0; image < 8; image++) {
                for (int i = 0; i < 170; i++) {
                    StoreOp next = NumberedWrites.write(++written);
                    assertThat(image % 2 == 0 ? device.writeCached(next) : device.write(next))
                            .isEqualTo(WriteResult.DURABLE);
                }
                Path copy = Images.atRest(directory, temporary.resolve("image" + image));
                withTables += Images.files(copy, ".sst").isEmpty() ? 0 : 1;
                try (TestDevice crashed = new TestDevice(config(copy), isCompressed)) {
                    assertThat(NumberedWrites.verify(crashed)).isEqualTo(written);
                }
            }
        }
        assertThat(withTables).as("images of which the journal has only the end").isPositive();
        try (TestDevice device = new TestDevice(config(directory))) {
            assertThat(NumberedWrites.verify(device)).isEqualTo(written);
        }
    }

    /** A power cut takes any pages of what was cached; what is left has no gap. */
    @Test
    @Tag("long")
    void cachedWritesEndWithTheFirstThatIsMissing() throws IOException {
        try (TestDevice device = formatted(false)) {
            for (long i = 1; i <= 40; i++) {
                StoreOp next = NumberedWrites.write(i);
                assertThat(i <= 10 ? device.write(next) : device.writeCached(next))
                        .isEqualTo(WriteResult.DURABLE);
            }
            Images.copy(directory, temporary.resolve("image"));
        }
        for (int page = 10; page < 40; page += 3) {
            for (long at : new long[] {2 + page, PAYLOADS_AT / 4096 + page}) {
                Path copy = temporary.resolve("page" + at);
                Images.copy(temporary.resolve("image"), copy);
                Images.clearPage(copy.resolve("blocks"), at);
                for (int start = 0; start < 2; start++) {
                    try (TestDevice crashed = new TestDevice(config(copy))) {
                        assertThat(NumberedWrites.verify(crashed)).isEqualTo(page);
                    }
                }
            }
        }
    }

    /** What was forced must not go without a word because the journal rots. */
    @Test
    void refusesAJournalThatIsDamagedInTheMiddle() throws IOException {
        try (TestDevice device = formatted(false)) {
            for (long i = 1; i <= 20; i++) {
                device.write(NumberedWrites.write(i));
            }
            Images.copy(directory, temporary.resolve("image"));
        }
        for (int record = 0; record < 19; record += 6) {
            Path copy = temporary.resolve("rotten" + record);
            Images.copy(temporary.resolve("image"), copy);
            Images.flip(copy.resolve("blocks"), (2 + record) * 4096 + 7L * record);
            assertThatThrownBy(() -> new TestDevice(config(copy)).close())
                    .isInstanceOf(DeviceException.class)
                    .hasMessageContaining("damaged")
                    .hasMessageContaining(copy.toString());
        }
    }

    /** Either superblock is enough to replay every synced overwrite. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void replaysTheJournalWithADamagedSuperblock(int superblock) throws IOException {
        Path image = temporary.resolve("image");
        try (TestDevice device = formatted(false)) {
            for (long i = 1; i <= 100; i++) {
                device.write(NumberedWrites.write(i));
            }
            Images.copy(directory, image);
        }
        Images.flip(image.resolve("blocks"), superblock * 4096L + 20);
        try (TestDevice crashed = new TestDevice(config(image))) {
            assertThat(NumberedWrites.verify(crashed)).isEqualTo(100);
        }
    }

    /** Flips bits in the file of payloads, behind the journal, and in all blob files. */
    private void rot(int flips) throws IOException {
        RandomSource random = RandomSource.seeded(5);
        for (int i = 0; i < flips; i++) {
            long offset = PAYLOADS_AT + random.nextInt(3000 * 4096);
            Images.flip(directory.resolve("blocks"), offset);
        }
        for (Path blob : Images.files(directory, ".blob")) {
            long size = Files.size(blob);
            for (int i = 0; i < 5; i++) {
                Images.flip(blob, 64 + random.nextInt((int) size - 128));
            }
        }
    }

    /** Damage of data at rest is told as such, for the blocks that it hit, and by digests. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsFlippedBitsInDataFiles(boolean isCompressed) throws IOException {
        try (TestDevice device = formatted(isCompressed)) {
            for (int i = 1; i <= 3000; i++) {
                device.device.write(
                        List.of(append(i, range(i % 1000, 1), blocks(1, i % 1000))),
                        Runnable::run,
                        _ -> {});
            }
            for (int i = 1; i < 600; i++) { // the journal gives its room back, and files have it
                device.write(new StoreOp.Committed(PG, i));
            }
        }
        long goodDigest;
        try (TestDevice device = new TestDevice(config(directory))) {
            goodDigest = device.digest(CHUNK);
        }
        rot(60);
        try (TestDevice device = new TestDevice(config(directory))) {
            int corrupt = 0;
            for (int block = 0; block < 1000; block++) {
                switch (device.read(PG, range(block, 1))) {
                    case ReadResult.Ok(Blocks found) ->
                            assertThat(found.data()).isEqualTo(blocks(1, block).data());
                    case ReadResult.Corrupt(_, int bad, String reason) -> {
                        assertThat(bad).isEqualTo(block);
                        assertThat(reason).isNotEmpty();
                        corrupt++;
                    }
                    case ReadResult.Failed failed -> throw new AssertionError(failed);
                }
            }
            assertThat(corrupt).isPositive().isLessThan(100);
            assertThat(device.read(PG, range(0, 1000))).isInstanceOf(ReadResult.Corrupt.class);
            assertThat(device.digest(CHUNK)).isNotEqualTo(goodDigest);
            assertThat(device.chunks(PG, Optional.empty(), 9)).containsExactly(CHUNK);
            assertThat(device.device.groups()).containsExactly(PG);
            assertThat(device.device.failure()).isEmpty();
            repair(device);
            assertThat(device.digest(CHUNK)).isEqualTo(goodDigest);
        }
    }

    /** A block that is lost everywhere must not turn into zeros, nor into anything else. */
    @Test
    void aLostBlockReadsAsCorruptUntilItIsWritten() {
        try (TestDevice device = formatted(false)) {
            device.write(append(1, range(0, 4), blocks(4, 1)));
            device.write(new StoreOp.Lose(PG, range(1, 2)));
        }
        try (TestDevice device = new TestDevice(config(directory))) {
            assertThat(device.read(PG, range(1, 1)))
                    .isInstanceOfSatisfying(
                            ReadResult.Corrupt.class,
                            bad -> assertThat(bad.reason()).contains("lost"));
            assertThat(device.read(PG, range(0, 4)))
                    .isInstanceOfSatisfying(
                            ReadResult.Corrupt.class, bad -> assertThat(bad.block()).isOne());
            Inspection found = device.inspect(range(0, 5));
            assertThat(found.damaged().stream()).containsExactly(1, 2);
            assertThat(found.checksums()[0]).isEqualTo(blocks(4, 1).checksums()[0]);
            assertThat(found.checksums()[4]).isEqualTo(zeros(1).checksums()[0]);
            device.write(append(2, range(1, 1), blocks(1, 7)), trim(3, range(2, 1)));
            assertThat(device.readOk(range(1, 1)).data()).isEqualTo(blocks(1, 7).data());
            assertThat(device.readOk(range(2, 1)).data()).isEqualTo(zeros(1).data());
            assertThat(device.inspect(range(0, 5)).damaged().isEmpty()).isTrue();
        }
    }

    private static void repair(TestDevice device) {
        for (int block = 0; block < 1000; block++) {
            if (device.read(PG, range(block, 1)) instanceof ReadResult.Corrupt(_, int bad, _)) {
                StoreOp good = append(3001 + block, range(bad, 1), blocks(1, block));
                assertThat(device.write(good)).isEqualTo(WriteResult.DURABLE);
            }
        }
    }

    /** With the first block of a group damaged, the group and its chunks must still be found. */
    @Test
    void damagedBlocksDoNotHideChunks() throws IOException {
        try (TestDevice device = formatted(false)) {
            for (int i = 0; i < 3; i++) {
                device.write(
                        new StoreOp.Copy(
                                PG,
                                new io.ashlar.common.BlockRange(TestDevice.chunk(i), 0, 400),
                                blocks(400, i)));
            }
            device.write(new StoreOp.Copy(TestDevice.NEXT_PG, range(0, 400), blocks(400, 9)));
        }
        for (long page = 0; page < 1600; page++) {
            Images.clearPage(directory.resolve("blocks"), PAYLOADS_AT / 4096 + page);
        }
        try (TestDevice device = new TestDevice(config(directory))) {
            assertThat(device.device.groups()).containsExactlyInAnyOrder(PG, TestDevice.NEXT_PG);
            assertThat(device.chunks(PG, Optional.empty(), 9))
                    .containsExactly(TestDevice.chunk(0), TestDevice.chunk(1), TestDevice.chunk(2));
            assertThat(device.read(PG, range(0, 1))).isInstanceOf(ReadResult.Corrupt.class);
            assertThat(device.digest(CHUNK)).isNotZero();
        }
    }

    /** A flipped bit in the keys must be noticed too: a lost key would read as zeros. */
    @Test
    void neverReadsZerosWhereKeysAreDamaged() throws IOException {
        try (TestDevice device = formatted(false)) {
            device.write(new StoreOp.Copy(PG, range(0, 1000), blocks(1000, 1)));
            for (int i = 1; i < 600; i++) { // the journal gives its room back, and tables have it
                device.write(new StoreOp.Committed(PG, i));
            }
        }
        assertThat(Images.files(directory, ".sst")).isNotEmpty();
        Payload good = blocks(1000, 1).data();
        RandomSource random = RandomSource.seeded(3);
        for (int i = 0; i < 25; i++) {
            Path copy = temporary.resolve("keys" + i);
            Images.copy(directory, copy);
            for (Path table : Images.files(copy, ".sst")) {
                Images.flip(table, random.nextInt((int) Files.size(table)));
            }
            try (TestDevice device = new TestDevice(config(copy))) {
                for (int block = 0; block < 1000; block += 10) {
                    if (device.read(PG, range(block, 1)) instanceof ReadResult.Ok(Blocks found)) {
                        int offset = block * Sizes.BLOCK_BYTES;
                        assertThat(found.data()).isEqualTo(good.slice(offset, 4096));
                    }
                }
            } catch (DeviceException e) {
                assertThat(e).hasMessageContaining(copy.toString());
            }
        }
    }
}
