package io.ashlar.metadata.planning;

import io.ashlar.common.Check;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.Maintenance;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Decides where placement groups go (docs/dev/protocol.md, "Placement"). Pure: its result is
 * proposed as commands and stored, never recomputed on lookup.
 *
 * <p>Weighted rendezvous hashing ranks the nodes for each group; quotas, in proportion to the
 * nodes' weights as far as failure domains permit, say how many groups a node gets. So loads follow
 * weights to within one group, and a node that comes or goes moves little more than its share.
 */
public final class Planner {
    private Planner() {}

    /**
     * Places the groups of a new pool. With fewer failure domains than replicas a group gets as
     * many targets as there are domains.
     *
     * @param nodes those that may take groups; cordoned ones and those without devices get none
     * @throws IllegalArgumentException if no node can take any
     */
    public static List<Placement> place(int pgCount, int replicas, Collection<NodeRecord> nodes) {
        return place(pgCount, replicas, PoolLayout.ANY, nodes);
    }

    /** As above, within a layout. */
    public static List<Placement> place(
            int pgCount, int replicas, PoolLayout layout, Collection<NodeRecord> nodes) {
        Check.argument(pgCount > 0 && replicas > 0, "%s groups, %s replicas", pgCount, replicas);
        List<SortedSet<NodeId>> none = Collections.nCopies(pgCount, Collections.emptySortedSet());
        List<SortedSet<NodeId>> targets = none;
        List<SortedSet<NodeId>> candidates = none;
        for (PoolLayout part : layout.parts().reversed()) {
            TreeMap<NodeId, NodeRecord> open = open(accepted(part, nodes).values());
            candidates =
                    assign(
                            none,
                            Math.max(1, replicas / layout.parts().size()),
                            open,
                            open,
                            Map.of());
            Check.argument(
                    !candidates.getFirst().isEmpty(),
                    "%s",
                    layout.limitsReplicas()
                            ? "there is no active node" + part.describe()
                            : "no active node has a data device");
            targets = unions(targets, candidates);
        }
        List<NodeId> primaries = primaries(candidates);
        List<Placement> placements = new ArrayList<>(pgCount);
        for (int group = 0; group < pgCount; group++) {
            placements.add(new Placement(primaries.get(group), targets.get(group)));
        }
        return placements;
    }

    /**
     * New placements for those groups of a pool that need to change: missing replicas are filled,
     * groups move from nodes above their quota to nodes below it, and primaries are balanced. A
     * cordoned node keeps what it has and gets nothing new. What cannot be placed elsewhere under
     * the failure-domain rule stays where it is.
     *
     * @param leaving nodes whose replicas must find another place: draining, or away for long
     * @param holding nodes that get nothing new for the moment
     * @param links restricts the choice of primaries
     */
    public static SortedMap<PgId, Placement> retarget(
            ControlState state, Pool pool, Set<NodeId> leaving, Set<NodeId> holding, Links links) {
        List<PgConfig> groups = List.copyOf(state.groupsOf(pool.id()));
        List<SortedSet<NodeId>> present = groups.stream().map(PgConfig::targets).toList();
        List<SortedSet<NodeId>> wanted =
                Collections.nCopies(groups.size(), Collections.emptySortedSet());
        List<PoolLayout> parts = pool.layout().parts();
        for (PoolLayout part : parts) {
            wanted =
                    unions(
                            wanted,
                            reassign(
                                    state,
                                    part,
                                    pool.replicas() / parts.size(),
                                    present,
                                    leaving,
                                    holding));
        }
        String home = Topology.homeOf(pool);
        Set<NodeId> inMaintenance = Maintenance.nodesIn(state.nodes());
        List<SortedSet<NodeId>> targets = new ArrayList<>(groups.size());
        List<SortedSet<NodeId>> candidates = new ArrayList<>(groups.size());
        for (int i = 0; i < groups.size(); i++) {
            SortedSet<NodeId> kept = keptToo(state, present.get(i), wanted.get(i), pool.replicas());
            targets.add(kept);
            TreeSet<NodeId> mayLead = new TreeSet<>(kept);
            mayLead.removeAll(leaving);
            mayLead.removeAll(inMaintenance);
            candidates.add(
                    preferring(
                            home, links.leaders(mayLead.isEmpty() ? kept : mayLead, kept), state));
        }
        List<NodeId> leads =
                preferences(groups.stream().map(PgConfig::preferred).toList(), candidates);
        TreeMap<PgId, Placement> changes = new TreeMap<>();
        for (int i = 0; i < groups.size(); i++) {
            Placement placement = new Placement(leads.get(i), targets.get(i));
            if (!placement.equals(groups.get(i).placement())) {
                changes.put(groups.get(i).id(), placement);
            }
        }
        return changes;
    }

    /** The groups' targets within one part of a layout. */
    private static List<SortedSet<NodeId>> reassign(
            ControlState state,
            PoolLayout part,
            int replicas,
            List<SortedSet<NodeId>> all,
            Set<NodeId> leaving,
            Set<NodeId> holding) {
        List<SortedSet<NodeId>> present = new ArrayList<>();
        for (SortedSet<NodeId> targets : all) {
            TreeSet<NodeId> inSite = new TreeSet<>(targets);
            inSite.removeIf(
                    node -> !part.sites().isEmpty() && !part.sites().contains(state.siteOf(node)));
            present.add(inSite);
        }
        TreeMap<NodeId, NodeRecord> known = accepted(part, state.nodes().values());
        known.keySet().removeAll(leaving);
        TreeMap<NodeId, NodeRecord> open = open(known.values());
        open.keySet().removeAll(holding);
        if (open.isEmpty() && !part.limitsReplicas()) {
            return present;
        }
        List<SortedSet<NodeId>> found =
                open.isEmpty()
                        ? Collections.nCopies(present.size(), Collections.emptySortedSet())
                        : assign(present, replicas, known, open, heirs(state, leaving));
        List<SortedSet<NodeId>> targets = new ArrayList<>();
        for (int i = 0; i < present.size(); i++) {
            targets.add(keptToo(state, present.get(i), found.get(i), replicas));
        }
        return targets;
    }

    /** The nodes on which a layout allows replicas, each with only its devices for them. */
    private static TreeMap<NodeId, NodeRecord> accepted(
            PoolLayout layout, Collection<NodeRecord> nodes) {
        TreeMap<NodeId, NodeRecord> accepted = new TreeMap<>();
        for (NodeRecord node : nodes) {
            if (!layout.limitsReplicas() || layout.accepts(node)) {
                accepted.put(node.id(), layout.forReplicas(node));
            }
        }
        return accepted;
    }

    private static List<SortedSet<NodeId>> unions(
            List<SortedSet<NodeId>> some, List<SortedSet<NodeId>> others) {
        List<SortedSet<NodeId>> unions = new ArrayList<>();
        for (int i = 0; i < some.size(); i++) {
            TreeSet<NodeId> union = new TreeSet<>(some.get(i));
            union.addAll(others.get(i));
            unions.add(union);
        }
        return unions;
    }

    /** Those of the nodes that are in a site, or all if none is. */
    private static SortedSet<NodeId> preferring(
            String site, SortedSet<NodeId> nodes, ControlState state) {
        TreeSet<NodeId> inSite = new TreeSet<>(nodes);
        inSite.removeIf(node -> site.isEmpty() || !state.siteOf(node).equals(site));
        return inSite.isEmpty() ? nodes : inSite;
    }

    /** The successors that an administrator has named for leaving nodes. */
    private static SortedMap<NodeId, NodeId> heirs(ControlState state, Set<NodeId> leaving) {
        TreeMap<NodeId, NodeId> heirs = new TreeMap<>();
        for (NodeRecord node : state.nodes().values()) {
            if (leaving.contains(node.id())) {
                node.settings().heir().ifPresent(heir -> heirs.put(node.id(), heir));
            }
        }
        return heirs;
    }

    /**
     * The new targets, plus current targets that have no replacement, even if they now share a
     * failure domain: that is no reason to drop a replica.
     */
    private static SortedSet<NodeId> keptToo(
            ControlState state, SortedSet<NodeId> present, SortedSet<NodeId> found, int replicas) {
        TreeSet<NodeId> all = new TreeSet<>(found);
        TreeSet<String> domains = new TreeSet<>();
        for (NodeId node : found) {
            NodeRecord record = state.nodes().get(node);
            if (record != null) {
                domains.add(record.failureDomain());
            }
        }
        for (NodeId node : present) {
            NodeRecord record = state.nodes().get(node);
            if (all.size() < replicas && record != null && domains.add(record.failureDomain())) {
                all.add(node);
            }
        }
        for (NodeId node : present) {
            if (all.size() < replicas && state.nodes().containsKey(node)) {
                all.add(node);
            }
        }
        return all;
    }

    private static TreeMap<NodeId, NodeRecord> open(Collection<NodeRecord> nodes) {
        TreeMap<NodeId, NodeRecord> open = new TreeMap<>();
        for (NodeRecord node : nodes) {
            if (node.adminState() == AdminState.ACTIVE && !node.devices().isEmpty()) {
                open.put(node.id(), node);
            }
        }
        return open;
    }

    private static List<SortedSet<NodeId>> assign(
            List<SortedSet<NodeId>> present,
            int replicas,
            SortedMap<NodeId, NodeRecord> known,
            SortedMap<NodeId, NodeRecord> open,
            Map<NodeId, NodeId> heirs) {
        Quotas quotas = Quotas.of(present.size(), replicas, open.values(), loads(present));
        Slots slots = new Slots(present, replicas, known, open, quotas, new Rendezvous());
        slots.handDown(heirs);
        slots.fill();
        slots.moveAboveQuota();
        return slots.result();
    }

    /**
     * Chooses each group's first primary: the target with the fewest primaries so far, least
     * recently chosen first, so that consecutive groups, which hold consecutive chunks, alternate
     * over the nodes. Then shifts primaries along chains of groups from the most to the least
     * loaded node.
     */
    static List<NodeId> primaries(List<SortedSet<NodeId>> targets) {
        TreeMap<NodeId, Integer> leads = new TreeMap<>();
        TreeMap<NodeId, Integer> ledLast = new TreeMap<>();
        List<NodeId> primaries = new ArrayList<>(targets.size());
        for (int group = 0; group < targets.size(); group++) {
            NodeId best = targets.get(group).first();
            for (NodeId node : targets.get(group)) {
                int fewer = leads.getOrDefault(node, 0) - leads.getOrDefault(best, 0);
                int longer = ledLast.getOrDefault(node, -1) - ledLast.getOrDefault(best, -1);
                if (fewer < 0 || (fewer == 0 && longer < 0)) {
                    best = node;
                }
            }
            primaries.add(best);
            leads.merge(best, 1, Integer::sum);
            ledLast.put(best, group);
        }
        evenOut(targets, primaries);
        return primaries;
    }

    /**
     * As above, for groups that already have a preferred primary, which is kept where it is as
     * good.
     *
     * @param candidates for each group's primary
     */
    private static List<NodeId> preferences(
            List<NodeId> present, List<SortedSet<NodeId>> candidates) {
        TreeMap<NodeId, Integer> leads = new TreeMap<>();
        for (int group = 0; group < present.size(); group++) {
            if (candidates.get(group).contains(present.get(group))) {
                leads.merge(present.get(group), 1, Integer::sum);
            }
        }
        List<NodeId> primaries = new ArrayList<>(present);
        for (int group = 0; group < present.size(); group++) {
            if (!candidates.get(group).contains(present.get(group))) {
                NodeId best = candidates.get(group).first();
                for (NodeId node : candidates.get(group)) {
                    if (leads.getOrDefault(node, 0) < leads.getOrDefault(best, 0)) {
                        best = node;
                    }
                }
                primaries.set(group, best);
                leads.merge(best, 1, Integer::sum);
            }
        }
        evenOut(candidates, primaries);
        return primaries;
    }

    private static void evenOut(List<SortedSet<NodeId>> targets, List<NodeId> primaries) {
        TreeMap<NodeId, TreeSet<Integer>> led = new TreeMap<>();
        for (int group = 0; group < targets.size(); group++) {
            targets.get(group).forEach(node -> led.computeIfAbsent(node, _ -> new TreeSet<>()));
            led.computeIfAbsent(primaries.get(group), _ -> new TreeSet<>()).add(group);
        }
        while (handOn(targets, primaries, led)) {
            // each iteration lowers the sum of the squared loads, so this terminates
        }
    }

    /**
     * Moves one primary role along a chain to a node that has at least two fewer.
     *
     * @param led the groups of which each node is the primary
     */
    private static boolean handOn(
            List<SortedSet<NodeId>> targets,
            List<NodeId> primaries,
            TreeMap<NodeId, TreeSet<Integer>> led) {
        Function<NodeId, TreeSet<Integer>> groupsOf = node -> Objects.requireNonNull(led.get(node));
        int fewest = led.values().stream().mapToInt(TreeSet::size).min().orElse(0);
        for (NodeId from : led.keySet()) {
            int goal = groupsOf.apply(from).size() - 2;
            // Breadth-first search over "is primary of a group that has the other as a target".
            TreeMap<NodeId, Integer> groupThatReached = new TreeMap<>();
            List<NodeId> reached = new ArrayList<>(List.of(from));
            for (int next = 0; goal >= fewest && next < reached.size(); next++) {
                for (int group : groupsOf.apply(reached.get(next))) {
                    for (NodeId to : targets.get(group)) {
                        if (to.equals(from) || groupThatReached.putIfAbsent(to, group) != null) {
                            continue;
                        }
                        if (groupsOf.apply(to).size() > goal) {
                            reached.add(to);
                            continue;
                        }
                        for (NodeId node = to; !node.equals(from); ) {
                            int moved = groupThatReached.getOrDefault(node, 0);
                            groupsOf.apply(node).add(moved);
                            node = primaries.set(moved, node);
                            groupsOf.apply(node).remove(moved);
                        }
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** How many groups each node is a target of. */
    static SortedMap<NodeId, Integer> loads(List<? extends SortedSet<NodeId>> targets) {
        TreeMap<NodeId, Integer> loads = new TreeMap<>();
        targets.forEach(set -> new TreeSet<>(set).forEach(n -> loads.merge(n, 1, Integer::sum)));
        return loads;
    }
}
