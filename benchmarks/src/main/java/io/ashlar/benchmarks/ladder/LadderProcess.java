package io.ashlar.benchmarks.ladder;

import com.sun.management.ThreadMXBean;
import io.ashlar.common.Check;
import io.ashlar.replication.transport.EventLoopShard;
import io.ashlar.replication.transport.Shards;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * One of three processes, with a {@link LadderNode} for each rung. The rungs share a JVM, so that
 * all of them fit into memory beside two clusters of Ashlar.
 *
 * <p>Arguments: a directory that contains {@link #KEY_STORE}, the node's index, the volume's
 * blocks, and the rungs. A node connects to those with a lower index, which must be ready.
 */
public final class LadderProcess {
    public static final int NODES = 3;
    public static final int FLOOR_PORT = 15299;

    /** Answers each connection with the bytes that the process has allocated, as a long. */
    public static final int ALLOCATED_PORT = 15298;

    /** A self-signed certificate, which every node presents and trusts. */
    public static final String KEY_STORE = "ladder.p12";

    public static final String KEY_STORE_PASSWORD = "ladder";

    /** The size of the floor's volume, as {@code floor-load.c} has it. */
    private static final int FLOOR_BLOCKS = 256;

    private final Shards loops = Shards.create(1, "ladder");
    private final int self;
    private final SslContext accepting;
    private final SslContext connecting;

    private LadderProcess(Path directory, int self) throws IOException, GeneralSecurityException {
        this.self = self;
        char[] password = KEY_STORE_PASSWORD.toCharArray();
        KeyStore store = KeyStore.getInstance(directory.resolve(KEY_STORE).toFile(), password);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        this.accepting =
                tls(SslContextBuilder.forServer(keys).clientAuth(ClientAuth.REQUIRE), trust);
        this.connecting = tls(SslContextBuilder.forClient().keyManager(keys), trust);
    }

    private static SslContext tls(SslContextBuilder builder, TrustManagerFactory trust)
            throws IOException {
        return builder.sslProvider(SslProvider.OPENSSL)
                .protocols("TLSv1.3")
                .trustManager(trust)
                .endpointIdentificationAlgorithm(null)
                .build();
    }

    public static String address(int node) {
        return "127.99.3." + (21 + node);
    }

    public static void main(String[] arguments) throws Exception {
        Check.haltOnViolation();
        Thread.setDefaultUncaughtExceptionHandler((_, bug) -> EventLoopShard.haltOnBug(bug));
        Path directory = Path.of(arguments[0]);
        var process = new LadderProcess(directory, Integer.parseInt(arguments[1]));
        Path own = Files.createDirectory(directory.resolve("ladder" + process.self));
        for (int i = 3; i < arguments.length; i++) {
            process.start(Rung.valueOf(arguments[i]), own, Integer.parseInt(arguments[2]));
        }
        process.listen(ALLOCATED_PORT, LadderProcess::reportAllocated);
        System.out.println("ready");
        Thread.currentThread().join();
    }

    private void start(Rung rung, Path directory, int blocks) throws IOException {
        Path path = directory.resolve(rung.name());
        Replica replica =
                rung.includes(Rung.STORE)
                        ? new ChunkReplica(path, loops.get(0))
                        : new RingReplica(path, blocks, loops.get(0));
        var node =
                new LadderNode(rung, self, rung == Rung.REPLICAS ? FLOOR_BLOCKS : blocks, replica);
        listen(
                rung.iscsiPort(),
                channel -> channel.pipeline().addLast(new IscsiHost(channel, node)));
        if (rung == Rung.REPLICAS) {
            listen(FLOOR_PORT, channel -> channel.pipeline().addLast(new FloorHost(channel, node)));
        }
        listen(rung.peerPort(), channel -> addPeer(rung, node, channel));
        for (int other = 0; other < self; other++) {
            new Bootstrap()
                    .group(loops.loops())
                    .channel(EpollSocketChannel.class)
                    .localAddress(address(self), 0)
                    .handler(initializer(_ -> {}))
                    .connect(address(other), rung.peerPort())
                    .addListener(
                            (ChannelFutureListener) done -> addPeer(rung, node, done.channel()))
                    .syncUninterruptibly();
        }
    }

    private void addPeer(Rung rung, LadderNode node, Channel channel) {
        String remote = ((InetSocketAddress) channel.remoteAddress()).getHostString();
        int other =
                IntStream.range(0, NODES)
                        .filter(i -> address(i).equals(remote))
                        .findFirst()
                        .orElseThrow();
        if (rung.includes(Rung.TLS)) {
            channel.pipeline()
                    .addLast((other > self ? accepting : connecting).newHandler(channel.alloc()));
        }
        channel.pipeline().addLast(node.connect(other, channel));
    }

    private static void reportAllocated(Channel channel) {
        long bytes =
                ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
        channel.eventLoop()
                .execute(() ->
                        channel.writeAndFlush(Unpooled.copyLong(bytes))
                                .addListener(ChannelFutureListener.CLOSE));
    }

    private void listen(int port, Consumer<Channel> setUp) {
        new ServerBootstrap()
                .group(loops.loops())
                .channel(loops.listenerType())
                .childHandler(initializer(setUp))
                .bind(address(self), port)
                .syncUninterruptibly();
    }

    private static ChannelHandler initializer(Consumer<Channel> setUp) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                setUp.accept(channel);
            }
        };
    }
}
