package io.ashlar.replication;

import io.ashlar.common.PgId;

/**
 * The local state of a placement group.
 *
 * @param role of this process
 * @param epoch of its configuration
 * @param lastSequence of this node's log
 * @param committed the commit point known to this node
 * @param learners how many learners are catching up from this node
 * @param learnBytesLeft an estimate of the bytes that they still need
 * @param learnBytesDone the bytes that they have received
 */
public record GroupStatus(
        PgId pg,
        Role role,
        long epoch,
        long lastSequence,
        long committed,
        int learners,
        long learnBytesLeft,
        long learnBytesDone) {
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
