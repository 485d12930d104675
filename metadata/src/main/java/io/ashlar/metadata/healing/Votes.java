package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.cluster.Maintenance;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the voters of the control plane: as many nodes as the administrator has set, or else at
 * least {@link #WANTED} if that many exist; in different sites and failure domains if possible; and
 * none that is away, rebuilt or draining. Pure; the engine applies each change by compare-and-set,
 * so safety does not depend on this class.
 *
 * <p>A step adds, removes or replaces one voter, and never leaves a configuration whose majority is
 * not running: Ratis could neither commit nor undo it.
 */
public final class Votes {
    /** A cluster that was founded with more keeps as many. */
    public static final int WANTED = 3;

    /** With two voters in each site, the loss of any two nodes leaves a majority too. */
    private static final int WANTED_IN_TWO_SITES = 5;

    private Votes() {}

    /** The next change of the voters. */
    public sealed interface Step {
        /** No change. */
        record Keep() implements Step {}

        /** The leader hands over, since it is to lose its vote or is in maintenance. */
        record HandOver(NodeId to) implements Step {}

        /** The new voters. */
        record Change(List<Voter> voters) implements Step {}
    }

    /**
     * The next step.
     *
     * @param leader the Raft leader, which runs this
     * @param absent the unresponsive nodes, and those that are away long enough to lose their vote
     */
    public static Step next(
            ControlState state, List<Voter> voters, NodeId leader, Downtime.Absent absent) {
        SortedSet<NodeId> unavailable = Maintenance.nodesIn(state.nodes());
        if (unavailable.contains(leader)) {
            unavailable.addAll(absent.silent());
            if (handOver(voters, leader, List.of(), unavailable) instanceof Step.HandOver step) {
                return step;
            }
        }
        List<NodeRecord> candidates = candidates(state, voters, absent.silent());
        List<NodeId> leaving = leaving(state, voters, leader, absent);
        int wanted = wanted(state, voters);
        if (voters.size() > wanted) {
            return removeFirst(
                    dispensable(state, voters, leader, leaving, absent.silent()),
                    voters,
                    leader,
                    leaving,
                    absent.silent());
        }
        if (candidates.isEmpty()) {
            List<NodeId> drained =
                    leaving.stream().filter(node -> leavesWithoutSuccessor(state, node)).toList();
            return removeFirst(drained, voters, leader, leaving, absent.silent());
        }
        if (!leaving.isEmpty()) {
            NodeId gone = leaving.getFirst();
            NodeRecord successor =
                    candidates.stream()
                            .filter(node ->
                                    namedSuccessor(state, gone).equals(Optional.of(node.id())))
                            .findFirst()
                            .orElseGet(() -> best(state, others(voters, gone), candidates));
            if (voters.size() <= 2) {
                // Ratis refuses to replace half of the voters at once.
                return new Step.Change(with(voters, successor));
            }
            return gone.equals(leader)
                    ? handOver(voters, leader, leaving, absent.silent())
                    : new Step.Change(with(others(voters, gone), successor));
        }
        // An even number is left where a voter has given up its vote in order to rejoin.
        if (voters.size() < wanted && (voters.size() % 2 == 0 || candidates.size() >= 2)) {
            return new Step.Change(with(voters, best(state, voters, candidates)));
        }
        return spread(state, voters, candidates, leader, absent.silent());
    }

    /**
     * The voters after a node's removal; empty if no node can take its vote and too few would
     * remain.
     */
    public static Optional<List<Voter>> without(
            ControlState state, List<Voter> voters, NodeId node, Set<NodeId> silent) {
        List<Voter> others = others(voters, node);
        List<NodeRecord> candidates =
                candidates(state, voters, silent).stream()
                        .filter(n -> !n.id().equals(node))
                        .toList();
        if (others.size() == voters.size()) {
            return Optional.of(voters);
        }
        if (candidates.isEmpty()) {
            boolean isEnough = others.size() >= WANTED || isDraining(state, node);
            return Optional.of(others).filter(rest -> isEnough && hasMajority(rest, silent));
        }
        return Optional.of(with(others, best(state, others, candidates)));
    }

    /**
     * The voters that should lose their vote, most urgent first: those that are gone, then those
     * with a named replacement. The leader is last among equals, because it must hand over first.
     */
    private static List<NodeId> leaving(
            ControlState state, List<Voter> voters, NodeId leader, Downtime.Absent absent) {
        return voters.stream()
                .map(Voter::node)
                .filter(node ->
                        absent.away().contains(node)
                                || isDraining(state, node)
                                || (absent.silent().contains(node) && isRebuilt(state, node)))
                .sorted(
                        Comparator.comparing((NodeId node) -> !absent.silent().contains(node))
                                .thenComparing(node -> namedSuccessor(state, node).isEmpty())
                                .thenComparing(leader::equals))
                .toList();
    }

    private static int wanted(ControlState state, List<Voter> voters) {
        int set = state.administration().voters();
        int odd = voters.size() % 2 == 0 ? voters.size() + 1 : voters.size();
        int least = hasTwoServersPerSite(state) ? WANTED_IN_TWO_SITES : WANTED;
        return set == Administration.VOTERS_AUTO ? Math.max(least, odd) : set;
    }

    private static boolean hasTwoServersPerSite(ControlState state) {
        List<String> sites = Topology.spannedSites(state);
        return !sites.isEmpty()
                && sites.stream()
                        .allMatch(site ->
                                state.servers().stream().filter(node -> node.isIn(site)).count()
                                        >= 2);
    }

    /**
     * The sum of the squared numbers of voters per site. It is lowest if they are spread evenly,
     * and 0 without sites.
     */
    private static int crowding(ControlState state, List<Voter> voters) {
        if (Topology.sites(state).isEmpty()) {
            return 0;
        }
        Map<String, Integer> counts = new TreeMap<>();
        for (Voter voter : voters) {
            String site = state.siteOf(voter.node());
            // A witness without a site counts as a separate site.
            counts.merge(
                    site.isEmpty() && state.isWitness(voter.node())
                            ? voter.node().toString()
                            : site,
                    1,
                    Integer::sum);
        }
        return counts.values().stream().mapToInt(count -> count * count).sum();
    }

    /** All voters, in the order in which they are removed when there are too many. */
    private static List<NodeId> dispensable(
            ControlState state,
            List<Voter> voters,
            NodeId leader,
            List<NodeId> leaving,
            Set<NodeId> silent) {
        return voters.stream()
                .map(Voter::node)
                .sorted(
                        Comparator.comparing((NodeId node) -> !leaving.contains(node))
                                .thenComparing(node -> !silent.contains(node))
                                .thenComparing(node -> crowding(state, others(voters, node)))
                                .thenComparing(leader::equals)
                                .thenComparing(node -> -domains(state, others(voters, node)).size())
                                .thenComparing(Comparator.reverseOrder()))
                .toList();
    }

    private static boolean isDraining(ControlState state, NodeId node) {
        NodeRecord record = state.nodes().get(node);
        return record != null && record.adminState() == AdminState.DRAINING;
    }

    private static boolean isRebuilt(ControlState state, NodeId node) {
        return Optional.ofNullable(state.nodes().get(node))
                .flatMap(record -> Situation.lastRebuild(state, record))
                .filter(job -> job.isRunning() || job.state() == JobRecord.State.DONE)
                .isPresent();
    }

    private static Optional<NodeId> namedSuccessor(ControlState state, NodeId node) {
        return Optional.ofNullable(state.nodes().get(node))
                .flatMap(record -> record.settings().heir());
    }

    /**
     * Whether a vote is given up although no node can take it. That costs redundancy, so it waits
     * until the drain has emptied the node. Two nodes have no redundancy to lose.
     */
    private static boolean leavesWithoutSuccessor(ControlState state, NodeId node) {
        return isDraining(state, node)
                && (state.nodes().size() == 2
                        || state.placementGroups().values().stream()
                                .noneMatch(group -> Situation.holds(group, node)));
    }

    private static boolean hasMajority(List<Voter> voters, Set<NodeId> silent) {
        return 2 * voters.stream().filter(v -> !silent.contains(v.node())).count() > voters.size();
    }

    /** Nodes that could be given a vote, by id. */
    private static List<NodeRecord> candidates(
            ControlState state, List<Voter> voters, Set<NodeId> silent) {
        return state.nodes().values().stream()
                .filter(node -> node.adminState() == AdminState.ACTIVE && !node.isInMaintenance())
                .filter(node -> !silent.contains(node.id()))
                .filter(node -> voters.stream().noneMatch(v -> v.node().equals(node.id())))
                .toList();
    }

    /**
     * Moves a vote if that spreads the voters better over the sites, or else over the failure
     * domains.
     */
    private static Step spread(
            ControlState state,
            List<Voter> voters,
            List<NodeRecord> candidates,
            NodeId leader,
            Set<NodeId> silent) {
        Comparator<List<Voter>> order = order(state);
        List<Voter> best = voters;
        for (Voter voter : voters) {
            if (!voter.node().equals(leader) && state.nodes().containsKey(voter.node())) {
                List<Voter> others = others(voters, voter.node());
                List<Voter> changed = with(others, best(state, others, candidates));
                if (order.compare(changed, best) < 0 && hasMajority(changed, silent)) {
                    best = changed;
                }
            }
        }
        return best.equals(voters) ? new Step.Keep() : new Step.Change(best);
    }

    /** Orders sets of voters by their spread, the best first. */
    private static Comparator<List<Voter>> order(ControlState state) {
        return Comparator.comparingInt((List<Voter> voters) -> crowding(state, voters))
                .thenComparingInt(voters -> -domains(state, voters).size());
    }

    /** Removes the first candidate without which a majority still runs. */
    private static Step removeFirst(
            List<NodeId> candidates,
            List<Voter> voters,
            NodeId leader,
            List<NodeId> leaving,
            Set<NodeId> silent) {
        for (NodeId node : candidates) {
            List<Voter> others = others(voters, node);
            if (hasMajority(others, silent)) {
                return node.equals(leader)
                        ? handOver(voters, leader, leaving, silent)
                        : new Step.Change(others);
            }
        }
        return new Step.Keep();
    }

    /** Prefers a voter that stays. */
    private static Step handOver(
            List<Voter> voters, NodeId leader, List<NodeId> leaving, Set<NodeId> silent) {
        return others(voters, leader).stream()
                .map(Voter::node)
                .filter(node -> !silent.contains(node))
                .min(Comparator.comparing(leaving::contains))
                .<Step>map(Step.HandOver::new)
                .orElse(new Step.Keep());
    }

    private static List<Voter> others(List<Voter> voters, NodeId node) {
        return voters.stream().filter(voter -> !voter.node().equals(node)).toList();
    }

    /** The first of these non-voters with which the voters are spread best. */
    private static NodeRecord best(
            ControlState state, List<Voter> others, List<NodeRecord> candidates) {
        return Collections.min(
                candidates, Comparator.comparing(node -> with(others, node), order(state)));
    }

    private static TreeSet<String> domains(ControlState state, List<Voter> voters) {
        TreeSet<String> domains = new TreeSet<>();
        for (Voter voter : voters) {
            String domain = domain(state, voter.node());
            if (domain != null) {
                domains.add(domain);
            }
        }
        return domains;
    }

    private static @Nullable String domain(ControlState state, NodeId node) {
        NodeRecord record = state.nodes().get(node);
        return record == null ? null : record.failureDomain();
    }

    private static List<Voter> with(List<Voter> voters, NodeRecord node) {
        Voter added = new Voter(node.id(), node.addresses().raft());
        return Stream.concat(voters.stream(), Stream.of(added)).toList();
    }
}
