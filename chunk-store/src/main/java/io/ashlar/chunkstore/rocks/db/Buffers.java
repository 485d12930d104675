package io.ashlar.chunkstore.rocks.db;

import java.nio.ByteBuffer;

/** Grows heap buffers that are being appended to. */
public final class Buffers {
    private Buffers() {}

    /** Returns the buffer, or a larger copy of it, with at least this many bytes remaining. */
    public static ByteBuffer withRoom(ByteBuffer buffer, int bytes) {
        if (buffer.remaining() >= bytes) {
            return buffer;
        }
        int capacity = Math.max(2 * buffer.capacity(), buffer.position() + bytes);
        return ByteBuffer.allocate(capacity).put(buffer.flip());
    }
}
