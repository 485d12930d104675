package io.ashlar.cli.transfer;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.image.VhdFooter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The raw disk data of an import.
 *
 * @param name for messages
 * @param bytes its size; {@link #UNKNOWN} for a pipe
 * @param fingerprint a fingerprint that identifies it on a resume
 * @param opener opens it at the first byte
 * @param verifier for a dry run
 */
record RawSource(String name, long bytes, String fingerprint, Opener opener, Verifier verifier) {
    static final long UNKNOWN = -1;

    /** The fingerprint covers this many leading bytes. */
    static final int START_BYTES = 1 << 20;

    private static final int KIND_MASK = 0xF000;
    private static final int KIND_BLOCK_DEVICE = 0x6000;

    interface Opener {
        InputStream open() throws IOException;
    }

    /** Finds the damage that shows only when the data is decoded. */
    interface Verifier {
        void verify() throws IOException;
    }

    /** For data that is stored as it is, and has nothing to verify. */
    RawSource(String name, long bytes, String fingerprint, Opener opener) {
        this(name, bytes, fingerprint, opener, () -> {});
    }

    /** The size of a file or block device; {@link #UNKNOWN} for anything else. */
    static long bytesOf(Path file) throws IOException {
        BasicFileAttributes seen = Files.readAttributes(file, BasicFileAttributes.class);
        if (seen.isRegularFile()) {
            return seen.size();
        }
        if (seen.isDirectory()) {
            throw CliException.failed(
                    file + " is a directory; name a file, a block device, or '-'");
        }
        int mode = (int) Files.getAttribute(file, "unix:mode");
        if ((mode & KIND_MASK) != KIND_BLOCK_DEVICE) {
            return UNKNOWN;
        }
        try (FileChannel device = FileChannel.open(file)) {
            return device.size();
        }
    }

    /**
     * The last bytes of a file or device, enough for an image footer; none if the size is unknown.
     */
    static byte[] endOf(Path file, long bytes) throws IOException {
        if (bytes <= 0) {
            return new byte[0];
        }
        int length = (int) Math.min(VhdFooter.BYTES, bytes);
        ByteBuffer end = ByteBuffer.allocate(length);
        try (FileChannel channel = FileChannel.open(file)) {
            while (end.hasRemaining() && channel.read(end, bytes - length + end.position()) > 0) {}
        }
        return Arrays.copyOf(end.array(), end.position());
    }

    /**
     * A fingerprint of the leading bytes and, for a regular file, its size and modification time.
     *
     * @param file null for standard input
     */
    static String fingerprint(byte[] start, @Nullable Path file) throws IOException {
        String hash = HexFormat.of().formatHex(OvaChecksums.digest("SHA-256").digest(start));
        BasicFileAttributes seen =
                file == null ? null : Files.readAttributes(file, BasicFileAttributes.class);
        return seen != null && seen.isRegularFile()
                ? hash + "/" + seen.size() + "/" + seen.lastModifiedTime().toInstant()
                : hash;
    }
}
