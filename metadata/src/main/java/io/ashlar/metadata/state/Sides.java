package io.ashlar.metadata.state;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which of two sites, or of two servers with a witness, continues if only the link between them
 * fails (docs/dev/protocol.md, "Tie-break"). Safety does not depend on it.
 *
 * @param winners the servers of the side that continues; empty if the cluster has no two sides
 * @param losers the servers of the other side
 */
public record Sides(
        SortedSet<NodeId> winners, SortedSet<NodeId> losers, SortedSet<NodeId> witnesses) {
    public static final Sides NONE =
            new Sides(ids(Stream.empty()), ids(Stream.empty()), ids(Stream.empty()));

    /**
     * What stops if only one side continues, the worst first.
     *
     * @param unwritable groups on both sides of which it has fewer members than their minimum
     * @param missing those of which it has none
     * @param stopsOthers whether any other group lacks its minimum there
     */
    private record Loss(long unwritable, long missing, boolean stopsOthers) {
        static final Comparator<Loss> ORDER =
                Comparator.comparingLong(Loss::unwritable)
                        .thenComparingLong(Loss::missing)
                        .thenComparing(Loss::stopsOthers);
    }

    /**
     * The preferred side wins, unless less would stop with the other.
     *
     * @param absent the nodes whose replicas do not count
     */
    public static Sides of(ControlState state, Set<NodeId> absent) {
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
        if (Loss.ORDER.compare(
                        loss(state, isOnBoth, sides.getFirst(), absent),
                        loss(state, isOnBoth, sides.getLast(), absent))
                > 0) {
            sides = sides.reversed();
        }
        return new Sides(sides.getFirst(), sides.getLast(), witnesses);
    }

    private static SortedSet<NodeId> ids(Stream<NodeRecord> nodes) {
        return Collections.unmodifiableSortedSet(
                nodes.map(NodeRecord::id).collect(Collectors.toCollection(TreeSet::new)));
    }

    private static Loss loss(
            ControlState state, Predicate<Pool> isOnBoth, Set<NodeId> side, Set<NodeId> absent) {
        long unwritable = 0;
        long missing = 0;
        boolean stopsOthers = false;
        for (Pool pool : state.pools().values()) {
            for (PgConfig group : state.groupsOf(pool.id())) {
                long members =
                        group.members().keySet().stream()
                                .filter(node -> side.contains(node) && !absent.contains(node))
                                .count();
                if (isOnBoth.test(pool)) {
                    unwritable += members < pool.inSyncMin() ? 1 : 0;
                    missing += members == 0 ? 1 : 0;
                } else {
                    stopsOthers |= members < pool.inSyncMin();
                }
            }
        }
        return new Loss(unwritable, missing, stopsOthers);
    }

    /** The same sides, with winner and loser swapped. */
    public Sides reversed() {
        return new Sides(losers, winners, witnesses);
    }

    /** Whether there are two sides, and the node is on neither. */
    public boolean isTieBreaker(NodeId node) {
        return !losers.isEmpty() && !winners.contains(node) && !losers.contains(node);
    }
}
