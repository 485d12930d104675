package io.ashlar.replication.transport;

import io.ashlar.common.LogMarkers;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.WireFormatException;
import io.ashlar.replication.PeerTransport.Lane;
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
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lane's connections, both ways, to the peers whose home an event loop is. All that one peer
 * sends and is sent by a lane passes that one loop: this makes the order of an old and a new stream
 * total, and lets families count on one calling thread for each peer. State belongs to the loop,
 * except where a field says otherwise.
 */
final class TransportLane {
    private static final Logger LOG = LoggerFactory.getLogger(TransportLane.class);

    /** Connections accepted at one time by one loop; nodes need one each. */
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
    private static final WriteBufferWaterMark WATERMARKS =
            new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

    private final Lane lane;
    private final TransportSettings settings;
    private final Families families;
    private final EventLoopShard shard;
    private final EventLoop loop;
    private final Function<NodeId, TransportLane> home;

    /** Read by any thread, changed by the loop. */
    private final Map<NodeId, OutgoingStream> outgoing = new ConcurrentHashMap<>();

    private final InboundStreams inbound = new InboundStreams();
    private final Set<InboundConnection> inboundConnections = new LinkedHashSet<>();
    private @Nullable Channel listener; // of the thread that starts and closes the transport
    private long lastStream;
    private boolean closed;

    /**
     * @param shard whose loop serves it; whoever made it ends it
     * @param home which part of the lane has a peer's connections; this one or another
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

    /** Only the data lane uses UCX: leases must not depend on it. */
    Optional<Ucx> ucx() {
        return lane == Lane.DATA ? settings.ucx() : Optional.empty();
    }

    /** Any thread: the outgoing streams that stand. */
    Stream<LinkStatus> links() {
        return outgoing.values().stream()
                .filter(OutgoingStream::isStanding)
                .map(stream -> stream.usage().status(stream.to()));
    }

    /** The loop, where what a task throws is not lost. */
    EventLoopShard shard() {
        return shard;
    }

    /**
     * Any thread, once.
     *
     * @throws IllegalStateException if the address cannot be had, with what to do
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
        InboundConnection connection = new InboundConnection(this);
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

    /** Whether there is room for another connection; then it is in. */
    private boolean take(InboundConnection connection) {
        return !closed
                && inboundConnections.size() < INBOUND_CONNECTIONS_MAX
                && inboundConnections.add(connection);
    }

    /**
     * Which part of the lane a peer's connection belongs to: nothing of a former stream can follow
     * a new one, since both pass the same loop.
     */
    TransportLane home(NodeId peer) {
        return home.apply(peer);
    }

    /**
     * Moves a connection that has said whose it is to another part of the lane. It reads nothing
     * meanwhile, and its peer sends nothing before it is answered.
     *
     * @param then runs on the other loop, if the connection is still open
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

    /** Gives a handler a socket that is not connected yet. */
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
                                        READ_BYTES_MIN, READ_BYTES_INITIAL, READ_BYTES_MAX)));
        if (EventLoops.EPOLL) {
            // What was sent to a host that lost its power is not acknowledged any more; without
            // this the kernel tries for a quarter of an hour. Beats find it too, but later.
            channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, USER_TIMEOUT_MILLIS);
        }
    }

    /** Any thread: begins to count how long peers are silent. */
    void start() {
        shard.schedule(TICK_NANOS, this::tick);
    }

    /**
     * Any thread: the nodes to keep streams to, instead of the former ones; others' are left out.
     */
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

    /** Any thread: the stream to a node, if it is to be had. */
    @Nullable OutgoingStream stream(NodeId to) {
        return outgoing.get(to);
    }

    long nextStream() {
        return ++lastStream;
    }

    /** Whether a Hello leads to a stream: "", or why not, for the person who reads it there. */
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
     * Hands a message to its family.
     *
     * @throws WireFormatException if it is none; whoever sent it is not to be listened to any more
     */
    void deliver(ProcessId from, int type, ByteBuf body) {
        families.deliver(from, type, body);
    }

    /** The other direction is new: what was asked of the peer may remain without an answer. */
    void onAnswersLost(ProcessId peer) {
        OutgoingStream stream = outgoing.get(peer.node());
        if (stream != null && stream.isStandingTo(peer)) {
            disconnected(peer);
            connected(peer);
        }
    }

    void connected(ProcessId peer) {
        families.tell(family -> family.connected(peer));
    }

    void disconnected(ProcessId peer) {
        families.tell(family -> family.disconnected(peer));
    }

    private void tick() {
        if (closed) {
            return;
        }
        shard.schedule(TICK_NANOS, this::tick); // from now: a late tick is not made up for
        for (OutgoingStream stream : outgoing.values()) {
            stream.onTick();
        }
        for (InboundConnection connection : List.copyOf(inboundConnections)) {
            connection.onTick();
        }
    }

    /** Ends every stream and tells the families. Not to be called on the loop. */
    void close() {
        loop.submit(
                        () -> {
                            closed = true;
                            for (NodeId node : List.copyOf(outgoing.keySet())) {
                                close(node, "this process stops");
                            }
                            for (InboundConnection connection : List.copyOf(inboundConnections)) {
                                connection.end("this process stops");
                            }
                        })
                .awaitUninterruptibly();
        if (listener != null) {
            listener.close().awaitUninterruptibly();
        }
    }
}
