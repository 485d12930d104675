package io.ashlar.replication.transport;

import static io.ashlar.replication.transport.TestCluster.await;
import static io.ashlar.replication.transport.TestCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.transport.TestCluster.Peer;
import io.ashlar.replication.transport.frames.PeerFrame;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What a stream promises on TCP and on UCX, and which of them carried the bytes. UCX uses shared
 * memory, or only the RDMA port in the property {@code ashlar.test.ucx.device}.
 */
@Tag("needs.libucx0")
@ExtendWith(LeakCheck.class)
class LinkContractTest {
    private static final Optional<String> DEVICE =
            Optional.ofNullable(System.getProperty("ashlar.test.ucx.device"));
    private static final Ucx.Medium MEDIUM = DEVICE.isPresent() ? Ucx.Medium.RDMA : Ucx.Medium.SHM;
    private static final int FRAME_OVERHEAD = PeerFrame.HEADER_BYTES + Long.BYTES;
    private static final int LARGEST = PeerTransport.BODY_BYTES_MAX - Long.BYTES;
    private static final int SEGMENT = UcxLink.SEGMENT_BYTES_MAX - FRAME_OVERHEAD;
    private static final int[] SIZES = {
        0, 4096, 1, SEGMENT, SEGMENT - 1, 4096, SEGMENT + 1, 100, 100, 256 * 1024, 10_000
    };
    private static final byte[] NOISE = new byte[LARGEST + 1000];

    static {
        new Random(1).nextBytes(NOISE);
    }

    enum Transport {
        TCP,
        UCX
    }

    enum Fault {
        AT_SENDER,
        AT_RECEIVER,
        /** The receiver's worker is destroyed, and nobody is told. */
        SILENT
    }

    private final TestCluster cluster = new TestCluster();
    private final Map<Peer, Ucx> ucx = new HashMap<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        cluster.close();
        ucx.values().forEach(Ucx::close); // fails if a worker was left open
        assertThat(violations).isEmpty();
    }

    private Peer start(int id, Transport transport) {
        return start(id, 1, transport, Optional.empty());
    }

    private Peer start(int id, long incarnation, Transport transport, Optional<TransportTls> tls) {
        Optional<Ucx> opened =
                transport == Transport.UCX
                        ? Optional.of(Ucx.open(DEVICE.isEmpty(), DEVICE))
                        : Optional.empty();
        Peer peer = cluster.start(id, incarnation, tls, opened);
        opened.ifPresent(it -> ucx.put(peer, it));
        AtomicLong due = new AtomicLong();
        peer.data.keep = false;
        peer.data.onReceive =
                (_, note) -> {
                    long number = due.getAndIncrement();
                    byte[] expected = note(number, note.bytes().length).bytes();
                    if (note.number() != number || !Arrays.equals(note.bytes(), expected)) {
                        violations.add("message " + note.number() + " in place of " + number);
                        due.set(note.number() + 1);
                    }
                };
        return peer;
    }

    private static Note note(long number, int bytes) {
        int from = (int) (number % 1000);
        return new Note(number, Arrays.copyOfRange(NOISE, from, from + bytes));
    }

    private static Note note(long number) {
        return note(number, SIZES[(int) (number % SIZES.length)]);
    }

    private static Optional<LinkStatus> link(Peer from, Peer to) {
        return from.transport.links().stream()
                .filter(link -> link.to().equals(to.id().node()))
                .findAny();
    }

    private static void connect(Peer from, Transport expected, Peer... to) {
        from.transport.peers(Arrays.stream(to).map(peer -> peer.id().node()).toList());
        for (Peer peer : to) {
            awaitTransport(from, peer, expected);
        }
    }

    private static void awaitTransport(Peer from, Peer to, Transport expected) {
        Optional<Ucx.Medium> medium =
                expected == Transport.UCX ? Optional.of(MEDIUM) : Optional.empty();
        await(() -> link(from, to).filter(link -> link.medium().equals(medium)).isPresent());
    }

    /** Returns the bytes of the frames. */
    private static long send(Peer from, Peer to, int count) {
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            Note note = note(i);
            assertThat(from.transport.send(Lane.DATA, to.id().node(), note)).isTrue();
            bytes += FRAME_OVERHEAD + note.bytes().length;
        }
        return bytes;
    }

    private void assertCarried(Peer from, Peer to, Transport transport, long count, long bytes) {
        await(() -> to.data.count.get() == count);
        onLoops(() -> {});
        LinkStatus link = link(from, to).orElseThrow();
        assertThat(to.data.bytes.get() + count * FRAME_OVERHEAD).isEqualTo(bytes);
        assertThat(link.ucxBytes()).isEqualTo(transport == Transport.UCX ? bytes : 0);
        assertThat(link.tcpBytes()).isEqualTo(transport == Transport.TCP ? bytes : 0);
        assertThat(link.fallbacks()).isZero();
    }

    private void onLoops(Runnable task) {
        cluster.dataLoops().forEach(loop -> loop.eventLoop().submit(task).syncUninterruptibly());
    }

    private void onWorkers(Peer peer, Consumer<UcxWorker> action) {
        onLoops(() ->
                ucx.get(peer).workers().stream()
                        .filter(worker -> worker.shard().isCurrent())
                        .forEach(action));
    }

    /** Nodes 2 and 3 have different loops at node 1, which share the bodies of large frames. */
    @ParameterizedTest
    @EnumSource
    void deliversEverySizeOnceAndInOrder(Transport transport) {
        Peer one = start(1, transport);
        Peer two = start(2, transport);
        Peer three = start(3, transport);
        connect(one, transport, two, three);
        long bytes = 0;
        for (int i = 0; i < 220; i++) {
            Note note = i % 100 == 50 ? note(i, LARGEST) : note(i);
            one.transport.sendToAll(Lane.DATA, List.of(node(2), node(3)), note);
            bytes += FRAME_OVERHEAD + note.bytes().length;
        }
        assertCarried(one, two, transport, 220, bytes);
        assertCarried(one, three, transport, 220, bytes);
    }

    @ParameterizedTest
    @EnumSource
    void aLadenReceiverLeavesTheBacklogWithTheSender(Transport transport) {
        Peer one = start(1, transport);
        Peer two = start(2, transport);
        connect(one, transport, two);
        cluster.isLaden.set(true);
        long bytes = send(one, two, 1000);
        await(() -> two.data.count.get() > 0);
        long first = two.data.count.get();
        await(() -> two.data.count.get() > first); // it reads a little at each tick
        LinkStatus link = link(one, two).orElseThrow();
        assertThat(link.tcpBytes() + link.ucxBytes()).isLessThan(bytes / 2);
        cluster.isLaden.set(false);
        assertCarried(one, two, transport, 1000, bytes);
    }

    @ParameterizedTest
    @EnumSource
    void aRestartedPeerGetsTheSameTransportAgain(Transport transport) {
        Peer one = start(1, transport);
        Peer two = start(2, transport);
        connect(one, transport, two);
        send(one, two, 200);
        two.transport.close();
        await(() -> !one.data.isConnected(two.id()));
        Peer again = start(2, 2, transport, Optional.empty());
        awaitTransport(one, again, transport);
        send(one, again, 20);
        await(() -> again.data.count.get() == 20);
    }

    @ParameterizedTest
    @EnumSource
    void aFailureUnderLoadLosesAndDoublesNothing(Fault fault) throws Exception {
        Peer one = start(1, Transport.UCX);
        Peer two = start(2, Transport.UCX);
        Semaphore room = new Semaphore(200);
        two.data.onReceive = two.data.onReceive.andThen((_, _) -> room.release());
        AtomicBoolean isRunning = new AtomicBoolean(true);
        // The load starts at once, so it also crosses the first move from TCP to UCX.
        one.transport.peers(List.of(node(2)));
        await(() -> one.data.isConnected(two.id()));
        CompletableFuture<Long> sent =
                CompletableFuture.supplyAsync(
                        () -> load(one, room, isRunning), task -> new Thread(task).start());
        try {
            awaitProgress(one, two, Transport.UCX);
            long tcpBytes = link(one, two).orElseThrow().tcpBytes();
            switch (fault) {
                case AT_SENDER -> onWorkers(one, worker -> worker.fail("a test"));
                case AT_RECEIVER -> onWorkers(two, worker -> worker.fail("a test"));
                case SILENT -> onWorkers(two, UcxWorker::close);
            }
            await(() -> link(one, two).orElseThrow().fallbacks() == 1);
            await(() -> link(one, two).orElseThrow().tcpBytes() > tcpBytes);
            if (fault == Fault.AT_RECEIVER) { // once is enough for the wait until the next offer
                awaitProgress(one, two, Transport.UCX);
            }
        } finally {
            isRunning.set(false);
            room.release();
        }
        long count = sent.get(20, TimeUnit.SECONDS);
        await(() -> two.data.count.get() >= count);
        assertThat(two.data.count).hasValue(count);
        assertThat(one.data.streams).as("the stream never broke").containsExactly("+" + two.id());
    }

    private static long load(Peer from, Semaphore room, AtomicBoolean isRunning) {
        long count = 0;
        while (isRunning.get()) {
            room.acquireUninterruptibly();
            assertThat(from.transport.send(Lane.DATA, node(2), note(count++))).isTrue();
        }
        return count;
    }

    private static void awaitProgress(Peer from, Peer to, Transport transport) {
        awaitTransport(from, to, transport);
        long before = to.data.count.get();
        await(() -> to.data.count.get() > before + 400);
    }

    @Test
    void aNodeWithTcpOnlyWorksWithOneThatPrefersUcx() {
        Peer one = start(1, Transport.UCX);
        Peer two = start(2, Transport.TCP);
        connect(one, Transport.TCP, two);
        connect(two, Transport.TCP, one);
        awaitReason(one, two, "node 2: it is configured for TCP");
        assertCarried(one, two, Transport.TCP, 30, send(one, two, 30));
        assertCarried(two, one, Transport.TCP, 30, send(two, one, 30));
        assertThat(link(two, one).orElseThrow().reason()).isEmpty();
        assertThat(ucx.get(one).workers()).isEmpty();
    }

    private static void awaitReason(Peer from, Peer to, String part) {
        await(() -> link(from, to).flatMap(LinkStatus::reason).orElse("").contains(part));
    }

    @Test
    void sharedMemoryIsNotTriedWithAnotherHost() {
        Peer one = start(1, Transport.UCX);
        Ucx elsewhere = Ucx.open(true, Optional.empty(), "another host");
        Peer two = cluster.start(2, 1, Optional.empty(), Optional.of(elsewhere));
        ucx.put(two, elsewhere);
        connect(one, Transport.TCP, two);
        awaitReason(one, two, "share no memory");
        assertCarried(one, two, Transport.TCP, 30, send(one, two, 30));
    }

    @ParameterizedTest
    @EnumSource
    void aSecureClusterUsesUcxOnlyIfNeitherEndEncrypts(Transport expected) {
        boolean encrypts = expected == Transport.TCP;
        Peer one = start(1, 1, Transport.UCX, Optional.of(TransportTlsTest.member(1, false)));
        Peer two = start(2, 1, Transport.UCX, Optional.of(TransportTlsTest.member(2, encrypts)));
        connect(one, expected, two);
        if (encrypts) {
            awaitReason(one, two, "encryptData: false");
        }
        assertCarried(one, two, expected, 30, send(one, two, 30));
    }

    /** Heartbeats take a few turns a second; polling would take a thousand at least. */
    @Test
    void anIdleLinkDoesNotPoll() throws InterruptedException {
        Peer one = start(1, Transport.UCX);
        Peer two = start(2, Transport.UCX);
        connect(one, Transport.UCX, two);
        assertCarried(one, two, Transport.UCX, 100, send(one, two, 100));
        long before = turns(one) + turns(two);
        long start = System.nanoTime();
        Thread.sleep(1000);
        long turns = turns(one) + turns(two) - before;
        assertThat(turns)
                .isLessThan(100 * TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start));
    }

    private long turns(Peer peer) {
        List<Long> turns = new ArrayList<>();
        onWorkers(peer, worker -> turns.add(worker.turns()));
        assertThat(turns).hasSize(1);
        return turns.getFirst();
    }
}
