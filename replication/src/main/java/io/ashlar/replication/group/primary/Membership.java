package io.ashlar.replication.group.primary;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.faults.Slowness;
import io.ashlar.replication.group.catchup.Learner;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.shared.HandOvers;
import io.ashlar.replication.group.shared.HandOvers.ShutdownStage;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a primary's next configuration change, one at a time: remove lost, hung and slow members,
 * add caught-up learners, hand over to the preferred primary, and remove non-target members once
 * all targets are members. Owned by the group's shard.
 */
public final class Membership {
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final HungMembers hungMembers;

    public Membership(GroupContext group) {
        this.group = group;
        this.environment = group.environment();
        this.hungMembers = new HungMembers(group);
    }

    /**
     * Returns the next change, or null. For a hand-over, a slot of {@link HandOvers} has been
     * acquired.
     */
    public @Nullable Change next(Primary primary, long nowNanos) {
        Set<NodeId> lost = primary.lostMembers();
        if (!lost.isEmpty()) {
            return new Change.Remove(new TreeSet<>(lost));
        }
        Change handOver = handOverIfHung(primary);
        if (handOver != null) {
            return handOver;
        }
        Set<NodeId> hung = hungMembers.removable(primary);
        if (!hung.isEmpty() && !environment.faults().suspendsFailureDetection()) {
            return new Change.Remove(new TreeSet<>(hung));
        }
        if (!primary.isServing()) {
            return null;
        }
        Slowness slowness = environment.faults().slowness();
        Set<NodeId> slow =
                environment
                        .faults()
                        .removableAsSlow(group.view(), primary.config(), group.inSyncMin());
        if (!slow.isEmpty() && !environment.faults().suspendsFailureDetection()) {
            return new Change.Remove(new TreeSet<>(slow));
        }
        Learner ready = primary.catchUps().readyForPromotion();
        NodeRecord node = ready == null ? null : group.view().nodes().get(ready.process.node());
        if (ready != null && node != null) {
            return new Change.Add(
                    new Member(
                            node.id(),
                            node.incarnation(),
                            node.bootId(),
                            environment.rules().has(Rule.PROMOTE_DEVICE)
                                    ? ready.device
                                    : node.devices().getFirst()),
                    environment.rules().has(Rule.LEARN_TARGETS)
                            ? ready.targetsIndex
                            : primary.config().targetsIndex());
        }
        if (primary.catchUps().count() > 0
                && !environment.handOvers().isAt(ShutdownStage.HANDING_OVER)) {
            return null; // learners would have to restart their catch-up
        }
        if (primary.readLeases().areHeldByNonMembers()) {
            return null; // a new primary would not know about these read leases
        }
        NodeId successor = successor(primary, slowness, nowNanos);
        if (successor != null) {
            boolean isSlow = slowness.affects(primary.config(), environment.self().node());
            return environment.metadata().isInTouch() && environment.handOvers().begin(isSlow)
                    ? new Change.HandOver(successor)
                    : null;
        }
        Set<NodeId> extra = extra(primary);
        return extra.isEmpty() || primary.readLeases().areHeldBy(extra)
                ? null
                : new Change.Remove(new TreeSet<>(extra));
    }

    /** Returns a hand-over, with its slot acquired, if the primary's own device hangs. */
    public @Nullable Change handOverIfHung(Primary primary) {
        NodeId working = hungMembers.successor(primary);
        return working != null
                        && environment.metadata().isInTouch()
                        && environment.handOvers().begin(true)
                ? new Change.HandOver(working)
                : null;
    }

    /**
     * Chooses an eligible successor: the preferred primary; else any member, if the local replica
     * is slow; else any target, if this node is not a target and all targets are members. None of
     * these may be slow or flapping, or have hung recently. During a shutdown, any eligible member.
     */
    private @Nullable NodeId successor(Primary primary, Slowness slowness, long nowNanos) {
        PgConfig config = primary.config();
        NodeId self = environment.self().node();
        if (environment.handOvers().isAt(ShutdownStage.HANDING_OVER)) {
            return anyEligibleMember(primary, nowNanos);
        }
        Predicate<NodeId> isEligible =
                node ->
                        primary.canBePrimary(node, nowNanos)
                                && !environment.faults().flapping().contains(node)
                                && !slowness.affects(config, node)
                                && !slowness.hangs().isAvoided(config, node);
        if (isEligible.test(config.preferred())) {
            return config.preferred();
        }
        if (slowness.affects(config, self)) {
            List<NodeId> fast = config.members().keySet().stream().filter(isEligible).toList();
            return fast.isEmpty() ? null : fast.get(config.id().index() % fast.size());
        }
        if (!config.preferred().equals(self)
                && !config.targets().contains(self)
                && isWhole(config)) {
            return config.targets().stream().filter(isEligible).findFirst().orElse(null);
        }
        return null;
    }

    private static @Nullable NodeId anyEligibleMember(Primary primary, long nowNanos) {
        PgConfig config = primary.config();
        if (primary.canBePrimary(config.preferred(), nowNanos)) {
            return config.preferred();
        }
        for (NodeId member : config.members().keySet()) {
            if (primary.canBePrimary(member, nowNanos)) {
                return member;
            }
        }
        return null;
    }

    /**
     * Returns the non-target members that are no longer needed. Never includes the primary, which
     * hands over first.
     */
    private Set<NodeId> extra(Primary primary) {
        PgConfig config = primary.config();
        if (config.targets().containsAll(config.members().keySet())
                || !isWhole(config)
                || !primary.hasLease()
                || primary.repair().differences().protectsAny()) {
            return Set.of();
        }
        Set<NodeId> extra = new TreeSet<>(config.members().keySet());
        extra.removeAll(config.targets());
        extra.remove(environment.self().node());
        return extra;
    }

    /** Whether the primary and the members match the planner's placement. */
    public boolean isSettled(PgConfig config) {
        return !environment.handOvers().isAt(ShutdownStage.HANDING_OVER)
                && config.preferred().equals(environment.self().node())
                && !environment.faults().slowness().affects(config, environment.self().node())
                && config.targets().containsAll(config.members().keySet());
    }

    private boolean isWhole(PgConfig config) {
        Pool pool = group.view().pools().get(config.id().pool());
        return pool != null && config.isWhole(pool);
    }
}
