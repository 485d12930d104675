package io.ashlar.volume.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections beyond the limit hold no file descriptor. */
@Timeout(120)
final class ConnectionLimitTest {
    /** Protects the node's descriptors while the loop that serves connections is busy. */
    @Test
    void theAcceptingThreadRefusesAndAClosedConnectionMakesRoom() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        ConnectionSlots places = new ConnectionSlots(1, 1);
        BlockingQueue<Channel> served = new LinkedBlockingQueue<>();
        Semaphore busy = new Semaphore(0);
        try (TransportLoops acceptor = TransportLoops.create(1);
                TransportLoops worker = TransportLoops.create(1)) {
            Channel server =
                    new ServerBootstrap()
                            .group(acceptor.group(), worker.group())
                            .channel(acceptor.channelType())
                            .handler(new ConnectionLimit("test", places))
                            .childHandler(
                                    new ChannelInitializer<Channel>() {
                                        @Override
                                        protected void initChannel(Channel child) {
                                            served.add(child);
                                        }
                                    })
                            .bind(loopback, 0)
                            .sync()
                            .channel();
            int port = ((InetSocketAddress) server.localAddress()).getPort();
            worker.group().execute(busy::acquireUninterruptibly);
            try (Socket _ = new Socket(loopback, port);
                    Socket second = new Socket(loopback, port)) {
                second.setSoTimeout(60_000);
                assertThat(second.getInputStream().read()).isEqualTo(-1);
                assertThat(places.size()).isOne();
            } finally {
                busy.release();
            }
            served.take().close().sync();
            assertThat(worker.group().submit(places::size).get()).isZero();
        }
    }
}
