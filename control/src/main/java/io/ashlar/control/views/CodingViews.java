package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.common.ErasureCode;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.EncodedSpace;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Erasure coding as the API shows it. */
public final class CodingViews {
    private CodingViews() {}

    static Schemas.@Nullable PoolCoding of(PoolCoding coding) {
        return coding.isActive()
                ? new Schemas.PoolCoding(
                        coding.code().map(ErasureCode::toString).orElse(null),
                        coding.coldSeconds(),
                        coding.left().size())
                : null;
    }

    /** A node's report; null if it has no stripes. */
    public static @Nullable SortedMap<Integer, Schemas.EncodedSpace> of(
            SortedMap<Integer, EncodedSpace> byPool) {
        SortedMap<Integer, Schemas.EncodedSpace> views = new TreeMap<>();
        byPool.forEach((pool, space) -> {
            if (!space.equals(EncodedSpace.NONE)) {
                views.put(
                        pool,
                        new Schemas.EncodedSpace(
                                space.liveBytes(), space.deadBytes(), space.fragmentBytes()));
            }
        });
        return views.isEmpty() ? null : views;
    }

    /** Adds up the nodes' reports of a pool. */
    public static <T> Schemas.EncodedSpace sum(
            Pool pool,
            Collection<T> reports,
            Function<T, @Nullable Map<Integer, Schemas.EncodedSpace>> byPool) {
        var sum = new Schemas.EncodedSpace(0, 0, 0);
        for (T report : reports) {
            Map<Integer, Schemas.EncodedSpace> all = byPool.apply(report);
            Schemas.EncodedSpace part = all == null ? null : all.get(pool.id());
            if (part != null) {
                sum =
                        new Schemas.EncodedSpace(
                                sum.liveBytes() + part.liveBytes(),
                                sum.deadBytes() + part.deadBytes(),
                                sum.fragmentBytes() + part.fragmentBytes());
            }
        }
        return sum;
    }

    /**
     * True if any pool's coding passes the test, and otherwise null, for a field that is then
     * absent.
     */
    public static @Nullable Boolean anyPool(ControlState state, Predicate<PoolCoding> test) {
        return state.pools().values().stream().map(Pool::coding).anyMatch(test)
                ? Boolean.TRUE
                : null;
    }
}
