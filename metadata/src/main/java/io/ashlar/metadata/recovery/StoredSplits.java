package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.recovery.Survey.Replica;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Brings a saved state and the surveyed replicas to the same number of groups. A state export may
 * be older than a split, and so may the replicas of a node that was down.
 */
public final class StoredSplits {
    private record Key(DeviceId device, PgId group) {}

    private StoredSplits() {}

    /** The state with each pool split as far as any replica is. */
    static ControlState splitState(ControlState state, List<Survey> surveys) {
        for (Pool pool : List.copyOf(state.pools().values())) {
            int count =
                    surveys.stream()
                            .flatMap(survey -> survey.replicas().stream())
                            .filter(replica -> replica.group().pool() == pool.id())
                            .mapToInt(Replica::groupCount)
                            .max()
                            .orElse(0);
            if (count > pool.pgCount()) {
                state = split(state, pool, count);
            }
        }
        return state;
    }

    /** Children keep their parent's epoch, so that any later log entry outranks the state. */
    private static ControlState split(ControlState state, Pool pool, int count) {
        List<PgConfig> children = new ArrayList<>();
        for (PgConfig parent : state.groupsOf(pool.id())) {
            for (PgId child : parent.id().children(pool.pgCount(), count)) {
                children.add(parent.withId(child));
            }
        }
        return state.withPool(pool.withStriping(pool.striping().withCount(count)), children);
    }

    /** The replicas as they will be once their node has split them as far as the state's pools. */
    public static List<Replica> splitReplicas(List<Replica> replicas, ControlState state) {
        Map<Key, Replica> all = new LinkedHashMap<>();
        replicas.forEach(replica -> all.put(new Key(replica.device(), replica.group()), replica));
        // On a device, the closest ancestor has a child's chunks.
        for (Replica replica :
                replicas.stream()
                        .sorted(Comparator.comparing(Replica::group).reversed())
                        .toList()) {
            Pool pool = state.pools().get(replica.group().pool());
            if (pool != null) {
                int from = Math.max(replica.groupCount(), pool.striping().initial());
                for (PgId child : replica.group().children(from, pool.pgCount())) {
                    all.putIfAbsent(
                            new Key(replica.device(), child), replica.as(child, pool.pgCount()));
                }
            }
        }
        return List.copyOf(all.values());
    }
}
