package io.ashlar.node.startup;

import io.ashlar.common.Reason;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.common.time.WallClock;
import io.ashlar.metadata.recovery.Choices;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.recovery.RecoveryProposal;
import io.ashlar.metadata.recovery.RecoveryRefusal;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.configuration.Security;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.logging.Logging;
import io.ashlar.node.recovery.RemoteNodes;
import io.ashlar.security.CredentialException;
import io.ashlar.security.NodeCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The process behind {@code ashlar recovery start}. Its arguments are the node's configuration, and
 * the command's options as {@code --name=value}. It prints its report, and then {@link #QUESTION}
 * on a line. It applies the recovery if it then reads a line. A failure goes to standard error.
 */
public final class RecoveryMain {
    private static final String QUESTION = "?";

    private final List<String> options;

    private RecoveryMain(List<String> options) {
        this.options = options;
    }

    public static void main(String[] arguments) throws IOException {
        Locale.setDefault(Locale.ROOT);
        Logging.silence();
        Umask.restrictToOwner();
        int code = OperatorException.EXIT_START;
        try {
            new RecoveryMain(List.of(arguments)).run(ConfigurationFile.read(Path.of(arguments[0])));
            code = 0;
        } catch (OperatorException | RecoveryRefusal | CredentialException e) {
            System.err.println(e.getMessage());
        }
        System.exit(code);
    }

    private void run(NodeConfiguration node) throws IOException {
        if (node.layout().isWitness()) {
            throw OperatorException.start(
                    "a witness cannot be the only voter; run this on a server");
        }
        var choices =
                new Choices(
                        Set.copyOf(values("--lost")),
                        values("--keep").stream().findFirst(),
                        Set.copyOf(values("--accept-loss")),
                        options.contains("--accept-old-state"),
                        values("--backup").stream()
                                .findFirst()
                                .map(file -> readExport(Path.of(file), node.cluster())));
        Optional<NodeCredentials> credentials =
                node.security() instanceof Security.Tls tls
                        ? Optional.of(
                                new NodeCredentials(node.credentials(tls), InstantSource.system()))
                        : Optional.empty();
        var nodes = new RemoteNodes(node, credentials, new BootTimeClock(), System.out::println);
        Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
        nodes.stop(choices, values("--survey"), options.contains("--stop-cluster"));
        var proposal = new RecoveryProposal(nodes, choices, WallClock.system().millis());
        System.out.println(proposal.report());
        proposal.checkConsents();
        System.out.println(QUESTION);
        if (System.in.read() >= 0) {
            proposal.apply();
        }
    }

    private List<String> values(String name) {
        return options.stream()
                .filter(option -> option.startsWith(name + "="))
                .map(option -> option.substring(name.length() + 1))
                .toList();
    }

    private static StateExport readExport(Path file, UUID cluster) {
        try {
            StateExport export = RecoveryFiles.readExport(file);
            if (!export.state().clusterId().equals(cluster)) {
                throw OperatorException.start(
                        "%s is of cluster %s, and this node belongs to %s; name another file"
                                .formatted(file, export.state().clusterId(), cluster));
            }
            return export;
        } catch (IOException e) {
            throw OperatorException.start(
                    file + " cannot be read: " + Reason.of(e) + "; check its name and mode", e);
        } catch (WireFormatException e) {
            throw OperatorException.start(
                    file
                            + ": "
                            + e.getMessage()
                            + "; name a file that 'ashlar recovery backup' wrote",
                    e);
        }
    }
}
