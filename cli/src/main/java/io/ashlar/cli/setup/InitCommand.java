package io.ashlar.cli.setup;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.cli.common.IpAddress;
import io.ashlar.cli.common.NodePort;
import io.ashlar.common.crypt.KeyFile;
import io.ashlar.common.crypt.KeyFileException;
import io.ashlar.security.CertificateAuthority;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar cluster init}. */
@Command(
        name = "init",
        description = {
            "Set this machine up as the first node of a new cluster.",
            "Checks disks, ports and limits, then writes the configuration, a cluster key and"
                    + " the cluster's CA. The other machines follow with 'ashlar node join'."
        })
public final class InitCommand implements Runnable {
    private static final Set<Integer> VOTER_COUNTS = Set.of(1, 3, 5, 7);

    @Mixin private Invocation invocation;

    @Mixin private SetupOptions.OfNewNode options = new SetupOptions.OfNewNode();

    @Option(
            names = "--voters",
            paramLabel = "IP",
            split = ",",
            required = true,
            converter = IpAddress.class,
            description =
                    "The addresses of the 3, 5 or 7 first nodes, this one included; they get the"
                            + " ids 1, 2, 3 and so on. One alone makes a cluster without redundancy.")
    private List<InetAddress> voters = new ArrayList<>();

    @Option(
            names = "--insecure",
            description = "Make an open cluster, without TLS and without authentication.")
    private boolean isOpen;

    @Override
    public void run() {
        if (!VOTER_COUNTS.contains(voters.size()) || Set.copyOf(voters).size() != voters.size()) {
            throw invocation.usage(
                    "--voters takes 1, 3, 5 or 7 different addresses; further nodes join later");
        }
        if (options.isWitness) {
            throw invocation.usage(
                    "a witness cannot hold the cluster's keys; run this on a server, with the witness among --voters, and then 'ashlar node join --witness' here");
        }
        if (!voters.contains(options.address)) {
            throw invocation.usage(
                    "--voters does not include " + options.address.getHostAddress() + "; add it");
        }
        SortedMap<Integer, String> raft = new TreeMap<>();
        voters.forEach(voter -> raft.put(raft.size() + 1, options.at(voter, NodePort.RAFT)));
        int node = voters.indexOf(options.address) + 1;
        NodeSetup setup = new NodeSetup(options, invocation);
        var membership = new NodeSetup.Membership(UUID.randomUUID().toString(), node, raft);
        NodeSetup.Keys keys =
                file -> {
                    makeKeys(file);
                    return isOpen
                            ? Optional.empty()
                            : Optional.of(
                                    TlsFiles.withNewCa(
                                            membership.cluster(),
                                            CertificateAuthority.newKeyPair()));
                };
        if (!setup.run(membership, !isOpen, keys)) {
            return;
        }
        PrintWriter out = invocation.out();
        if (isOpen) {
            out.printf("Copy %s to each other machine, and run there:%n", setup.directory());
        } else {
            out.println("Then, for each other machine, run 'ashlar node token' here, and there:");
        }
        out.printf(
                "  ashlar node join %s --address IP --data DIRECTORY%n",
                isOpen ? "--from COPY" : "--token TOKEN");
        out.println("Back up cluster.keys: encrypted volumes are lost without it.");
    }

    /** Keeps an existing key file: it may have the only copy of a key. */
    private static void makeKeys(Path file) {
        try {
            if (Files.exists(file)) {
                KeyFile.read(file);
            } else {
                KeyFile.add(file);
            }
        } catch (KeyFileException e) {
            throw CliException.failed(String.valueOf(e.getMessage()));
        }
    }
}
