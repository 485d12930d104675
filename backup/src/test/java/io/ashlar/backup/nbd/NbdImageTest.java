package io.ashlar.backup.nbd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads a raw file through qemu-nbd, which does not keep other programs from writing to it. */
@Tag("needs.qemu-utils")
class NbdImageTest {
    private static final int MIB = 1 << 20;
    private static final long DISK_BYTES = 1024L * MIB;
    private static final long SUPERBLOCK = MIB + 1024;

    @TempDir private Path files;
    private RandomAccessFile disk;
    private ProcessHandle server;
    private NbdSource source;

    @BeforeEach
    void serve() throws IOException, InterruptedException {
        Path path = files.resolve("web.raw");
        disk = new RandomAccessFile(path.toFile(), "rw");
        disk.setLength(DISK_BYTES);
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            port = free.getLocalPort();
        }
        Path pidFile = files.resolve("nbd.pid");
        Process launcher =
                new ProcessBuilder(
                                "qemu-nbd",
                                "--fork",
                                "--pid-file=" + pidFile,
                                "--read-only",
                                "--persistent",
                                "--shared=0",
                                "--bind=127.0.0.1",
                                "--port=" + port,
                                "--export-name=web",
                                "--format=raw",
                                path.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(files.resolve("nbd.log").toFile())
                        .start();
        assertThat(launcher.waitFor()).as(Files.readString(files.resolve("nbd.log"))).isZero();
        server = ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip())).orElseThrow();
        source = NbdSource.probe("nbd://127.0.0.1:" + port + "/web");
    }

    @AfterEach
    void stop() throws IOException {
        server.destroy();
        disk.close();
    }

    private void setSuperblock(int value) throws IOException {
        disk.seek(SUPERBLOCK);
        disk.write(value);
    }

    private static void read(NbdImage image, int mebibytes) {
        for (long mebibyte = 0; mebibyte < mebibytes; mebibyte++) {
            assertThat(image.read(mebibyte * MIB, MIB).length).isEqualTo(MIB);
        }
    }

    @Test
    void aChangeIsDetectedOnAnOpenConnection() throws IOException {
        try (var image = new NbdImage(source)) {
            read(image, 130);

            setSuperblock(1);
            assertThatThrownBy(() -> read(image, 128)).hasMessageContaining("has changed");
            assertThatThrownBy(() -> read(image, 1)).hasMessageContaining("has changed");

            setSuperblock(0);
            read(image, 1);
        }
    }

    @Test
    void anErasedImageIsDetectedWhileHolesAreSkipped() throws IOException {
        setSuperblock(1);
        try (var image = new NbdImage(NbdSource.probe(source.url()))) {
            read(image, 1);

            disk.setLength(0);
            disk.setLength(DISK_BYTES);
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 128; i++) {
                                    assertThat(image.skipZeros(0)).isPositive();
                                }
                            })
                    .hasMessageContaining("has changed")
                    .hasMessageContaining("import it again");
        }
    }
}
