package io.ashlar.chunkstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.service.RocksChunkDevice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A device keeps its data wherever its index and journal are, and wherever a move is interrupted.
 */
class IndexMoveTest {
    @TempDir Path home;
    private Path device;
    private DeviceConfig config;
    private long sequence;

    @BeforeEach
    void format() throws IOException {
        device = home.resolve("hdd");
        config = TestDevice.config(device);
        TestDevice.formatted(device).close();
        Files.createDirectory(home.resolve("ssd"));
        Files.createDirectory(home.resolve("other"));
        verifyAndWrite();
    }

    private void verifyAndWrite() {
        try (TestDevice open = new TestDevice(config, true)) {
            for (int written = 1; written <= sequence; written++) {
                assertThat(open.readOk(TestDevice.range(8 * written, 8)).data())
                        .isEqualTo(TestDevice.blocks(8, written).data());
            }
            sequence++;
            open.write(
                    TestDevice.append(
                            sequence,
                            TestDevice.range(8 * (int) sequence, 8),
                            TestDevice.blocks(8, sequence)));
            assertThat(open.device.indexDirectory()).isEqualTo(IndexLink.target(device));
            assertThat(open.device.space().writable()).isTrue();
        }
    }

    private void place(String disk) throws IOException {
        RocksChunkDevice.placeIndex(
                config, Optional.of(disk).filter(name -> !name.isEmpty()).map(home::resolve));
    }

    @Test
    void itMovesAwayOnAndBack() throws IOException {
        for (String disk : List.of("ssd", "ssd", "other", "", "ssd", "")) {
            place(disk);
            verifyAndWrite();
            assertThat(Files.exists(device.resolve("db"))).isEqualTo(disk.isEmpty());
            assertThat(home.resolve("ssd").toFile().list()).hasSize(disk.equals("ssd") ? 1 : 0);
        }
    }

    @Test
    void theLeftoversOfInterruptedMovesAreNotUsed() throws IOException {
        Path target =
                home.resolve("ssd")
                        .resolve(RocksChunkDevice.identify(device).orElseThrow().toString());
        Files.writeString(
                Files.createDirectories(target.resolve("db")).resolve("CURRENT"), "partial");
        place("ssd");
        verifyAndWrite();

        Files.writeString(
                Files.createDirectory(device.resolve("db")).resolve("CURRENT"), "partial");
        verifyAndWrite();
        place("");
        verifyAndWrite();
    }

    /** The reserve stands in for other files, since the test cannot fill the file system. */
    @Test
    void theSpaceOfTheIndexDiskIsReported() throws IOException {
        try (TestDevice open = new TestDevice(config)) {
            assertThat(open.device.indexSpace()).isEmpty();
        }
        place("ssd");
        long free = Files.getFileStore(home).getUsableSpace();
        for (long reserve : List.of(config.reserveBytes(), 2 * free, 8 * free)) {
            try (TestDevice open = new TestDevice(config.withReserveBytes(reserve))) {
                IndexSpace space = open.device.indexSpace().orElseThrow();
                assertThat(space.isNearlyFull(100)).isEqualTo(reserve > free);
                assertThat(space.isNearlyFull(0)).isTrue();
                assertThat(space.isFull()).isEqualTo(reserve > 4 * free);
            }
        }
    }

    @Test
    void aMoveThatFailsChangesNothing() {
        assertThatThrownBy(() -> place("absent")).isInstanceOf(IOException.class);
        verifyAndWrite();
    }

    @Test
    void aDeviceDoesNotOpenWithoutItsJournal() throws IOException {
        place("ssd");
        verifyAndWrite();
        Files.write(device.resolve("index/journal"), new byte[0]);

        assertThatThrownBy(() -> new TestDevice(config)).isInstanceOf(DeviceException.class);
    }
}
