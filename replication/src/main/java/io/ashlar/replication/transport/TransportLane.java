package io.ashlar.replication.transport;

import io.ashlar.common.LogMarkers;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.transport.frames.Hello;
import io.ashlar.replication.transport.frames.PeerFrame;
import io.ashlar.replication.transport.frames.ReceiveWindow;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One lane's inbound and outbound connections for the peers assigned to one event loop. All of a
 * peer's traffic on the lane passes through that loop. This totally orders an old and a new stream,
 * and gives families one calling thread per peer. State is owned by the loop unless noted.
 */
final class TransportLane {
    private static final Logger LOG = LoggerFactory.getLogger(TransportLane.class);

    /** Maximum inbound connections per loop. Each node needs one. */
    private static final int INBOUND_CONNECTIONS_MAX = 1024;

    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** With the longest backoff between attempts, a healed link is tried within 1.5 s. */
    private static final int CONNECT_MILLIS_MAX = 1_000;

    /**
     * On a LAN, TCP retransmits after about 0.2, 0.6, 1.4, 3.1 and 6.3 s. Giving up before the last
     * of these keeps the wait after an outage of any length below 2 s.
     */
    private static final int USER_TIMEOUT_MILLIS = 4_500;

    private static final int LISTEN_BACKLOG = 256;
    private static final int READ_BYTES_MIN = 512;
    private static final int READ_BYTES_INITIAL = 16 * 1024;
    private static final int READ_BYTES_MAX = 256 * 1024;

    /** More than a host's socket gets, so that a backlog stays with the host that causes it. */
    private static final int READS_PER_TURN = 2;

    private static final WriteBufferWaterMark WATERMARKS =
            new WriteBufferWaterMark(128 * 1024, 256 * 1024);

    /**
     * The kernel accepts no more while it has this much to send. The rest waits in the {@link
     * SendQueue}, where a small frame can pass it. Data in flight does not count.
     */
    private static final long UNSENT_BYTES_MAX = 256 * 1024;

    private final Lane lane;
    private final TransportSettings settings;
    private final Families families;
    private final EventLoopShard shard;
    private final EventLoop loop;
    private final Function<NodeId, TransportLane> home;

    /** Read by any thread, changed by the loop. */
    private final Map<NodeId, OutgoingStream> outgoing = new ConcurrentHashMap<>();

    private final LongAdder frames = new LongAdder();
    private final InboundStreams inbound = new InboundStreams();
    private final Set<InboundConnection> inboundConnections = new LinkedHashSet<>();
    private @Nullable Channel listener; // owned by the thread that starts and closes the transport
    private long lastStream;
    private boolean closed;

    /**
     * @param shard the loop that serves it, which its creator shuts down
     * @param home returns the lane instance that serves a peer
     */
    TransportLane(
            Lane lane,
            TransportSettings settings,
            Families families,
            EventLoopShard shard,
            Function<NodeId, TransportLane> home) {
        this.lane = lane;
        this.settings = settings;
        this.families = families;
        this.shard = shard;
        this.loop = shard.eventLoop();
        this.home = home;
    }

    TransportSettings settings() {
        return settings;
    }

    Lane lane() {
        return lane;
    }

    /** Counts the frames that its streams have queued. Thread-safe. */
    LongAdder frames() {
        return frames;
    }

    /** Only the data lane uses UCX: leases must not depend on it. */
    Optional<Ucx> ucx() {
        return lane == Lane.DATA ? settings.ucx() : Optional.empty();
    }

    /** Returns the status of the established outgoing streams. Thread-safe. */
    Stream<LinkStatus> links() {
        return outgoing.values().stream()
                .filter(OutgoingStream::isEstablished)
                .map(stream -> stream.usage().status(stream.to()));
    }

    EventLoopShard shard() {
        return shard;
    }

    /**
     * Starts listening. Called once, from any thread.
     *
     * @throws IllegalStateException if the address cannot be bound, with the remedy
     */
    InetSocketAddress listen(InetSocketAddress address) {
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(loop, loop)
                        .channel(EventLoops.listenerType())
                        .option(ChannelOption.SO_BACKLOG, LISTEN_BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        onAccepted(channel);
                                    }
                                })
                        .bind(address)
                        .awaitUninterruptibly();
        Throwable failure = bound.cause();
        if (failure != null) {
            throw new IllegalStateException(cannotListen(address, failure), failure);
        }
        listener = bound.channel();
        InetSocketAddress actual = (InetSocketAddress) bound.channel().localAddress();
        LOG.info("{} lane of {} listens on {}", lane, settings.self(), actual);
        return actual;
    }

    private String cannotListen(InetSocketAddress address, Throwable failure) {
        String what =
                String.format(
                        "the %s lane cannot listen on address %s, port %s: %s. ",
                        lane,
                        address.getHostString(),
                        address.getPort(),
                        FrameDecoder.describe(failure));
        String text = String.valueOf(failure.getMessage());
        return text.contains("in use")
                ? what
                        + "Another process has the port: stop it (ss -ltnp 'sport = :"
                        + address.getPort()
                        + "' names it), or configure another port for this lane"
                : what + "Configure an address of this host and a port that is free";
    }

    private void onAccepted(SocketChannel channel) {
        InboundConnection connection = new InboundConnection(this, new ReceiveWindow(channel));
        if (take(connection)) {
            configure(channel, connection, true);
        } else {
            LOG.warn(
                    LogMarkers.CONNECTION_REFUSED,
                    "{} connection from {} refused: too many",
                    lane,
                    channel.remoteAddress());
            channel.close();
        }
    }

    /** Registers a connection. Returns false if the lane is closed or full. */
    private boolean take(InboundConnection connection) {
        return !closed
                && inboundConnections.size() < INBOUND_CONNECTIONS_MAX
                && inboundConnections.add(connection);
    }

    /**
     * Returns the lane instance that serves a peer. No message of an old stream can follow a new
     * one, since both pass through the same loop.
     */
    TransportLane home(NodeId peer) {
        return home.apply(peer);
    }

    /**
     * Moves a connection to its peer's loop after the Hello. Nothing is read during the move, and
     * the peer sends nothing until it gets the reply.
     *
     * @param then runs on the target loop, if the connection is still open
     */
    void move(InboundConnection connection, TransportLane to, Runnable then) {
        Channel channel = connection.channel();
        inboundConnections.remove(connection);
        channel.config().setAutoRead(false);
        channel.deregister()
                .addListener(_ ->
                        to.loop
                                .register(channel)
                                .addListener(registered -> {
                                    if (registered.isSuccess()
                                            && channel.isOpen()
                                            && to.take(connection)) {
                                        then.run();
                                        channel.config().setAutoRead(true);
                                    } else {
                                        channel.close();
                                    }
                                }));
    }

    /** Creates an unconnected socket for a handler. */
    ChannelFuture open(OutgoingConnection connection) {
        return new Bootstrap()
                .group(loop)
                .channel(EventLoops.socketType())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .handler(
                        new ChannelInitializer<SocketChannel>() {
                            @Override
                            protected void initChannel(SocketChannel channel) {
                                configure(channel, connection, false);
                            }
                        })
                .register();
    }

    private void configure(SocketChannel channel, FrameDecoder connection, boolean isAccepting) {
        channel.pipeline().addLast(connection);
        settings.tls().ifPresent(tls -> connection.use(tls.secure(channel, lane, isAccepting)));
        channel.config()
                .setTcpNoDelay(true)
                .setKeepAlive(true)
                .setWriteBufferWaterMark(WATERMARKS)
                .setRecvByteBufAllocator(
                        new ReadBuffers(
                                connection,
                                new AdaptiveRecvByteBufAllocator(
                                                READ_BYTES_MIN, READ_BYTES_INITIAL, READ_BYTES_MAX)
                                        .maxMessagesPerRead(READS_PER_TURN)));
        setUserTimeout(channel, true);
        if (EventLoops.EPOLL) {
            channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES_MAX);
        }
    }

    /**
     * Without the timeout, the kernel retransmits to a powered-off host for 15 minutes. Keepalives
     * also detect that, but later.
     */
    static void setUserTimeout(Channel channel, boolean isOn) {
        if (EventLoops.EPOLL && channel.isOpen()) {
            channel.config()
                    .setOption(EpollChannelOption.TCP_USER_TIMEOUT, isOn ? USER_TIMEOUT_MILLIS : 0);
        }
    }

    /** Starts the idle timer. Thread-safe. */
    void start() {
        shard.schedule(TICK_NANOS, this::tick);
    }

    /** Replaces the set of peers, ignoring those assigned to other loops. Thread-safe. */
    void peers(Collection<NodeId> nodes) {
        Set<NodeId> wanted = Set.copyOf(nodes);
        shard.execute(() -> {
            if (closed) {
                return;
            }
            for (NodeId node : List.copyOf(outgoing.keySet())) {
                if (!wanted.contains(node)) {
                    close(node, "no longer a peer");
                }
            }
            for (NodeId node : wanted) {
                if (home(node) == this
                        && !node.equals(settings.self().node())
                        && !outgoing.containsKey(node)) {
                    OutgoingStream stream = new OutgoingStream(this, node);
                    outgoing.put(node, stream);
                    stream.connect();
                }
            }
        });
    }

    private void close(NodeId node, String reason) {
        OutgoingStream stream = outgoing.remove(node);
        if (stream != null) {
            stream.close(reason);
        }
    }

    /** Returns the stream to a node, or null. Thread-safe. */
    @Nullable OutgoingStream stream(NodeId to) {
        return outgoing.get(to);
    }

    InboundStreams inbound() {
        return inbound;
    }

    /** Thread-safe. */
    long nowNanos() {
        return loop.ticker().nanoTime();
    }

    long nextStream() {
        return ++lastStream;
    }

    /** Validates a Hello. Returns "" if the stream is accepted, or a reason for the peer's log. */
    String accept(InboundConnection connection, int version, Hello hello) {
        ProcessId self = settings.self();
        boolean isTooOld = hello.versionMax() < PeerFrame.VERSION_MIN;
        if (isTooOld || version > PeerFrame.VERSION_MAX) {
            return String.format(
                    "peer %s speaks version %s of this protocol, %s version %s: upgrade %s",
                    hello.from().node(),
                    isTooOld ? hello.versionMax() : version,
                    self.node(),
                    isTooOld ? PeerFrame.VERSION_MIN : PeerFrame.VERSION_MAX,
                    isTooOld ? hello.from().node() : self.node());
        }
        if (!hello.cluster().equals(settings.cluster())) {
            return String.format(
                    "%s belongs to cluster %s, %s to cluster %s: one of them has the other's"
                            + " address or an old data directory",
                    hello.from().node(), hello.cluster(), self.node(), settings.cluster());
        }
        if (!hello.to().equals(self.node())) {
            return "this is " + self.node() + ", not " + hello.to() + ": check its addresses";
        }
        if (hello.lane() != lane) {
            return "this port is for " + lane + ", not " + hello.lane() + ": check the ports";
        }
        if (hello.from().node().equals(self.node())) {
            return "this is " + self.node() + " too: two daemons must not use one node id";
        }
        return connection
                .authorize(hello.from().node())
                .orElseGet(() -> inbound.accept(connection, hello.from(), hello.stream()));
    }

    void onEnd(InboundConnection connection, @Nullable ProcessId from) {
        inboundConnections.remove(connection);
        if (from != null) {
            inbound.onEnd(from.node(), connection);
        }
    }

    /**
     * Dispatches a message to its family.
     *
     * @throws WireFormatException if it is malformed; the connection must then be closed
     */
    void deliver(ProcessId from, int type, ByteBuf body) {
        families.deliver(from, type, body);
    }

    /** The peer's stream is new, so replies to earlier requests may have been lost. */
    void onAnswersLost(ProcessId peer) {
        OutgoingStream stream = outgoing.get(peer.node());
        if (stream != null && stream.isEstablishedTo(peer)) {
            disconnected(peer);
            connected(peer);
        }
    }

    void connected(ProcessId peer) {
        families.notifyAllFamilies(family -> family.connected(peer));
    }

    void disconnected(ProcessId peer) {
        families.notifyAllFamilies(family -> family.disconnected(peer));
    }

    private void tick() {
        if (closed) {
            return;
        }
        shard.schedule(TICK_NANOS, this::tick); // relative to now: late ticks are not made up
        for (OutgoingStream stream : outgoing.values()) {
            stream.onTick();
        }
        for (InboundConnection connection : List.copyOf(inboundConnections)) {
            connection.onTick();
        }
    }

    /** Closes every stream and notifies the families. Must not be called on the loop. */
    void close() {
        loop.submit(
                        () -> {
                            closed = true;
                            for (NodeId node : List.copyOf(outgoing.keySet())) {
                                close(node, "this process is shutting down");
                            }
                            for (InboundConnection connection : List.copyOf(inboundConnections)) {
                                connection.end("this process is shutting down");
                            }
                        })
                .awaitUninterruptibly();
        if (listener != null) {
            listener.close().awaitUninterruptibly();
        }
    }
}
