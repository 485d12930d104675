package io.ashlar.metadata.planning;

import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.LongSummaryStatistics;
import java.util.TreeMap;

/**
 * How many placement groups each pool should have. A group is the unit in which disks are balanced,
 * so it must be small against the smallest disk; and each costs memory and CPU. Pools share the
 * groups in proportion to their volumes' sizes.
 */
public final class GroupCounts {
    /** Replicas on the smallest disk: its fill then changes in steps of 3 %. */
    private static final int PER_SMALLEST_DISK = 32;

    /** Replicas per disk, on average, beyond which no pool is split. */
    private static final int PER_DISK_MAX = 100;

    /** Groups whose share of the volumes is below this part of the smallest disk are not split. */
    private static final int SMALL_PART = 1024;

    private final ControlState state;
    private final LongSummaryStatistics disks = new LongSummaryStatistics();
    private final TreeMap<Integer, Double> provisioned = new TreeMap<>();

    public GroupCounts(ControlState state) {
        this.state = state;
        for (NodeRecord node : state.nodes().values()) {
            if (node.adminState() != NodeRecord.AdminState.DRAINING) {
                node.deviceBytes().values().stream()
                        .filter(bytes -> bytes > 0)
                        .forEach(disks::accept);
            }
        }
        for (VolumeRecord volume : state.volumes().values()) {
            provisioned.merge(volume.pool(), (double) volume.bytes(), Double::sum);
        }
    }

    /** A power of two, and never fewer than the pool has. */
    public int wanted(Pool pool) {
        double bytes = provisioned.getOrDefault(pool.id(), 0.0);
        int count = pool.pgCount();
        if (bytes == 0 || disks.getCount() == 0) {
            return count;
        }
        double allBytes = 0;
        long otherReplicas = 0;
        for (Pool each : state.pools().values()) {
            allBytes += provisioned.getOrDefault(each.id(), 0.0) * each.replicas();
            otherReplicas += each.id() == pool.id() ? 0 : (long) each.pgCount() * each.replicas();
        }
        // The tolerance keeps disks of nominally equal size from doubling the count.
        double smallestDisks = Math.floor((double) disks.getSum() / disks.getMin() + 0.5);
        double target = PER_SMALLEST_DISK * smallestDisks * bytes / allBytes;
        while (count < target
                && bytes / count > (double) disks.getMin() / SMALL_PART
                && otherReplicas + 2L * count * pool.replicas()
                        <= PER_DISK_MAX * disks.getCount()) {
            count *= 2;
        }
        return count;
    }
}
