package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.NumberedWrites.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.RandomSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An index that has lost data is replayed or refused as broken; it never serves older data. */
class LostIndexTest {
    /** Enough for two checkpoints of the smallest journal. */
    private static final int WRITES = 1300;

    @TempDir Path temporary;
    private Path directory;
    private long written;
    private int copies;

    @BeforeEach
    void format() {
        directory = temporary.resolve("device");
        RocksChunkDevice.format(config(directory), RandomSource.system());
        write(WRITES);
    }

    private void write(int count) {
        try (TestDevice device = new TestDevice(config(directory))) {
            for (int i = 0; i < count; i++) {
                assertThat(device.writeCached(NumberedWrites.write(++written)))
                        .isEqualTo(WriteResult.DURABLE);
            }
        }
    }

    private Path copy() throws IOException {
        Path copy = temporary.resolve("copy" + copies++);
        Images.copy(directory, copy);
        return copy;
    }

    /** False if the device is refused. */
    private boolean opensWhole(Path device) {
        try (TestDevice opened = new TestDevice(config(device))) {
            assertThat(NumberedWrites.verify(opened)).isEqualTo(written);
            return true;
        } catch (DeviceException e) {
            assertThat(e.isDeviceBroken()).as("%s", e).isTrue();
            return false;
        }
    }

    @Test
    void truncatedManifest() throws IOException {
        assertThat(refusedTruncations()).isPositive();
    }

    /** Each start writes a new MANIFEST, which lists the column families one after the other. */
    @Test
    void truncatedManifestAfterARestart() throws IOException {
        write(0);
        assertThat(refusedTruncations()).isPositive();
    }

    private int refusedTruncations() throws IOException {
        long size = Files.size(FileDamage.manifest(directory));
        int refused = 0;
        for (long left = size - 1; left > 0; left -= size / 12) {
            Path copy = copy();
            FileDamage.truncate(FileDamage.manifest(copy), left);
            refused += opensWhole(copy) ? 0 : 1;
        }
        return refused;
    }

    @Test
    void indexRestoredFromAnOlderCopy() throws IOException {
        Path older = copy();
        write(WRITES);
        Files.move(directory.resolve("db"), temporary.resolve("newer"));
        Files.move(older.resolve("db"), directory.resolve("db"));
        assertThat(opensWhole(directory)).isFalse();
    }

    @Test
    void missingManifestOrTable() throws IOException {
        Path withoutManifest = copy();
        Files.delete(FileDamage.manifest(withoutManifest));
        assertThat(opensWhole(withoutManifest)).isFalse();

        Path withoutTables = copy();
        for (Path table : Images.files(withoutTables, ".sst")) {
            Files.delete(table);
        }
        assertThat(opensWhole(withoutTables)).isFalse();
    }

    /** Only lack of space is retried: a compaction that meets a damaged table fails the device. */
    @Test
    void damageFoundByACompactionFailsTheDevice() throws IOException {
        Path ofLog =
                Images.files(directory, ".sst").stream()
                        .max(Comparator.comparingLong(table -> table.toFile().length()))
                        .orElseThrow();
        Images.flip(ofLog, 100);
        DeviceConfig config = config(directory).withTickNanos(ModelledDevice.TICK_NANOS);
        try (TestDevice device = new TestDevice(config)) {
            // The trims make the new tables overlap the damaged one.
            for (int i = 0; i < 100 * WRITES && device.device.failure().isEmpty(); i++) {
                device.writeCached(
                        new StoreOp.TrimLog(TestDevice.PG, WRITES),
                        NumberedWrites.write(1 + i % WRITES));
            }
            assertThat(device.device.failure().orElseThrow()).contains("Corruption");
        }
    }

    @Test
    void oneSlotOfTheCheckpointNumberIsEnough() throws IOException {
        Images.flip(directory.resolve("flushed"), 8);
        assertThat(opensWhole(copy())).isTrue();
        Images.flip(directory.resolve("flushed"), 4096 + 8);
        assertThat(opensWhole(directory)).isFalse();
    }
}
