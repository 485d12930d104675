package io.ashlar.replication.transport.frames;

import io.ashlar.common.Check;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.PeerTransport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;

/**
 * A 32-byte header and a body; the package description has the layout. Uses static accessors over
 * the buffer, to avoid an allocation per message. A frame is sealed by the thread that creates it,
 * and gets its sequence number on the event loop, where the order is known. A frame for several
 * peers is encoded once: each peer gets a copy or, for a large frame, its own header in front of
 * the shared body.
 */
public final class PeerFrame {
    public static final int MAGIC = 0x4153484C;
    public static final int VERSION_MIN = FormatVersion.PREVIOUS.wire();
    public static final int VERSION_MAX = FormatVersion.NEWEST.wire();
    public static final int HEADER_BYTES = 32;

    /** Lower types are reserved for the transport. */
    public static final int MESSAGE_TYPE_MIN = 16;

    public static final int MESSAGE_TYPE_MAX = 0xFFFF;
    public static final int BEAT = 4;

    private static final int VERSION_AT = 4;
    private static final int TYPE_AT = 6;
    private static final int SELF_CHECKED_AT = 8;
    private static final int BODY_BYTES_AT = 12;
    private static final int SEQUENCE_AT = 16;
    private static final int BODY_CRC_AT = 24;
    private static final int HEADER_CRC_AT = 28;

    /**
     * Ranges up to this size are copied for checksumming, since a view of a direct buffer
     * allocates.
     */
    private static final int CRC_COPIED_BYTES_MAX = 512;

    private static final FastThreadLocal<byte[]> CRC_INPUT =
            new FastThreadLocal<>() {
                @Override
                protected byte[] initialValue() {
                    return new byte[CRC_COPIED_BYTES_MAX];
                }
            };

    private PeerFrame() {}

    /**
     * Encodes a message into a frame, without its sequence number. The caller owns the frame.
     *
     * @param bodyBytesHint the expected body size
     */
    public static ByteBuf ofMessage(
            ByteBufAllocator allocator, PeerMessage message, int bodyBytesHint) {
        ByteBuf frame = allocate(allocator, bodyBytesHint);
        encode(message, frame);
        return frame;
    }

    static ByteBuf allocate(ByteBufAllocator allocator, int bodyBytesHint) {
        return allocator.directBuffer(
                HEADER_BYTES + bodyBytesHint, HEADER_BYTES + PeerTransport.BODY_BYTES_MAX);
    }

    /** Encodes into an empty buffer, which is released if that fails. */
    static void encode(PeerMessage message, ByteBuf frame) {
        try {
            frame.writerIndex(HEADER_BYTES);
            message.encode(frame);
            seal(frame, message.wireVersion(), message.type(), message.selfCheckedBytes());
        } catch (RuntimeException | Error e) {
            frame.release();
            throw e;
        }
    }

    /** Returns a sealed frame with a new header and the same body. The caller owns both frames. */
    public static ByteBuf share(ByteBufAllocator allocator, ByteBuf frame) {
        int bytes = frame.readableBytes();
        ByteBuf header = allocator.directBuffer(HEADER_BYTES).writeBytes(frame, 0, HEADER_BYTES);
        return allocator
                .compositeDirectBuffer(2)
                .addComponent(true, header)
                .addComponent(true, frame.retainedSlice(HEADER_BYTES, bytes - HEADER_BYTES));
    }

    /** Creates a keepalive frame, which the caller owns. */
    public static ByteBuf beat(ByteBufAllocator allocator) {
        return beat(allocator, 0);
    }

    /** A keepalive with a body of zeros, which every version ignores. */
    public static ByteBuf beat(ByteBufAllocator allocator, int paddingBytes) {
        ByteBuf frame =
                allocator
                        .directBuffer(HEADER_BYTES + paddingBytes)
                        .writerIndex(HEADER_BYTES)
                        .writeZero(paddingBytes);
        seal(frame, BEAT);
        return frame;
    }

    /**
     * Fills in the header of a frame whose body has been written, except for the sequence number.
     */
    public static void seal(ByteBuf frame, int type) {
        seal(frame, VERSION_MIN, type, 0);
    }

    /**
     * Seals a frame with an explicit version.
     *
     * @param selfCheckedBytes as in {@link PeerMessage#selfCheckedBytes}
     */
    private static void seal(ByteBuf frame, int version, int type, int selfCheckedBytes) {
        int bodyBytes = frame.writerIndex() - HEADER_BYTES;
        Check.argument(
                bodyBytes <= PeerTransport.BODY_BYTES_MAX,
                "message of type %s with a body of %s bytes",
                type,
                bodyBytes);
        frame.setInt(0, MAGIC).setShort(VERSION_AT, version).setShort(TYPE_AT, type);
        frame.setInt(SELF_CHECKED_AT, selfCheckedBytes).setInt(BODY_BYTES_AT, bodyBytes);
        frame.setInt(BODY_CRC_AT, crc(frame, HEADER_BYTES, bodyBytes - selfCheckedBytes));
    }

    /** Sets a sealed frame's sequence number and header checksum. */
    public static void stamp(ByteBuf frame, long sequence) {
        stamp(frame, 0, sequence);
    }

    private static void stamp(ByteBuf frames, int at, long sequence) {
        frames.setLong(at + SEQUENCE_AT, sequence);
        frames.setInt(at + HEADER_CRC_AT, crc(frames, at, HEADER_CRC_AT));
    }

    /**
     * Numbers consecutive sealed frames in a buffer.
     *
     * @return the next sequence number
     */
    public static long stampAll(ByteBuf frames, long firstSequence) {
        long sequence = firstSequence;
        int at = 0;
        while (at < frames.writerIndex()) {
            stamp(frames, at, sequence++);
            at += HEADER_BYTES + frames.getInt(at + BODY_BYTES_AT);
        }
        return sequence;
    }

    /**
     * Verifies the header at the reader index, without advancing it.
     *
     * @throws WireFormatException if it is invalid
     */
    static void checkHeader(ByteBuf in, long sequence, int bodyBytesMax) {
        int at = in.readerIndex();
        if (in.getInt(at) != MAGIC) {
            throw new WireFormatException("no magic: not a node of this product");
        }
        if (in.getInt(at + HEADER_CRC_AT) != crc(in, at, HEADER_CRC_AT)) {
            throw new WireFormatException("header checksum differs");
        }
        long found = in.getLong(at + SEQUENCE_AT);
        if (found != sequence) {
            throw new WireFormatException("frame " + found + " where " + sequence + " was due");
        }
        int bodyBytes = in.getInt(at + BODY_BYTES_AT);
        if (bodyBytes < 0 || bodyBytes > bodyBytesMax) {
            throw new WireFormatException(
                    "body of " + bodyBytes + " bytes, limit " + bodyBytesMax + " here");
        }
        int selfChecked = in.getInt(at + SELF_CHECKED_AT);
        if (selfChecked < 0 || selfChecked > bodyBytes) {
            throw new WireFormatException(selfChecked + " checked bytes in " + bodyBytes);
        }
    }

    /**
     * @throws WireFormatException if a frame of a stream is newer than this build's handshake
     *     allowed
     */
    public static void checkVersion(int version) {
        if (version > VERSION_MAX) {
            throw new WireFormatException("version " + version + " after the Hello");
        }
    }

    public static int version(ByteBuf in) {
        return in.getUnsignedShort(in.readerIndex() + VERSION_AT);
    }

    public static int type(ByteBuf in) {
        return in.getUnsignedShort(in.readerIndex() + TYPE_AT);
    }

    /** Bytes at the end of the body that its checksum does not cover. */
    static int selfCheckedBytes(ByteBuf in) {
        return in.getInt(in.readerIndex() + SELF_CHECKED_AT);
    }

    public static int bodyBytes(ByteBuf in) {
        return in.getInt(in.readerIndex() + BODY_BYTES_AT);
    }

    static int bodyCrc(ByteBuf in) {
        return in.getInt(in.readerIndex() + BODY_CRC_AT);
    }

    /** CRC-32C of a part of a buffer. */
    static int crc(ByteBuf buffer, int index, int bytes) {
        if (bytes <= CRC_COPIED_BYTES_MAX) {
            byte[] input = CRC_INPUT.get();
            buffer.getBytes(index, input, 0, bytes);
            return Crc32c.of(input, 0, bytes);
        }
        return Crc32c.of(
                buffer.nioBufferCount() == 1
                        ? buffer.internalNioBuffer(index, bytes)
                        : buffer.nioBuffer(index, bytes));
    }
}
