package io.ashlar.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

class SendQueueTest {
    private static final int LARGE = 20_000;

    private static ByteBuf frame(int bytes) {
        return Unpooled.buffer(bytes).writeZero(bytes);
    }

    /** One wake-up per batch is what keeps sending cheap; a missing one would strand messages. */
    @Test
    void theLoopIsWokenOncePerBatch() {
        SendQueue queue = new SendQueue(1 << 20);
        assertThat(queue.offer(frame(100))).isEqualTo(SendQueue.Offer.WAKE);
        assertThat(queue.offer(frame(100))).isEqualTo(SendQueue.Offer.QUEUED);
        ArrayDeque<ByteBuf> batch = queue.take(new ArrayDeque<>());
        assertThat(queue.offer(frame(100))).isEqualTo(SendQueue.Offer.QUEUED);
        batch.addAll(queue.take(new ArrayDeque<>()));
        assertThat(batch).extracting(ByteBuf::readableBytes).containsExactly(200, 100);
        assertThat(queue.take(new ArrayDeque<>())).isEmpty();
        assertThat(queue.offer(frame(100))).isEqualTo(SendQueue.Offer.WAKE);
        batch.forEach(ByteBuf::release);
        queue.close();
    }

    /** A small frame must not overtake a large one by joining an earlier buffer. */
    @Test
    void smallFramesShareBuffersInOrder() {
        SendQueue queue = new SendQueue(1 << 20);
        List.of(100, 101, LARGE, 102, 4200, 4200, 103).forEach(bytes -> queue.offer(frame(bytes)));
        ArrayDeque<ByteBuf> batch = queue.take(new ArrayDeque<>());
        assertThat(batch)
                .extracting(ByteBuf::readableBytes)
                .containsExactly(201, LARGE, 102, 4200, 4303);
        batch.forEach(ByteBuf::release);
    }

    /** The limit holds memory, and what is written makes room again. */
    @Test
    void aFrameOverTheLimitClosesTheQueue() {
        ByteBuf first = frame(LARGE);
        SendQueue queue = new SendQueue(2L * SendQueue.cost(first));
        queue.offer(first);
        queue.offer(frame(LARGE));
        queue.onWritten(SendQueue.cost(first));
        assertThat(queue.offer(frame(LARGE))).isEqualTo(SendQueue.Offer.QUEUED);
        ByteBuf last = frame(LARGE);
        assertThat(queue.offer(last)).isEqualTo(SendQueue.Offer.OVERFLOW);
        assertThat(last.refCnt()).isOne();
        assertThat(queue.offer(frame(100))).isEqualTo(SendQueue.Offer.CLOSED);
        queue.close();
        assertThat(first.refCnt()).isOne();
    }

    /** A stream that ended must not keep what it will never send. */
    @Test
    void closingReleasesWhatWaits() {
        SendQueue queue = new SendQueue(1 << 20);
        ByteBuf waiting = frame(LARGE);
        queue.offer(waiting);
        assertThat(waiting.refCnt()).isEqualTo(2);
        queue.close();
        ByteBuf late = frame(LARGE);
        assertThat(queue.offer(late)).isEqualTo(SendQueue.Offer.CLOSED);
        assertThat(List.of(waiting, late)).extracting(ByteBuf::refCnt).containsOnly(1);
    }
}
