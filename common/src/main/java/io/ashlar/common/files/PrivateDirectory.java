package io.ashlar.common.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The mode of a node's metadata and data directories. Access for the directory's group counts as
 * the administrator's choice; access for all other users does not.
 */
public final class PrivateDirectory {
    private PrivateDirectory() {}

    /** Whether all users have some access to it; false if its mode cannot be read. */
    public static boolean isExposed(Path directory) {
        try {
            return Files.getPosixFilePermissions(directory).stream()
                    .anyMatch(permission -> permission.name().startsWith("OTHERS"));
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    /** Restricts an exposed directory to its owner, if this process may change its mode. */
    public static void restrict(Path directory) {
        if (isExposed(directory)) {
            try {
                Files.setPosixFilePermissions(
                        directory, PosixFilePermissions.fromString("rwx------"));
            } catch (IOException _) {
                // Another user owns it. The health check reports it.
            }
        }
    }
}
