package io.ashlar.systemtests.released;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.packages.Packages;
import io.ashlar.systemtests.packages.ReleasedVersion;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps generated data sets beside the releases' builds, in the cache that all clones share.
 *
 * <p>An entry's name has a checksum of this package's sources. A changed generator therefore makes
 * a new entry, and leaves the old one to the clones that use it. An entry gets its name only when
 * it is complete. The time of its directory is that of its last use.
 */
final class DataSetCache {
    private static final String PREFIX = "data-";
    private static final Duration UNUSED_MAX = Duration.ofDays(7);
    private static final Path SOURCES =
            Packages.HOME.resolve("system-tests/src/test/java/io/ashlar/systemtests/released");

    private DataSetCache() {}

    /** Synchronized, because a file lock excludes only other processes. */
    static synchronized Path directoryOf(ReleasedVersion version)
            throws IOException, InterruptedException {
        Path release =
                Files.createDirectories(root().resolve("releases").resolve(version.commit()));
        Path entry = release.resolve(PREFIX + generatorChecksum());
        try (FileChannel lock =
                FileChannel.open(
                        release.resolve("data.lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            lock.lock();
            Path incomplete = release.resolve("data.incomplete");
            if (!Files.isDirectory(entry)) {
                Archives.remove(incomplete);
                Generator.generate(version, Files.createDirectory(incomplete));
                for (Path file : list(incomplete)) {
                    try (FileChannel written = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        written.force(true);
                    }
                }
                Files.move(incomplete, entry, StandardCopyOption.ATOMIC_MOVE);
            }
            Files.setLastModifiedTime(entry, FileTime.from(Instant.now()));
            for (Path other : list(release)) {
                if (isUnusedEntry(other)) {
                    // An interrupted removal must not leave a part of the entry under its name.
                    Archives.remove(incomplete);
                    Archives.remove(Files.move(other, incomplete, StandardCopyOption.ATOMIC_MOVE));
                }
            }
        }
        return entry;
    }

    private static Path root() throws IOException, InterruptedException {
        String library = Packages.HOME.resolve("bin/lib.sh").toString();
        String script = "source \"$0\" && realpath -m \"$CACHE\"";
        Program.Result result = Program.run(Duration.ofMinutes(1), "bash", "-c", script, library);
        return Path.of(result.orThrow().output().strip());
    }

    private static String generatorChecksum() throws IOException {
        MessageDigest digest = ImageModel.newSha256();
        for (Path source : list(SOURCES)) {
            if (source.toString().endsWith(".java")) {
                digest.update(Files.readAllBytes(source));
            }
        }
        return HexFormat.of().formatHex(digest.digest(), 0, 6);
    }

    private static boolean isUnusedEntry(Path path) throws IOException {
        Instant limit = Instant.now().minus(UNUSED_MAX);
        return path.getFileName().toString().startsWith(PREFIX)
                && Files.getLastModifiedTime(path).toInstant().isBefore(limit);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
