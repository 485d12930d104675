package io.ashlar.node.smart;

import io.ashlar.common.files.BlockDevices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The reports that {@code collect-smart} has written, one for each disk. */
public record SmartReports(Path directory, DiskFinder finder) {
    /** Finds the sysfs directories of the disks that a directory is on. */
    public interface DiskFinder {
        Collection<Path> disksOf(Path dataDirectory) throws IOException;
    }

    public SmartReports(Path directory) {
        this(directory, SmartReports::inSysfs);
    }

    private static Collection<Path> inSysfs(Path dataDirectory) throws IOException {
        Path device = BlockDevices.of(dataDirectory);
        return Files.exists(device) ? BlockDevices.disksOf(device) : List.of();
    }

    /** The disks of a directory. Empty if its file system has no block device. */
    List<Reading> of(Path dataDirectory) throws IOException {
        return finder.disksOf(dataDirectory).stream().map(this::read).toList();
    }

    /**
     * @param disk its directory in sysfs
     */
    Reading read(Path disk) {
        String name = String.valueOf(disk.getFileName());
        Path file = directory.resolve(name + ".json");
        try {
            JsonNode collected = JsonMapper.shared().readTree(Files.readAllBytes(file));
            // The kernel reuses the name of a disk that was pulled, but not its sequence number.
            Path sequence = disk.resolve("diskseq");
            if (Files.exists(sequence)
                    && !Files.readString(sequence)
                            .strip()
                            .equals(collected.path("diskseq").asString(""))) {
                return Reading.none(name, "no report since the disk was attached");
            }
            return SmartReport.read(name, collected, Files.getLastModifiedTime(file).toInstant());
        } catch (NoSuchFileException _) {
            return Reading.none(name, "no report; needs smartmontools and ashlar-smart.timer");
        } catch (IOException | JacksonException _) {
            return Reading.none(name, file + " is unreadable");
        }
    }
}
