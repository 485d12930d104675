package io.ashlar.cli.setup;

import io.ashlar.cli.client.NodeFile;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.cli.common.NodePort;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DataDirectory;
import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar node rejoin}. */
@Command(
        name = "rejoin",
        description = {
            "Bring back a node that has lost its Raft log, or whose history has diverged; then start it.",
            "A node that has its configuration needs no options. On a reinstalled machine, give the options of 'ashlar node join'."
                    + " The node keeps its id, and the data on its disks catches up."
        })
public final class RejoinCommand implements Runnable {
    /** In the metadata directory; the node rejoins when it finds it. */
    private static final String MARKER = "rejoin";

    @Mixin private Invocation invocation;

    @Mixin private SetupOptions.OfFormerNode options = new SetupOptions.OfFormerNode();

    @Mixin private JoinSource source = new JoinSource();

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Its id. Default: that of the node which had this address.")
    private @Nullable Integer id;

    @Option(
            names = "--new-disks",
            description =
                    "Confirm that its empty data directories are new disks, and not the mount points of former ones. Otherwise they are not formatted.")
    private boolean hasNewDisks;

    @Override
    public void run() {
        Set<String> given = new TreeSet<>(invocation.givenOptions());
        given.removeAll(Set.of("--config", "--dry-run", "--new-disks"));
        if (Files.exists(options.configuration)) {
            if (!given.isEmpty()) {
                throw CliException.failed(
                        "%s exists, so leave out %s; for new credentials, run 'ashlar node enroll' first"
                                .formatted(options.configuration, String.join(", ", given)));
            }
            markConfigured();
        } else if (given.contains("--address") && (given.contains("--data") || options.isWitness)) {
            source.check(invocation);
            refuseEmptyDisks(options.dataDirectories);
            var choice = new IdChoice(options.at(options.address, NodePort.RAFT), id, true);
            NodeSetup setup =
                    new NodeSetup(
                            options,
                            invocation,
                            Optional.of(metadata -> mark(metadata, options.dataDirectories)));
            JoinCommand.join(setup, options, source, choice);
        } else {
            throw invocation.usage(
                    options.configuration
                            + " does not exist; give --address, --data, and --token or --from, as for 'ashlar node join'");
        }
    }

    private void markConfigured() {
        Path configuration = options.configuration.toAbsolutePath().normalize();
        NodeFile node = NodeFile.read(configuration);
        Path metadata = node.metadataDirectory();
        PrintWriter out = invocation.out();
        try {
            refuseIfRunning(node, metadata.resolve("lock"));
            WriteCheck.check(List.of(metadata.resolve(MARKER)));
            if (options.isDryRun) {
                out.printf(
                        "nothing was changed; node %s would rejoin at its next start%n",
                        node.node());
                return;
            }
            FileOwners.restoreInstallation(configuration, node);
            mark(metadata, node.dataDirectories());
            FileOwners.followMetadataDirectory(metadata, node.storage());
        } catch (IOException e) {
            throw CliException.failed(
                    "%s cannot be written (%s); run this as root"
                            .formatted(e.getMessage(), Reason.of(e)));
        }
        out.printf(
                "node %s rejoins at its next start:%n  %s%n",
                node.node(), NodeSetup.startCommand(configuration));
    }

    private static void refuseIfRunning(NodeFile node, Path lock) throws IOException {
        if (Files.exists(lock)) {
            try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE)) {
                if (channel.tryLock() == null) {
                    throw CliException.failed("node " + node.node() + " is running; stop it first");
                }
            }
        }
    }

    private static List<Path> empty(List<Path> disks) {
        return disks.stream()
                .filter(disk ->
                        Files.isDirectory(disk)
                                && Files.notExists(disk.resolve(DataDirectory.IDENTITY_FILE)))
                .toList();
    }

    private void refuseEmptyDisks(List<Path> disks) {
        if (!hasNewDisks && !empty(disks).isEmpty()) {
            throw CliException.failed(
                    "there is no device in %s; mount the former disks there, or add --new-disks if these are new ones"
                            .formatted(empty(disks)));
        }
    }

    /** The node then no longer waits for a recovery that was interrupted. */
    private void mark(Path metadata, List<Path> disks) throws IOException {
        if (hasNewDisks) {
            for (Path disk : empty(disks)) {
                DurableFile.write(
                        disk.resolve(DataDirectory.NEW_DISK_MARKER),
                        new byte[0],
                        DurableFile.PUBLIC);
            }
        }
        DurableFile.write(metadata.resolve(MARKER), new byte[0], DurableFile.PUBLIC);
        Files.deleteIfExists(metadata.resolve("superseded"));
    }
}
