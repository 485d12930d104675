package io.ashlar.iscsi.transport;

import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.pdu.PduEncoder;
import io.ashlar.iscsi.pdu.TargetPdu;
import io.ashlar.iscsi.session.ConnectionMachine;
import io.ashlar.iscsi.session.ConnectionMachine.Event;
import io.ashlar.iscsi.session.Effects;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.volume.transport.FrontEndServer;
import io.ashlar.volume.transport.SocketHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;

/** Connects an iSCSI socket to its {@link ConnectionMachine}. */
final class ConnectionHandler extends SocketHandler<TargetPdu> implements Effects {
    private final PduEncoder encoder = new PduEncoder();
    private final ConnectionMachine machine;

    /**
     * @param onPastLogin called once, when the connection is no longer half-open
     */
    ConnectionHandler(TargetContext target, Channel channel, Runnable onPastLogin) {
        super(channel, onPastLogin);
        this.machine =
                new ConnectionMachine(
                        target, String.valueOf(channel.remoteAddress()), shard(), this);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == FrontEndServer.SHUTDOWN) {
            machine.step(new Event.Shutdown());
        } else if (event instanceof Event.LogoutWanted logout) {
            machine.step(logout);
        }
    }

    @Override
    protected void onRead(ByteBuf in, boolean queueEmpty) {
        machine.onRead(in, queueEmpty);
    }

    @Override
    protected void onTick() {
        if (takeOutputProgress()) {
            machine.step(new Event.OutputProgress());
        }
        machine.step(new Event.Tick());
    }

    @Override
    protected void onWritable() {
        machine.step(new Event.Writable());
    }

    @Override
    protected void onLost(String reason) {
        machine.step(new Event.TransportLost(reason));
    }

    @Override
    protected boolean isPastHandshake() {
        return machine.isPastLogin();
    }

    @Override
    protected int encodedBytesMax(int dataBytes) {
        return PduEncoder.bytesMax(dataBytes);
    }

    @Override
    protected void encode(TargetPdu pdu, Payload data, ByteBuf out) {
        encoder.encode(pdu, data, out);
    }

    @Override
    public void configure(boolean headerDigest, boolean dataDigest, int receiveBytesMax) {
        encoder.configure(headerDigest, dataDigest);
        machine.configureDecoder(headerDigest, dataDigest, receiveBytesMax);
    }
}
