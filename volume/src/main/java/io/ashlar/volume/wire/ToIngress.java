package io.ashlar.volume.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.ashlar.volume.IoError;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.Reset;
import io.ashlar.volume.statistics.VolumeTotals;
import io.netty.buffer.ByteBuf;

/**
 * A message from an owner to an ingress. Replies name the incarnation that they are for, since ids
 * restart with each process.
 */
public sealed interface ToIngress extends PeerMessage {
    /**
     * Returns the value that routes the message to a loop: the id of the request, or of the volume.
     * {@link RepliesLost} goes to all loops.
     */
    long subject();

    /** A part succeeded. Data and checksums are empty except for a read. */
    record PartDone(long incarnation, long part, Payload data, int[] checksums)
            implements ToIngress {
        public static final int TYPE = 0x0410;

        @Override
        public Flow flow() {
            return Flow.PART_REPLIES;
        }

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return part;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(incarnation).writeLong(part);
            Wire.writePayload(out, data);
            Action.encodeChecksums(out, checksums);
        }

        static PartDone decode(ByteBuf in) {
            return new PartDone(
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readPayload(in, Sizes.PAYLOAD_BYTES_MAX),
                    Action.decodeChecksums(in));
        }
    }

    /** A part failed. */
    record PartFailed(long incarnation, long part, IoError error) implements ToIngress {
        public static final int TYPE = 0x0411;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return part;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(incarnation).writeLong(part);
            out.writeByte(ErrorCodes.of(error));
        }

        static PartFailed decode(ByteBuf in) {
            return new PartFailed(
                    Wire.readLong(in), Wire.readLong(in), ErrorCodes.error(Wire.readByte(in)));
        }
    }

    /**
     * A part was rejected, or abandoned by a deposed owner: {@link IoError#FENCED}.
     *
     * @param accessEpoch a retry can succeed once an owner with at least this epoch is serving
     * @param serving whether the sender is serving the volume at that epoch
     * @param tick a fresh ticket of the sender
     */
    record PartRefused(
            long incarnation,
            long part,
            VolumeId volume,
            long accessEpoch,
            boolean serving,
            long tick)
            implements ToIngress {
        public static final int TYPE = 0x0412;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return part;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(incarnation).writeLong(part);
            out.writeLong(volume.value()).writeLong(accessEpoch);
            out.writeBoolean(serving).writeLong(tick);
        }

        static PartRefused decode(ByteBuf in) {
            return new PartRefused(
                    Wire.readLong(in),
                    Wire.readLong(in),
                    VolumeMessages.readVolume(in),
                    Wire.readLong(in),
                    Wire.readBoolean(in),
                    Wire.readLong(in));
        }
    }

    /**
     * The reply to a {@link ToOwner.Control}. If not {@code done}, the request must be resent to
     * the serving owner.
     */
    record ControlDone(long incarnation, long id, boolean done) implements ToIngress {
        public static final int TYPE = 0x0413;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return id;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(incarnation).writeLong(id);
            out.writeBoolean(done);
        }

        static ControlDone decode(ByteBuf in) {
            return new ControlDone(Wire.readLong(in), Wire.readLong(in), Wire.readBoolean(in));
        }
    }

    /** Requests a ping of the host on a connection, and carries a fresh ticket. */
    record Ping(long incarnation, VolumeId volume, long connection, long tick)
            implements ToIngress {
        public static final int TYPE = 0x0414;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return volume.value();
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(incarnation).writeLong(volume.value());
            out.writeLong(connection).writeLong(tick);
        }

        static Ping decode(ByteBuf in) {
            return new Ping(
                    Wire.readLong(in),
                    VolumeMessages.readVolume(in),
                    Wire.readLong(in),
                    Wire.readLong(in));
        }
    }

    /** Announces that the sender is serving a volume. {@code tick} is a ticket that it accepts. */
    record Serving(VolumeId volume, long accessEpoch, long tick) implements ToIngress {
        public static final int TYPE = 0x0415;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return volume.value();
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(volume.value());
            out.writeLong(accessEpoch).writeLong(tick);
        }

        static Serving decode(ByteBuf in) {
            return new Serving(VolumeMessages.readVolume(in), Wire.readLong(in), Wire.readLong(in));
        }
    }

    /**
     * A volume was reset by the given association at the given ingress. Confirmed by {@link
     * ToOwner.ResetConfirmed}, and resent on each new stream.
     *
     * @param accessEpoch the owner's access epoch
     * @param number the reset's sequence number at that epoch
     * @param tick a ticket issued after the reset, with which hosts can continue
     */
    record VolumeReset(
            VolumeId volume,
            NodeId ingress,
            long association,
            Reset reset,
            long accessEpoch,
            long number,
            long tick)
            implements ToIngress {
        public static final int TYPE = 0x0416;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return volume.value();
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(volume.value());
            out.writeShort(ingress.value()).writeLong(association);
            out.writeByte(
                    switch (reset) {
                        case LOGICAL_UNIT -> 1;
                        case TARGET -> 2;
                        case POWER_ON -> 3;
                    });
            out.writeLong(accessEpoch).writeLong(number).writeLong(tick);
        }

        static VolumeReset decode(ByteBuf in) {
            VolumeId volume = VolumeMessages.readVolume(in);
            NodeId ingress = VolumeMessages.readNode(in);
            long association = Wire.readLong(in);
            int code = Wire.readByte(in);
            Reset reset =
                    switch (code) {
                        case 1 -> Reset.LOGICAL_UNIT;
                        case 2 -> Reset.TARGET;
                        case 3 -> Reset.POWER_ON;
                        default -> throw new WireFormatException("reset " + code);
                    };
            return new VolumeReset(
                    volume,
                    ingress,
                    association,
                    reset,
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in));
        }
    }

    /** The owner's stream broke, so replies may have been lost. */
    record RepliesLost() implements ToIngress {
        public static final int TYPE = 0x0417;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return 0;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT);
        }
    }

    /**
     * The sender has not admitted a part and never will. It must be forwarded, with its original
     * stamp, to an owner with at least this access epoch.
     */
    record PartMoved(long incarnation, long part, long accessEpoch) implements ToIngress {
        public static final int TYPE = 0x0418;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return part;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(incarnation);
            out.writeLong(part).writeLong(accessEpoch);
        }

        static PartMoved decode(ByteBuf in) {
            return new PartMoved(Wire.readLong(in), Wire.readLong(in), Wire.readLong(in));
        }
    }

    /** Answers a {@link ToOwner.Move}. */
    record MoveAnswer(long incarnation, long id, MoveResult result) implements ToIngress {
        public static final int TYPE = 0x0419;

        private static final int DETAIL_BYTES_MAX = 2_000;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return id;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(incarnation).writeLong(id);
            out.writeByte(result.code().number()).writeLong(result.accessEpoch());
            Wire.writeString(out, result.detail());
        }

        static MoveAnswer decode(ByteBuf in) {
            return new MoveAnswer(
                    Wire.readLong(in),
                    Wire.readLong(in),
                    new MoveResult(
                            code(Wire.readByte(in)),
                            Wire.readLong(in),
                            Wire.readString(in, DETAIL_BYTES_MAX)));
        }

        private static MoveResult.Code code(int number) {
            for (MoveResult.Code code : MoveResult.Code.values()) {
                if (code.number() == number) {
                    return code;
                }
            }
            throw new WireFormatException("result of a move " + number);
        }
    }

    /**
     * The reply to a {@link ToOwner.Barrier}.
     *
     * @param accessEpoch the epoch at which the volume is quiesced, or 0 if it is not
     * @param problem the human-readable reason if it is not, else empty
     */
    record BarrierAnswer(
            long incarnation, long id, VolumeId volume, long accessEpoch, String problem)
            implements ToIngress {
        public static final int TYPE = 0x041A;

        private static final int PROBLEM_BYTES_MAX = 2_000;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return id;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(incarnation).writeLong(id);
            out.writeLong(volume.value()).writeLong(accessEpoch);
            Wire.writeString(out, problem);
        }

        static BarrierAnswer decode(ByteBuf in) {
            return new BarrierAnswer(
                    Wire.readLong(in),
                    Wire.readLong(in),
                    VolumeMessages.readVolume(in),
                    Wire.readLong(in),
                    Wire.readString(in, PROBLEM_BYTES_MAX));
        }
    }

    /** Answers a {@link ToOwner.Count}. */
    record Counted(long incarnation, long id, VolumeTotals totals) implements ToIngress {
        public static final int TYPE = 0x041B;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public long subject() {
            return id;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeByte(VolumeMessages.CURRENT).writeLong(incarnation).writeLong(id);
            encode(out, totals.reads());
            encode(out, totals.writes());
            out.writeLong(totals.idleNanos());
        }

        private static void encode(ByteBuf out, VolumeTotals.Work work) {
            out.writeLong(work.commands()).writeLong(work.bytes());
            out.writeLong(work.nanos()).writeLong(work.errors());
        }

        static Counted decode(ByteBuf in) {
            return new Counted(
                    Wire.readLong(in),
                    Wire.readLong(in),
                    new VolumeTotals(decodeWork(in), decodeWork(in), Wire.readLong(in)));
        }

        private static VolumeTotals.Work decodeWork(ByteBuf in) {
            return new VolumeTotals.Work(
                    Wire.readLong(in), Wire.readLong(in), Wire.readLong(in), Wire.readLong(in));
        }
    }
}
