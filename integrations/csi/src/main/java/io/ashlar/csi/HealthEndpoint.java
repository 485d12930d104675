package io.ashlar.csi;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.common.HostPort;
import io.ashlar.csi.rpc.UnixSockets;
import io.ashlar.csi.v1.IdentityGrpc;
import io.ashlar.csi.v1.ProbeRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.BindException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the kubelet's HTTP probes by calling the driver through its socket, as a new client
 * would.
 */
final class HealthEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(HealthEndpoint.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private HealthEndpoint() {}

    /** Parses {@code [ADDRESS]:PORT}; without an address it means all. */
    static InetSocketAddress parseAddress(String text) {
        return text.startsWith(":")
                ? new InetSocketAddress(HostPort.parse("127.0.0.1" + text).port())
                : HostPort.parse(text).socketAddress();
    }

    static void serve(InetSocketAddress address, Path socket) throws IOException {
        HttpServer server;
        try {
            server = HttpServer.create(address, 0);
        } catch (BindException e) {
            throw new IOException(
                    "cannot listen on "
                            + address
                            + " ("
                            + e.getMessage()
                            + "); choose another --health-address",
                    e);
        }
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext(
                "/healthz",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(
                                isServing(socket)
                                        ? HttpURLConnection.HTTP_OK
                                        : HttpURLConnection.HTTP_UNAVAILABLE,
                                -1);
                    }
                });
        server.start();
    }

    private static boolean isServing(Path socket) {
        ManagedChannel channel = UnixSockets.connect(socket);
        try {
            IdentityGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT)
                    .probe(ProbeRequest.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException e) {
            LOG.warn("the driver does not answer on {}: {}", socket, e.getMessage());
            return false;
        } finally {
            channel.shutdownNow();
        }
    }
}
