package io.ashlar.volume.wire;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;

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

        private final int code;

        Cause(int code) {
            this.code = code;
        }

        static Cause of(int code) {
            for (Cause cause : values()) {
                if (cause.code == code) {
                    return cause;
                }
            }
            throw new WireFormatException("cause " + code);
        }
    }

    /** Offers the volume to the receiver. Nothing has changed yet. */
    record Offer(VolumeId volume, long accessEpoch, long move) implements Transfer {
        public static final int TYPE = 0x0420;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            encodeHead(out, this);
        }

        static Offer decode(ByteBuf in) {
            return new Offer(VolumeMessages.readVolume(in), Wire.readLong(in), Wire.readLong(in));
        }
    }

    /** Accepts the offer. */
    record Ready(VolumeId volume, long accessEpoch, long move) implements Transfer {
        public static final int TYPE = 0x0421;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            encodeHead(out, this);
        }

        static Ready decode(ByteBuf in) {
            return new Ready(VolumeMessages.readVolume(in), Wire.readLong(in), Wire.readLong(in));
        }
    }

    /**
     * The sender has drained, and admits nothing until it knows the move's outcome.
     *
     * @param requestedNanos how long ago the move started
     * @param heldNanos how long ago the sender started to hold
     * @param drained the parts that were in flight then, and have now completed
     * @param held the parts that are queued now
     */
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
            implements Transfer {
        public static final int TYPE = 0x0422;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            encodeHead(out, this);
            out.writeByte(cause.code).writeLong(requestedNanos).writeLong(heldNanos);
            out.writeInt(drained).writeInt(held);
            handOver.encode(out);
        }

        static State decode(ByteBuf in) {
            return new State(
                    VolumeMessages.readVolume(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Cause.of(Wire.readByte(in)),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readInt(in),
                    Wire.readInt(in),
                    HandOver.decode(in));
        }
    }

    /**
     * Confirms that the sender keeps the {@link State} until it or another node owns the volume.
     */
    record Taken(VolumeId volume, long accessEpoch, long move) implements Transfer {
        public static final int TYPE = 0x0423;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            encodeHead(out, this);
        }

        static Taken decode(ByteBuf in) {
            return new Taken(VolumeMessages.readVolume(in), Wire.readLong(in), Wire.readLong(in));
        }
    }

    private static void encodeHead(ByteBuf out, Transfer message) {
        out.writeByte(VolumeMessages.CURRENT).writeLong(message.volume().value());
        out.writeLong(message.accessEpoch()).writeLong(message.move());
    }
}
