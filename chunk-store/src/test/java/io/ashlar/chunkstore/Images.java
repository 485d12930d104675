package io.ashlar.chunkstore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/** Copies of a device's directory, as a crash would leave it. */
final class Images {
    private Images() {}

    /**
     * Copies a device to which nothing is written. What RocksDB removes meanwhile is left out; the
     * journal and the checkpoint number are copied first, so that they are not ahead of the tables.
     */
    static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (String name : List.of("blocks", "flushed")) {
            if (Files.exists(from.resolve(name))) {
                Files.copy(from.resolve(name), to.resolve(name));
            }
        }
        Files.walkFileTree(
                from,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path directory, BasicFileAttributes attributes) throws IOException {
                        Files.createDirectories(to.resolve(from.relativize(directory)));
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        if (file.endsWith("blocks") || file.endsWith("flushed")) {
                            return FileVisitResult.CONTINUE;
                        }
                        try {
                            Files.copy(file, to.resolve(from.relativize(file)));
                            return FileVisitResult.CONTINUE;
                        } catch (IOException e) {
                            return visitFileFailed(file, e);
                        }
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException e)
                            throws IOException {
                        if (e instanceof NoSuchFileException) {
                            return FileVisitResult.CONTINUE;
                        }
                        throw e;
                    }
                });
    }

    /** A copy of one moment: no files came or went while it was made. */
    static Path atRest(Path directory, Path to) throws IOException {
        for (int attempt = 0; ; attempt++) {
            Path image = to.resolveSibling(to.getFileName() + "." + attempt);
            List<Path> before = files(directory, "");
            copy(directory, image);
            if (files(directory, "").equals(before) && files(image, "").size() == before.size()) {
                return image;
            }
        }
    }

    /** The database's files with such an end of their names. */
    static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> paths = Files.list(directory.resolve("db"))) {
            return paths.filter(path -> path.toString().endsWith(suffix)).sorted().toList();
        }
    }

    static void flip(Path file, long offset) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, offset);
            one.put(0, (byte) (one.get(0) ^ 0x10));
            channel.write(one.flip(), offset);
        }
    }

    static void clearPage(Path file, long page) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(4096), page * 4096);
        }
    }
}
