package io.ashlar.replication.faults;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.planning.Links.Link;
import io.ashlar.metadata.state.Sides;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which nodes continue when data links are silent (docs/dev/protocol.md, "Broken data
 * lanes"). Pure; safety does not depend on it.
 *
 * @param servers those whose heartbeats arrive, and this node
 * @param holders those of them that are members of a group
 * @param silent the directions in which no data arrives
 */
record DataQuorum(Set<NodeId> servers, Set<NodeId> holders, Set<Link> silent, Sides sides) {
    /**
     * Whether a node exchanges data with a majority of the holders and itself. If two sides
     * exchange none, only the winning side counts.
     */
    boolean includes(NodeId node) {
        List<NodeId> winners = among(sides.winners());
        List<NodeId> losers = among(sides.losers());
        boolean isSplit =
                !winners.isEmpty()
                        && !losers.isEmpty()
                        && winners.stream().allMatch(winner -> countLinked(winner, losers) == 0);
        Set<NodeId> counting = new TreeSet<>(isSplit ? winners : holders);
        counting.add(node);
        return 2 * countLinked(node, counting) > counting.size();
    }

    private List<NodeId> among(Set<NodeId> side) {
        return side.stream().filter(holders::contains).toList();
    }

    private long countLinked(NodeId node, Collection<NodeId> others) {
        return others.stream()
                .filter(other ->
                        !silent.contains(new Link(node, other))
                                && !silent.contains(new Link(other, node)))
                .count();
    }
}
