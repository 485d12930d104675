package io.ashlar.replication.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Chooses the buffer for a connection's next read: the buffer of a large partial frame, which
 * avoids a copy, or else one sized adaptively.
 */
@SuppressWarnings("deprecation") // Handle, which the interface still requires
record ReadBuffers(FrameDecoder connection, RecvByteBufAllocator others)
        implements RecvByteBufAllocator {
    /** A smaller remainder is read together with the following frames. */
    private static final int FRAME_REST_MIN = 16 * 1024;

    @Override
    public Handle newHandle() {
        return new Placing(others.newHandle());
    }

    private final class Placing extends DelegatingHandle implements ExtendedHandle {
        Placing(Handle others) {
            super(others);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            ByteBuf unfinished = connection.unfinished(FRAME_REST_MIN);
            return unfinished == null ? super.allocate(allocator) : unfinished;
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return ((ExtendedHandle) delegate()).continueReading(maybeMoreData);
        }
    }
}
