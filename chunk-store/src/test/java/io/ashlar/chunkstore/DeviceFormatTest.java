package io.ashlar.chunkstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.rocks.FormerDevice;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.RandomSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A device of version 4 is upgraded, and keeps its data. */
class DeviceFormatTest {
    /** More than half of the journal, so that there is a checkpoint. */
    private static final int WRITES = 600;

    @TempDir Path temporary;
    private Path directory;
    private volatile boolean mayUpgrade;
    private long written;

    @BeforeEach
    void format() {
        directory = temporary.resolve("device");
        FormerDevice.formatVersion4(NumberedWrites.config(directory));
    }

    private TestDevice open(Path path) {
        return new TestDevice(NumberedWrites.config(path), _ -> false, () -> mayUpgrade);
    }

    private void write(TestDevice device, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(device.write(NumberedWrites.write(++written)))
                    .isEqualTo(WriteResult.DURABLE);
        }
    }

    private String version() throws IOException {
        return Files.readAllLines(directory.resolve("ashlar-device")).getFirst();
    }

    @Test
    void risesWhileOpenAndNeverFalls() throws IOException {
        try (TestDevice device = open(directory)) {
            write(device, WRITES);
            assertThat(version()).isEqualTo("ashlar-device 4");
            assertThat(directory.resolve("synced")).doesNotExist();
            mayUpgrade = true;
            write(device, 10);
            assertThat(version()).isEqualTo("ashlar-device 5");
            assertThat(NumberedWrites.verify(device)).isEqualTo(written);
        }
        mayUpgrade = false;
        for (int start = 0; start < 2; start++) {
            try (TestDevice device = open(directory)) {
                assertThat(NumberedWrites.verify(device)).isEqualTo(written);
                write(device, start == 0 ? WRITES : 1);
            }
        }
        assertThat(version()).isEqualTo("ashlar-device 5");
    }

    @Test
    void aNewDeviceHasTheCurrentVersion() throws IOException {
        directory = temporary.resolve("new");
        RocksChunkDevice.format(NumberedWrites.config(directory), RandomSource.system());
        assertThat(version()).isEqualTo("ashlar-device 5");
    }

    /** Only the sync marker tells that the last record was acknowledged. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesToUndoTheLastSyncedCommit(boolean isUpgraded) throws IOException {
        mayUpgrade = isUpgraded;
        Path image = temporary.resolve("image");
        try (TestDevice device = open(directory)) {
            write(device, 20);
            Images.copy(directory, image);
        }
        Images.flip(image.resolve("blocks"), (2 + 19) * 4096L + 70);
        assertThatThrownBy(() -> open(image).close())
                .isInstanceOf(DeviceException.class)
                .hasMessageContaining("record 20 was on stable storage");
    }

    @ParameterizedTest
    @EnumSource
    void worksOnEveryKernel(Kernel kernel) {
        mayUpgrade = true;
        for (int start = 0; start < 2; start++) {
            try (TestDevice device = kernel.call(() -> open(directory))) {
                write(device, 20);
                assertThat(NumberedWrites.verify(device)).isEqualTo(written);
            }
        }
    }
}
