package io.ashlar.volume.owner.qos;

import java.util.concurrent.ConcurrentSkipListMap;

/** This node's shares of all pools' QoS limits. Shared by its loops. Thread-safe. */
public final class PoolQuotas {
    private final ConcurrentSkipListMap<Integer, PoolQuota> pools = new ConcurrentSkipListMap<>();

    PoolQuota of(int pool) {
        return pools.computeIfAbsent(pool, _ -> new PoolQuota());
    }
}
