package io.ashlar.chunkstore;

import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * The symbolic link {@code index} in a device's directory. If it exists, the device's index and
 * journal are in the directory that it names, usually on an SSD (docs/layouts.md).
 */
public final class IndexLink {
    public static final String NAME = "index";

    /** The new link, while {@link #redirect} runs. */
    public static final String NEXT_NAME = NAME + ".part";

    private IndexLink() {}

    public static boolean exists(Path device) {
        return Files.isSymbolicLink(device.resolve(NAME));
    }

    /** The directory that has the device's index: the link, or else the device's own. */
    public static Path directory(Path device) {
        return exists(device) ? device.resolve(NAME) : device;
    }

    /** The link's target; empty if there is none, or it cannot be read. */
    public static Optional<Path> target(Path device) {
        try {
            return Optional.of(Files.readSymbolicLink(device.resolve(NAME)));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The link's target, if that does not exist, as on a disk that is not mounted. */
    public static Optional<Path> missingTarget(Path device) {
        return target(device).filter(_ -> !Files.isDirectory(device.resolve(NAME)));
    }

    /**
     * The directory of the same name in {@code parent}, if the link's target is missing and that
     * exists: its disk has another mount point.
     */
    public static Optional<Path> movedTarget(Path device, Optional<Path> parent) {
        return missingTarget(device)
                .flatMap(former -> parent.map(path -> path.resolve(former.getFileName())))
                .filter(Files::isDirectory);
    }

    /** Replaces the link atomically and durably. The device must not be open. */
    public static void redirect(Path device, Path target) throws IOException {
        Path next = device.resolve(NEXT_NAME);
        Files.deleteIfExists(next);
        Files.move(
                Files.createSymbolicLink(next, target),
                device.resolve(NAME),
                StandardCopyOption.ATOMIC_MOVE);
        DurableFile.fsyncDirectory(device);
    }
}
