package io.ashlar.node.startup;

import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.configuration.Security;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.node.logging.Logging;
import io.ashlar.security.CredentialException;
import io.ashlar.security.TlsDirectory;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Checks whether a node could start with the configuration in the argument, and writes nothing.
 * {@code ashlar node run --dry-run} runs it with the node's JVM options; without an argument, only
 * those are checked. Prints the problem, and exits as the node would.
 */
public final class StartCheck {
    private StartCheck() {}

    public static void main(String[] arguments) {
        Locale.setDefault(Locale.ROOT);
        Logging.silence();
        try {
            if (arguments.length > 0) {
                check(ConfigurationFile.read(Path.of(arguments[0])));
            }
            System.exit(0);
        } catch (OperatorException e) {
            System.out.println(e.getMessage());
            System.exit(e.exitCode());
        }
    }

    private static void check(NodeConfiguration configuration) {
        DescriptorBudget.ofThisProcess(configuration);
        Preflight.checkDirectories(configuration);
        try (var directory =
                NodeDirectory.inspect(
                        configuration.metadataDirectory(),
                        configuration.cluster(),
                        configuration.node())) {
            // A running node holds its ports and disks; the check is then for its restart.
            if (!directory.isInUse()) {
                Preflight.ports(configuration);
                DeviceSet.examine(configuration, directory);
            }
        }
        if (configuration.security() instanceof Security.Tls tls) {
            checkCredentials(new TlsDirectory(tls.directory()), configuration.layout().isWitness());
        }
    }

    private static void checkCredentials(TlsDirectory directory, boolean isWitness) {
        try {
            directory.readCa();
            directory.readNodeKeys();
            if (!isWitness) {
                directory.readAuthority();
            }
        } catch (CredentialException e) {
            throw OperatorException.start(e.getMessage(), e);
        }
    }
}
