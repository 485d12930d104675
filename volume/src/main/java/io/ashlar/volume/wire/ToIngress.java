package io.ashlar.volume.wire;

import io.ashlar.codegen.Encoded;
import io.ashlar.codegen.Encoded.Max;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.ashlar.volume.IoError;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.Reset;
import io.ashlar.volume.statistics.VolumeTotals;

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

    /** The reply to a part. */
    sealed interface OfPart extends ToIngress {
        long part();

        @Override
        default long subject() {
            return part();
        }
    }

    /** The reply to another request. */
    sealed interface OfRequest extends ToIngress {
        long id();

        @Override
        default long subject() {
            return id();
        }
    }

    /** A message about a volume, which answers nothing. */
    sealed interface OfVolume extends ToIngress {
        VolumeId volume();

        @Override
        default long subject() {
            return volume().value();
        }
    }

    /** A part succeeded. Data and checksums are empty except for a read. */
    @Encoded(type = 0x0410, values = Values.class)
    record PartDone(long incarnation, long part, Payload data, int[] checksums)
            implements OfPart, PartDoneCodec {

        @Override
        public Flow flow() {
            return Flow.ofReply(data.length());
        }
    }

    /** A part failed. */
    @Encoded(type = 0x0411, values = Values.class)
    record PartFailed(long incarnation, long part, IoError error)
            implements OfPart, PartFailedCodec {}

    /**
     * A part was rejected, or abandoned by a deposed owner: {@link IoError#FENCED}.
     *
     * @param accessEpoch a retry can succeed once an owner with at least this epoch is serving
     * @param serving whether the sender is serving the volume at that epoch
     * @param tick a fresh ticket of the sender
     */
    @Encoded(type = 0x0412, values = Values.class)
    record PartRefused(
            long incarnation,
            long part,
            VolumeId volume,
            long accessEpoch,
            boolean serving,
            long tick)
            implements OfPart, PartRefusedCodec {}

    /**
     * The reply to a {@link ToOwner.Control}. If not {@code done}, the request must be resent to
     * the serving owner.
     */
    @Encoded(type = 0x0413, values = Values.class)
    record ControlDone(long incarnation, long id, boolean done)
            implements OfRequest, ControlDoneCodec {}

    /** Requests a ping of the host on a connection, and carries a fresh ticket. */
    @Encoded(type = 0x0414, values = Values.class)
    record Ping(long incarnation, VolumeId volume, long connection, long tick)
            implements OfVolume, PingCodec {}

    /** Announces that the sender is serving a volume. {@code tick} is a ticket that it accepts. */
    @Encoded(type = 0x0415, values = Values.class)
    record Serving(VolumeId volume, long accessEpoch, long tick)
            implements OfVolume, ServingCodec {}

    /**
     * A volume was reset by the given association at the given ingress. Confirmed by {@link
     * ToOwner.ResetConfirmed}, and resent on each new stream.
     *
     * @param accessEpoch the owner's access epoch
     * @param number the reset's sequence number at that epoch
     * @param tick a ticket issued after the reset, with which hosts can continue
     */
    @Encoded(type = 0x0416, values = Values.class)
    record VolumeReset(
            VolumeId volume,
            NodeId ingress,
            long association,
            Reset reset,
            long accessEpoch,
            long number,
            long tick)
            implements OfVolume, VolumeResetCodec {}

    /** The owner's stream broke, so replies may have been lost. */
    @Encoded(type = 0x0417, values = Values.class)
    record RepliesLost() implements ToIngress, RepliesLostCodec {

        @Override
        public long subject() {
            return 0;
        }
    }

    /**
     * The sender has not admitted a part and never will. It must be forwarded, with its original
     * stamp, to an owner with at least this access epoch.
     */
    @Encoded(type = 0x0418, values = Values.class)
    record PartMoved(long incarnation, long part, long accessEpoch)
            implements OfPart, PartMovedCodec {}

    /** Answers a {@link ToOwner.Move}. */
    @Encoded(type = 0x0419, values = Values.class)
    record MoveAnswer(long incarnation, long id, MoveResult result)
            implements OfRequest, MoveAnswerCodec {

        static final int DETAIL_BYTES_MAX = 2_000;
    }

    /**
     * The reply to a {@link ToOwner.Barrier}.
     *
     * @param accessEpoch the epoch at which the volume is quiesced, or 0 if it is not
     * @param problem the human-readable reason if it is not, else empty
     */
    @Encoded(type = 0x041A, values = Values.class)
    record BarrierAnswer(
            long incarnation,
            long id,
            VolumeId volume,
            long accessEpoch,
            @Max(BarrierAnswer.PROBLEM_BYTES_MAX) String problem)
            implements OfRequest, BarrierAnswerCodec {

        static final int PROBLEM_BYTES_MAX = 2_000;
    }

    /** Answers a {@link ToOwner.Count}. */
    @Encoded(type = 0x041B, values = Values.class)
    record Counted(long incarnation, long id, VolumeTotals totals)
            implements OfRequest, CountedCodec {

        @Override
        public Flow flow() {
            return Flow.PROBES;
        }
    }
}
