package io.ashlar.backup.store;

import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongConsumer;

/**
 * Objects as files, typically on a network file system. The nodes' user ids may differ, so new
 * files and directories get the root's group and permissions, whatever the umask.
 */
record DirectoryStore(Path root, LongConsumer pace) implements ObjectStore {
    /** Follows the name of a file that is being written. */
    private static final String DRAFT = ".draft-";

    private static final int WRITE_BYTES = 256 << 10;
    private static final int OWNER_BITS = 0700;
    private static final int FILE_MODE_BITS = 0666;

    /** With setgid, and without the sticky bit, which would keep other nodes from pruning. */
    private static final int DIRECTORY_MODE_BITS = 02777;

    @Override
    public boolean put(String name, byte[] data, int length) {
        if (!name.equals(MARKER)) {
            requireMarker();
        }
        Path file = root.resolve(name);
        Path directory = file.resolveSibling("");
        Path draft = file.resolveSibling(file.getFileName() + DRAFT + UUID.randomUUID());
        try {
            createDirectories(directory);
            try (FileChannel channel =
                    FileChannel.open(
                            draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                inheritAccess(draft, FILE_MODE_BITS);
                for (int at = 0; at < length; ) {
                    int bytes = Math.min(WRITE_BYTES, length - at);
                    pace.accept(bytes);
                    at += channel.write(ByteBuffer.wrap(data, at, bytes));
                }
                channel.force(true);
            }
            boolean isNew = renameIfAbsent(draft, file);
            DurableFile.fsyncDirectory(directory);
            return isNew;
        } catch (IOException e) {
            try {
                Files.deleteIfExists(draft);
            } catch (IOException cleanup) {
                e.addSuppressed(cleanup); // pruning removes the file
            }
            throw failure("write", file, e);
        }
    }

    /** Unlike rename(2), link(2) fails atomically if the name exists, also on NFS. */
    private static boolean renameIfAbsent(Path draft, Path file) throws IOException {
        try {
            try {
                Files.createLink(file, draft);
            } catch (FileAlreadyExistsException e) {
                throw e;
            } catch (FileSystemException _) {
                Files.move(draft, file); // The file system has no hard links.
            }
            return true;
        } catch (FileAlreadyExistsException _) {
            return false;
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private void inheritAccess(Path path, int modeBits) throws IOException {
        Map<String, Object> ofRoot = Files.readAttributes(root, "unix:mode,gid");
        tryToSet(path, "unix:gid", Objects.requireNonNull(ofRoot.get("gid")));
        tryToSet(
                path,
                "unix:mode",
                ((int) Objects.requireNonNull(ofRoot.get("mode")) | OWNER_BITS) & modeBits);
    }

    private static void tryToSet(Path path, String attribute, Object value) {
        try {
            Files.setAttribute(path, attribute, value);
        } catch (IOException _) {
            // This user is not in the group, or the server decides the permissions itself.
        }
    }

    /** Never creates the root, which may be a mount point. */
    private void createDirectories(Path directory) throws IOException {
        if (directory.equals(root) || Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.resolveSibling("");
        createDirectories(parent);
        try {
            Files.createDirectory(directory);
            inheritAccess(directory, DIRECTORY_MODE_BITS);
        } catch (FileAlreadyExistsException _) {
            // Another writer was first.
        }
        DurableFile.fsyncDirectory(parent);
    }

    @Override
    public byte[] get(String name) {
        try {
            return Files.readAllBytes(root.resolve(name));
        } catch (IOException e) {
            throw readFailure(name, e);
        }
    }

    @Override
    public byte[] get(String name, long offset, int length) {
        try (FileChannel file = FileChannel.open(root.resolve(name))) {
            ByteBuffer data = ByteBuffer.allocate(length);
            while (data.hasRemaining()) {
                if (file.read(data, offset + data.position()) < 0) {
                    throw StorageException.damaged(name, "it is truncated");
                }
            }
            return data.array();
        } catch (IOException e) {
            throw readFailure(name, e);
        }
    }

    private StorageException readFailure(String name, IOException e) {
        if (e instanceof AccessDeniedException || e instanceof ClosedChannelException) {
            return failure("read", root.resolve(name), e); // Another node may succeed.
        }
        if (!(e instanceof NoSuchFileException)) {
            if (name.equals(MARKER)) {
                return failure("read", root.resolve(name), e);
            }
            get(MARKER); // Throws if the whole file system fails.
            return new StorageException(
                    StorageException.Kind.UNREADABLE,
                    "cannot read "
                            + root.resolve(name)
                            + ": "
                            + Reason.of(e)
                            + "; check the repository's disks");
        }
        if (!name.equals(MARKER)) {
            requireMarker();
        }
        return StorageException.missing(name);
    }

    @Override
    public OptionalLong size(String name) {
        try {
            return OptionalLong.of(Files.size(root.resolve(name)));
        } catch (NoSuchFileException _) {
            requireMarker();
            return OptionalLong.empty();
        } catch (IOException e) {
            throw failure("read", root.resolve(name), e);
        }
    }

    @Override
    public List<Entry> list(String directory) {
        List<Entry> entries = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(directory))) {
            for (Path file : files) {
                try {
                    var attributes = Files.readAttributes(file, BasicFileAttributes.class);
                    long bytes = attributes.isDirectory() ? 0 : attributes.size();
                    entries.add(new Entry(String.valueOf(file.getFileName()), bytes));
                } catch (NoSuchFileException _) {
                    // It was renamed or deleted during the listing.
                }
            }
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw failure("list", root.resolve(directory), new IOException(e.getMessage(), e));
        } catch (IOException e) {
            throw failure("list", root.resolve(directory), e);
        }
        return entries;
    }

    @Override
    public boolean delete(String name) {
        requireMarker();
        try {
            Files.deleteIfExists(root.resolve(name));
            return true;
        } catch (IOException e) {
            StorageException failure = failure("delete", root.resolve(name), e);
            throw e instanceof AccessDeniedException
                    ? new StorageException(StorageException.Kind.UNDELETABLE, failure.getMessage())
                    : failure;
        }
    }

    @Override
    public void deleteDirectory(String directory) {
        list(directory).forEach(child -> delete(directory + "/" + child.name()));
        delete(directory);
    }

    /** A mount point without its file system must not look like a repository that lost its data. */
    private void requireMarker() {
        if (Files.notExists(root.resolve(MARKER))) {
            throw StorageException.unavailable(
                    root + " has no file " + MARKER, "mount the repository's file system there");
        }
    }

    private static StorageException failure(String verb, Path file, IOException e) {
        return StorageException.unavailable(
                "cannot " + verb + " " + file + ": " + Reason.of(e),
                e instanceof AccessDeniedException
                        ? "give the user of every node access, such as by a common group and 'chmod -R g+rwX'"
                        : "check that the directory exists and has free space, which 'ashlar backup prune' can reclaim");
    }

    @Override
    public void close() {}
}
