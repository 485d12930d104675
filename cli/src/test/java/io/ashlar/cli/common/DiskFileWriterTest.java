package io.ashlar.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file gets exactly what was written, whether through the page cache or directly. */
class DiskFileWriterTest {
    private static final int BLOCK = Sizes.BLOCK_BYTES;

    @TempDir private Path directory;

    @Test
    void smallAndLargeWritesAreAllInTheFileAtTheCheckpoint() throws IOException {
        var random = new SplittableRandom(1);
        byte[] expected = new byte[32 << 20];
        Path file = Files.createFile(directory.resolve("disk"));
        List<byte[]> seen = new ArrayList<>();
        try (var writer =
                new DiskFileWriter(
                        file, expected.length, _ -> seen.add(Files.readAllBytes(file)))) {
            for (int at = 0; at < expected.length; at += BLOCK * random.nextInt(3)) {
                int blocks = 1 + random.nextInt(random.nextBoolean() ? 4 : 256);
                byte[] data = new byte[BLOCK + Math.min(blocks * BLOCK, expected.length - at)];
                random.nextBytes(data);
                Payload piece = Payload.of(data).slice(BLOCK, data.length - BLOCK);
                piece.copyTo(0, expected, at, piece.length());
                writer.write(at, piece);
                at += piece.length();
            }
            writer.fsync(expected.length);
        }
        assertThat(seen).hasSize(1);
        assertThat(Arrays.mismatch(seen.getFirst(), expected)).isEqualTo(-1);
    }

    @Test
    void aFailedWriteGetsNoCheckpoint() throws IOException {
        List<Long> checkpoints = new ArrayList<>();
        try (var writer = new DiskFileWriter(Path.of("/dev/full"), 0, checkpoints::add)) {
            writer.write(0, Payload.zeros(BLOCK));
            assertThatThrownBy(() -> writer.fsync(BLOCK)).hasMessageContaining("No space");
        }
        assertThat(checkpoints).isEmpty();
    }
}
