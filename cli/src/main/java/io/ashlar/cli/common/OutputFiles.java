package io.ashlar.cli.common;

import java.nio.file.Files;
import java.nio.file.Path;

/** Checks that an output file can be written, before any work starts. */
public final class OutputFiles {
    private OutputFiles() {}

    /**
     * @throws CliException if the file's directory is missing or not writable
     */
    public static void checkDirectoryOf(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw CliException.failed(
                    "cannot write " + file + ": there is no directory " + directory);
        }
        if (!Files.isWritable(directory)) {
            throw CliException.failed(
                    "cannot write " + file + ": directory " + directory + " is not writable");
        }
    }
}
