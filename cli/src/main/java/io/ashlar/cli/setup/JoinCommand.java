package io.ashlar.cli.setup;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.JoinOutline;
import io.ashlar.api.Schemas.RaftMember;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.NodeFile;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.cli.common.NodePort;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.version.Build;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.Secrets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar node join}. */
@Command(
        name = "join",
        description = {
            "Set this machine up as a node of a cluster.",
            "Checks disks, ports and limits, then writes the configuration, the node's credentials"
                    + " and the cluster's keys. The node that issued the token must be running."
        })
public final class JoinCommand implements Runnable {

    @Mixin private Invocation invocation;

    @Mixin private SetupOptions.OfNewNode options = new SetupOptions.OfNewNode();

    @Mixin private JoinSource source = new JoinSource();

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Its id, never one of a removed node. Default: one above the highest.")
    private @Nullable Integer wantedId;

    @Override
    public void run() {
        IdChoice choice = new IdChoice(options.at(options.address, NodePort.RAFT), wantedId, false);
        source.check(invocation);
        join(new NodeSetup(options, invocation), options, source, choice);
    }

    static void join(NodeSetup setup, SetupOptions options, JoinSource source, IdChoice choice) {
        if (source.token != null) {
            joinSecure(setup, options, choice, new Enrollment(source.token));
        } else {
            joinOpen(setup, options, choice, Objects.requireNonNull(source.from));
        }
    }

    /** The token is used up only after this machine has passed the checks. */
    private static void joinSecure(
            NodeSetup setup, SetupOptions options, IdChoice choice, Enrollment enrollment) {
        JoinOutline outline = supported(enrollment.outline());
        NodeSetup.Membership membership = choice.membership(outline);
        // An id that was chosen on purpose may have the key of an attempt that failed.
        boolean mayReplace =
                choice.isRejoin()
                        || choice.wantedId() != null
                        || membership.voters().containsKey(membership.node());
        setup.run(
                membership,
                true,
                file -> {
                    String expected = outline.clusterKeysSha256();
                    if (expected != null && Files.exists(file) && !hasHash(file, expected)) {
                        throw otherKeys(file);
                    }
                    Enrollment.Result result =
                            enrollment.redeem(
                                    membership.node(),
                                    options.address.getHostAddress(),
                                    CertificateAuthority.newKeyPair(),
                                    mayReplace,
                                    options.isWitness,
                                    List.of());
                    if (result.clusterKeys().isPresent()) {
                        writeKeys(
                                file, result.clusterKeys().get().getBytes(StandardCharsets.UTF_8));
                    }
                    return Optional.of(result.files());
                });
    }

    private static void joinOpen(
            NodeSetup setup, SetupOptions options, IdChoice choice, Path copy) {
        Path file = Files.isDirectory(copy) ? copy.resolve(NodeFile.NAME) : copy;
        NodeFile other = NodeFile.read(file);
        if (other.isSecure()) {
            throw CliException.failed(
                    "that cluster is secure; delete the copy, which has its keys, and join with --token and a token from 'ashlar node token'");
        }
        if (other.isWitness() && !options.isWitness) {
            throw CliException.failed(
                    "that is the copy of a witness, which has no cluster keys; copy the files of a server");
        }
        Optional<byte[]> keys =
                other.keyFileName()
                        .filter(_ -> !options.isWitness)
                        .map(name -> readKeys(file.resolveSibling(name)));
        setup.run(
                choice.membership(supported(outline(other, choice))),
                false,
                keyFile -> {
                    if (keys.isPresent()) {
                        writeKeys(keyFile, keys.get());
                    }
                    return Optional.empty();
                });
    }

    private static JoinOutline supported(JoinOutline outline) {
        Integer active = outline.formatVersion();
        if (active != null && !Build.CURRENT.supports(active)) {
            throw CliException.failed(Build.CURRENT.refusal(active));
        }
        return outline;
    }

    private static byte[] readKeys(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw CliException.failed(
                    "%s cannot be read (%s); copy the other node's key file there, too"
                            .formatted(file, Reason.of(e)));
        }
    }

    private static void writeKeys(Path file, byte[] keys) throws IOException {
        if (Files.exists(file) && !Arrays.equals(Files.readAllBytes(file), keys)) {
            throw otherKeys(file);
        }
        DurableFile.write(file, keys, DurableFile.PRIVATE);
    }

    private static boolean hasHash(Path file, String sha256) throws IOException {
        return Secrets.hash(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
                .equals(sha256);
    }

    private static CliException otherKeys(Path file) {
        return CliException.failed(file + " holds other keys; move it to a safe place first");
    }

    /** A first voter needs no running node. */
    private static JoinOutline outline(NodeFile other, IdChoice choice) {
        List<RaftMember> voters =
                other.voters().entrySet().stream()
                        .map(voter -> new RaftMember(voter.getKey(), voter.getValue(), true))
                        .toList();
        Optional<Schemas.Status> status =
                status(other, choice.isRejoin() || choice.firstVoter(voters).isEmpty());
        List<RaftMember> nodes =
                status.stream()
                        .flatMap(cluster -> cluster.nodes().stream())
                        .map(node ->
                                new RaftMember(node.id(), node.addresses().raft(), node.voter()))
                        .toList();
        return new JoinOutline(
                other.clusterId(),
                // The first pool is created when all first voters have registered.
                status.filter(cluster -> !cluster.pools().isEmpty()).isPresent(),
                voters,
                nodes,
                status.map(Schemas.Status::highestNodeId) // older software does not report it
                        .orElse(nodes.stream().mapToInt(RaftMember::node).max().orElse(0)),
                status.filter(cluster -> !cluster.pools().isEmpty())
                        .map(Schemas.Status::formats)
                        .map(Schemas.Formats::version)
                        .orElse(null),
                null);
    }

    /** Empty if no node answers, and that is acceptable. */
    private static Optional<Schemas.Status> status(NodeFile other, boolean isRequired) {
        Set<String> urls = new LinkedHashSet<>(List.of(other.api()));
        String port = other.api().substring(other.api().lastIndexOf(':'));
        other.voters().values().forEach(raft -> urls.add(raft.replaceFirst(":[0-9]+$", port)));
        Schemas.Status status;
        try {
            status = new ClusterClient(String.join(",", urls)).call(Api.showStatus());
        } catch (CliException e) {
            if (!isRequired) {
                return Optional.empty();
            }
            throw CliException.unreachable(
                    "the cluster does not answer at %s; start it first, or check --address: it is none of the first voters, %s"
                            .formatted(String.join(", ", urls), other.voters().values()));
        }
        if (!status.nodes().isEmpty()
                && !status.cluster().toString().equalsIgnoreCase(other.cluster())) {
            throw CliException.failed(
                    "cluster %s runs at those addresses, not %s; copy the files of one of its nodes"
                            .formatted(status.cluster(), other.cluster()));
        }
        return Optional.of(status);
    }
}
