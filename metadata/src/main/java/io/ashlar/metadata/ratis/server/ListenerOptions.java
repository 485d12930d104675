package io.ashlar.metadata.ratis.server;

import java.util.Objects;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.unix.IntegerUnixChannelOption;

/** The socket options of Raft's port, which need Netty's native transport. */
public final class ListenerOptions {
    /**
     * TCP's default, which every IPv4 link carries. Behind a switch port with a smaller MTU, Raft's
     * heartbeats would otherwise pass while its entries do not, and a leader could neither commit
     * nor transfer its leadership. The listening socket's limit applies in both directions.
     */
    public static final int SEGMENT_BYTES_MAX = 536;

    /**
     * The kernel keeps a connection until its first byte arrives, or for this long. So a peer's
     * link probe, which resets its connection at once, never makes gRPC set up TLS and HTTP/2.
     */
    private static final int DEFER_ACCEPT_SECONDS = 1;

    private static final int IPPROTO_TCP = 6;
    private static final int TCP_MAXSEG = 2;

    private ListenerOptions() {}

    /** Adds the options to a server's parameters, and keeps the customizer that they have. */
    public static Parameters addTo(Parameters parameters) {
        GrpcServices.Customizer other =
                Objects.requireNonNullElse(
                        GrpcConfigKeys.Server.servicesCustomizer(parameters),
                        GrpcServices.Customizer.getDefaultInstance());
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters, (server, types) -> configure(other.customize(server, types)));
        return parameters;
    }

    private static NettyServerBuilder configure(NettyServerBuilder server) {
        return Epoll.isAvailable()
                ? server.withOption(
                                new IntegerUnixChannelOption("TCP_MAXSEG", IPPROTO_TCP, TCP_MAXSEG),
                                SEGMENT_BYTES_MAX)
                        .withOption(EpollChannelOption.TCP_DEFER_ACCEPT, DEFER_ACCEPT_SECONDS)
                        // The engine may restart while the node's address is missing from its link.
                        .withOption(EpollChannelOption.IP_FREEBIND, true)
                : server;
    }
}
