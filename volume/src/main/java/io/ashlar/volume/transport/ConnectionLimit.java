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
 * A listening socket's handler that closes connections beyond a limit. It runs on the accepting
 * thread, since connections waiting for a busy event loop to reject them could exhaust the file
 * descriptors.
 */
public final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

    private final String protocol;
    private final ConnectionSlots slots;

    /**
     * @param protocol named in the log
     */
    public ConnectionLimit(String protocol, ConnectionSlots slots) {
        this.protocol = protocol;
        this.slots = slots;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel child = (Channel) accepted;
        if (!(child.remoteAddress() instanceof InetSocketAddress peer)) {
            child.unsafe().closeForcibly(); // already closed
            return;
        }
        InetAddress source = peer.getAddress();
        if (!slots.enter(source)) {
            child.unsafe().closeForcibly(); // close() needs an event loop, and it has none yet
            LOG.warn(
                    LogMarkers.CONNECTION_REFUSED,
                    "{} connection from {} refused: too many, {} are open",
                    protocol,
                    peer,
                    slots.size());
            return;
        }
        child.closeFuture().addListener(_ -> slots.leave(source));
        context.fireChannelRead(child);
    }
}
