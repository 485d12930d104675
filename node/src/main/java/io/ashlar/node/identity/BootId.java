package io.ashlar.node.identity;

import io.ashlar.node.exit.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The kernel's boot id. If it differs from the one at the last start, unsynced data may be lost.
 */
public final class BootId {
    private static final Path FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private BootId() {}

    public static UUID read() {
        try {
            return UUID.fromString(Files.readString(FILE).trim());
        } catch (IOException | IllegalArgumentException e) {
            throw OperatorException.start(
                    FILE + " cannot be read; a node runs on Linux with /proc mounted", e);
        }
    }
}
