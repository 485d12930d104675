package io.ashlar.metadata.state;

import java.util.Comparator;

/**
 * The control state as one node saw it.
 *
 * @param millis when it was saved, since 1970
 * @param term the node's Raft term then
 */
public record StateExport(ControlState state, long millis, long term) {
    /** The newest last. */
    public static final Comparator<StateExport> BY_AGE =
            Comparator.comparingLong(StateExport::generation)
                    .thenComparingLong(export -> export.state.index());

    public long generation() {
        return state.recovery().generation();
    }
}
