package io.ashlar.cli.image;

import io.ashlar.cli.common.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the delta disks of a virtual machine's snapshots. Their base image is intact, but lacks all
 * writes since the first snapshot, and does not record that.
 */
public final class SnapshotFiles {
    /** What VMware and Hyper-V append to the name of the base, in place of its extension. */
    private static final String DELTA_SUFFIX = "(-\\d{6}\\.vmdk|_[\\p{XDigit}-]{36}\\.avhdx?)";

    private SnapshotFiles() {}

    /**
     * @throws CliException if the image's directory has a delta disk of it
     */
    public static void requireNone(Path image) throws IOException {
        Path directory = image.toAbsolutePath().resolveSibling("");
        String stem = String.valueOf(image.getFileName()).replaceFirst("\\.[^.]*$", "");
        Pattern delta = Pattern.compile(Pattern.quote(stem) + "(?i)" + DELTA_SUFFIX);
        Optional<Path> found;
        try (Stream<Path> files = Files.list(directory)) {
            found =
                    files.filter(file ->
                                    delta.matcher(String.valueOf(file.getFileName())).matches())
                            .min(Path::compareTo);
        }
        if (found.isPresent()) {
            throw CliException.failed(
                    "%s lacks the writes that are in the delta disk %s; delete the virtual machine's snapshots, and copy its disk again; or move the delta disks to another directory to import the older contents"
                            .formatted(image, found.get()));
        }
    }
}
