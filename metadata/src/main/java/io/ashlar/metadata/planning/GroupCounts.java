package io.ashlar.metadata.planning;

import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.LongSummaryStatistics;
import java.util.Optional;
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

    private final TreeMap<Integer, Double> provisioned = new TreeMap<>();

    public GroupCounts(ControlState state) {
        this.state = state;
        for (VolumeRecord volume : state.volumes().values()) {
            provisioned.merge(volume.pool(), (double) volume.bytes(), Double::sum);
        }
    }

    /** The sizes of the disks that may hold a pool's replicas. */
    private LongSummaryStatistics disks(Pool pool) {
        return state.servers().stream()
                .filter(node -> node.adminState() != NodeRecord.AdminState.DRAINING)
                .flatMap(node -> pool.layout().forReplicas(node).deviceBytes().values().stream())
                .mapToLong(Long::longValue)
                .filter(bytes -> bytes > 0)
                .summaryStatistics();
    }

    /** Pools of different classes do not compete for disks. */
    private static boolean mayShareDisks(Pool one, Pool other) {
        Optional<DeviceClass> first = one.layout().deviceClass();
        Optional<DeviceClass> second = other.layout().deviceClass();
        return first.isEmpty() || second.isEmpty() || first.equals(second);
    }

    /** A power of two, and never fewer than the pool has. */
    public int wanted(Pool pool) {
        double bytes = provisioned.getOrDefault(pool.id(), 0.0);
        int count = pool.pgCount();
        LongSummaryStatistics disks = disks(pool);
        if (bytes == 0 || disks.getCount() == 0) {
            return count;
        }
        double allBytes = 0;
        long otherReplicas = 0;
        for (Pool each : state.pools().values()) {
            if (!mayShareDisks(pool, each)) {
                continue;
            }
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
