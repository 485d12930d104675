package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.Check;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.files.DataDirectory;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.version.FormatVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A device's identity, stored as a text file of five lines. It is written last during a format, so
 * a directory without it holds no device.
 *
 * <pre>
 * ashlar-device 5
 * cluster 6f0e...
 * device 91c4...
 * node 3
 * crc32c 1a2b3c4d     of the lines above
 * </pre>
 *
 * @param version the format version. In 1 and 2, payloads are in RocksDB; from 3 on they have their
 *     own file; in 4, none remain in the old layout; in 5, logs reach RocksDB only at checkpoints
 */
public record DeviceIdentity(UUID cluster, DeviceId device, NodeId node, int version) {
    static final String FILE = DataDirectory.IDENTITY_FILE;

    /** That of a new device. {@link DeviceFormat} upgrades older ones. */
    static final int FORMAT_VERSION = FormatVersion.PREVIOUS.device();

    private static final int JOURNALED_LOGS_VERSION = 5;
    private static final int MIGRATED_VERSION = 4;

    private static final int BLOCKS_FILE_VERSION = 3;
    private static final int FILE_BYTES_MAX = 1024;

    /**
     * Reads a directory's identity, or returns empty if it has no identity file.
     *
     * @throws DeviceException if the file is unreadable, corrupt or of an unknown version
     */
    public static Optional<DeviceIdentity> read(Path directory) {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw damaged(directory, null);
            }
            return Optional.of(
                    parse(directory, Files.readString(file, StandardCharsets.ISO_8859_1)));
        } catch (IOException e) {
            throw new DeviceException(
                    "cannot read "
                            + file
                            + ": "
                            + e.getMessage()
                            + "; make the directory and its files readable and writable by the user"
                            + " of this process",
                    e);
        }
    }

    private static DeviceIdentity parse(Path directory, String text) {
        List<String> lines = text.lines().toList();
        String first = lines.isEmpty() ? "" : lines.getFirst();
        String version = first.startsWith(FILE + " ") ? first.substring(FILE.length() + 1) : "";
        if (!version.isEmpty() && !version.matches("[1-" + FormatVersion.NEWEST.device() + "]")) {
            throw new DeviceException(
                    "the device in "
                            + directory
                            + " has format version "
                            + version
                            + " and this software knows versions up to "
                            + FormatVersion.NEWEST.device()
                            + "; run the software version that wrote it, or format an empty"
                            + " directory");
        }
        try {
            if (lines.size() != 5 || !text.equals(body(lines) + lines.get(4) + "\n")) {
                throw damaged(directory, null);
            }
            int checksum = Integer.parseUnsignedInt(value(lines, 4, "crc32c"), 16);
            if (checksum != checksum(body(lines))) {
                throw damaged(directory, null);
            }
            return new DeviceIdentity(
                    UUID.fromString(value(lines, 1, "cluster")),
                    new DeviceId(UUID.fromString(value(lines, 2, "device"))),
                    new NodeId(Integer.parseInt(value(lines, 3, "node"))),
                    Integer.parseInt(version));
        } catch (IllegalArgumentException e) {
            throw damaged(directory, e);
        }
    }

    private static String body(List<String> lines) {
        return String.join("\n", lines.subList(0, 4)) + "\n";
    }

    private static String value(List<String> lines, int line, String name) {
        String text = lines.get(line);
        Check.argument(text.startsWith(name + " "), "line %s is not %s", line + 1, name);
        return text.substring(name.length() + 1);
    }

    private static int checksum(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        return Crc32c.of(bytes, 0, bytes.length);
    }

    private static DeviceException damaged(Path directory, @Nullable Throwable cause) {
        return DeviceException.broken(
                "the file "
                        + directory.resolve(FILE)
                        + " is damaged, so it is unknown whose data the directory holds; check the"
                        + " disk, then take it out with 'ashlar device replace': the other replicas"
                        + " hold the data",
                cause);
    }

    /** Whether the device has a payload file. */
    boolean hasBlocksFile() {
        return version >= BLOCKS_FILE_VERSION;
    }

    /** Whether blocks in the old layout may remain. */
    boolean mayHaveFormerBlocks() {
        return version < MIGRATED_VERSION;
    }

    boolean hasJournaledLogs() {
        return version >= JOURNALED_LOGS_VERSION;
    }

    DeviceIdentity withJournaledLogs() {
        return new DeviceIdentity(cluster, device, node, JOURNALED_LOGS_VERSION);
    }

    DeviceIdentity withBlocksFile() {
        return new DeviceIdentity(cluster, device, node, BLOCKS_FILE_VERSION);
    }

    DeviceIdentity withoutFormerBlocks() {
        return new DeviceIdentity(cluster, device, node, MIGRATED_VERSION);
    }

    /**
     * Writes the file atomically and durably.
     *
     * @throws IOException if the directory cannot be written
     */
    void write(Path directory) throws IOException {
        String body =
                FILE
                        + " "
                        + version
                        + "\ncluster "
                        + cluster
                        + "\ndevice "
                        + device
                        + "\nnode "
                        + node.value()
                        + "\n";
        String text = body + "crc32c " + Integer.toHexString(checksum(body)) + "\n";
        Path part = directory.resolve(FILE + ".part");
        try (FileChannel out =
                FileChannel.open(
                        part,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
        Files.move(part, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        DurableFile.fsyncDirectory(directory);
    }

    /** Returns a device's tag, which is unique to it and unknown to hosts. */
    static long tag(DeviceId device) {
        UUID id = device.value();
        return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
    }
}
