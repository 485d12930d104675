package io.ashlar.metadata.cluster;

import io.ashlar.common.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Cluster settings that an operator can change at run time. They are part of the control state, so
 * all nodes use the same.
 *
 * @param away how long a node must be unreachable before its replicas are rebuilt elsewhere; whole
 *     milliseconds
 * @param movesPerNodeMax maximum concurrent catch-ups per node, as source or learner, that the
 *     control loop starts
 * @param rebalances whether data is rebalanced automatically, or only on request
 * @param copyBytesPerSecondMin catch-up rate that each node keeps up under any host load, for each
 *     of its devices
 * @param copyBytesPerSecondMax catch-up rate while hosts are idle
 * @param explicitAlua whether hosts may move volumes too (SET TARGET PORT GROUPS); the cluster
 *     always may
 * @param trash how long deleted volumes can be restored; whole milliseconds, zero disables the
 *     trash
 */
@RecordBuilder
public record ClusterSettings(
        Duration away,
        int movesPerNodeMax,
        boolean rebalances,
        long copyBytesPerSecondMin,
        long copyBytesPerSecondMax,
        boolean explicitAlua,
        Duration trash)
        implements ClusterSettingsBuilder.With {
    public static final Duration AWAY_MIN = Duration.ofSeconds(1);
    public static final Duration AWAY_MAX = Duration.ofDays(365);
    public static final Duration TRASH_MAX = Duration.ofDays(365);

    /** Applies until a command changes it, like all of {@link #VERSION_1}. */
    public static final Duration TRASH_VERSION_1 = Duration.ofDays(7);

    public static final int MOVES_PER_NODE_MAX = 1024;
    public static final long COPY_BYTES_PER_SECOND_LEAST = 64 << 10;
    public static final long COPY_BYTES_PER_SECOND_MOST = 64L << 30;

    /**
     * The settings before any command changes them. These values are part of the log's meaning and
     * must never change, so that nodes of all versions replay a log to the same state.
     */
    public static final ClusterSettings VERSION_1 =
            new ClusterSettings(Duration.ofMinutes(10), 8, true, 2 << 20, 4L << 30);

    /** The settings that a command gives a new cluster; they may differ between releases. */
    public static final ClusterSettings DEFAULT = VERSION_1;

    /** With implicit ALUA only, and a week in the trash. */
    public ClusterSettings(
            Duration away,
            int movesPerNodeMax,
            boolean rebalances,
            long copyBytesPerSecondMin,
            long copyBytesPerSecondMax) {
        this(
                away,
                movesPerNodeMax,
                rebalances,
                copyBytesPerSecondMin,
                copyBytesPerSecondMax,
                false,
                TRASH_VERSION_1);
    }

    public ClusterSettings {
        Check.argument(
                away.getNano() % 1_000_000 == 0, "away %s, whole milliseconds are needed", away);
        Check.argument(
                trash.getNano() % 1_000_000 == 0, "trash %s, whole milliseconds are needed", trash);
    }

    /** The problem and its remedy if the settings are invalid; otherwise null. */
    public @Nullable String problem() {
        if (away.compareTo(AWAY_MIN) < 0 || away.compareTo(AWAY_MAX) > 0) {
            return "away of "
                    + away.toSeconds()
                    + " s; use "
                    + AWAY_MIN.toSeconds()
                    + " to "
                    + AWAY_MAX.toSeconds()
                    + " s";
        }
        if (movesPerNodeMax < 1 || movesPerNodeMax > MOVES_PER_NODE_MAX) {
            return movesPerNodeMax + " moves per node; use 1 to " + MOVES_PER_NODE_MAX;
        }
        if (copyBytesPerSecondMin < COPY_BYTES_PER_SECOND_LEAST
                || copyBytesPerSecondMax > COPY_BYTES_PER_SECOND_MOST
                || copyBytesPerSecondMin > copyBytesPerSecondMax) {
            return "copies at "
                    + copyBytesPerSecondMin
                    + " to "
                    + copyBytesPerSecondMax
                    + " bytes per second; use "
                    + COPY_BYTES_PER_SECOND_LEAST
                    + " to "
                    + COPY_BYTES_PER_SECOND_MOST
                    + ", the lower one first";
        }
        if (trash.isNegative() || trash.compareTo(TRASH_MAX) > 0) {
            return "a trash of "
                    + trash.toSeconds()
                    + " s; use 0 to "
                    + TRASH_MAX.toSeconds()
                    + " s";
        }
        return null;
    }
}
