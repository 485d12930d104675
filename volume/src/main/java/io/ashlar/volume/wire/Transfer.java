package io.ashlar.volume.wire;

import io.ashlar.codegen.Encoded;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.PeerMessage;

/**
 * The messages between the old and new owner in a planned move. Each carries the old owner's id for
 * the move, and the access epoch at its start.
 *
 * <pre>
 * former owner                 new owner
 *    | ---- Offer ------------&gt;  |   notes the time: no later message can be older
 *    | &lt;--- Ready -------------  |
 *  holds, drains                 |
 *    | ---- State ------------&gt;  |
 *    | &lt;--- Taken -------------  |
 *  Raft: MoveOwnership           |
 * </pre>
 */
public sealed interface Transfer extends PeerMessage {
    VolumeId volume();

    long accessEpoch();

    long move();

    /** Why an owner moves a volume. */
    enum Cause {
        /** An operator or a host requested it. */
        REQUESTED(1),
        /** Most host I/O arrives through the other node. */
        IMPLICIT(2);

        final int code;

        Cause(int code) {
            this.code = code;
        }
    }

    /** Offers the volume to the receiver. Nothing has changed yet. */
    @Encoded(type = 0x0420, values = Values.class)
    record Offer(VolumeId volume, long accessEpoch, long move) implements Transfer, OfferCodec {}

    /** Accepts the offer. */
    @Encoded(type = 0x0421, values = Values.class)
    record Ready(VolumeId volume, long accessEpoch, long move) implements Transfer, ReadyCodec {}

    /**
     * The sender has drained, and admits nothing until it knows the move's outcome.
     *
     * @param requestedNanos how long ago the move started
     * @param heldNanos how long ago the sender started to hold
     * @param drained the parts that were in flight then, and have now completed
     * @param held the parts that are queued now
     */
    @Encoded(type = 0x0422, values = Values.class)
    record State(
            VolumeId volume,
            long accessEpoch,
            long move,
            Cause cause,
            long requestedNanos,
            long heldNanos,
            int drained,
            int held,
            HandOver handOver)
            implements Transfer, StateCodec {}

    /**
     * Confirms that the sender keeps the {@link State} until it or another node owns the volume.
     */
    @Encoded(type = 0x0423, values = Values.class)
    record Taken(VolumeId volume, long accessEpoch, long move) implements Transfer, TakenCodec {}
}
