package io.ashlar.volume.wire;

import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;
import java.util.Locale;

/** Decodes this module's messages. This is the only table of their types. */
public final class VolumeMessages {
    /** First type of the messages of the data lane. */
    public static final int DATA_FIRST = 0x0400;

    public static final int DATA_LAST = 0x04FF;

    /** First type of the messages of the liveness lane. */
    public static final int LIVENESS_FIRST = 0x0500;

    public static final int LIVENESS_LAST = 0x05FF;

    static final int CURRENT = 8;

    private VolumeMessages() {}

    /**
     * @throws WireFormatException if the body is not exactly one message of that type
     */
    public static PeerMessage decode(int type, ByteBuf body) {
        int version = Wire.readByte(body);
        if (version != CURRENT) {
            throw new WireFormatException(
                    String.format(
                            Locale.ROOT,
                            "volume message 0x%04x has version %s, this node knows %s: run the same release on all nodes",
                            type,
                            version,
                            CURRENT));
        }
        PeerMessage message =
                switch (type) {
                    case ToOwner.Part.TYPE -> PartCodec.decode(body);
                    case ToOwner.Control.TYPE -> ControlCodec.decode(body);
                    case ToOwner.Pong.TYPE -> PongCodec.decode(body);
                    case ToOwner.Move.TYPE -> MoveCodec.decode(body);
                    case ToOwner.Barrier.TYPE -> BarrierCodec.decode(body);
                    case ToOwner.ResetConfirmed.TYPE -> ResetConfirmedCodec.decode(body);
                    case ToOwner.Count.TYPE -> CountCodec.decode(body);
                    case ToIngress.PartDone.TYPE -> PartDoneCodec.decode(body);
                    case ToIngress.PartFailed.TYPE -> PartFailedCodec.decode(body);
                    case ToIngress.PartRefused.TYPE -> PartRefusedCodec.decode(body);
                    case ToIngress.ControlDone.TYPE -> ControlDoneCodec.decode(body);
                    case ToIngress.Ping.TYPE -> PingCodec.decode(body);
                    case ToIngress.Serving.TYPE -> ServingCodec.decode(body);
                    case ToIngress.VolumeReset.TYPE -> VolumeResetCodec.decode(body);
                    case ToIngress.RepliesLost.TYPE -> new ToIngress.RepliesLost();
                    case ToIngress.PartMoved.TYPE -> PartMovedCodec.decode(body);
                    case ToIngress.MoveAnswer.TYPE -> MoveAnswerCodec.decode(body);
                    case ToIngress.BarrierAnswer.TYPE -> BarrierAnswerCodec.decode(body);
                    case ToIngress.Counted.TYPE -> CountedCodec.decode(body);
                    case Transfer.Offer.TYPE -> OfferCodec.decode(body);
                    case Transfer.Ready.TYPE -> ReadyCodec.decode(body);
                    case Transfer.State.TYPE -> StateCodec.decode(body);
                    case Transfer.Taken.TYPE -> TakenCodec.decode(body);
                    case Ticket.TYPE -> TicketCodec.decode(body);
                    case PoolLoad.TYPE -> PoolLoadCodec.decode(body);
                    case PoolDemand.TYPE -> PoolDemandCodec.decode(body);
                    default ->
                            throw new WireFormatException(
                                    String.format(
                                            Locale.ROOT,
                                            "volume message of unknown type 0x%04x",
                                            type));
                };
        if (body.isReadable()) {
            throw new WireFormatException(
                    String.format(
                            Locale.ROOT,
                            "volume message 0x%04x has %s bytes too many",
                            type,
                            body.readableBytes()));
        }
        return message;
    }
}
