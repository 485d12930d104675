package io.ashlar.replication;

/** The end of a replica's move to another device of its node. */
public sealed interface MoveOutcome {
    /**
     * The replica is on the new device. Its space on the former one is freed soon afterwards.
     *
     * @param bytes copied, before compression
     */
    record Moved(long bytes) implements MoveOutcome {}

    /** The replica has stayed on its device. */
    record NotMoved(String reason) implements MoveOutcome {}
}
