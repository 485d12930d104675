package io.ashlar.iscsi.scsi.task;

/**
 * Time limit for a command that writes in several steps. All steps carry the command's original
 * stamp, and owners reject stamps older than {@code VolumeSettings.ageMax}. The command therefore
 * stops earlier, with a status that lets the host continue; BUSY would make it restart forever.
 * Owned by the session's shard.
 */
public final class TimeLimit {
    /** No further step starts after this time. */
    private static final long NANOS = 3_000_000_000L;

    private boolean isOver;

    private TimeLimit() {}

    /** Starts the timer. */
    public static TimeLimit of(ScsiTask task) {
        TimeLimit limit = new TimeLimit();
        task.later(NANOS, () -> limit.isOver = true);
        return limit;
    }

    public boolean isOver() {
        return isOver;
    }
}
