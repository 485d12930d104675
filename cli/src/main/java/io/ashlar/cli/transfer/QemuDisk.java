package io.ashlar.cli.transfer;

import io.ashlar.backup.nbd.NbdConnection;
import io.ashlar.cli.common.Waits;
import io.ashlar.cli.image.DamagedImageException;
import io.ashlar.cli.image.OpenFiles;
import io.ashlar.cli.image.SparseStream;
import io.ashlar.common.Reason;
import io.ashlar.common.Sizes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The disk in an image, which a {@code qemu-nbd} process decodes as it is read. */
final class QemuDisk extends SparseStream {
    private static final Duration START_POLL = Duration.ofMillis(5);
    private static final int STATUS_BYTES = 1 << 30;

    private final Path image;
    private final Process server;
    private final NbdConnection connection;
    private final OpenFiles files;
    private long position;

    /** The end of the last extent of data that the server has reported. */
    private long dataEnd;

    private QemuDisk(Path image, Process server, NbdConnection connection, OpenFiles files) {
        this.files = files;
        this.image = image;
        this.server = server;
        this.connection = connection;
    }

    /**
     * The image may be deleted once this returns. The process ends when its connection does.
     *
     * @param check runs once the image is open, and any later change of it will be noticed. QEMU
     *     reads zeros from a file that is cut.
     */
    static QemuDisk open(Path image, String format, RawSource.Verifier check) throws IOException {
        Path directory = socketDirectory();
        Path socket = directory.resolve("nbd");
        Path pid = directory.resolve("pid");
        Path log = directory.resolve("log");
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "qemu-nbd",
                                "--read-only",
                                "--socket=" + socket,
                                "--pid-file=" + pid));
        command.addAll(QemuImg.source(image, format));
        try {
            Process server =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start();
            try {
                while (!Files.exists(pid)) { // written once the image is open
                    if (!server.isAlive()) {
                        throw new IOException(Files.readString(log).strip());
                    }
                    Waits.sleep(START_POLL);
                }
                NbdConnection connection = connect(socket);
                try {
                    var disk = new QemuDisk(image, server, connection, OpenFiles.of(server));
                    check.verify();
                    return disk;
                } catch (IOException | RuntimeException e) {
                    connection.close();
                    throw e;
                }
            } catch (IOException | RuntimeException e) {
                server.destroy();
                throw e;
            }
        } finally {
            // A server that is exiting deletes the first two itself.
            for (Path each : List.of(socket, pid, log, directory)) {
                Files.deleteIfExists(each);
            }
        }
    }

    private static Path temporaryDirectory() {
        return Path.of(System.getenv().getOrDefault("TMPDIR", "/tmp"));
    }

    private static Path socketDirectory() throws IOException {
        try {
            return Files.createTempDirectory(temporaryDirectory(), "ashlar-");
        } catch (IOException e) {
            throw noSocket(e);
        }
    }

    private static NbdConnection connect(Path socket) throws IOException {
        try {
            return NbdConnection.open(socket);
        } catch (IOException e) {
            throw noSocket(e);
        }
    }

    private static IOException noSocket(IOException cause) {
        return new IOException(
                "qemu-nbd cannot serve it in %s (%s); free some space there, or set TMPDIR"
                        .formatted(temporaryDirectory(), Reason.of(cause)),
                cause);
    }

    @Override
    public long skipZeros() throws IOException {
        int asked = (int) Math.min(STATUS_BYTES, connection.bytes() - position);
        if (asked == 0 || position < dataEnd) {
            return 0;
        }
        try {
            NbdConnection.Extent extent = connection.extentAt(position, asked);
            dataEnd = extent.isZero() ? position : position + extent.bytes();
            return skip(extent.zeroBytes() / Sizes.BLOCK_BYTES * Sizes.BLOCK_BYTES);
        } catch (IOException e) {
            throw explained(e);
        }
    }

    @Override
    public long skip(long bytes) {
        long skipped = Math.clamp(bytes, 0, connection.bytes() - position);
        position += skipped;
        return skipped;
    }

    /**
     * @throws DamagedImageException if the data cannot be decoded
     */
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = (int) Math.min(length, connection.bytes() - position);
        if (length == 0) {
            return 0;
        }
        if (count == 0) {
            files.requireUnchanged(image);
            return -1;
        }
        try {
            connection.read(position, ByteBuffer.wrap(target, offset, count).slice());
        } catch (IOException e) {
            throw explained(e);
        }
        position += count;
        return count;
    }

    private IOException explained(IOException cause) {
        return cause instanceof NbdConnection.ReadException
                ? new DamagedImageException(
                        image, "its data after byte " + position + " cannot be read")
                : new IOException(
                        "qemu-nbd, which decodes it, has ended (" + Reason.of(cause) + ")", cause);
    }

    @Override
    public void close() {
        connection.close();
        server.destroy();
    }
}
