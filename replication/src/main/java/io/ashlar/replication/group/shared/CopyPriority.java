package io.ashlar.replication.group.shared;

import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;

/**
 * Lets the least redundant groups catch up first. A node notes the rank of each copy that it sends
 * or receives, and other copies get only the minimum rate while a lower rank is active there. So a
 * group that cannot catch up delays no other. Thread-safe.
 */
public final class CopyPriority {
    /** The rank of a copy for a group that has all its replicas, as in a rebalance. */
    public static final int REDUNDANT = 4;

    /** How long a copy keeps its rank active. */
    public static final long ACTIVE_NANOS = 1_000_000_000L;

    private final boolean[] hasCopied = new boolean[REDUNDANT];
    private final long[] copiedNanos = new long[REDUNDANT];

    /** A degraded group's rank is its number of members, up to 3. */
    public static int rankOf(ControlState view, PgId pg) {
        PgConfig config = view.placementGroups().get(pg);
        Pool pool = view.pools().get(pg.pool());
        return config == null || pool == null || config.members().size() >= pool.replicas()
                ? REDUNDANT
                : Math.min(config.members().size(), REDUNDANT - 1);
    }

    /** Notes a copy that was sent or received, or that waits only for the shared budget. */
    public synchronized void onCopy(int rank, long nowNanos) {
        if (rank < REDUNDANT) {
            hasCopied[rank] = true;
            copiedNanos[rank] = nowNanos;
        }
    }

    /** Whether a lower rank is active. */
    public synchronized boolean isOutranked(int rank, long nowNanos) {
        for (int lower = 0; lower < rank; lower++) {
            if (hasCopied[lower] && nowNanos - copiedNanos[lower] < ACTIVE_NANOS) {
                return true;
            }
        }
        return false;
    }
}
