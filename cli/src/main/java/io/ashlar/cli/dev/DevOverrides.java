package io.ashlar.cli.dev;

import io.ashlar.common.files.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files of a development cluster that are added to every node's configuration. Users may edit
 * them. A change applies to the nodes that start afterwards.
 */
record DevOverrides(Path directory) {
    /** The upper limit of the configuration key. */
    static final int EVENT_LOOPS_MAX = 64;

    static final String EVENT_LOOPS = "event-loops.yaml";
    static final String TRANSPORT = "transport.yaml";

    void chooseEventLoops(int count) throws IOException {
        String section = "eventLoops: " + count;
        // Commands that start nodes run concurrently, and must not see a truncated file.
        if (!read(EVENT_LOOPS).strip().equals(section)) {
            Files.writeString(directory.resolve(EVENT_LOOPS), section + "\n");
        }
    }

    void chooseTransport(String transport) throws IOException {
        if (transport.equals("tcp")) {
            Files.deleteIfExists(directory.resolve(TRANSPORT));
        } else if (!hasTransport()) { // an existing file may have been edited to name a device
            Files.writeString(directory.resolve(TRANSPORT), "transport: ucx\n");
        }
    }

    boolean hasTransport() {
        return Files.exists(directory.resolve(TRANSPORT));
    }

    /** Lines of a node's configuration. */
    String read(String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file) ? SavedText.decode(Files.readAllBytes(file)) + "\n" : "";
    }
}
