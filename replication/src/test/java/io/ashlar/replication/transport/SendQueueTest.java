package io.ashlar.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SendQueueTest {
    private static final int LARGE = 20_000;

    private static final PeerMessage BARRIER = new Message(null);

    private record Message(@Nullable Flow flow) implements PeerMessage {
        @Override
        public int type() {
            return 0;
        }

        @Override
        public void encode(ByteBuf out) {}
    }

    private static PeerMessage write(int group, int volume) {
        return new Message(Flow.ofGroup(new PgId(1, group), new VolumeId(volume)));
    }

    /** Writes one batch, and returns the first byte of each of its buffers. */
    private static List<Integer> writeBatch(SendQueue queue) {
        List<Integer> names = new ArrayList<>();
        for (ByteBuf frames : queue.take(new ArrayDeque<>())) {
            names.add((int) frames.getByte(0));
            queue.onWritten(SendQueue.cost(frames));
            frames.release();
        }
        return names;
    }

    private static ByteBuf frame(int bytes, int name) {
        return frame(bytes).setByte(0, name);
    }

    /** On a slow link, a volume's deep queue must not delay the small writes of another. */
    @Test
    void aSmallFramePassesLargeOnesOfOtherFlowsOnly() {
        SendQueue queue = queue(1 << 30);
        for (int name = 1; name <= 4; name++) {
            queue.offer(frame(200_000, name), write(name, 1));
        }
        queue.offer(frame(4200, 5), write(2, 2));
        queue.offer(frame(4200, 6), write(7, 3));

        assertThat(writeBatch(queue)).containsExactly(6, 1);
        assertThat(writeBatch(queue)).containsExactly(2, 5);
        queue.offer(frame(100, 7), BARRIER);
        queue.offer(frame(200_000, 8), write(7, 3));
        assertThat(writeBatch(queue)).containsExactly(3, 4, 7, 8);
    }

    /** A reply's memory stays reserved until it has left, however much has passed it. */
    @Test
    void aTaskWaitsForFramesThatWerePassed() {
        SendQueue queue = queue(1 << 30);
        int large = (int) SendQueue.BACKLOG_BYTES;
        List<String> ran = new ArrayList<>();
        queue.offer(frame(large, 1), write(1, 1));
        queue.offer(frame(large, 2), write(1, 1));
        queue.whenSent(() -> ran.add("second"));
        queue.offer(frame(large, 3), write(2, 2));

        assertThat(writeBatch(queue)).containsExactly(1);
        assertThat(writeBatch(queue)).containsExactly(3);
        assertThat(ran).isEmpty();
        assertThat(queue.backlogNanos()).isPositive();
        assertThat(writeBatch(queue)).containsExactly(2);
        assertThat(ran).containsExactly("second");
        assertThat(queue.backlogNanos()).isZero();
    }

    /** Whatever the sizes and the link's pace, only different flows change their order. */
    @Test
    void everyFrameLeavesOnceAndInTheOrderOfItsFlow() {
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            SendQueue queue = queue(1 << 30);
            List<PeerMessage> sent = new ArrayList<>();
            List<Integer> arrived = new ArrayList<>();
            while (sent.size() < 200 || queue.bytes() > 0) {
                if (sent.size() < 200 && random.nextInt(8) > 0) {
                    int bytes = List.of(100, 4200, 4200, LARGE, 150_000).get(random.nextInt(5));
                    ByteBuf frame = frame(bytes).setInt(0, sent.size()).setInt(4, bytes);
                    sent.add(
                            random.nextInt(30) == 0
                                    ? BARRIER
                                    : write(random.nextInt(6), 1 + random.nextInt(3)));
                    queue.offer(frame, sent.getLast());
                    continue;
                }
                for (ByteBuf frames : queue.take(new ArrayDeque<>())) {
                    for (int at = 0; at < frames.writerIndex(); at += frames.getInt(at + 4)) {
                        arrived.add(frames.getInt(at));
                    }
                    queue.onWritten(SendQueue.cost(frames));
                    frames.release();
                }
            }
            assertThat(arrived).hasSize(200).doesNotHaveDuplicates();
            for (int i = 0; i < arrived.size(); i++) {
                Flow flow = sent.get(arrived.get(i)).flow();
                for (int later : arrived.subList(i + 1, arrived.size())) {
                    Flow other = sent.get(later).flow();
                    if (later < arrived.get(i)
                            && (flow == null || other == null || flow.key().equals(other.key()))) {
                        throw new AssertionError(
                                "seed " + seed + ": " + arrived.get(i) + " passed " + later);
                    }
                }
            }
        }
    }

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
        assertThat(queue.offer(frame(100), BARRIER)).isEqualTo(SendQueue.Offer.WAKE);
        assertThat(queue.offer(frame(100), BARRIER)).isEqualTo(SendQueue.Offer.QUEUED);
        ArrayDeque<ByteBuf> batch = queue.take(new ArrayDeque<>());
        assertThat(queue.offer(frame(100), BARRIER)).isEqualTo(SendQueue.Offer.QUEUED);
        batch.addAll(queue.take(new ArrayDeque<>()));
        assertThat(batch).extracting(ByteBuf::readableBytes).containsExactly(200, 100);
        assertThat(queue.take(new ArrayDeque<>())).isEmpty();
        assertThat(queue.offer(frame(100), BARRIER)).isEqualTo(SendQueue.Offer.WAKE);
        batch.forEach(ByteBuf::release);
        queue.close();
    }

    /** A small frame must not overtake a large one by joining an earlier buffer. */
    @Test
    void smallFramesShareBuffersInOrder() {
        SendQueue queue = queue(1 << 20);
        List.of(100, 101, LARGE, 102, 4200, 4200, 103)
                .forEach(bytes -> queue.offer(frame(bytes), BARRIER));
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
        queue.offer(first, BARRIER);
        queue.offer(frame(LARGE), BARRIER);
        queue.onWritten(SendQueue.cost(first));
        assertThat(queue.offer(frame(LARGE), BARRIER)).isEqualTo(SendQueue.Offer.QUEUED);
        ByteBuf last = frame(LARGE);
        assertThat(queue.offer(last, BARRIER)).isEqualTo(SendQueue.Offer.OVERFLOW);
        assertThat(last.refCnt()).isOne();
        assertThat(queue.offer(frame(100), BARRIER)).isEqualTo(SendQueue.Offer.CLOSED);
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
            assertThat(slow.offer(frame(LARGE), BARRIER)).isNotEqualTo(SendQueue.Offer.OVERFLOW);
        }
        assertThat(other.offer(frame(LARGE), BARRIER)).isEqualTo(SendQueue.Offer.WAKE);
        assertThat(slow.offer(frame(LARGE), BARRIER)).isEqualTo(SendQueue.Offer.OVERFLOW);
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
            queue.offer(frame(large), BARRIER);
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
        queue.offer(waiting, BARRIER);
        assertThat(waiting.refCnt()).isEqualTo(2);
        queue.close();
        ByteBuf late = frame(LARGE);
        assertThat(queue.offer(late, BARRIER)).isEqualTo(SendQueue.Offer.CLOSED);
        assertThat(List.of(waiting, late)).extracting(ByteBuf::refCnt).containsOnly(1);
    }
}
