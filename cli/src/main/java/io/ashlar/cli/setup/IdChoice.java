package io.ashlar.cli.setup;

import io.ashlar.api.AccessSchemas.JoinOutline;
import io.ashlar.api.AccessSchemas.RaftMember;
import io.ashlar.cli.CliException;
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
 */
record IdChoice(String raft, @Nullable Integer wantedId) {
    /** The id that {@code cluster init} gave this address, if it named it as a voter. */
    Optional<Integer> firstVoter(List<RaftMember> configuredVoters) {
        return configuredVoters.stream()
                .filter(voter -> voter.raft().equals(raft))
                .map(RaftMember::node)
                .filter(id -> wantedId == null || wantedId.equals(id))
                .findFirst();
    }

    NodeSetup.Membership membership(JoinOutline cluster) {
        for (RaftMember node : cluster.nodes()) {
            if (node.raft().equals(raft) || Integer.valueOf(node.node()).equals(wantedId)) {
                throw CliException.failed(
                        ("node %s (%s) is in the cluster already; if its machine was reinstalled,"
                                        + " remove that node, then join with a new id")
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

    private static SortedMap<Integer, String> voters(List<RaftMember> nodes) {
        SortedMap<Integer, String> voters = new TreeMap<>();
        nodes.stream()
                .filter(RaftMember::voter)
                .forEach(node -> voters.put(node.node(), node.raft()));
        return voters;
    }
}
