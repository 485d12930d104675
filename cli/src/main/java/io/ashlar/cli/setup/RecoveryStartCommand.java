package io.ashlar.cli.setup;

import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.Confirmation;
import io.ashlar.cli.common.Invocation;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar recovery start}. */
@Command(
        name = "start",
        description = {
            "Make this stopped node the only voter, after a majority of the voters was lost for good.",
            "Stop all nodes first. It takes the newest control state from the Raft logs and state exports, and checks it against the disks."
                    + " Every other node is refused afterwards, until 'ashlar node rejoin' is run on it."
        })
public final class RecoveryStartCommand implements Runnable {
    @Mixin private Invocation invocation;

    @Mixin private ConfigOption config = new ConfigOption();

    @Mixin private Confirmation confirmation = new Confirmation();

    @Option(
            names = "--survey",
            paramLabel = "FILE",
            description =
                    "From 'ashlar recovery survey'; repeat it for each other node that has its disks.")
    private List<Path> surveys = new ArrayList<>();

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description =
                    "From 'ashlar recovery backup'; it is used only if the nodes have nothing newer.")
    private @Nullable Path backup;

    @Option(
            names = "--accept-data-loss",
            description =
                    "Continue even if a placement group has no up-to-date replica, or the survey of a witness is missing; the affected volumes are held.")
    private boolean acceptsLoss;

    @Override
    public void run() {
        RecoveryProcess process = new RecoveryProcess(config.file, invocation);
        PrintWriter out = invocation.out();
        var deed =
                Action.deleting(
                        "make this node the only voter, and refuse all others until they rejoin");
        if (confirmation.showsAction()) {
            process.run(arguments(true), true);
            out.println();
            if (!confirmation.proceeds(deed, would -> out.println(would.strip()))) {
                return;
            }
        }
        process.restoreInstallation();
        process.run(arguments(false), !confirmation.showsAction());
        out.printf(
                "%nThis node is the only voter now. Start it, then run 'ashlar node rejoin' on each other node.%n");
    }

    private List<String> arguments(boolean isDryRun) {
        List<String> arguments = new ArrayList<>(List.of("start"));
        surveys.forEach(survey -> arguments.add("--survey=" + survey));
        if (backup != null) {
            arguments.add("--backup=" + backup);
        }
        if (acceptsLoss) {
            arguments.add("--accept-data-loss");
        }
        if (isDryRun) {
            arguments.add("--dry-run");
        }
        return arguments;
    }
}
