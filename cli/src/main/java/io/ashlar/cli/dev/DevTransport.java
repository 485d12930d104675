package io.ashlar.cli.dev;

import io.ashlar.common.files.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The transport of a development cluster: a file that is added to every node's configuration. */
record DevTransport(Path directory) {
    private Path file() {
        return directory.resolve("transport.yaml");
    }

    /** For the nodes that start from now on. */
    void choose(String transport) throws IOException {
        if (transport.equals("tcp")) {
            Files.deleteIfExists(file());
        } else if (!isChosen()) { // an existing file may have been edited to name a device
            Files.writeString(file(), "transport: ucx\n");
        }
    }

    boolean isChosen() {
        return Files.exists(file());
    }

    /** Lines of a node's configuration. */
    String section() throws IOException {
        return isChosen() ? SavedText.decode(Files.readAllBytes(file())) + "\n" : "";
    }
}
