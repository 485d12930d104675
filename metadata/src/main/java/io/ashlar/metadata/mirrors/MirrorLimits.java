package io.ashlar.metadata.mirrors;

import io.ashlar.metadata.model.Limits;

/**
 * The bounds of a mirror's state that only the rules enforce; the others are in {@link Limits}. The
 * decoders enforce none, so a state that exceeds them always opens.
 */
public final class MirrorLimits {
    /** Characters of an error, a warning or a mismatch. */
    public static final int TEXT_MAX = 600;

    /** A destination's volumes: the present ones, those that replace them, and waiting ones. */
    public static final int MEMBERS_MAX = 4 * Limits.VOLUMES_PER_MIRROR_MAX;

    /** Leaves room for a resync's point, and for those that pool moves hold back. */
    public static final int POINTS_MAX = 2 * Limits.MIRROR_POINTS_MAX;

    /** Requested points that have not arrived. */
    public static final int REQUESTED_MAX = 256;

    /** Former copies that are remembered, those with the highest ids. */
    public static final int FORMER_COPIES_MAX = Limits.VOLUMES_PER_MIRROR_MAX;

    /** Characters of a peer's fingerprint or token hash, and bytes of its sealed token. */
    public static final int CREDENTIAL_MAX = 512;

    /** Snapshots that mirrored ones leave free for the points of each volume. */
    public static final int POINT_RESERVE = 4;

    private MirrorLimits() {}
}
