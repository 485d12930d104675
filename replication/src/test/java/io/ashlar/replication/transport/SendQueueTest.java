package io.ashlar.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SendQueueTest {
    private static final int LARGE = 20_000;

    private static ByteBuf frame(int bytes) {
        return Unpooled.buffer(bytes).writeZero(bytes);
    }

    private static SendQueue queue(long bytesMax) {
        return new SendQueue(new QueueMemory(bytesMax, bytesMax), System::nanoTime);
    }

    /** One wake-up per batch is what keeps sending cheap; a missing one would strand messages. */
    @Test
    void theLoopIsWokenOncePerBatch() {
        SendQueue queue = queue(1 << 20);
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
        SendQueue queue = queue(1 << 20);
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
        SendQueue queue = queue(2L * SendQueue.cost(first));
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

    /** The limit is the node's, and a short queue is not closed for a long one. */
    @Test
    void onlyALongQueueOverflows() {
        QueueMemory memory = new QueueMemory(0, 10L * SendQueue.cost(frame(LARGE)));
        SendQueue slow = new SendQueue(memory, System::nanoTime);
        SendQueue other = new SendQueue(memory, System::nanoTime);
        for (int i = 0; i < 10; i++) {
            assertThat(slow.offer(frame(LARGE))).isNotEqualTo(SendQueue.Offer.OVERFLOW);
        }
        assertThat(other.offer(frame(LARGE))).isEqualTo(SendQueue.Offer.WAKE);
        assertThat(slow.offer(frame(LARGE))).isEqualTo(SendQueue.Offer.OVERFLOW);
        slow.close();
        other.close();
        other.onWritten(SendQueue.cost(frame(LARGE)));
        assertThat(memory.bytes()).isZero();
    }

    /** Memory that is reserved for a reply is released when the reply has left, and only then. */
    @Test
    void tasksRunOnceTheBacklogBeforeThemIsGone() {
        SendQueue queue = queue(1 << 30);
        int large = (int) SendQueue.BACKLOG_BYTES;
        List<String> ran = new ArrayList<>();
        queue.whenSent(() -> ran.add("at once"));
        assertThat(queue.backlogNanos()).isZero();
        for (String name : List.of("first", "second")) {
            queue.offer(frame(large));
            queue.whenSent(() -> ran.add(name));
        }
        assertThat(ran).containsExactly("at once");
        assertThat(queue.backlogNanos()).isPositive();
        queue.onWritten(SendQueue.cost(frame(large)));
        assertThat(ran).containsExactly("at once", "first");
        queue.close();
        assertThat(ran).containsExactly("at once", "first", "second");
        assertThat(queue.backlogNanos()).isZero();
    }

    /** A stream that ended must not keep what it will never send. */
    @Test
    void closingReleasesWhatWaits() {
        SendQueue queue = queue(1 << 20);
        ByteBuf waiting = frame(LARGE);
        queue.offer(waiting);
        assertThat(waiting.refCnt()).isEqualTo(2);
        queue.close();
        ByteBuf late = frame(LARGE);
        assertThat(queue.offer(late)).isEqualTo(SendQueue.Offer.CLOSED);
        assertThat(List.of(waiting, late)).extracting(ByteBuf::refCnt).containsOnly(1);
    }
}
