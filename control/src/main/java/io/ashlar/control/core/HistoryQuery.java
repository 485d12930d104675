package io.ashlar.control.core;

/**
 * Consecutive steps of one series of the history.
 *
 * @param id of the pool or volume; otherwise 0
 * @param fromSeconds the start of the first step, since 1970
 * @param stepSeconds a minute, or whole hours
 */
public record HistoryQuery(Kind kind, long id, long fromSeconds, int stepSeconds, int steps) {
    public static final int MINUTE_SECONDS = 60;
    public static final int HOUR_SECONDS = 3600;

    /** The raw capacity, or the I/O of all volumes, of a pool or of a volume. */
    public enum Kind {
        CAPACITY,
        CLUSTER,
        POOL,
        VOLUME
    }

    public HistoryQuery {
        if (stepSeconds != MINUTE_SECONDS && stepSeconds % HOUR_SECONDS != 0) {
            throw ControlException.invalid(
                    "'step' is '" + stepSeconds + "'", "give 60, or a multiple of 3600");
        }
    }

    /** The end of the last step. */
    public long toSeconds() {
        return fromSeconds + (long) stepSeconds * steps;
    }
}
