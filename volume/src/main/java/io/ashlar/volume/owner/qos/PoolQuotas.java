package io.ashlar.volume.owner.qos;

import java.util.concurrent.ConcurrentSkipListMap;

/**
 * This node's shares of all pools' QoS limits, and their windows. Shared by its loops. Thread-safe.
 */
public final class PoolQuotas {
    private final ConcurrentSkipListMap<Integer, PoolQuota> pools = new ConcurrentSkipListMap<>();

    private final ConcurrentSkipListMap<Integer, PoolWindow> windows =
            new ConcurrentSkipListMap<>();

    PoolWindow window(int pool) {
        return windows.computeIfAbsent(pool, _ -> new PoolWindow());
    }

    PoolQuota of(int pool) {
        return pools.computeIfAbsent(pool, _ -> new PoolQuota());
    }
}
