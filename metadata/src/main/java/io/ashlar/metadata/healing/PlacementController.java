package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.healing.HealingRules.Rule;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.planning.PoolPlans;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides what moves when nodes join, drain or stay down. It computes changes from the control
 * state, liveness and time. It only sets targets, so it cannot reduce safety: primaries move the
 * replicas, and remove no member before the new ones are in sync. It therefore needs no lock, and
 * remembers only since when nodes have been down or back; two concurrent instances at worst undo
 * each other's work. Owned by one shard.
 *
 * <p>Replicas move only for a running drain, rebuild or rebalance job. Missing replicas are added
 * without a job.
 */
public final class PlacementController {
    /** Maximum changes per step; the next step continues. */
    private static final int CHANGES_MAX = 64;

    /** Maximum ownership moves per step. */
    private static final int VOLUMES_MAX = 4;

    private static final int MOVES_PER_DEVICE = 2;

    private final HealingRules rules;
    private final Predicate<NodeId> votes;
    private final PoolPlans plans = new PoolPlans();
    private final Downtime silence = new Downtime();
    private final ReturningNodes returns = new ReturningNodes();
    private final CopyPointTimes copyPoints = new CopyPointTimes();
    private final TrashTimes trashTimes = new TrashTimes();
    private final MaintenanceEnds maintenanceEnds = new MaintenanceEnds();

    /**
     * @param rules {@link HealingRules#ALL} in production
     * @param votes whether a node has a vote; its drain is not done until it has none
     */
    public PlacementController(HealingRules rules, Predicate<NodeId> votes) {
        this.rules = rules;
        this.votes = votes;
    }

    /**
     * The changes to make now.
     *
     * @param retargets new targets and preferred primaries
     * @param volumes new owners for the volumes of nodes that drain or are in maintenance
     * @param jobs changes of pools, job starts and updates, and expiries of trashed volumes and
     *     copy points
     */
    public record Plan(
            List<ClusterCommand.RetargetGroup> retargets,
            SortedMap<VolumeId, NodeId> volumes,
            List<Command> jobs) {}

    /** Resets the timers, because observations made as a follower are unreliable. */
    public void restart() {
        if (rules.has(Rule.OWN_SILENCE)) {
            silence.restart();
        }
        copyPoints.restart();
        trashTimes.restart();
        maintenanceEnds.restart();
    }

    /**
     * Plans one step.
     *
     * @param isReachable whether a process has responded recently
     * @param known the broken links between nodes
     * @param stamp for changes of jobs
     */
    public Plan step(
            ControlState state,
            Predicate<ProcessId> isReachable,
            Links known,
            long nowNanos,
            JobStamp stamp) {
        Links links = rules.has(Rule.LINKED_LEADS) ? known : Links.INTACT;
        Situation situation = situation(state, isReachable, nowNanos);
        Moves moves = new Moves(situation);
        List<Command> commands = new ArrayList<>();
        PoolChanges changes = new PoolChanges(situation);
        FragmentPlans fragments = new FragmentPlans(situation);

        for (Pool pool : state.pools().values()) {
            Optional<Command> change = changes.next(pool);
            change.ifPresent(commands::add);
            fragments.next(pool).ifPresent(commands::add);
            if (!(change.orElse(null)
                    instanceof ClusterCommand.SplitPool)) { // smaller groups move less
                plans.retarget(state, pool, situation.leaving(), situation.silent(), links)
                        .forEach(moves::take);
            }
        }
        commands.addAll(JobController.step(situation, fragments, moves.uneven, votes, stamp));
        if (!state.recovery().isOpen()) {
            commands.addAll(trashTimes.step(state, nowNanos, CHANGES_MAX));
            commands.addAll(DeletedVolumes.step(state, stamp, CHANGES_MAX));
        }
        commands.addAll(copyPoints.step(state, nowNanos, CHANGES_MAX));
        if (rules.has(Rule.MAINTENANCE_ENDS)) {
            commands.addAll(maintenanceEnds.step(situation, nowNanos, stamp.millis()));
        }
        return new Plan(moves.taken, volumes(situation, links), commands);
    }

    private Situation situation(
            ControlState state, Predicate<ProcessId> isReachable, long nowNanos) {
        Downtime.Absent absent = silence.update(state, isReachable, nowNanos);
        if (rules.has(Rule.MAINTENANCE_HOLDS)) {
            absent = absent.exceptMaintenance(state);
        }
        SortedSet<NodeId> back = returns.update(state, absent.silent(), nowNanos);
        return Situation.of(state, absent.silent(), absent.away(), back, rules);
    }

    /**
     * Selects the changes to make now. Concurrent moves per node are limited, and a group that is
     * moving to a reachable target is not retargeted, since its catch-up would restart.
     */
    private static final class Moves {
        final List<ClusterCommand.RetargetGroup> taken = new ArrayList<>();

        /** Groups that should move for balance. */
        int uneven;

        private final Situation situation;
        private final ControlState state;
        private final boolean mayRebalance;
        private final TreeMap<NodeId, Integer> busy = new TreeMap<>();

        Moves(Situation situation) {
            this.situation = situation;
            this.state = situation.state();
            this.mayRebalance =
                    state.jobs()
                            .openLike(new JobKind.Rebalance(0))
                            .map(JobRecord::isRunning)
                            .orElse(false);
            for (PgConfig group : state.placementGroups().values()) {
                note(group, situation.receivers(group, group.targets()));
            }
        }

        private void note(PgConfig group, SortedSet<NodeId> receivers) {
            if (!receivers.isEmpty()) {
                busy.merge(group.primary(), 1, Integer::sum);
                receivers.forEach(node -> busy.merge(node, 1, Integer::sum));
            }
        }

        private boolean isFree(NodeId node) {
            return busy.getOrDefault(node, 0) < movesMax(node)
                    || !situation.rules().has(Rule.FEW_MOVES);
        }

        /** Unless an operator has chosen the limit, it keeps all of a node's disks busy. */
        private int movesMax(NodeId id) {
            int limit = state.settings().movesPerNodeMax();
            NodeRecord node = state.nodes().get(id);
            return node != null && limit == ClusterSettings.DEFAULT.movesPerNodeMax()
                    ? Math.max(limit, MOVES_PER_DEVICE * node.deviceBytes().size())
                    : limit;
        }

        private boolean isDraining(NodeId node) {
            NodeRecord record = state.nodes().get(node);
            return record != null && record.adminState() == AdminState.DRAINING;
        }

        /**
         * Whether a replica moves although no node is leaving, and no replica is surplus or outside
         * the layout.
         */
        private boolean isForEvenness(PgConfig group, SortedSet<NodeId> wanted) {
            TreeSet<NodeId> given = new TreeSet<>(group.targets());
            given.removeAll(wanted);
            return !given.isEmpty()
                    && wanted.size() >= group.targets().size()
                    && meetsLayout(group.id(), group.targets())
                    && given.stream().noneMatch(situation.leaving()::contains);
        }

        private boolean meetsLayout(PgId pg, Set<NodeId> targets) {
            Pool pool = state.pools().get(pg.pool());
            return pool == null || pool.layout().isMetBy(targets, pool.replicas(), state.nodes());
        }

        /** The present targets, and as many of the planned ones as are missing. */
        private Placement withMissing(PgConfig group, SortedSet<NodeId> planned) {
            TreeSet<NodeId> targets = new TreeSet<>(group.targets());
            for (NodeId node : planned) {
                if (targets.size() < planned.size()
                        && targets.stream().map(this::domain).noneMatch(domain(node)::equals)) {
                    targets.add(node);
                    if (!meetsLayout(group.id(), targets)) {
                        targets.remove(node);
                    }
                }
            }
            return new Placement(group.preferred(), targets);
        }

        private String domain(NodeId node) {
            NodeRecord record = state.nodes().get(node);
            return record == null ? "" : record.failureDomain();
        }

        /** See docs/dev/protocol.md, "Differing replicas". */
        private boolean keepsTargets(PgConfig group) {
            Pool pool = state.pools().get(group.id().pool());
            return state.damageOf(group.id()).hasDifferences()
                    && pool != null
                    && group.targets().size() >= pool.replicas()
                    && group.targets().stream().allMatch(node -> hasCopy(group, node))
                    && situation.rules().has(Rule.DIFFERENCES_STAY);
        }

        /** A draining node keeps its copy through a restart. */
        private boolean hasCopy(PgConfig group, NodeId id) {
            NodeRecord node = state.nodes().get(id);
            return node != null
                    && !situation.away().contains(id)
                    && (group.members().containsKey(id)
                            || (isDraining(id) && !node.devices().isEmpty()));
        }

        void take(PgId pg, Placement planned) {
            PgConfig group = state.placementGroups().get(pg);
            if (group == null) {
                return;
            }
            if (planned.targets().containsAll(group.targets()) || !keepsTargets(group)) {
                move(group, planned);
            } else if (group.targets().contains(planned.primary())
                    && !planned.primary().equals(group.preferred())) {
                move(group, new Placement(planned.primary(), group.targets()));
            }
        }

        private void move(PgConfig group, Placement planned) {
            if (planned.targets().equals(group.targets()) && isDraining(planned.primary())) {
                return; // the drain is paused: the node must not become preferred primary again
            }
            boolean isForEvenness = isForEvenness(group, planned.targets());
            uneven += isForEvenness ? 1 : 0;
            boolean awaitsJob =
                    isForEvenness && !mayRebalance && situation.rules().has(Rule.EVEN_BY_JOB);
            Placement wanted = awaitsJob ? withMissing(group, planned.targets()) : planned;
            if ((awaitsJob && wanted.targets().equals(group.targets()))
                    || taken.size() >= CHANGES_MAX) {
                return;
            }
            if (!wanted.targets().equals(group.targets())) {
                TreeSet<NodeId> underWay = situation.receivers(group, group.targets());
                underWay.removeAll(situation.leaving());
                TreeSet<NodeId> receivers = situation.receivers(group, wanted.targets());
                boolean isFree =
                        receivers.isEmpty()
                                || (isFree(group.primary())
                                        && receivers.stream().allMatch(this::isFree));
                boolean isOnItsWay = !underWay.isEmpty() && situation.rules().has(Rule.ONE_MOVE);
                if (isOnItsWay || !isFree) {
                    return;
                }
                note(group, receivers);
            }
            taken.add(new ClusterCommand.RetargetGroup(group.id(), group.placement(), wanted));
        }
    }

    /**
     * Assigns each volume of a node that drains or is in maintenance to the responsive active node
     * that owns the fewest.
     */
    private static SortedMap<VolumeId, NodeId> volumes(Situation situation, Links links) {
        ControlState state = situation.state();
        TreeMap<NodeId, Integer> owned = new TreeMap<>();
        for (VolumeRecord volume : state.volumes().values()) {
            owned.merge(volume.owner().node(), 1, Integer::sum);
        }
        TreeMap<VolumeId, NodeId> moves = new TreeMap<>();
        for (VolumeRecord volume : state.volumes().values()) {
            NodeRecord owner = state.nodes().get(volume.owner().node());
            if (owner == null || !givesUpVolumes(situation, owner) || moves.size() >= VOLUMES_MAX) {
                continue;
            }
            NodeId heir = heir(state, volume, situation.silent(), links, owned);
            if (heir != null) {
                moves.put(volume.id(), heir);
                owned.merge(heir, 1, Integer::sum);
            }
        }
        return moves;
    }

    private static boolean givesUpVolumes(Situation situation, NodeRecord owner) {
        return (owner.adminState() == AdminState.DRAINING
                        && situation.leaving().contains(owner.id()))
                || (owner.isInMaintenance() && !situation.silent().contains(owner.id()));
    }

    private static @Nullable NodeId heir(
            ControlState state,
            VolumeRecord volume,
            SortedSet<NodeId> silent,
            Links links,
            Map<NodeId, Integer> owned) {
        String home = Topology.homeOf(state, volume);
        return state.servers().stream()
                .filter(node ->
                        node.takesVolumes()
                                && !silent.contains(node.id())
                                && !links.yields(node.id()))
                .min(
                        Comparator.comparing((NodeRecord node) -> !node.isIn(home))
                                .thenComparing(node -> owned.getOrDefault(node.id(), 0)))
                .map(NodeRecord::id)
                .orElse(null);
    }
}
