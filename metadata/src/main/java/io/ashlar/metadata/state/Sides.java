package io.ashlar.metadata.state;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which of two sites, or of two servers with a witness, continues if only the link between them
 * fails (docs/protocol.md, "Tie-break"). Safety does not depend on it.
 *
 * @param winners the servers of the side that continues; empty if the cluster has no two sides
 * @param losers the servers of the other side
 */
public record Sides(
        SortedSet<NodeId> winners, SortedSet<NodeId> losers, SortedSet<NodeId> witnesses) {
    public static final Sides NONE =
            new Sides(ids(Stream.empty()), ids(Stream.empty()), ids(Stream.empty()));

    /** The preferred side wins, unless the other has an in-sync replica of more groups. */
    public static Sides of(ControlState state) {
        SortedSet<NodeId> witnesses =
                ids(state.nodes().values().stream().filter(NodeRecord::isWitness));
        List<String> sites = Topology.spannedSites(state);
        List<NodeRecord> servers = state.servers();
        List<SortedSet<NodeId>> sides;
        if (!sites.isEmpty()) {
            sides =
                    sites.stream()
                            .map(site ->
                                    ids(servers.stream().filter(node -> node.site().equals(site))))
                            .toList();
        } else if (Topology.isTwoServers(state)) {
            sides = servers.stream().map(node -> ids(Stream.of(node))).toList();
        } else {
            return new Sides(NONE.winners, NONE.losers, witnesses);
        }
        Predicate<Pool> isOnBoth =
                pool -> sites.isEmpty() ? pool.replicas() > 1 : pool.layout().spansSites();
        if (missingGroups(state, isOnBoth, sides.getFirst())
                > missingGroups(state, isOnBoth, sides.getLast())) {
            sides = sides.reversed();
        }
        return new Sides(sides.getFirst(), sides.getLast(), witnesses);
    }

    private static SortedSet<NodeId> ids(Stream<NodeRecord> nodes) {
        return Collections.unmodifiableSortedSet(
                nodes.map(NodeRecord::id).collect(Collectors.toCollection(TreeSet::new)));
    }

    private static long missingGroups(ControlState state, Predicate<Pool> pools, Set<NodeId> side) {
        return state.pools().values().stream()
                .filter(pools)
                .flatMap(pool -> state.groupsOf(pool.id()).stream())
                .filter(group -> Collections.disjoint(group.members().keySet(), side))
                .count();
    }

    /** Whether there are two sides, and the node is on neither. */
    public boolean isTieBreaker(NodeId node) {
        return !losers.isEmpty() && !winners.contains(node) && !losers.contains(node);
    }
}
