package io.ashlar.replication.transport.frames;

import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;
import org.jspecify.annotations.Nullable;

/**
 * Encodes messages into frames. The send queue copies small frames, so an event loop reuses one
 * buffer to encode them. Thread-safe.
 */
public final class FrameEncoder {
    /** Size of the table of recent body sizes, which is indexed by type modulo this size. */
    private static final int HINTS = 256;

    private static final int HINT_BYTES_MIN = 96;

    /** Empty while the loop uses it, since a send may cause another. */
    private static final FastThreadLocal<ByteBuf> SPARE =
            new FastThreadLocal<>() {
                @Override
                protected void onRemoval(@Nullable ByteBuf spare) {
                    ReferenceCountUtil.release(spare);
                }
            };

    private final int smallBytesMax;

    /** Unsynchronized on purpose: the values are only hints. */
    private final int[] bodyBytesHint = new int[HINTS];

    /**
     * @param smallBytesMax the largest frame that is copied instead of retained
     */
    public FrameEncoder(int smallBytesMax) {
        this.smallBytesMax = smallBytesMax;
    }

    /** Returns a sealed frame, which the caller passes to {@link #release}. */
    public ByteBuf encode(PeerMessage message) {
        int hintAt = message.type() & (HINTS - 1);
        int hint = Math.max(bodyBytesHint[hintAt], HINT_BYTES_MIN);
        ByteBuf frame = hint < smallBytesMax ? takeSpare() : null;
        if (frame == null) {
            frame = PeerFrame.allocate(ByteBufAllocator.DEFAULT, hint);
        }
        PeerFrame.encode(message, frame);
        bodyBytesHint[hintAt] = frame.readableBytes() - PeerFrame.HEADER_BYTES;
        return frame;
    }

    private static @Nullable ByteBuf takeSpare() {
        ByteBuf spare = SPARE.getIfExists();
        if (spare != null) {
            SPARE.set(null);
        }
        return spare;
    }

    public void release(ByteBuf frame) {
        if (frame.capacity() <= 2 * smallBytesMax
                && frame.refCnt() == 1
                && FastThreadLocalThread.currentThreadWillCleanupFastThreadLocals()
                && SPARE.getIfExists() == null) {
            SPARE.set(frame.clear());
        } else {
            frame.release();
        }
    }
}
