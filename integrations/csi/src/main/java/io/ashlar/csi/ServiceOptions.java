package io.ashlar.csi;

import io.ashlar.csi.rpc.UnixSockets;
import io.grpc.BindableService;
import io.grpc.Server;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that the controller and the node service share. */
final class ServiceOptions {
    @Option(
            names = "--health-address",
            paramLabel = "[ADDRESS]:PORT",
            description = "Answer HTTP probes at /healthz.")
    private @Nullable InetSocketAddress healthAddress;

    @Option(
            names = "--topology",
            description =
                    "Report one topology segment for all nodes, which capacity tracking needs.")
    private boolean hasTopology;

    Map<String, String> topology() {
        return hasTopology ? Map.of(IdentityService.DRIVER_NAME + "/node", "true") : Map.of();
    }

    /** Serves the identity service too. */
    Server serve(Path socket, BindableService... services) throws IOException {
        Server server =
                UnixSockets.serve(
                        socket,
                        Stream.concat(
                                        Stream.of(new IdentityService(hasTopology)),
                                        Stream.of(services))
                                .toArray(BindableService[]::new));
        if (healthAddress != null) {
            HealthEndpoint.serve(healthAddress, socket);
        }
        return server;
    }
}
