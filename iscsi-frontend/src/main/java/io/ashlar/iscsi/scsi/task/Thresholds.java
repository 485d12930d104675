package io.ashlar.iscsi.scsi.task;

import io.ashlar.volume.SpaceEstimate;

/**
 * Logical block provisioning thresholds, SBC-4 section 4.7.3.7. One threshold applies to all
 * logical units: it warns when the cluster's devices are nearly full, as {@code ashlar status}
 * does. Space is reported in threshold sets and is shared by all volumes.
 */
public final class Thresholds {
    /** Offset of the threshold descriptor in mode page 1Ch/02h. */
    public static final int PAGE_AT = 16;

    /** Size of a threshold set. */
    private static final int SET_BYTES = 16 * 1024 * 1024;

    private Thresholds() {}

    /** THRESHOLD EXPONENT: a set is this power of two in logical blocks. */
    public static int exponent(int blockBytes) {
        return Integer.numberOfTrailingZeros(SET_BYTES / blockBytes);
    }

    /** Free threshold sets. */
    public static long available(SpaceEstimate room) {
        return part(room, room.freePercent());
    }

    public static long used(SpaceEstimate room) {
        return part(room, 100) - available(room);
    }

    /** The number of free sets at which hosts are warned. */
    public static long armed(SpaceEstimate room) {
        return part(room, room.lowSpacePercent());
    }

    private static long part(SpaceEstimate room, int percent) {
        return Math.min(room.bytes() / SET_BYTES * percent / 100, 0xFFFF_FFFFL);
    }
}
