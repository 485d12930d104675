package io.ashlar.cli.setup;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.security.ClusterTrust;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar cluster secure}. */
@Command(
        name = "secure",
        description = {
            "Create a CA for an existing cluster, and configure this node to use it.",
            "Run it on one server only, and restart that node. For each other node, run 'ashlar node"
                    + " token' there and 'ashlar node enroll' on the other node. Then restart all"
                    + " the others at once. Hosts wait during that restart."
        })
public final class SecureCommand implements Runnable {
    @Mixin private Invocation invocation;

    @Mixin private ConfigOption config = new ConfigOption();

    @Option(
            names = "--new-ca",
            description = "Replace the CA of a secure cluster. Users must log in again.")
    private boolean isNewCa;

    @Override
    public void run() {
        ExistingNode node = new ExistingNode(config.file);
        if (node.configuration().isWitness()) {
            throw CliException.failed(
                    "a witness must not have the CA's key; run this on a server, and then 'ashlar node enroll' here");
        }
        if (node.isSecure() && node.hasCa() && !isNewCa) {
            throw CliException.failed(
                    "this node has a CA already; to replace it on all nodes, add --new-ca");
        }
        TlsFiles files =
                TlsFiles.withNewCa(node.configuration().clusterId().toString(), node.keys());
        node.write(files);
        invocation
                .out()
                .printf(
                        "created the CA %s%n"
                                + "Restart this node. Then, for each other node:%n"
                                + "  here:   ashlar node token%n"
                                + "  there:  ashlar node enroll --token TOKEN%n"
                                + "Last, restart all the other nodes at once.%n",
                        ClusterTrust.fingerprint(files.ca()));
    }
}
