package io.ashlar.volume.transport;

import io.ashlar.common.LogMarkers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handler of a listening socket that closes connections beyond a limit. It does so on the accepting
 * thread: connections that waited for a busy event loop to refuse them would hold any number of
 * file descriptors meanwhile.
 */
public final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

    private final String protocol;
    private final Places places;

    /**
     * @param protocol named in the log
     */
    public ConnectionLimit(String protocol, Places places) {
        this.protocol = protocol;
        this.places = places;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel child = (Channel) accepted;
        if (!(child.remoteAddress() instanceof InetSocketAddress peer)) {
            child.unsafe().closeForcibly(); // gone already
            return;
        }
        InetAddress source = peer.getAddress();
        if (!places.enter(source)) {
            child.unsafe().closeForcibly(); // close() needs an event loop, and it has none yet
            LOG.warn(
                    LogMarkers.CONNECTION_REFUSED,
                    "{} connection from {} refused: too many, {} are open",
                    protocol,
                    peer,
                    places.size());
            return;
        }
        child.closeFuture().addListener(_ -> places.leave(source));
        context.fireChannelRead(child);
    }
}
