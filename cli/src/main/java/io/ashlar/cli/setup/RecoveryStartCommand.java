package io.ashlar.cli.setup;

import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.Confirmation;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.cli.common.NodePort;
import io.ashlar.common.HostPort;
import io.ashlar.common.Reason;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar recovery start}. The node's own code does the work, in a child process. */
@Command(
        name = "start",
        description = {
            "Recover the cluster from the disks of the nodes that run, after a majority of the voters was lost.",
            "Run it as root on one server. It stops and surveys all nodes, shows what would be lost, and names the options that it needs."
                    + " It can be repeated. A device that it has not surveyed is not used again, and is left unchanged."
        })
public final class RecoveryStartCommand implements Runnable {
    /** The line with which the child process asks for confirmation. */
    private static final String QUESTION = "?";

    @Mixin private Invocation invocation;
    @Mixin private ConfigOption config = new ConfigOption();
    @Mixin private Confirmation confirmation = new Confirmation();

    @Option(
            names = "--lost",
            paramLabel = "ID",
            split = ",",
            description = "The nodes and devices that are lost for good.")
    private List<String> lost = new ArrayList<>();

    @Option(
            names = "--keep",
            paramLabel = "ID",
            description =
                    "If the disks have two histories: a node or a device of the one that continues.")
    private @Nullable String keep;

    @Option(
            names = "--accept-loss",
            paramLabel = "VOLUME",
            split = ",",
            description = "The volumes that may lose data. A final * matches any text.")
    private List<String> acceptedLosses = new ArrayList<>();

    @Option(
            names = "--accept-old-state",
            description =
                    "Continue although the control state is older than the disks. Later changes are undone, and all volumes are held.")
    private boolean acceptsOldState;

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description =
                    "From 'ashlar recovery backup'; it is used only if the nodes have nothing newer.")
    private @Nullable Path backup;

    @Option(
            names = "--survey",
            paramLabel = "ADDRESS",
            description =
                    "The API address of a node that has moved, or that the control state does not know; repeat it for each.")
    private List<String> addresses = new ArrayList<>();

    @Option(
            names = "--stop-cluster",
            description =
                    "Stop the nodes even if they have a leader, also for --dry-run. Hosts wait meanwhile.")
    private boolean stopsCluster;

    @Override
    public void run() {
        try {
            Process process =
                    new ProcessBuilder(NodeJvm.recovery(config.file.toAbsolutePath(), arguments()))
                            .start();
            var errors =
                    CompletableFuture.supplyAsync(
                            () -> process.errorReader().lines().collect(Collectors.joining("\n")));
            boolean isConfirmed;
            try {
                isConfirmed = confirm(process);
            } finally {
                process.onExit().join();
            }
            if (process.exitValue() != 0) {
                throw CliException.failed(
                        errors.join().isEmpty()
                                ? "it ended with exit code " + process.exitValue()
                                : errors.join());
            }
            if (isConfirmed) {
                invocation
                        .out()
                        .println(
                                "The cluster is recovered, and its nodes restart by themselves; see 'ashlar status'.");
            }
        } catch (IOException e) {
            throw CliException.failed(
                    "the recovery was interrupted (" + Reason.of(e) + "); repeat it");
        }
    }

    /** Prints the report. Without an answer the child process lets the nodes continue. */
    private boolean confirm(Process process) throws IOException {
        PrintWriter out = invocation.out();
        try (OutputStream answer = process.getOutputStream()) {
            BufferedReader report = process.inputReader();
            for (String line = report.readLine(); line != null; line = report.readLine()) {
                boolean isQuestion = line.equals(QUESTION);
                out.println(isQuestion ? "" : line);
                out.flush();
                if (isQuestion
                        && confirmation.proceeds(
                                Action.deleting("continue with the surveyed devices only"),
                                would -> out.println(would.strip()))) {
                    answer.write('\n');
                    return true;
                } else if (isQuestion) {
                    break;
                }
            }
        }
        return false;
    }

    private List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        lost.forEach(id -> arguments.add("--lost=" + id.strip().toLowerCase(Locale.ROOT)));
        acceptedLosses.forEach(volume -> arguments.add("--accept-loss=" + volume.strip()));
        for (String address : addresses) {
            try {
                arguments.add("--survey=" + HostPort.parse(address, NodePort.API.number()));
            } catch (IllegalArgumentException e) {
                throw invocation.usage("--survey takes a node's address: " + e.getMessage());
            }
        }
        if (keep != null) {
            arguments.add("--keep=" + keep.strip().toLowerCase(Locale.ROOT));
        }
        if (backup != null) {
            arguments.add("--backup=" + backup);
        }
        if (acceptsOldState) {
            arguments.add("--accept-old-state");
        }
        if (stopsCluster) {
            arguments.add("--stop-cluster");
        }
        return arguments;
    }
}
