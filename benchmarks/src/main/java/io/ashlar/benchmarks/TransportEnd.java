package io.ashlar.benchmarks;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.replication.MessageFamily;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.transport.EventLoopShard;
import io.ashlar.replication.transport.LinkStatus;
import io.ashlar.replication.transport.PeerAddresses;
import io.ashlar.replication.transport.Shards;
import io.ashlar.replication.transport.TcpTransport;
import io.ashlar.replication.transport.Ucx;
import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** One of the two nodes of {@link TransportBenchmark}: the real transport with one message type. */
final class TransportEnd implements MessageFamily, AutoCloseable {
    private static final int TYPE = 100;
    private static final long BUDGET_BYTES = 16 << 20;
    private static final InetSocketAddress ANY =
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);

    /** Like a replicated write, its payload is copied to the heap and has no frame checksum. */
    record Message(long sentNanos, byte[] payload) implements PeerMessage {
        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeLong(sentNanos).writeBytes(payload);
        }

        @Override
        public int selfCheckedBytes() {
            return payload.length;
        }
    }

    private final Shards loops = Shards.create(2, "transport");
    private final Optional<Ucx> ucx;
    private final NodeId peer;
    private final TcpTransport transport;
    private volatile List<String> peerAddresses = List.of();
    private volatile Consumer<Message> receiver = _ -> {};

    /** Node 1 or 2. */
    TransportEnd(int node, boolean usesUcx) {
        ucx = usesUcx ? Optional.of(Ucx.open(true, Optional.empty())) : Optional.empty();
        peer = new NodeId(3 - node);
        transport =
                new TcpTransport(
                        new ProcessId(new NodeId(node), 1),
                        new UUID(1, 1),
                        List.of(loops.get(0)),
                        loops.get(1),
                        ANY,
                        ANY,
                        (lane, _) ->
                                Optional.of(PeerAddresses.parse(peerAddresses.get(lane.ordinal()))),
                        RandomSource.system(),
                        EventLoopShard::haltOnBug,
                        BUDGET_BYTES,
                        () -> false,
                        Optional.empty(),
                        ucx);
        transport.register(Lane.DATA, this);
        transport.start();
    }

    /** One line for the other end's {@link #connect}. */
    String addresses() {
        return "127.0.0.1:"
                + transport.address(Lane.LIVENESS).getPort()
                + " 127.0.0.1:"
                + transport.address(Lane.DATA).getPort();
    }

    /** Returns when the stream to the other end uses the intended transport. */
    void connect(String addresses) throws InterruptedException {
        peerAddresses = List.of(addresses.split(" "));
        transport.peers(List.of(peer));
        for (int i = 0; !isAsIntended(); i++) {
            if (i == 2000) {
                throw new IllegalStateException("no link as intended: " + transport.links());
            }
            Thread.sleep(10);
        }
    }

    /** Whether the stream is up, and has used only the intended transport. */
    boolean isAsIntended() {
        List<LinkStatus> links = transport.links();
        return !links.isEmpty()
                && links.getFirst().medium().isPresent() == ucx.isPresent()
                && links.getFirst().fallbacks() == 0;
    }

    void onMessage(Consumer<Message> consumer) {
        receiver = consumer;
    }

    void send(Message message) {
        if (!transport.send(Lane.DATA, peer, message)) {
            throw new IllegalStateException("the stream broke");
        }
    }

    @Override
    public int firstType() {
        return TYPE;
    }

    @Override
    public int lastType() {
        return TYPE;
    }

    @Override
    public PeerMessage decode(int type, ByteBuf body) {
        long sentNanos = body.readLong();
        byte[] payload = new byte[body.readableBytes()];
        body.readBytes(payload);
        return new Message(sentNanos, payload);
    }

    @Override
    public void receive(ProcessId from, PeerMessage message) {
        receiver.accept((Message) message);
    }

    @Override
    public void connected(ProcessId process) {}

    @Override
    public void disconnected(ProcessId process) {}

    @Override
    public void close() {
        transport.close();
        loops.close();
        ucx.ifPresent(Ucx::close);
    }
}
