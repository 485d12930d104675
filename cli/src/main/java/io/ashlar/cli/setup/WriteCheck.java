package io.ashlar.cli.setup;

import io.ashlar.cli.common.CliException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/** Checks whether files could be written, before a join token is used up. Writes nothing. */
final class WriteCheck {
    private WriteCheck() {}

    /**
     * Missing directories are allowed if they can be created.
     *
     * @throws CliException for the first file that cannot be created or replaced
     */
    static void check(List<Path> files) {
        for (Path file : files) {
            if (Files.isDirectory(file)) {
                throw CliException.failed(file + " is a directory; move it away");
            }
            Path directory = file.toAbsolutePath().getParent();
            while (directory != null && !Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
                directory = directory.getParent();
            }
            if (directory == null || !Files.isDirectory(directory)) {
                throw CliException.failed(directory + " is not a directory; move it away");
            }
            if (!Files.isWritable(directory)) {
                throw CliException.failed(
                        directory + " is not writable; run this as root, or choose another place");
            }
        }
    }
}
