package io.ashlar.node.startup;

import io.ashlar.common.files.PrivateDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node's directories that other users can access. It scans on a separate thread, so that
 * a hung disk cannot block a health request. Thread-safe.
 */
final class ExposedDirectories {
    private static final Duration WAIT_MAX = Duration.ofMillis(100);

    private final List<Path> directories;
    private volatile List<Path> exposed = List.of();
    private @Nullable Thread scan;

    ExposedDirectories(List<Path> directories) {
        this.directories = List.copyOf(directories);
    }

    /** Returns the previous result if the disks do not answer at once. */
    List<Path> find() {
        try {
            runningScan().join(WAIT_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return exposed;
    }

    private synchronized Thread runningScan() {
        if (scan == null || !scan.isAlive()) {
            scan = Thread.ofPlatform().name("directory-modes").daemon().start(this::scan);
        }
        return scan;
    }

    private void scan() {
        exposed = directories.stream().filter(PrivateDirectory::isExposed).toList();
    }
}
