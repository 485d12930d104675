package io.ashlar.replication.faults;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import java.util.List;
import java.util.function.Predicate;

/**
 * Says what a reaction to a fault may cost (docs/dev/protocol.md, "Cost of a reaction"). Moving a
 * role is always allowed. A group does without a replica only if two others remain, and its pool's
 * minimum. Otherwise hosts wait, until the fault has lasted for ten seconds. Thread-safe.
 */
public final class ReactionRule {
    private static final int REPLICAS_MIN = 2;

    private final PgRules rules;
    private final Predicate<ProcessId> hasFailed;
    private final Predicate<Member> works;

    /**
     * @param hasFailed whether waiting for a process is over, or pointless
     * @param works whether a member stores writes now, and is not about to leave
     */
    ReactionRule(PgRules rules, Predicate<ProcessId> hasFailed, Predicate<Member> works) {
        this.rules = rules;
        this.hasFailed = hasFailed;
        this.works = works;
    }

    /**
     * Whether a fault is too common to be a component's own, so that avoiding those components
     * would cost more than it saves.
     *
     * @param nodes on how many nodes it is
     */
    static boolean isShared(long nodes, long affected, long components) {
        return nodes > 1 && 3 * affected > components;
    }

    /** Whether a group with so many other replicas can do without one. */
    public boolean isSpare(long others, int inSyncMin) {
        return others
                >= (rules.has(Rule.TWO_COPIES) ? Math.max(REPLICAS_MIN, inSyncMin) : inSyncMin);
    }

    /** Whether a member may be removed because its group's I/O waits for it. */
    public boolean mayRemove(ProcessId member, long others, int inSyncMin) {
        return isSpare(others, inSyncMin) || hasFailed.test(member);
    }

    /** Whether a group needs a node that is not a member, whatever the verdicts on that are. */
    boolean needs(ControlState state, PgConfig group, NodeId node) {
        Pool pool = state.pools().get(group.id().pool());
        return pool == null
                || lacksReplicas(group, pool.inSyncMin())
                || Topology.isLastInSite(state, group, node, List.of());
    }

    /** Whether it needs the node even if all of its members work. */
    boolean needsEvenIfAllWork(ControlState state, PgConfig group, NodeId node) {
        return new ReactionRule(rules, hasFailed, _ -> true).needs(state, group, node);
    }

    boolean lacksReplicas(PgConfig group, int inSyncMin) {
        return !isSpare(group.members().values().stream().filter(works).count(), inSyncMin);
    }
}
