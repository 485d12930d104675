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
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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

    /** Protects the rate of a long export, and the errors of its checkpoints. */
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void writesContinueDuringACheckpointWhoseFailureIsReported() throws IOException {
        var written = new CompletableFuture<Void>();
        List<Long> checkpoints = new ArrayList<>();
        DiskFileWriter.Listener failing =
                position -> {
                    written.join();
                    checkpoints.add(position);
                    throw new IOException("no checkpoint");
                };
        long bytes = 300L << 20;
        Payload piece = Payload.zeros(1 << 20);
        try (var writer =
                new DiskFileWriter(Files.createFile(directory.resolve("disk")), bytes, failing)) {
            for (long at = 0; at < bytes; at += piece.length()) {
                writer.write(at, piece);
            }
            written.complete(null);
            assertThatThrownBy(() -> writer.fsync(bytes)).hasMessage("no checkpoint");
        }
        assertThat(checkpoints).containsExactly(256L << 20);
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
