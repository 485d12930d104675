package io.ashlar.replication.transport.frames;

import io.ashlar.common.data.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * Rejects a stream; the connection then closes. This layout never changes, and the frame's version
 * is one that the accepting process supports.
 *
 * @param reason human-readable, at most {@link #REASON_BYTES_MAX} bytes of UTF-8
 */
public record HelloRefused(String reason) {
    public static final int TYPE = 3;
    static final int REASON_BYTES_MAX = 512;

    public ByteBuf frame(ByteBufAllocator allocator) {
        ByteBuf frame = allocator.directBuffer(256).writerIndex(PeerFrame.HEADER_BYTES);
        Wire.writeString(frame, reason);
        PeerFrame.seal(frame, TYPE);
        return frame;
    }

    public static HelloRefused decode(ByteBuf body) {
        return new HelloRefused(Wire.readString(body, REASON_BYTES_MAX));
    }
}
