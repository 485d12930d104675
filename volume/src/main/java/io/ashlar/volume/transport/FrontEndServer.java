package io.ashlar.volume.transport;

import io.ashlar.common.LogMarkers;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening sockets and open connections of one front end. Thread-safe. */
public final class FrontEndServer implements AutoCloseable {
    /** The user event that starts the graceful shutdown of a connection. */
    public static final Object SHUTDOWN = new Object();

    private static final Logger LOG = LoggerFactory.getLogger(FrontEndServer.class);
    private static final int READ_BYTES = 128 * 1024;

    /** The loop then serves its other sockets, so that a large writer's backlog delays no other. */
    private static final int READS_PER_TURN = 2;

    private static final long CLOSE_MILLIS = 2_000;

    /** Creates the handler of an accepted connection. */
    @FunctionalInterface
    public interface Handlers {
        /**
         * @param onEstablished must be called once, when the connection is no longer half-open
         */
        ChannelHandler create(Channel channel, Runnable onEstablished);
    }

    /**
     * @param name of the protocol, for log lines and errors
     * @param backlog of the listening sockets
     * @param all limits all connections
     * @param halfOpen limits the connections that have not completed their login or Connect
     */
    public record Protocol(
            String name,
            int backlog,
            ConnectionSlots all,
            ConnectionSlots halfOpen,
            Handlers handlers) {}

    private final Protocol protocol;
    private final Listeners listeners;
    private final Set<Channel> open;

    private FrontEndServer(Protocol protocol, Listeners listeners, Set<Channel> open) {
        this.protocol = protocol;
        this.listeners = listeners;
        this.open = open;
    }

    /**
     * Binds all addresses, which share the protocol's limits.
     *
     * @throws IllegalStateException if an address cannot be bound; the message has the remedy
     */
    public static FrontEndServer start(
            TransportLoops loops, List<InetSocketAddress> addresses, Protocol protocol) {
        Set<Channel> open = ConcurrentHashMap.newKeySet();
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(loops.group())
                        .channel(loops.channelType())
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(ChannelOption.SO_BACKLOG, protocol.backlog())
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childOption(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new FixedRecvByteBufAllocator(READ_BYTES)
                                        .maxMessagesPerRead(READS_PER_TURN))
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel child) {
                                        accept(child, protocol, open);
                                    }
                                });
        return new FrontEndServer(
                protocol,
                Listeners.bind(bootstrap, addresses, protocol.name(), protocol.all()),
                open);
    }

    private static void accept(Channel child, Protocol protocol, Set<Channel> open) {
        if (!(child.remoteAddress() instanceof InetSocketAddress peer)) {
            child.close(); // the peer has already disconnected
            return;
        }
        InetAddress source = peer.getAddress();
        open.add(child);
        child.closeFuture().addListener(_ -> open.remove(child));
        ConnectionSlots halfOpen = protocol.halfOpen();
        if (halfOpen.enter(source)) {
            child.pipeline()
                    .addLast(protocol.handlers().create(child, () -> halfOpen.leave(source)));
            return;
        }
        LOG.warn(
                LogMarkers.CONNECTION_REFUSED,
                "{} connection from {} refused: {} are open, {} of them half-open",
                protocol.name(),
                child.remoteAddress(),
                protocol.all().size(),
                halfOpen.size());
        child.close();
    }

    /** The bound addresses, with their ports. */
    public List<InetSocketAddress> addresses() {
        return listeners.addresses();
    }

    /** Stops listening, shuts down all connections, and waits briefly for them to close. */
    @Override
    public void close() {
        drain(SHUTDOWN, CLOSE_MILLIS);
    }

    /**
     * Stops listening, fires a user event on every connection, and waits until all have closed or
     * the timeout expires.
     */
    public void drain(Object event, long timeoutMillis) {
        listeners.close();
        List<Channel> closing = List.copyOf(open);
        CountDownLatch left = new CountDownLatch(closing.size());
        for (Channel child : closing) {
            child.closeFuture().addListener(_ -> left.countDown());
            if (child.isOpen()) {
                fire(child, event);
            }
        }
        try {
            if (!left.await(timeoutMillis, TimeUnit.MILLISECONDS)) {
                LOG.info(
                        "{} {} connections are open after {} ms",
                        left.getCount(),
                        protocol.name(),
                        timeoutMillis);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void fire(Channel child, Object event) {
        child.eventLoop()
                .execute(() -> {
                    if (child.eventLoop().inEventLoop()) {
                        child.pipeline().fireUserEventTriggered(event);
                    } else {
                        fire(child, event); // it has moved to another event loop
                    }
                });
    }
}
