package io.ashlar.metadata.model;

import org.jspecify.annotations.Nullable;

/**
 * A volume's share of the disks of its pool, while their latency is above the pool's target.
 *
 * @param weight relative to the other volumes
 * @param reservedIops a rate that is never throttled for other volumes; 0 for none
 */
public record VolumePriority(int weight, long reservedIops) {
    public static final VolumePriority DEFAULT = new VolumePriority(100, 0);
    public static final int WEIGHT_MAX = 1000;

    /** The problem and its remedy if it is invalid; otherwise null. */
    public @Nullable String problem() {
        if (weight < 1 || weight > WEIGHT_MAX) {
            return "a weight of %s; use 1 to %s".formatted(weight, WEIGHT_MAX);
        }
        if (reservedIops < 0 || reservedIops > QosLimits.IOPS_MAX) {
            return "a reserved rate of %s; use 0 to %s".formatted(reservedIops, QosLimits.IOPS_MAX);
        }
        return null;
    }
}
