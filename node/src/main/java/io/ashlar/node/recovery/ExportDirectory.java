package io.ashlar.node.recovery;

import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.Reason;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.files.DurableFile;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The exports on one data disk. Only the node's user can read them.
 *
 * <pre>
 * control-state/GENERATION-INDEX.backup   the newest three
 * control-state/node.yaml                 the node's configuration
 * control-state/outdated                  exists while the newest state could not be written
 * </pre>
 */
public final class ExportDirectory {
    static final int KEPT = 3;

    private static final Logger LOG = LoggerFactory.getLogger(ExportDirectory.class);
    private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})\\.backup");
    private static final String OUTDATED = "outdated";

    private final Path directory;

    private record Stored(Path file, long generation, long index) {}

    ExportDirectory(Path dataDirectory) {
        this.directory = dataDirectory.resolve(RocksChunkDevice.BACKUP_DIRECTORY);
    }

    /** The newest readable export on any of a node's data disks. */
    public static Optional<StateExport> newestOf(NodeConfiguration configuration) {
        return configuration.dataDirectories().stream()
                .flatMap(path -> new ExportDirectory(path).newest(configuration.cluster()).stream())
                .max(StateExport.BY_AGE);
    }

    private Path fileOf(StateExport export) {
        return directory.resolve(export.generation() + "-" + export.state().index() + ".backup");
    }

    void write(StateExport export, byte[] encoded) throws IOException {
        create();
        DurableFile.write(fileOf(export), encoded, DurableFile.PRIVATE);
        Files.deleteIfExists(directory.resolve(OUTDATED));
        int kept = 0;
        for (Stored stored : newestFirst()) {
            boolean isLater =
                    stored.generation == export.generation()
                            && stored.index > export.state().index();
            if (stored.generation <= export.generation() && (isLater || ++kept > KEPT)) {
                Files.delete(stored.file);
            }
        }
    }

    /** Also removes what a crash has left of unfinished writes. */
    void writeConfiguration(byte[] text) throws IOException {
        create();
        try (DirectoryStream<Path> drafts = Files.newDirectoryStream(directory, ".draft*")) {
            for (Path draft : drafts) {
                Files.delete(draft);
            }
        }
        DurableFile.write(directory.resolve("node.yaml"), text, DurableFile.PRIVATE);
    }

    private void create() throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectory(
                    directory,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
        }
    }

    /** An empty file, which needs no space. */
    void markOutdated() {
        try {
            Files.write(directory.resolve(OUTDATED), new byte[0]);
        } catch (IOException e) {
            LOG.debug("{} cannot be marked as outdated: {}", directory, Reason.of(e));
        }
    }

    /** Whether a newer state than this export could not be written, or cannot be read. */
    boolean isOutdated(StateExport export) {
        try {
            return Files.exists(directory.resolve(OUTDATED))
                    || newestFirst().stream()
                            .anyMatch(stored ->
                                    stored.generation >= export.generation()
                                            && stored.index > export.state().index());
        } catch (IOException _) {
            return true;
        }
    }

    Optional<StateExport> newest(UUID cluster) {
        try {
            return newestFirst().stream()
                    .flatMap(stored -> read(stored.file).stream())
                    .filter(export -> export.state().clusterId().equals(cluster))
                    .findFirst();
        } catch (IOException e) {
            LOG.warn("{} cannot be read: {}", directory, Reason.of(e));
            return Optional.empty();
        }
    }

    private static Optional<StateExport> read(Path file) {
        try {
            return Optional.of(RecoveryFiles.readExport(file));
        } catch (IOException | WireFormatException e) {
            LOG.warn("{} cannot be read: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    private List<Stored> newestFirst() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        List<Stored> all = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Matcher name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) {
                    all.add(
                            new Stored(
                                    file,
                                    Long.parseLong(name.group(1)),
                                    Long.parseLong(name.group(2))));
                }
            }
        }
        all.sort(
                Comparator.comparingLong(Stored::generation)
                        .thenComparingLong(Stored::index)
                        .reversed());
        return all;
    }
}
