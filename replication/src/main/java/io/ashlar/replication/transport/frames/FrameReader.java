package io.ashlar.replication.transport.frames;

import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Splits a link's byte stream into verified frames. Complete frames are read in place. A partial
 * frame is collected in a buffer sized from its verified header.
 */
public final class FrameReader {
    /** Receives the frames. */
    public interface Sink {
        /** Largest body that the peer may send now. */
        int bodyBytesMax();

        /**
         * Handles a frame with valid checksums and sequence number. The body is valid only during
         * the call.
         */
        void onCheckedFrame(int version, int type, ByteBuf body);
    }

    private final Sink sink;

    /** The partial frame. Its capacity is the expected size. */
    private @Nullable ByteBuf partial;

    private long frames;
    private boolean stopped;

    public FrameReader(Sink sink) {
        this.sink = sink;
    }

    /** Returns the number of frames delivered. */
    public long frames() {
        return frames;
    }

    /**
     * Consumes the next bytes, without retaining the buffer.
     *
     * @throws WireFormatException if they are not a valid frame, or the sink throws it
     */
    public void read(ByteBuf in) {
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
     * Returns the buffer of a partial frame that lacks at least this many bytes, or null. The
     * caller owns the reference, appends to it, and passes it to {@link #read}.
     */
    public @Nullable ByteBuf unfinished(int bytesMin) {
        ByteBuf held = partial;
        return held == null || held.writableBytes() < bytesMin ? null : held.retain();
    }

    /** Stops delivery, including for the bytes currently being read. */
    public void stop() {
        stopped = true;
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }

    private static ByteBuf buffer(int bytes) {
        return ByteBufAllocator.DEFAULT.directBuffer(bytes, bytes);
    }

    /** Delivers the partial frame once it is complete. */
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

    /**
     * Returns the size of the frame at the reader index, or the header size while the header is
     * incomplete.
     */
    private int due(ByteBuf in) {
        if (in.readableBytes() < PeerFrame.HEADER_BYTES) {
            return PeerFrame.HEADER_BYTES;
        }
        PeerFrame.checkHeader(in, frames, sink.bodyBytesMax());
        return PeerFrame.HEADER_BYTES + PeerFrame.bodyBytes(in);
    }

    /** Delivers a complete frame whose header has been verified. */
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
