package io.ashlar.iscsi.transport;

import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.LoginRequestPdu;
import io.ashlar.iscsi.session.ConnectionMachine.Event;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.volume.transport.EventLoopShard;
import io.ashlar.volume.transport.FrontEndServer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a connection until its session is known. One event loop serves all connections of a
 * session (ADR 13), and the header of the first login request identifies the session. If another
 * loop serves that session, the socket moves there; then a {@link ConnectionHandler} replaces this
 * handler.
 */
final class Arrival extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Arrival.class);

    private final TargetContext target;
    private final Runnable onPastLogin;
    private ByteBuf held = Unpooled.EMPTY_BUFFER;
    private @Nullable ScheduledFuture<?> deadline;
    private boolean moving;
    private boolean over;

    /**
     * @param onPastLogin called once, when the connection is no longer half-open
     */
    Arrival(TargetContext target, Runnable onPastLogin) {
        this.target = target;
        this.onPastLogin = onPastLogin;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Channel channel = context.channel();
        deadline =
                channel.eventLoop()
                        .schedule(
                                () -> {
                                    LOG.info(
                                            "iSCSI connection from {} closed: no login request",
                                            channel.remoteAddress());
                                    channel.close();
                                },
                                target.limits().loginSeconds(),
                                TimeUnit.SECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        held = held.isReadable() ? Unpooled.wrappedBuffer(held, in) : in;
        if (moving || held.readableBytes() < Bhs.BYTES) {
            return;
        }
        Channel channel = context.channel();
        int tsih = LoginRequestPdu.tsihOf(held);
        if (tsih != 0
                && target.sessions().shard(tsih) instanceof EventLoopShard home
                && home.loop() != channel.eventLoop()) {
            moving = true;
            home.adopt(
                    channel,
                    () -> handOver(channel),
                    () -> {
                        channel.close();
                        end();
                    });
        } else {
            handOver(channel);
        }
    }

    /** Runs on the connection's final event loop. */
    private void handOver(Channel channel) {
        over = true;
        stopWaiting();
        channel.pipeline().replace(this, null, new ConnectionHandler(target, channel, onPastLogin));
        channel.pipeline().fireChannelRead(held);
    }

    private void stopWaiting() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end();
    }

    private void end() {
        if (!over) {
            over = true;
            stopWaiting();
            held.release();
            onPastLogin.run();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == FrontEndServer.SHUTDOWN || event instanceof Event.LogoutWanted) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
