package io.ashlar.metadata.cluster;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The configuration of a placement group.
 *
 * @param id the group
 * @param epoch rises by one with every change of primary or members
 * @param primaryEpoch the epoch at which the current primary's term began; while it is unchanged,
 *     the same process has been primary @param primary the primary
 * @param members the in-sync replicas, the primary included; never empty
 * @param preferred the preferred primary; any other primary hands over to it when it can
 * @param targets the nodes on which the planner wants replicas
 * @param targetsIndex the log index at which the targets became these; a learner becomes a member
 *     only under the targets under which it began, since a node that is not a target drops its
 *     replica
 * @param index the log index of the command that made this configuration
 * @param restarts where the log continued after restarts
 */
@RecordBuilder
public record PgConfig(
        PgId id,
        long epoch,
        long primaryEpoch,
        NodeId primary,
        SortedMap<NodeId, Member> members,
        NodeId preferred,
        SortedSet<NodeId> targets,
        long targetsIndex,
        long index,
        RestartPoints restarts)
        implements PgConfigBuilder.With {
    public PgConfig {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        targets = Collections.unmodifiableSortedSet(new TreeSet<>(targets));
    }

    /** A configuration without restart points. */
    public PgConfig(
            PgId id,
            long epoch,
            long primaryEpoch,
            NodeId primary,
            SortedMap<NodeId, Member> members,
            NodeId preferred,
            SortedSet<NodeId> targets,
            long targetsIndex,
            long index) {
        this(
                id,
                epoch,
                primaryEpoch,
                primary,
                members,
                preferred,
                targets,
                targetsIndex,
                index,
                RestartPoints.NONE);
    }

    /** Whether this very process is a member. */
    public boolean isMember(ProcessId process) {
        Member member = members.get(process.node());
        return member != null && member.incarnation() == process.incarnation();
    }

    /**
     * The configuration of this group, or of one that is split off it, after a split: the same
     * members in a new term. Learners start again, since the targets' index changes.
     */
    public PgConfig afterSplit(PgId group, long at) {
        return with().id(group)
                .epoch(epoch + 1)
                .primaryEpoch(epoch + 1)
                .targetsIndex(at)
                .index(at)
                .build();
    }

    /** The planned placement. */
    public Placement placement() {
        return new Placement(preferred, targets);
    }

    /**
     * Whether all targets are members, and are as many as the pool requires, so that no other
     * replica is needed.
     */
    public boolean isWhole(Pool pool) {
        return targets.size() >= pool.replicas() && !lacksTarget();
    }

    /** Whether a target is not a member. */
    public boolean lacksTarget() {
        return !members.keySet().containsAll(targets);
    }

    /** Whether this very process is the primary. */
    public boolean isPrimary(ProcessId process) {
        return primary.equals(process.node()) && isMember(process);
    }
}
