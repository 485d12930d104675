package io.ashlar.metadata.planning;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Sides;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The broken or slow links between live nodes, the slow and the flapping nodes, and the nodes that
 * therefore yield their primary and owner roles (docs/dev/protocol.md, "Broken links", "Slow
 * components"). The result is a deterministic function of the links. Immutable; safety does not
 * depend on it.
 */
public final class Links {
    /** One direction between two nodes. */
    public record Link(NodeId from, NodeId to) implements Comparable<Link> {
        private static final Comparator<Link> ORDER =
                Comparator.comparing(Link::from).thenComparing(Link::to);

        @Override
        public int compareTo(Link other) {
            return ORDER.compare(this, other);
        }
    }

    /** No link is broken. */
    public static final Links INTACT =
            new Links(Collections.emptySortedSet(), Collections.emptySortedSet());

    private final SortedSet<Link> lost;

    /** For each node, the peers to or from which a link is broken. */
    private final SortedMap<NodeId, SortedSet<NodeId>> missing = new TreeMap<>();

    private final SortedSet<NodeId> yielding = new TreeSet<>();
    private final List<Link> avoided;
    private final SortedSet<NodeId> slow;
    private final SortedSet<NodeId> flapping;
    private final Set<DeviceId> slowDevices;
    private final Sides sides;

    /**
     * @param lost broken directions
     * @param recovered directions that work again, but not yet for long enough to be trusted
     */
    public Links(Collection<Link> lost, Collection<Link> recovered) {
        this(lost, recovered, Sides.NONE);
    }

    /** As above, but a witness's links move no roles, and the losing side yields first. */
    public Links(Collection<Link> lost, Collection<Link> recovered, Sides sides) {
        this(lost, recovered, List.of(), List.of(), Set.of(), sides);
    }

    private Links(
            Collection<Link> lost,
            Collection<Link> avoided,
            Collection<NodeId> slow,
            Collection<NodeId> flapping,
            Set<DeviceId> slowDevices,
            Sides sides) {
        this.sides = sides;
        this.slowDevices = Set.copyOf(slowDevices);
        this.avoided = List.copyOf(avoided);
        this.slow = new TreeSet<>(slow);
        this.flapping = new TreeSet<>(flapping);
        this.lost = Collections.unmodifiableSortedSet(new TreeSet<>(lost));
        lost.forEach(this::note);
        avoided.forEach(this::note);
        decide();
        yielding.addAll(slow);
        yielding.addAll(flapping);
    }

    /**
     * Returns a copy in which slow and flapping nodes yield, and slow links are avoided like broken
     * ones.
     */
    public Links avoiding(
            Collection<NodeId> slowNodes,
            Collection<NodeId> flappingNodes,
            Collection<Link> links,
            Set<DeviceId> devices) {
        return new Links(
                lost,
                Stream.concat(avoided.stream(), links.stream()).toList(),
                slowNodes,
                flappingNodes,
                devices,
                sides);
    }

    private void note(Link link) {
        if (sides.witnesses().contains(link.from) || sides.witnesses().contains(link.to)) {
            return;
        }
        missing.computeIfAbsent(link.from, _ -> new TreeSet<>()).add(link.to);
        missing.computeIfAbsent(link.to, _ -> new TreeSet<>()).add(link.from);
    }

    /**
     * Repeatedly picks the node with the most broken links, the highest id among equals, until the
     * rest are fully connected.
     */
    private void decide() {
        TreeMap<NodeId, TreeSet<NodeId>> left = new TreeMap<>();
        missing.forEach((node, others) -> left.put(node, new TreeSet<>(others)));
        for (NodeId loser : sides.losers()) {
            if (!Collections.disjoint(missing(loser), sides.winners())) {
                yieldRoles(loser, left);
            }
        }
        while (true) {
            NodeId worst = null;
            int most = 1;
            for (var each : left.entrySet()) {
                if (each.getValue().size() >= most) {
                    worst = each.getKey();
                    most = each.getValue().size();
                }
            }
            if (worst == null) {
                return;
            }
            yieldRoles(worst, left);
        }
    }

    private void yieldRoles(NodeId node, TreeMap<NodeId, TreeSet<NodeId>> left) {
        yielding.add(node);
        left.remove(node);
        left.values().forEach(others -> others.remove(node));
    }

    public boolean areIntact() {
        return yielding.isEmpty();
    }

    /** Whether a node is flapping, or far slower than its peers. */
    public boolean isUnfit(NodeId node) {
        return slow.contains(node) || isFlapping(node);
    }

    public boolean isFlapping(NodeId node) {
        return flapping.contains(node);
    }

    /** Whether a node has a slow or held-down device, and no other that could take its replicas. */
    public boolean hasOnlySlowDevices(NodeRecord node) {
        return !Collections.disjoint(slowDevices, node.devices())
                && node.devices().stream()
                        .allMatch(
                                device -> slowDevices.contains(device) || node.isDraining(device));
    }

    /** Says why a node has a {@link #penalty}. */
    public String describe(NodeId node) {
        if (isFlapping(node)) {
            return "flapping";
        }
        return slow.contains(node)
                ? "far slower than its peers"
                : "not linked with " + missing(node);
    }

    /** The directions that are broken now. */
    public SortedSet<Link> lost() {
        return lost;
    }

    /** Whether a node should be neither primary nor owner where another node can be. */
    public boolean yields(NodeId node) {
        return yielding.contains(node);
    }

    /** The peers to or from which a node's link is broken. */
    public SortedSet<NodeId> missing(NodeId node) {
        return Collections.unmodifiableSortedSet(
                missing.getOrDefault(node, Collections.emptySortedSet()));
    }

    /**
     * The candidates for a group's primary: nodes that do not yield and reach all its replicas;
     * failing that, any that do not yield; failing that, all.
     */
    SortedSet<NodeId> leaders(SortedSet<NodeId> candidates, SortedSet<NodeId> replicas) {
        TreeSet<NodeId> staying = new TreeSet<>(candidates);
        staying.removeAll(yielding);
        if (staying.isEmpty()) {
            return candidates;
        }
        TreeSet<NodeId> best = new TreeSet<>(staying);
        best.removeIf(node -> !Collections.disjoint(missing(node), replicas));
        return best.isEmpty() ? staying : best;
    }

    /**
     * The penalty for a node as owner of a volume in a pool: the number of nodes that it does not
     * reach, whose host paths would fail, plus the groups of which such a node is primary, plus one
     * if it yields. Zero while its links are intact and it is not unfit.
     */
    public int penalty(NodeId node, int pool, ControlState state) {
        SortedSet<NodeId> others = missing(node);
        int count = others.size() + (yields(node) ? 1 : 0);
        if (!others.isEmpty()) {
            for (PgConfig group :
                    state.placementGroups()
                            .subMap(new PgId(pool, 0), new PgId(pool + 1, 0))
                            .values()) {
                count += others.contains(group.primary()) ? 1 : 0;
            }
        }
        return count;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Links links
                && lost.equals(links.lost)
                && missing.equals(links.missing)
                && yielding.equals(links.yielding)
                && slow.equals(links.slow)
                && flapping.equals(links.flapping)
                && slowDevices.equals(links.slowDevices);
    }

    @Override
    public int hashCode() {
        return Objects.hash(lost, missing, slow, flapping, slowDevices);
    }

    @Override
    public String toString() {
        return areIntact() ? "whole" : "lost " + lost + ", " + yielding + " give way";
    }
}
