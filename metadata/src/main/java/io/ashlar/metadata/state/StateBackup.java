package io.ashlar.metadata.state;

import java.util.Comparator;

/**
 * The control state as one node saw it.
 *
 * @param millis when it was saved, since 1970
 * @param term the node's Raft term then
 */
public record StateBackup(ControlState state, long millis, long term) {
    /** The newest last. */
    public static final Comparator<StateBackup> BY_AGE =
            Comparator.comparingLong(StateBackup::generation)
                    .thenComparingLong(backup -> backup.state.index());

    public long generation() {
        return state.recovery().generation();
    }
}
