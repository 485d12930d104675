package io.ashlar.cli.setup;

import io.ashlar.api.Schemas.JoinOutline;
import io.ashlar.api.Schemas.RaftMember;
import io.ashlar.cli.common.CliException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a joining node's id and voters.
 *
 * @param raft the node's Raft address
 * @param wantedId of {@code --node}
 * @param isRejoin whether it is in the cluster already
 */
record IdChoice(String raft, @Nullable Integer wantedId, boolean isRejoin) {
    private static final int CONNECT_MILLIS = 2_000;

    /** The id that {@code cluster init} gave this address, if it named it as a voter. */
    Optional<Integer> firstVoter(List<RaftMember> configuredVoters) {
        return configuredVoters.stream()
                .filter(voter -> voter.raft().equals(raft))
                .map(RaftMember::node)
                .filter(id -> wantedId == null || wantedId.equals(id))
                .findFirst();
    }

    NodeSetup.Membership membership(JoinOutline cluster) {
        if (isRejoin) {
            return formerMembership(cluster);
        }
        for (RaftMember node : cluster.nodes()) {
            if (node.raft().equals(raft) || Integer.valueOf(node.node()).equals(wantedId)) {
                throw CliException.failed(
                        ("node %s (%s) is in the cluster already; if its machine was reinstalled,"
                                        + " run 'ashlar node rejoin' with the same options")
                                .formatted(node.node(), node.raft()));
            }
        }
        String name = cluster.cluster().toString();
        SortedMap<Integer, String> configured = voters(cluster.configuredVoters());
        Optional<Integer> voter = firstVoter(cluster.configuredVoters());
        if (voter.isPresent() && !cluster.founded()) {
            return new NodeSetup.Membership(name, voter.get(), configured);
        }
        int id =
                wantedId != null
                        ? wantedId
                        : Math.max(cluster.highestId(), configured.lastKey()) + 1;
        if (configured.containsKey(id)) {
            throw CliException.failed("id " + id + " is that of a first voter; choose another");
        }
        // The configured voters may have left the cluster since.
        SortedMap<Integer, String> present = voters(cluster.nodes());
        return new NodeSetup.Membership(name, id, present.size() % 2 == 1 ? present : configured);
    }

    private NodeSetup.Membership formerMembership(JoinOutline cluster) {
        RaftMember former =
                cluster.nodes().stream()
                        .filter(node ->
                                wantedId == null
                                        ? node.raft().equals(raft)
                                        : wantedId == node.node())
                        .findFirst()
                        .orElseThrow(() ->
                                CliException.failed(
                                        "the cluster has no node %s; name one of 'ashlar node list' with --node, or add a new node with 'ashlar node join'"
                                                .formatted(
                                                        wantedId == null
                                                                ? "at " + raft
                                                                : wantedId)));
        if (listens(former.raft())) {
            throw CliException.failed(
                    "node %s is running at %s; stop it first"
                            .formatted(former.node(), former.raft()));
        }
        SortedMap<Integer, String> present = voters(cluster.nodes());
        SortedMap<Integer, String> voters =
                present.size() % 2 == 1 ? present : voters(cluster.configuredVoters());
        voters.replace(former.node(), raft);
        return new NodeSetup.Membership(cluster.cluster().toString(), former.node(), voters);
    }

    /** Checked before the node's key is replaced, which would lock out a running node. */
    private static boolean listens(String address) {
        try (Socket socket = new Socket()) {
            URI uri = URI.create("tcp://" + address);
            socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), CONNECT_MILLIS);
            return true;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    private static SortedMap<Integer, String> voters(List<RaftMember> nodes) {
        SortedMap<Integer, String> voters = new TreeMap<>();
        nodes.stream()
                .filter(RaftMember::voter)
                .forEach(node -> voters.put(node.node(), node.raft()));
        return voters;
    }
}
