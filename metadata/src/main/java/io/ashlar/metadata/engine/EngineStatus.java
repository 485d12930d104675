package io.ashlar.metadata.engine;

import io.ashlar.common.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * Status of an engine. @param role this node's Raft role @param leader the leader known to
 * it @param term the newest term known to it
 *
 * @param committedIndex log index up to which it knows entries to be committed
 * @param appliedIndex log index up to which the state machine has applied
 * @param flushedIndex log index up to which its log is on stable storage
 * @param snapshotIndex log index of its newest snapshot, or -1
 * @param voters by the newest configuration in its log
 * @param canVote whether this node votes now; a new voter does so shortly after {@code voters}
 *     names it
 * @param isInTouch whether it had contact with a leader, or as leader with a majority, within a few
 *     timeouts, and the log is not stale
 */
public record EngineStatus(
        Role role,
        Optional<NodeId> leader,
        long term,
        long committedIndex,
        long appliedIndex,
        long flushedIndex,
        long snapshotIndex,
        List<Voter> voters,
        boolean canVote,
        boolean isInTouch) {

    /** A node's Raft role. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /** Replicates the log without a vote. */
        LISTENER,
        /** The engine has stopped. */
        STOPPED
    }
}
