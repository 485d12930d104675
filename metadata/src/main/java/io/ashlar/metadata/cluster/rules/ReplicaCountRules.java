package io.ashlar.metadata.cluster.rules;

import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import java.util.List;

/** Changes a pool's number of replicas, and its minimum of in-sync replicas. */
public final class ReplicaCountRules {
    private ReplicaCountRules() {}

    static Result set(Step step, ClusterCommand.SetReplicas command) {
        Pool pool = step.pool(command.pool());
        int replicas = command.replicas();
        int wanted = command.inSyncMin();
        if (replicas > Limits.REPLICAS_MAX || wanted < 1 || wanted > replicas) {
            throw Rejection.invalid(
                    "pool "
                            + pool.name()
                            + " with "
                            + replicas
                            + " replicas, at least "
                            + wanted
                            + " in sync; use 1 to "
                            + Limits.REPLICAS_MAX
                            + " replicas and a minimum between 1 and their number");
        }
        return withMinimum(
                step, pool.withReplicas(replicas, Math.min(pool.inSyncMin(), wanted), wanted));
    }

    static Result raiseMinimum(Step step, ClusterCommand.RaiseInSyncMin command) {
        return withMinimum(step, step.pool(command.pool()));
    }

    private static Result withMinimum(Step step, Pool pool) {
        Pool raised =
                pool.withReplicas(
                        pool.replicas(),
                        attainableMinimum(step.state(), pool),
                        pool.inSyncMinWanted());
        return step.applied(step.state().withPool(raised, List.of()));
    }

    /** The highest minimum, up to the wanted one, that would stop no further group's writes. */
    public static int attainableMinimum(ControlState state, Pool pool) {
        int minimum = pool.inSyncMinWanted();
        if (minimum > pool.inSyncMin()) {
            for (PgConfig group : state.groupsOf(pool.id())) {
                minimum = Math.min(minimum, group.members().size());
            }
        }
        return Math.max(minimum, pool.inSyncMin());
    }
}
