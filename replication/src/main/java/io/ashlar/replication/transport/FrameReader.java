package io.ashlar.replication.transport;

import io.ashlar.common.WireFormatException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the bytes of one link into checked frames. Frames are read where the link put them. One that
 * was cut in two goes on in a buffer of the size that its checked header tells.
 */
final class FrameReader {
    /** Takes the frames. */
    interface Sink {
        /** Largest body that the peer may send now. */
        int bodyBytesMax();

        /** A frame whose checksums and sequence number are right. The body is borrowed. */
        void onCheckedFrame(int version, int type, ByteBuf body);
    }

    private final Sink sink;

    /** The beginning of a frame; its capacity is what is due of it. */
    private @Nullable ByteBuf partial;

    private long frames;
    private boolean stopped;

    FrameReader(Sink sink) {
        this.sink = sink;
    }

    /** How many frames were handed to the sink. */
    long frames() {
        return frames;
    }

    /**
     * Borrows the next bytes.
     *
     * @throws WireFormatException if they are no frame, or the sink throws it
     */
    void read(ByteBuf in) {
        if (in == partial) {
            takeIfWhole(in);
            return;
        }
        while (!stopped && in.isReadable()) {
            ByteBuf held = partial;
            if (held != null) {
                held.writeBytes(in, Math.min(held.writableBytes(), in.readableBytes()));
                takeIfWhole(held);
            } else if (isWhole(in)) {
                take(in);
            } else {
                partial = buffer(due(in)).writeBytes(in);
            }
        }
    }

    /**
     * The buffer of a frame that lacks at least so many bytes, if there is one. The caller owns it,
     * appends to it, and passes it to {@link #read}.
     */
    @Nullable ByteBuf unfinished(int bytesMin) {
        ByteBuf held = partial;
        return held == null || held.writableBytes() < bytesMin ? null : held.retain();
    }

    /** Hands on nothing more, even of the bytes that are being read. */
    void stop() {
        stopped = true;
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }

    private static ByteBuf buffer(int bytes) {
        return ByteBufAllocator.DEFAULT.directBuffer(bytes, bytes);
    }

    /** Hands on the frame that was cut short, once all of it is there. */
    private void takeIfWhole(ByteBuf held) {
        if (held.readableBytes() == PeerFrame.HEADER_BYTES && !held.isWritable()) {
            int due = due(held);
            if (due > PeerFrame.HEADER_BYTES) {
                partial = buffer(due).writeBytes(held);
                held.release();
                return;
            }
        }
        if (!held.isWritable()) {
            partial = null;
            try {
                take(held);
            } finally {
                held.release();
            }
        }
    }

    private boolean isWhole(ByteBuf in) {
        return in.readableBytes() >= PeerFrame.HEADER_BYTES && in.readableBytes() >= due(in);
    }

    /** Bytes of the frame at the reader index, or of its header while that is not complete. */
    private int due(ByteBuf in) {
        if (in.readableBytes() < PeerFrame.HEADER_BYTES) {
            return PeerFrame.HEADER_BYTES;
        }
        PeerFrame.checkHeader(in, frames, sink.bodyBytesMax());
        return PeerFrame.HEADER_BYTES + PeerFrame.bodyBytes(in);
    }

    /** Hands on a whole frame whose header is right. */
    private void take(ByteBuf in) {
        int bodyBytes = PeerFrame.bodyBytes(in);
        int at = in.readerIndex() + PeerFrame.HEADER_BYTES;
        if (PeerFrame.bodyCrc(in)
                != PeerFrame.crc(in, at, bodyBytes - PeerFrame.selfCheckedBytes(in))) {
            throw new WireFormatException("body checksum differs");
        }
        int version = PeerFrame.version(in);
        int type = PeerFrame.type(in);
        frames++;
        in.skipBytes(PeerFrame.HEADER_BYTES);
        sink.onCheckedFrame(version, type, in.readSlice(bodyBytes));
    }
}
