package io.ashlar.metadata.engine;

import java.nio.ByteBuffer;

/**
 * The deterministic state machine that an engine drives. All calls except {@link #check} come from
 * one thread at a time, and an exception from any of them halts the node.
 */
public interface ReplicatedStateMachine {
    /**
     * Called at the leader, by any thread, before an entry enters the log.
     *
     * @throws io.ashlar.common.data.WireFormatException to reject it
     */
    void check(ByteBuffer entry);

    /**
     * Applies a committed entry. Indexes rise, with gaps where the engine has entries of its own.
     */
    void apply(long term, long index, ByteBuffer entry);

    /**
     * Makes what was applied or loaded visible to the rest of the node. Called once for all entries
     * that were found committed together, such as the whole log after a restart.
     */
    default void publish() {}

    /**
     * Serializes the whole state.
     *
     * @throws io.ashlar.common.data.WireFormatException if {@link #load} would not restore it. This
     *     does not halt the node: the engine keeps its log, and tries again later
     */
    byte[] save();

    /** Replaces the whole state with the result of {@link #save}, from this node or another. */
    void load(byte[] snapshot);

    /** The state sent to a node that asks for it before joining the log. Called by any thread. */
    default byte[] view() {
        return new byte[0];
    }
}
