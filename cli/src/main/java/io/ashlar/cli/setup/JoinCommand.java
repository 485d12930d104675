package io.ashlar.cli.setup;

import io.ashlar.api.ClusterSchemas;
import io.ashlar.api.NodeSchemas;
import io.ashlar.cli.ApiClient;
import io.ashlar.cli.CliException;
import io.ashlar.common.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ashlar node join}. */
@Command(
        name = "join",
        description = {
            "Set this machine up as a node of a cluster.",
            "Checks disks, ports and limits, then writes the configuration and the cluster's keys."
                    + " The cluster must be running, unless 'cluster init' named this machine as a"
                    + " voter."
        })
public final class JoinCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Mixin private SetupOptions options = new SetupOptions();

    @Option(
            names = "--from",
            paramLabel = "DIRECTORY",
            required = true,
            description = "A copy of another node's /etc/ashlar. Delete it afterwards.")
    private Path from = Path.of("");

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Its id, never one of a removed node. Default: one above the highest.")
    private @Nullable Integer wantedId;

    @Override
    public void run() {
        NodeSetup setup = new NodeSetup(options, spec.commandLine());
        NodeFile other =
                NodeFile.read(Files.isDirectory(from) ? from.resolve(NodeFile.NAME) : from);
        Optional<byte[]> keys = other.keyFileName().map(this::readKeys);
        setup.run(
                membership(other),
                file -> {
                    if (keys.isPresent()) {
                        writeKeys(file, keys.get());
                    }
                });
    }

    private byte[] readKeys(String name) {
        Path file = Files.isDirectory(from) ? from.resolve(name) : from.resolveSibling(name);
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
            throw CliException.failed(file + " holds other keys; move it to a safe place first");
        }
        NodeSetup.writeDurably(file, keys, "rw-------");
    }

    private NodeSetup.Membership membership(NodeFile other) {
        String raft = options.at(options.address, SetupOptions.RAFT_PORT);
        Optional<Integer> voter =
                other.voters().entrySet().stream()
                        .filter(entry -> entry.getValue().equals(raft))
                        .map(Map.Entry::getKey)
                        .filter(id -> wantedId == null || wantedId.equals(id))
                        .findFirst();
        Optional<ClusterSchemas.Status> status = status(other, voter.isEmpty());
        List<NodeSchemas.Node> known = status.map(ClusterSchemas.Status::nodes).orElse(List.of());
        // The first pool is created when all first voters have registered.
        boolean isFounded = status.filter(cluster -> !cluster.pools().isEmpty()).isPresent();
        for (NodeSchemas.Node node : known) {
            if (node.addresses().raft().equals(raft)
                    || Integer.valueOf(node.id()).equals(wantedId)) {
                throw CliException.failed(
                        ("node %s (%s) is in the cluster already; if its machine was reinstalled,"
                                        + " remove that node, then join with a new id")
                                .formatted(node.id(), node.addresses().raft()));
            }
        }
        if (voter.isPresent() && !isFounded) {
            return new NodeSetup.Membership(other.cluster(), voter.get(), other.voters());
        }
        int highest = known.stream().mapToInt(NodeSchemas.Node::id).max().orElse(0);
        int id = wantedId != null ? wantedId : Math.max(highest, other.voters().lastKey()) + 1;
        if (other.voters().containsKey(id)) {
            throw CliException.failed("id " + id + " is that of a first voter; choose another");
        }
        return new NodeSetup.Membership(other.cluster(), id, presentVoters(known, other));
    }

    /** Those of the other node's file may have left the cluster since. */
    private static SortedMap<Integer, String> presentVoters(
            List<NodeSchemas.Node> known, NodeFile other) {
        SortedMap<Integer, String> voters = new TreeMap<>();
        known.stream()
                .filter(NodeSchemas.Node::voter)
                .forEach(node -> voters.put(node.id(), node.addresses().raft()));
        return voters.size() % 2 == 1 ? voters : other.voters();
    }

    /** Empty if no node answers, and that is acceptable. */
    private Optional<ClusterSchemas.Status> status(NodeFile other, boolean isRequired) {
        Set<String> urls = new LinkedHashSet<>(List.of(other.api()));
        String port = other.api().substring(other.api().lastIndexOf(':'));
        other.voters().values().forEach(raft -> urls.add(raft.replaceFirst(":[0-9]+$", port)));
        ClusterSchemas.Status status;
        try {
            status =
                    new ApiClient(String.join(",", urls))
                            .get("/v1/status", ClusterSchemas.Status.class);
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
