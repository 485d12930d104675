package io.ashlar.nvme.transport;

import io.ashlar.common.LogMarkers;
import io.ashlar.nvme.controller.TargetContext;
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

/** Listening sockets of a target, and its open connections. Safe for use by any thread. */
public final class NvmeServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NvmeServer.class);

    /** One read of a socket, in bytes. */
    private static final int READ_BYTES = 128 * 1024;

    /** Unsent bytes at which a connection is no longer read, and from which it is again. */
    private static final int UNSENT_BYTES_HIGH = 8 * 1024 * 1024;

    private static final int UNSENT_BYTES_LOW = 2 * 1024 * 1024;
    private static final int BACKLOG = 1024;
    private static final long CLOSE_MILLIS = 2_000;

    private final Listeners listeners;
    private final Set<Channel> open;

    private NvmeServer(Listeners listeners, Set<Channel> open) {
        this.listeners = listeners;
        this.open = open;
    }

    /**
     * Binds and serves.
     *
     * @param isForDiscovery whether nothing else is served here
     * @param places for all connections of the node
     * @param halfOpen for those that are no queue yet
     * @throws IllegalStateException if an address cannot be bound; the message says what to do
     */
    public static NvmeServer start(
            TransportLoops loops,
            List<InetSocketAddress> addresses,
            TargetContext target,
            boolean isForDiscovery,
            Places places,
            Places halfOpen) {
        Set<Channel> open = ConcurrentHashMap.newKeySet();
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
                                        accept(
                                                child,
                                                target,
                                                isForDiscovery,
                                                open,
                                                places,
                                                halfOpen);
                                    }
                                });
        return new NvmeServer(Listeners.bind(bootstrap, addresses, "NVMe", places), open);
    }

    private static void accept(
            Channel child,
            TargetContext target,
            boolean isForDiscovery,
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
        child.pipeline()
                .addLast(
                        new ConnectionHandler(
                                target, child, isForDiscovery, () -> halfOpen.leave(source)));
    }

    private static void refuse(Channel child, Places places, Places halfOpen) {
        LOG.warn(
                LogMarkers.CONNECTION_REFUSED,
                "NVMe connection from {} refused: {} are open, {} of them are no queue yet",
                child.remoteAddress(),
                places.size(),
                halfOpen.size());
        child.close();
    }

    /** The bound addresses, with their ports. */
    public List<InetSocketAddress> addresses() {
        return listeners.addresses();
    }

    /** Stops listening, ends all connections, and waits a while until they are closed. */
    @Override
    public void close() {
        listeners.close();
        List<Channel> closing = List.copyOf(open);
        CountDownLatch left = new CountDownLatch(closing.size());
        for (Channel child : closing) {
            child.closeFuture().addListener(_ -> left.countDown());
            end(child);
        }
        try {
            if (!left.await(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.info("{} NVMe connections are open after {} ms", left.getCount(), CLOSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // whoever stops this node is in a hurry
        }
    }

    private static void end(Channel child) {
        child.eventLoop()
                .execute(() -> {
                    if (child.eventLoop().inEventLoop()) {
                        child.pipeline().fireUserEventTriggered(ConnectionHandler.SHUTDOWN);
                    } else {
                        end(child); // it has moved meanwhile
                    }
                });
    }
}
