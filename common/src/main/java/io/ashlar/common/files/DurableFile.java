package io.ashlar.common.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/** Writes files so that a power failure leaves either the old or the new contents. */
public final class DurableFile {
    public static final String PRIVATE = "rw-------";
    public static final String PUBLIC = "rw-r--r--";

    private DurableFile() {}

    /**
     * Replaces a file atomically, and fsyncs it and its directory.
     *
     * @param mode as {@code ls -l} prints it; until it is set, only the owner can read the contents
     */
    public static void write(Path file, byte[] contents, String mode) throws IOException {
        write(file, out -> out.write(contents), mode, null);
    }

    /** Writes the contents of a file. */
    public interface Contents {
        void writeTo(OutputStream out) throws IOException;
    }

    /** As above, for contents of any size. If they throw, the file is unchanged. */
    public static void write(Path file, Contents contents, String mode) throws IOException {
        write(file, contents, mode, null);
    }

    /**
     * As {@link #write}, for an existing file. It keeps its owner and mode, also when root does
     * this, and a symbolic link to it stays a link.
     */
    public static void rewrite(Path file, byte[] contents) throws IOException {
        Path target = file.toRealPath();
        PosixFileAttributes before = Files.readAttributes(target, PosixFileAttributes.class);
        write(
                target,
                out -> out.write(contents),
                PosixFilePermissions.toString(before.permissions()),
                before);
    }

    private static void write(
            Path file, Contents contents, String mode, @Nullable PosixFileAttributes owners)
            throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        Path draft = Files.createTempFile(directory, ".draft", "");
        try {
            try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
                contents.writeTo(Channels.newOutputStream(channel));
                var view =
                        Files.getFileAttributeView(
                                draft, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                if (owners != null
                        && owners.permissions().contains(PosixFilePermission.GROUP_READ)) {
                    view.setGroup(owners.group());
                }
                view.setPermissions(PosixFilePermissions.fromString(mode));
                if (owners != null) {
                    view.setOwner(owners.owner());
                }
                channel.force(true);
            }
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
        fsyncDirectory(directory);
    }

    /** Makes the directory's entries durable. */
    public static void fsyncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
