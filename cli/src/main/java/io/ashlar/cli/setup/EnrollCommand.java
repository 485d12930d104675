package io.ashlar.cli.setup;

import io.ashlar.api.Schemas;
import io.ashlar.cli.client.NodeFile;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.security.CertificateAuthority;
import java.security.KeyPair;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar node enroll}. */
@Command(
        name = "enroll",
        description = {
            "Get credentials for a node that has a configuration already; then restart it.",
            "For a cluster that is being secured or has a new CA, and for a node whose key was lost"
                    + " or revoked. A removed node needs --new-key, and empty metadata and data"
                    + " directories. An expired certificate needs nothing: a node renews it when it"
                    + " starts."
        })
public final class EnrollCommand implements Runnable {
    @Mixin private Invocation invocation;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            required = true,
            description = "From 'ashlar node token' on another node; '-' reads standard input.")
    private String token = "";

    @Mixin private ConfigOption config = new ConfigOption();

    @Option(
            names = "--new-key",
            description = "Replace the node's key, and revoke the old one at once. Needs a leader.")
    private boolean isNewKey;

    @Override
    public void run() {
        ExistingNode node = new ExistingNode(config.file);
        NodeFile file = node.configuration();
        Enrollment enrollment = new Enrollment(token);
        Schemas.JoinOutline outline = enrollment.outline();
        String cluster = outline.cluster().toString();
        if (!cluster.equalsIgnoreCase(file.cluster())) {
            throw CliException.failed(
                    "the token is for cluster %s, and this node belongs to %s; get one from its own cluster"
                            .formatted(cluster, file.cluster()));
        }
        KeyPair keys = isNewKey ? CertificateAuthority.newKeyPair() : node.keys();
        // A node with the CA's key adds its names itself.
        List<String> names = file.isWitness() ? file.certificateNames() : List.of();
        node.write(
                enrollment
                        .redeem(file.node(), file.apiHost(), keys, true, file.isWitness(), names)
                        .files());
        invocation
                .out()
                .printf(
                        "node %s has its credentials, and uses them from its next start%n",
                        file.node());
    }
}
