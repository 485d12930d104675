package io.ashlar.cli.transfer;

import io.ashlar.cli.common.CliException;
import io.ashlar.common.Sizes;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Confirms the format that an import has recognized. The contents alone do not decide it: a raw
 * disk can begin like an image, and a damaged image looks like raw data.
 *
 * @param name for messages
 * @param file null for a pipe, whose name says nothing
 * @param bytes the file's size
 * @param given the value of {@code --format}
 * @param hasSize whether {@code --size} is given, which for a pipe suggests raw data
 */
record FormatCheck(
        String name,
        @Nullable Path file,
        long bytes,
        @Nullable ImportFormat given,
        boolean hasSize) {
    static final String OR_RAW = "; to import these bytes as raw data, add --format raw";

    /** Whether the user or the file's name confirms contents of this format. */
    boolean allows(ImportFormat found) {
        if (given != null) {
            return given == found;
        }
        if (file == null) {
            return !(hasSize && found == ImportFormat.ova);
        }
        if (ImportFormat.named(file) == found) {
            return true;
        }
        return switch (found) {
            case raw -> !ImportFormat.isNamedAsPacked(file);
            // A disk that holds a stream goes on after its end, which the import refuses.
            case stream -> ImportFormat.named(file) == null;
            default -> false;
        };
    }

    /**
     * @throws CliException with the options that decide it, unless the format is confirmed
     */
    void require(ImportFormat found) {
        if (!allows(found)) {
            throw CliException.failed(name + disagreement(found));
        }
        if (found == ImportFormat.raw && file != null && bytes % Sizes.SECTOR_BYTES != 0) {
            throw CliException.failed(
                    "%s has %s bytes, which is not a whole number of sectors, so it is truncated or not a disk; copy it again%s"
                            .formatted(name, bytes, OR_RAW));
        }
    }

    private String disagreement(ImportFormat found) {
        if (given != null) {
            return " is not %s, but looks like %s; correct --format, or copy the file again"
                    .formatted(given.description(), found.description());
        }
        if (found == ImportFormat.raw) {
            return " does not have the format that its name says, so it may be truncated, damaged, a failed download,"
                    + " or one of several files of an image; copy it again, or import the image's descriptor"
                    + OR_RAW;
        }
        return " looks like %s, but %s; to import the disk that is in it, add --format %s%s"
                .formatted(
                        found.description(),
                        file == null ? "--size suggests raw data" : "its name does not say so",
                        found,
                        OR_RAW);
    }
}
