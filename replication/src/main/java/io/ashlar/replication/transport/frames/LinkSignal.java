package io.ashlar.replication.transport.frames;

import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Moves a stream's messages to UCX and back. Signals always go by the stream's TCP connection.
 *
 * <pre>
 *  0  kind      1
 *  1  attempt   4   counts the sender's offers on this connection
 *  5  number    8   by kind
 * 13  data          by kind; the rest of the body
 * </pre>
 */
public record LinkSignal(Kind kind, int attempt, long number, byte[] data) {
    public static final int TYPE = 5;
    public static final int BODY_BYTES_MAX = 8 * 1024;
    private static final int TEXT_BYTES_MAX = 512;

    /** The ordinal is the wire code. */
    public enum Kind {
        /** From the sender. Number: its media, as bits. Data: its {@code Ucx.host}. */
        OFFER,
        /** From the receiver. Number: the chosen medium's bit. Data: its UCX address. */
        ACCEPT,
        /** From the sender. Data: its UCX address. */
        CONNECT,
        /** From the sender: the following messages come by UCX. */
        SWITCH,
        /**
         * From either end: the attempt is over. Data: the reason. Number, from the sender: the UCX
         * sequence number of the next message sent over TCP.
         */
        CLOSE
    }

    public static LinkSignal of(Kind kind, int attempt, long number, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new LinkSignal(
                kind,
                attempt,
                number,
                Arrays.copyOf(bytes, Math.min(bytes.length, TEXT_BYTES_MAX)));
    }

    /** The data as one line, for the log and the operator's terminal. */
    public String text() {
        return new String(data, 0, Math.min(data.length, TEXT_BYTES_MAX), StandardCharsets.UTF_8)
                .replaceAll("\\p{Cc}", " ");
    }

    public ByteBuf frame() {
        ByteBuf frame =
                ByteBufAllocator.DEFAULT
                        .directBuffer(64 + data.length)
                        .writerIndex(PeerFrame.HEADER_BYTES);
        frame.writeByte(kind.ordinal()).writeInt(attempt).writeLong(number).writeBytes(data);
        PeerFrame.seal(frame, TYPE);
        return frame;
    }

    public static LinkSignal decode(ByteBuf body) {
        int code = Wire.readByte(body);
        if (code < 0 || code >= Kind.values().length || body.readableBytes() > BODY_BYTES_MAX) {
            throw new WireFormatException(
                    "link signal " + code + " with " + body.readableBytes() + " bytes");
        }
        int attempt = Wire.readInt(body);
        long number = Wire.readLong(body);
        byte[] data = new byte[body.readableBytes()];
        body.readBytes(data);
        return new LinkSignal(Kind.values()[code], attempt, number, data);
    }

    public WireFormatException unexpected() {
        return new WireFormatException("link signal " + kind + " is unexpected here");
    }
}
