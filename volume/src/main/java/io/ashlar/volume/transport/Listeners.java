package io.ashlar.volume.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** The listening sockets of a front end, one per portal. Safe for use by any thread. */
public final class Listeners implements AutoCloseable {
    private static final long CLOSE_MILLIS = 2_000;

    private final List<Channel> channels;

    private Listeners(List<Channel> channels) {
        this.channels = List.copyOf(channels);
    }

    /**
     * Binds all addresses, or none.
     *
     * @param protocol named in messages
     * @param slots the connection limit, which all portals share
     * @throws IllegalStateException if an address cannot be bound; the message says what to do
     */
    public static Listeners bind(
            ServerBootstrap bootstrap,
            List<InetSocketAddress> addresses,
            String protocol,
            ConnectionSlots slots) {
        List<Channel> channels = new ArrayList<>();
        for (InetSocketAddress address : addresses) {
            ChannelFuture bound =
                    bootstrap
                            .clone()
                            .handler(new ConnectionLimit(protocol, slots))
                            .bind(address)
                            .awaitUninterruptibly();
            if (!bound.isSuccess()) {
                new Listeners(channels).close();
                throw new IllegalStateException(
                        ("cannot listen for %s on %s port %s (%s): stop the program that uses the"
                                        + " port, or configure another address or port for this"
                                        + " node's %s target")
                                .formatted(
                                        protocol,
                                        address.getAddress().getHostAddress(),
                                        address.getPort(),
                                        bound.cause().getMessage(),
                                        protocol),
                        bound.cause());
            }
            channels.add(bound.channel());
        }
        return new Listeners(channels);
    }

    /** The bound addresses with their real ports, in the configured order. */
    public List<InetSocketAddress> addresses() {
        return channels.stream().map(each -> (InetSocketAddress) each.localAddress()).toList();
    }

    /** Stops listening; accepted connections stay open. */
    @Override
    public void close() {
        channels.forEach(each -> each.close().awaitUninterruptibly(CLOSE_MILLIS));
    }
}
