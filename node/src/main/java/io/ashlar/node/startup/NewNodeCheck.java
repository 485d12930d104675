package io.ashlar.node.startup;

import io.ashlar.common.files.Directories;
import io.ashlar.common.preflight.Finding;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.logging.Logging;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Checks whether a new node could start with a configuration and would keep its data, and writes
 * nothing. {@code ashlar cluster init} and {@code ashlar node join} run it. Prints a warning per
 * line, or the problems and exits with a code other than 0. With a second argument the node
 * rejoins, and may have its former directories.
 */
public final class NewNodeCheck {
    private static final Duration DISK_TIMEOUT = Duration.ofSeconds(30);

    private NewNodeCheck() {}

    public static void main(String[] arguments) {
        Locale.setDefault(Locale.ROOT);
        Logging.silence();
        try {
            List<Finding> findings =
                    check(ConfigurationFile.read(Path.of(arguments[0])), arguments.length > 1);
            List<Finding> problems =
                    findings.stream()
                            .filter(each -> each.severity() == Finding.Severity.CRITICAL)
                            .toList();
            (problems.isEmpty() ? findings : problems)
                    .forEach(finding -> System.out.println(finding.line()));
            System.exit(problems.isEmpty() ? 0 : OperatorException.EXIT_START);
        } catch (OperatorException e) {
            System.out.println(e.getMessage());
            System.exit(e.exitCode());
        }
    }

    private static List<Finding> check(NodeConfiguration configuration, boolean isRejoin) {
        DescriptorBudget.ofThisProcess(configuration);
        Preflight.ports(configuration);
        // The configuration does not require these, since a node starts without a lost one.
        for (Path index : configuration.layout().indexDirectories().values()) {
            Optional<String> problem = Directories.problem(index);
            if (problem.isPresent()) {
                throw OperatorException.configuration("indexDirectories: " + problem.get());
            }
        }
        return Preflight.directories(configuration, !isRejoin, DISK_TIMEOUT);
    }
}
