package io.ashlar.replication.split;

import io.ashlar.common.PgId;
import io.ashlar.common.Striping;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides when a node may open a group (docs/dev/protocol.md, "Splits"). Its event loops learn of a
 * split at different times. A child must wait until no replica of an ancestor has its chunks any
 * more, and no group may be opened as it was before a split once a child may be open. Thread-safe.
 */
public final class SplitOrder {
    private final List<SplitDevice> devices;

    /** The highest number of groups with which a group of each pool was opened. */
    private final Map<Integer, Integer> poolCounts = new HashMap<>();

    /** The number of groups at which each open group is in use or stored. */
    private final Map<PgId, Integer> groupCounts = new HashMap<>();

    /** The ancestors for which a group has had to wait. */
    private final Set<PgId> awaited = new HashSet<>();

    /**
     * @param devices a live view of the node's devices
     */
    public SplitOrder(List<SplitDevice> devices) {
        this.devices = devices;
    }

    /** Whether a replica that was stored at this number of groups has the chunks of its child. */
    static boolean covers(int groupCount, PgId child) {
        return groupCount <= child.index();
    }

    /** Whether the group may be opened now. If not, try again after the next split or view. */
    public synchronized boolean mayOpen(PgId pg, Striping striping) {
        if (striping.count() < poolCounts.merge(pg.pool(), striping.count(), Math::max)) {
            return false;
        }
        for (PgId child = pg; child.index() >= striping.initial(); child = child.parent()) {
            if (covers(groupCount(child.parent()), child)) {
                awaited.add(child.parent());
                return false;
            }
        }
        return true;
    }

    private int groupCount(PgId pg) {
        Integer open = groupCounts.get(pg);
        return open == null ? lowestStoredCount(pg) : open;
    }

    private int lowestStoredCount(PgId pg) {
        int lowest = Integer.MAX_VALUE;
        for (SplitDevice device : devices) {
            if (device.failure().isEmpty()) {
                lowest = Math.min(lowest, device.storedGroupCount(pg).orElse(lowest));
            }
        }
        return lowest;
    }

    /**
     * Records that a group is about to be opened, if it still {@link #mayOpen}. No earlier instance
     * of it may be running.
     */
    public synchronized boolean beginOpening(PgId pg, Striping striping) {
        if (!mayOpen(pg, striping)) {
            return false;
        }
        groupCounts.put(pg, Math.min(lowestStoredCount(pg), striping.count()));
        return true;
    }

    /**
     * Records that a group is open, with its replica split as far as its pool. Returns whether
     * other groups may have waited for that.
     */
    public synchronized boolean onOpened(PgId pg, int groupCount) {
        groupCounts.put(pg, groupCount);
        return awaited.remove(pg);
    }

    /** Forgets a group of a deleted pool. */
    public synchronized void forget(PgId pg) {
        groupCounts.remove(pg);
    }
}
