package io.ashlar.metadata.planning;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each pool's plan until it has been carried out or its inputs change. The control loop takes
 * a few changes of it per second, and planning thousands of groups can take longer than that. Not
 * thread-safe.
 */
public final class PoolPlans {
    private record Inputs(
            Pool pool,
            Map<NodeId, NodeRecord> nodes,
            Set<NodeId> leaving,
            Set<NodeId> holding,
            Links links) {}

    /**
     * @param before the placements from which it was planned, by index
     */
    private record Plan(
            Inputs inputs, List<Placement> before, SortedMap<PgId, Placement> changes) {}

    private final Map<Integer, Plan> plans = new HashMap<>();

    /** Like {@link Planner#retarget}. */
    public SortedMap<PgId, Placement> retarget(
            ControlState state, Pool pool, Set<NodeId> leaving, Set<NodeId> holding, Links links) {
        plans.keySet().retainAll(state.pools().keySet());
        var inputs =
                new Inputs(pool, state.nodes(), Set.copyOf(leaving), Set.copyOf(holding), links);
        Plan plan = plans.get(pool.id());
        SortedMap<PgId, Placement> changes =
                plan != null && plan.inputs.equals(inputs) ? remaining(plan, state) : null;
        if (changes == null) {
            changes = Planner.retarget(state, pool, leaving, holding, links);
            List<Placement> before =
                    state.groupsOf(pool.id()).stream().map(PgConfig::placement).toList();
            plans.put(pool.id(), new Plan(inputs, before, changes));
        }
        return changes;
    }

    /** The changes that are still to be made; null if a new plan is due. */
    private static @Nullable SortedMap<PgId, Placement> remaining(Plan plan, ControlState state) {
        TreeMap<PgId, Placement> remaining = new TreeMap<>();
        for (PgConfig group : state.groupsOf(plan.inputs.pool.id())) {
            Placement wanted = plan.changes.get(group.id());
            if (!group.placement().equals(plan.before.get(group.id().index()))) {
                if (!group.placement().equals(wanted)) {
                    return null;
                }
            } else if (wanted != null) {
                remaining.put(group.id(), wanted);
            }
        }
        return remaining.isEmpty() && !plan.changes.isEmpty() ? null : remaining;
    }
}
