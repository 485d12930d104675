package io.ashlar.iscsi.transport;

import io.ashlar.common.LogMarkers;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.volume.transport.Listeners;
import io.ashlar.volume.transport.Places;
import io.ashlar.volume.transport.TransportLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening sockets of a target, and its open connections. Safe for use by any thread. */
public final class IscsiServer {
    private static final Logger LOG = LoggerFactory.getLogger(IscsiServer.class);

    /** One read of a socket, in bytes. */
    private static final int READ_BYTES = 128 * 1024;

    /** Unsent bytes at which a connection is no longer read, and from which it is again. */
    private static final int UNSENT_BYTES_HIGH = 8 * 1024 * 1024;

    private static final int UNSENT_BYTES_LOW = 2 * 1024 * 1024;
    private static final int BACKLOG = 256;
    private static final long CLOSE_MILLIS = 2_000;

    /** How long initiators have to log out when the node stops. Nobody may wait for it for long. */
    private static final int LOGOUT_SECONDS = 2;

    private final Listeners listeners;
    private final Set<Channel> open;

    private IscsiServer(Listeners listeners, Set<Channel> open) {
        this.listeners = listeners;
        this.open = open;
    }

    /**
     * Binds and serves. The limits count for all addresses together.
     *
     * @param connectionsMax that may be open at once; three quarters of them from one source
     * @param halfOpenMax connections that may be in login at once; further ones are closed
     * @param halfOpenPerSourceMax the same from one address
     * @throws IllegalStateException if an address cannot be bound; the message says what to do
     */
    public static IscsiServer start(
            TransportLoops loops,
            List<InetSocketAddress> addresses,
            TargetContext target,
            int connectionsMax,
            int halfOpenMax,
            int halfOpenPerSourceMax) {
        Set<Channel> open = ConcurrentHashMap.newKeySet();
        Places places = new Places(connectionsMax, Math.max(1, connectionsMax * 3 / 4));
        Places halfOpen = new Places(halfOpenMax, halfOpenPerSourceMax);
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(loops.group())
                        .channel(loops.channelType())
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childOption(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new FixedRecvByteBufAllocator(READ_BYTES))
                        .childOption(
                                ChannelOption.WRITE_BUFFER_WATER_MARK,
                                new WriteBufferWaterMark(UNSENT_BYTES_LOW, UNSENT_BYTES_HIGH))
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel child) {
                                        accept(child, target, open, places, halfOpen);
                                    }
                                });
        return new IscsiServer(Listeners.bind(bootstrap, addresses, "iSCSI", places), open);
    }

    private static void accept(
            Channel child,
            TargetContext target,
            Set<Channel> open,
            Places places,
            Places halfOpen) {
        if (!(child.remoteAddress() instanceof InetSocketAddress peer)) {
            child.close(); // gone already
            return;
        }
        InetAddress source = peer.getAddress();
        open.add(child);
        child.closeFuture().addListener(_ -> open.remove(child));
        if (!halfOpen.enter(source)) {
            refuse(child, places, halfOpen);
            return;
        }
        child.pipeline().addLast(new Arrival(target, () -> halfOpen.leave(source)));
    }

    private static void refuse(Channel child, Places places, Places halfOpen) {
        LOG.warn(
                LogMarkers.CONNECTION_REFUSED,
                "iSCSI connection from {} refused: {} are open, {} of them in login",
                child.remoteAddress(),
                places.size(),
                halfOpen.size());
        child.close();
    }

    /** The bound addresses, with their ports. */
    public List<InetSocketAddress> addresses() {
        return listeners.addresses();
    }

    /**
     * Stops listening, asks initiators to log out, and waits until they have, {@link
     * #LOGOUT_SECONDS} at most; then ends what is left, and waits a while until that is closed.
     */
    public void close() {
        close(LOGOUT_SECONDS);
    }

    void close(int logoutSeconds) {
        listeners.close();
        List<Channel> closing = List.copyOf(open);
        tell(closing, new ConnectionHandler.LogoutWanted(logoutSeconds));
        await(closing, TimeUnit.SECONDS.toMillis(logoutSeconds));
        tell(closing, ConnectionHandler.SHUTDOWN);
        await(closing, CLOSE_MILLIS);
    }

    /** Until all are closed, or so long. */
    private static void await(List<Channel> closing, long millis) {
        CountDownLatch left = new CountDownLatch(closing.size());
        closing.forEach(child -> child.closeFuture().addListener(_ -> left.countDown()));
        try {
            if (!left.await(millis, TimeUnit.MILLISECONDS)) {
                LOG.info("{} iSCSI connections are open after {} ms", left.getCount(), millis);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // whoever stops this node is in a hurry
        }
    }

    private static void tell(List<Channel> children, Object event) {
        children.stream().filter(Channel::isOpen).forEach(child -> tell(child, event));
    }

    private static void tell(Channel child, Object event) {
        child.eventLoop()
                .execute(() -> {
                    if (child.eventLoop().inEventLoop()) {
                        child.pipeline().fireUserEventTriggered(event);
                    } else {
                        tell(child, event); // it has moved meanwhile
                    }
                });
    }
}
