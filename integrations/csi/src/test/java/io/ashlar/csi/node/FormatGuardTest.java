package io.ashlar.csi.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.model.FileSystemType;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device that may hold data is never formatted, and an interrupted format can be repeated. */
final class FormatGuardTest {
    private static final int MIB = 1 << 20;
    private static final int BYTES = 16 * MIB;
    private static final int EXT4_MAGIC = 1080;

    private Path device;
    private FormatGuard guard;
    private int formats;

    @BeforeEach
    void createDevice(@TempDir Path directory) throws IOException {
        device = directory.resolve("device");
        write(BYTES - 1, "00");
        guard = new FormatGuard(device);
    }

    @Test
    void formatsABlankDeviceOnce() throws IOException {
        guard.ensureFormatted(true, this::mkfs);
        guard.ensureFormatted(true, this::mkfs);
        assertThat(formats).isOne();
        assertThat(guard.fileSystem()).contains(FileSystemType.EXT4);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 510, 65_600, BYTES - 512})
    void refusesDataDespiteTheRecord(int offset) throws IOException {
        write(offset, "01");
        assertRefused(true);
    }

    @Test
    void refusesZerosWithoutTheRecord() throws IOException {
        assertRefused(false);
    }

    @Test
    void unreadableDeviceIsNotBlank() throws IOException {
        Files.write(device, new byte[0]);
        assertThatThrownBy(() -> guard.ensureFormatted(true, this::mkfs))
                .isInstanceOf(EOFException.class);
        assertThat(formats).isZero();
    }

    @Test
    void repeatsAnInterruptedFormatAfterAnExpansion() throws IOException {
        interruptAfter(() -> write(4096, "ff".repeat(2 * MIB)));
        write(3 * BYTES - 1, "00");
        guard.ensureFormatted(false, this::mkfs);
        assertThat(formats).isOne();
    }

    @Test
    void xfsIsIncompleteWhileItsSuperblockSaysSo() throws IOException {
        interruptAfter(() -> write(0, "58465342" + "00".repeat(122) + "01"));
        assertThat(guard.fileSystem()).isEmpty();
        guard.ensureFormatted(false, () -> write(126, "00"));
        assertThat(guard.fileSystem()).contains(FileSystemType.XFS);
    }

    @Test
    void finishedFormatLosesItsMarkersAndNothingElse() throws IOException {
        interruptAfter(() -> {
            write(MIB - 1, "07");
            mkfs();
        });
        guard.ensureFormatted(true, this::mkfs);
        assertThat(formats).isOne();
        assertThat(Files.readAllBytes(device)[MIB - 1]).isEqualTo((byte) 7);
        write(EXT4_MAGIC, "0000");
        assertRefused(false);
    }

    @Test
    void refusesAPartitionTableWrittenAfterAnInterruptedFormat() throws IOException {
        interruptAfter(() -> {});
        write(510, "55aa");
        assertRefused(false);
    }

    private void assertRefused(boolean isRecordedBlank) throws IOException {
        byte[] before = Files.readAllBytes(device);
        assertThatThrownBy(() -> guard.ensureFormatted(isRecordedBlank, this::mkfs))
                .hasMessageContaining("may hold data");
        assertThat(Arrays.mismatch(Files.readAllBytes(device), before)).isEqualTo(-1);
    }

    private void interruptAfter(FormatGuard.Mkfs part) {
        FormatGuard.Mkfs killed =
                () -> {
                    part.run();
                    throw new IOException("killed");
                };
        assertThatThrownBy(() -> guard.ensureFormatted(true, killed)).hasMessage("killed");
    }

    private void mkfs() throws IOException {
        formats++;
        write(EXT4_MAGIC, "53ef");
    }

    private void write(int offset, String hex) throws IOException {
        try (var file = new RandomAccessFile(device.toFile(), "rw")) {
            file.seek(offset);
            file.write(HexFormat.of().parseHex(hex));
        }
    }
}
