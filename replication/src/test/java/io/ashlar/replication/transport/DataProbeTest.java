package io.ashlar.replication.transport;

import static io.ashlar.replication.transport.TestCluster.await;
import static io.ashlar.replication.transport.TestCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.Shard;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PeerTransport.Reception;
import io.ashlar.replication.transport.frames.PeerFrame;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** What the data lane's probes show to their receiver. */
final class DataProbeTest {
    private static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    @Test
    void everyStreamOfAProbingSenderBeginsWithAFullSizeProbe() {
        try (TestCluster cluster = new TestCluster()) {
            var one = cluster.start(1, 1);
            var two = cluster.start(2, 1);
            one.transport.peers(List.of(node(2)));
            await(() -> one.send(node(2), 1));
            await(() -> !two.data.received.isEmpty());
            assertThat(two.transport.reception(node(1)))
                    .isEqualTo(new Reception(Long.MAX_VALUE, true));

            one.transport.probe(node(2), false);
            await(() -> !two.transport.reception(node(1)).hasHandshake());
            assertThat(two.data.numbers()).containsExactly(1L);

            two.transport.close();
            var restarted = cluster.start(2, 2);
            await(() -> restarted.transport.reception(node(1)).silentNanos() < Long.MAX_VALUE);
        }
    }

    /** With a smaller MTU on the path, each reconnect succeeds and delivers small frames. */
    @Test
    void aNewStreamWithOnlySmallFramesIsSilent() throws IOException {
        try (TestCluster cluster = new TestCluster()) {
            var one = cluster.start(1, 1);
            try (RawPeer first = connect(one, 1)) {
                probe(first, one);
            }
            await(() -> reception(one).silentNanos() > SILENT_NANOS);

            try (RawPeer second = connect(one, 2)) {
                second.send(7);
                await(() -> one.data.numbers().contains(7L));

                assertThat(reception(one).silentNanos()).isGreaterThan(SILENT_NANOS);
                assertThat(reception(one).hasHandshake()).isTrue();
                assertThat(one.transport.localAddress(node(2)))
                        .isEqualTo(one.transport.address(Lane.DATA));
            }
        }
    }

    @Test
    void aPartOfAFrameEndsTheSilence() throws IOException {
        try (TestCluster cluster = new TestCluster()) {
            var one = cluster.start(1, 1);
            try (RawPeer peer = connect(one, 1)) {
                probe(peer, one);
                await(() -> reception(one).silentNanos() > SILENT_NANOS);

                long writtenNanos = System.nanoTime();
                peer.write(new byte[1]);
                await(() -> reception(one).silentNanos() <= System.nanoTime() - writtenNanos);
            }
        }
    }

    @Test
    void backpressureIsNoSilence() throws IOException {
        try (TestCluster cluster = new TestCluster()) {
            var one = cluster.start(1, 1);
            try (RawPeer peer = connect(one, 1)) {
                probe(peer, one);
                cluster.isLaden.set(true);
                peer.send(1);
                await(() -> one.data.numbers().contains(1L));
                long sentNanos = System.nanoTime();

                await(() ->
                        System.nanoTime() - sentNanos > 2 * SILENT_NANOS
                                && reception(one).silentNanos() < SILENT_NANOS);
            }
        }
    }

    /** Such a loop sends its own probes in time, so nothing would excuse the silence. */
    @Test
    void aLoopThatNeverRunsOutOfTasksStillReadsItsSockets() throws IOException {
        try (TestCluster cluster = new TestCluster()) {
            var one = cluster.start(1, 1);
            try (RawPeer peer = connect(one, 1)) {
                probe(peer, one);
                List<AtomicInteger> counts =
                        cluster.dataLoops().stream().map(_ -> new AtomicInteger()).toList();
                for (int loop = 0; loop < counts.size(); loop++) {
                    keepBusy(
                            cluster.dataLoops().get(loop),
                            counts.get(loop),
                            () -> one.data.numbers().contains(1L));
                }
                await(() -> counts.stream().allMatch(count -> count.get() > 0));
                peer.send(1);
                counts.forEach(count -> count.set(0));
                await(() -> one.data.numbers().contains(1L));

                assertThat(counts.stream().mapToInt(AtomicInteger::get).min().orElseThrow())
                        .as("tasks of a millisecond before the frame was read")
                        .isLessThan(200);
            }
        }
    }

    private static void keepBusy(Shard shard, AtomicInteger count, BooleanSupplier isDone) {
        shard.execute(() -> {
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1);
            while (System.nanoTime() - end < 0) {
                LockSupport.parkNanos(end - System.nanoTime());
            }
            if (!isDone.getAsBoolean()) {
                count.incrementAndGet();
                keepBusy(shard, count, isDone);
            }
        });
    }

    private static RawPeer connect(TestCluster.Peer to, long stream) throws IOException {
        RawPeer peer = new RawPeer(to.transport.address(Lane.DATA));
        peer.send(RawPeer.hello(RawPeer.SELF, stream));
        peer.read();
        return peer;
    }

    private static void probe(RawPeer from, TestCluster.Peer to) throws IOException {
        from.write(
                PeerFrame.beat(UnpooledByteBufAllocator.DEFAULT, PeerTransport.PROBE_BYTES),
                _ -> {});
        await(() -> !reception(to).hasHandshake());
    }

    private static Reception reception(TestCluster.Peer at) {
        return at.transport.reception(node(2));
    }
}
