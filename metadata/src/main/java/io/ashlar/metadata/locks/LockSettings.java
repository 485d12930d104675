package io.ashlar.metadata.locks;

import io.ashlar.metadata.cluster.ClusterSettings;
import org.jspecify.annotations.Nullable;

/**
 * The settings of locks.
 *
 * @param lockSecondsMax how far ahead a snapshot may be locked
 * @param delaySeconds for changes that weaken protection; 0 while the cluster lock is off
 * @param trashSecondsMin how long a deleted volume stays in the trash at least
 */
public record LockSettings(long lockSecondsMax, long delaySeconds, long trashSecondsMin) {
    private static final long DAY = 24 * 3600;
    public static final LockSettings DEFAULT = new LockSettings(90 * DAY, 0, 0);

    public boolean isClusterLocked() {
        return delaySeconds > 0;
    }

    public LockSettings withoutDelay() {
        return new LockSettings(lockSecondsMax, 0, trashSecondsMin);
    }

    public LockSettings withoutClusterLock() {
        return new LockSettings(lockSecondsMax, 0, 0);
    }

    /** The problem and its remedy; null if the settings are valid. */
    public @Nullable String problem() {
        if (lockSecondsMax < 0 || lockSecondsMax > 3660 * DAY) {
            return "the longest lock is invalid; give 0 to 3660 days";
        }
        if (delaySeconds < 0 || delaySeconds > 30 * DAY) {
            return "the delay is invalid; give 0 to 30 days";
        }
        if (trashSecondsMin < 0 || trashSecondsMin > ClusterSettings.TRASH_MAX.toSeconds()) {
            return "the minimum time in the trash is invalid; give 0 to "
                    + ClusterSettings.TRASH_MAX.toDays()
                    + " days";
        }
        return trashSecondsMin > 0 && !isClusterLocked()
                ? "a minimum time in the trash could be undone at once; give a delay too"
                : null;
    }
}
