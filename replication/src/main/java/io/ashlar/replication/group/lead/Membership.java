package io.ashlar.replication.group.lead;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.command.Command.ReconfigureGroup.Change;
import io.ashlar.metadata.state.Member;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.metadata.state.PgConfig;
import io.ashlar.metadata.state.Pool;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.shared.HandOvers;
import io.ashlar.replication.group.shared.HandOvers.Leave;
import io.ashlar.replication.group.teach.Learner;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a primary's next configuration change, one at a time: remove lost members, add caught-up
 * learners, hand over to the preferred primary, and remove non-target members once all targets are
 * members. Owned by the group's shard.
 */
public final class Membership {
    private final GroupContext group;
    private final GroupEnvironment environment;

    public Membership(GroupContext group, GroupEnvironment environment) {
        this.group = group;
        this.environment = environment;
    }

    /**
     * Returns the next change, or null. For a hand-over, a slot of {@link HandOvers} has been
     * acquired.
     */
    public @Nullable Change next(Primary lead, long nowNanos) {
        Set<NodeId> lost = lead.lostMembers();
        if (!lost.isEmpty()) {
            return new Change.Remove(new TreeSet<>(lost));
        }
        if (!lead.isServing()) {
            return null;
        }
        Learner ready = lead.teaching().readyForPromotion();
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
                            : lead.config().targetsIndex());
        }
        if (lead.teaching().count() > 0 && !environment.handOvers().isAt(Leave.GIVES_LEADS)) {
            return null; // learners would have to restart their catch-up
        }
        if (lead.loans().areOutside()) {
            return null; // a new primary would not know about these read leases
        }
        NodeId heir = heir(lead, nowNanos);
        if (heir != null) {
            return environment.metadata().isInTouch() && environment.handOvers().begin()
                    ? new Change.HandOver(heir)
                    : null;
        }
        Set<NodeId> extra = extra(lead);
        return extra.isEmpty() || lead.loans().areWith(extra)
                ? null
                : new Change.Remove(new TreeSet<>(extra));
    }

    /**
     * Chooses an eligible successor: the preferred primary; else any target, if this node is not a
     * target and all targets are members. During a shutdown, any eligible member.
     */
    private @Nullable NodeId heir(Primary lead, long nowNanos) {
        PgConfig config = lead.config();
        NodeId self = environment.self().node();
        if (environment.handOvers().isAt(Leave.GIVES_LEADS)) {
            return anybody(lead, nowNanos);
        }
        if (config.preferred().equals(self)) {
            return null;
        }
        if (lead.canLead(config.preferred(), nowNanos)) {
            return config.preferred();
        }
        if (!config.targets().contains(self) && isWhole(config)) {
            for (NodeId target : config.targets()) {
                if (lead.canLead(target, nowNanos)) {
                    return target;
                }
            }
        }
        return null;
    }

    private static @Nullable NodeId anybody(Primary lead, long nowNanos) {
        PgConfig config = lead.config();
        if (lead.canLead(config.preferred(), nowNanos)) {
            return config.preferred();
        }
        for (NodeId member : config.members().keySet()) {
            if (lead.canLead(member, nowNanos)) {
                return member;
            }
        }
        return null;
    }

    /**
     * Returns the non-target members that are no longer needed. Never includes the primary, which
     * hands over first.
     */
    private Set<NodeId> extra(Primary lead) {
        PgConfig config = lead.config();
        if (!isWhole(config) || !lead.hasLease()) {
            return Set.of();
        }
        Set<NodeId> extra = new TreeSet<>(config.members().keySet());
        extra.removeAll(config.targets());
        extra.remove(environment.self().node());
        return extra;
    }

    /** Whether the primary and the members match the planner's placement. */
    public boolean isSettled(PgConfig config) {
        return !environment.handOvers().isAt(Leave.GIVES_LEADS)
                && config.preferred().equals(environment.self().node())
                && config.targets().containsAll(config.members().keySet());
    }

    private boolean isWhole(PgConfig config) {
        Pool pool = group.view().pools().get(config.id().pool());
        return pool != null && config.isWhole(pool);
    }
}
