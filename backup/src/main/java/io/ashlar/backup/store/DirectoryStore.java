package io.ashlar.backup.store;

import io.ashlar.common.Reason;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongConsumer;

/** Objects as files, typically on a network file system. */
final class DirectoryStore implements ObjectStore {
    /** Follows the name of a file that is being written. */
    private static final String DRAFT = ".draft-";

    private static final int WRITE_BYTES = 256 << 10;

    private final Path root;
    private final LongConsumer pace;

    DirectoryStore(Path root, LongConsumer pace) {
        this.root = root;
        this.pace = pace;
    }

    @Override
    public void put(String name, byte[] data, int length) {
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
                for (int at = 0; at < length; ) {
                    int bytes = Math.min(WRITE_BYTES, length - at);
                    pace.accept(bytes);
                    at += channel.write(ByteBuffer.wrap(data, at, bytes));
                }
                channel.force(true);
            }
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            fsync(directory);
        } catch (IOException e) {
            try {
                Files.deleteIfExists(draft);
            } catch (IOException cleanup) {
                e.addSuppressed(cleanup); // pruning removes the file
            }
            throw failure("write", file, e);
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
        } catch (FileAlreadyExistsException _) {
            // Another writer was first.
        }
        fsync(parent);
    }

    private static void fsync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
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
        try (RandomAccessFile file = new RandomAccessFile(root.resolve(name).toFile(), "r")) {
            byte[] data = new byte[length];
            file.seek(offset);
            file.readFully(data);
            return data;
        } catch (EOFException _) {
            throw StorageException.damaged(name, "it is truncated");
        } catch (IOException e) {
            throw size(name).isEmpty() ? StorageException.missing(name) : readFailure(name, e);
        }
    }

    private StorageException readFailure(String name, IOException e) {
        if (!(e instanceof NoSuchFileException)) {
            return failure("read", root.resolve(name), e);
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
    public void delete(String name) {
        requireMarker();
        try {
            Files.deleteIfExists(root.resolve(name));
        } catch (IOException e) {
            throw failure("delete", root.resolve(name), e);
        }
    }

    /** A mount point without its file system must not look like a repository that lost its data. */
    private void requireMarker() {
        if (!Files.exists(root.resolve(MARKER))) {
            throw StorageException.unavailable(
                    root + " has no file " + MARKER, "mount the repository's file system there");
        }
    }

    private static StorageException failure(String verb, Path file, IOException e) {
        return StorageException.unavailable(
                "cannot " + verb + " " + file + ": " + Reason.of(e),
                "check that the directory exists, has free space, and belongs to the node's user");
    }

    @Override
    public void close() {}
}
