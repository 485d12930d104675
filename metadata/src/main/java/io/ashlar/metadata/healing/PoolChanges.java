package io.ashlar.metadata.healing;

import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.rules.ReplicaCountRules;
import io.ashlar.metadata.cluster.rules.SplitRules;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.planning.GroupCounts;
import io.ashlar.metadata.state.ControlState;
import java.util.Collections;
import java.util.Optional;

/** Decides when a pool is split, and when its minimum of in-sync replicas is raised. */
final class PoolChanges {
    private final Situation situation;
    private final ControlState state;
    private final GroupCounts counts;

    PoolChanges(Situation situation) {
        this.situation = situation;
        this.state = situation.state();
        this.counts = new GroupCounts(state);
    }

    /** The command that is due for a pool. */
    Optional<Command> next(Pool pool) {
        if (ReplicaCountRules.attainableMinimum(state, pool) > pool.inSyncMin()) {
            return Optional.of(new ClusterCommand.RaiseInSyncMin(pool.id()));
        }
        int count = Math.min(counts.wanted(pool), SplitRules.countMax(state, pool));
        var split = new ClusterCommand.SplitPool(pool.id(), count);
        boolean isDue =
                count > pool.pgCount()
                        && state.settings().rebalances()
                        && SplitRules.obstacle(state, pool).isEmpty()
                        && state.groupsOf(pool.id()).stream().allMatch(this::isSettled);
        return isDue ? Optional.of(split) : Optional.empty();
    }

    /** A split is safe at any time, but restarts catch-ups and prolongs a failover. */
    private boolean isSettled(PgConfig group) {
        return group.members().keySet().equals(group.targets())
                && Collections.disjoint(group.targets(), situation.silent())
                && group.members().values().stream()
                        .allMatch(member -> state.isRegistered(member.process()));
    }
}
