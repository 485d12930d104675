package io.ashlar.cli.setup;

import io.ashlar.cli.client.NodeFile;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option of the commands that act on a node that is configured already. */
final class ConfigOption {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The node's configuration; default: ${DEFAULT-VALUE}.")
    Path file = Path.of(NodeFile.DEFAULT_PATH);
}
