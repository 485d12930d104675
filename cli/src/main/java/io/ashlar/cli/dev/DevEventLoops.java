package io.ashlar.cli.dev;

import io.ashlar.common.files.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The number of event loops in a development cluster: a file that is added to every node's
 * configuration. Without it, nodes use their default.
 */
record DevEventLoops(Path directory) {
    /** The upper limit of the configuration key. */
    static final int MAX = 64;

    private Path file() {
        return directory.resolve("event-loops.yaml");
    }

    /** Applies to the nodes that start from now on. */
    void choose(int count) throws IOException {
        String section = "eventLoops: " + count;
        // Commands that start nodes run concurrently, and must not see a truncated file.
        if (!section().strip().equals(section)) {
            Files.writeString(file(), section + "\n");
        }
    }

    /** Lines of a node's configuration. */
    String section() throws IOException {
        return Files.exists(file()) ? SavedText.decode(Files.readAllBytes(file())) + "\n" : "";
    }
}
