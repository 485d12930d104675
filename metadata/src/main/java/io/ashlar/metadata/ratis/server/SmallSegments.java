package io.ashlar.metadata.ratis.server;

import java.util.Objects;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.unix.IntegerUnixChannelOption;

/**
 * Limits the TCP segments of Raft's connections. Behind a switch port with a smaller MTU, Raft's
 * heartbeats would otherwise pass while its entries do not, and a leader could neither commit nor
 * transfer its leadership. The listening socket's limit applies in both directions.
 */
public final class SmallSegments {
    /** TCP's default, which every IPv4 link carries. */
    public static final int BYTES_MAX = 536;

    private static final int IPPROTO_TCP = 6;
    private static final int TCP_MAXSEG = 2;

    private SmallSegments() {}

    /** Adds the limit to a server's parameters, and keeps the customizer that they have. */
    public static Parameters addTo(Parameters parameters) {
        GrpcServices.Customizer other =
                Objects.requireNonNullElse(
                        GrpcConfigKeys.Server.servicesCustomizer(parameters),
                        GrpcServices.Customizer.getDefaultInstance());
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters, (server, types) -> limit(other.customize(server, types)));
        return parameters;
    }

    private static NettyServerBuilder limit(NettyServerBuilder server) {
        return Epoll.isAvailable()
                ? server.withOption(
                        new IntegerUnixChannelOption("TCP_MAXSEG", IPPROTO_TCP, TCP_MAXSEG),
                        BYTES_MAX)
                : server;
    }
}
