package io.ashlar.metadata.model;

import org.jspecify.annotations.Nullable;

/**
 * QoS limits of a volume, or of all volumes of a pool together.
 *
 * @param iops commands per second: reads, writes and all others that change data; 0 for unlimited
 * @param bytesPerSecond of their data; 0 for unlimited
 * @param burstSeconds how many seconds of unused allowance may be used at once; at least a tenth of
 *     a second
 */
public record QosLimits(long iops, long bytesPerSecond, long burstSeconds) {
    /** No limit. */
    public static final QosLimits NONE = new QosLimits(0, 0, 0);

    /** Below this, a host's usual queue would wait longer than the age bound allows. */
    public static final long IOPS_MIN = 10;

    public static final long IOPS_MAX = 1_000_000_000;

    /** Below this, a single large part would exceed the age bound. */
    public static final long BYTES_MIN = 1 << 20;

    public static final long BYTES_MAX = 1L << 40;

    /** An hour. */
    public static final long BURST_MAX = 3_600;

    /** Whether nothing is limited. */
    public boolean isNone() {
        return iops == 0 && bytesPerSecond == 0;
    }

    /** Whether these limits allow nothing that the others do not. */
    public boolean isWithin(QosLimits others) {
        return others.isNone()
                || (isWithin(iops, others.iops)
                        && isWithin(bytesPerSecond, others.bytesPerSecond)
                        && burstSeconds <= others.burstSeconds);
    }

    private static boolean isWithin(long rate, long other) {
        return other == 0 || (rate != 0 && rate <= other);
    }

    /** The problem and its remedy if the limits are invalid; otherwise null. */
    public @Nullable String problem() {
        if (iops != 0 && (iops < IOPS_MIN || iops > IOPS_MAX)) {
            return "a limit of %s commands per second; use %s to %s, or 0 for none"
                    .formatted(iops, IOPS_MIN, IOPS_MAX);
        }
        if (bytesPerSecond != 0 && (bytesPerSecond < BYTES_MIN || bytesPerSecond > BYTES_MAX)) {
            return "a limit of %s bytes per second; use %s to %s, or 0 for none"
                    .formatted(bytesPerSecond, BYTES_MIN, BYTES_MAX);
        }
        if (burstSeconds < 0 || burstSeconds > BURST_MAX) {
            return "bursts of %s s; use 0 to %s".formatted(burstSeconds, BURST_MAX);
        }
        return null;
    }
}
