package io.ashlar.replication;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import java.util.List;

/**
 * The local state of a placement group.
 *
 * @param role of this process
 * @param epoch of its configuration
 * @param lastSequence of this node's log
 * @param committed the commit point known to this node
 * @param learners those that are catching up from this node
 */
public record GroupStatus(
        PgId pg, Role role, long epoch, long lastSequence, long committed, List<Learner> learners) {
    /**
     * One catch-up. A full one has an unknown amount left: the group's data less {@code
     * comparedBytes}.
     *
     * @param isOutranked whether less redundant groups go first
     * @param missedBytesLeft of the ranges that the log or the change record lists
     * @param missedBytesDone of those ranges, since the catch-up began or resumed
     * @param comparedBytes of the group's data that a full catch-up has passed
     */
    public record Learner(
            NodeId node,
            CatchUpMethod method,
            boolean isOutranked,
            long missedBytesLeft,
            long missedBytesDone,
            long comparedBytes) {}

    public enum Role {
        /** Serving requests. */
        PRIMARY,
        /** The new primary, making all members identical before it serves. */
        RECONCILING,
        /** An in-sync member other than the primary. */
        SECONDARY,
        /** Catching up. */
        LEARNER,
        /** Not a member, with committed writes that the group lacks; nothing overwrites them. */
        KEPT,
        /** Neither a member nor a learner. */
        OUTSIDE
    }
}
