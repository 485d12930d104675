package io.ashlar.cli.setup;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ashlar recovery survey}. */
@Command(
        name = "survey",
        description = {
            "Describe this stopped node's Raft log, state exports and replicas in a file.",
            "Copy the file to the node that runs 'ashlar recovery start'. It has the control state with its secrets, and no volume data."
        })
public final class SurveyCommand implements Runnable {
    @Mixin private Invocation invocation;

    @Mixin private ConfigOption config = new ConfigOption();

    @Parameters(paramLabel = "FILE", description = "The file to write.")
    private Path file = Path.of("");

    @Override
    public void run() {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw CliException.failed(file + " is not a regular file; name another");
        }
        new RecoveryProcess(config.file, invocation).run(List.of("survey", file.toString()), true);
    }
}
