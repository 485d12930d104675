package io.ashlar.csi;

import io.ashlar.csi.initiator.PortalFilter;
import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.node.NodeService;
import io.ashlar.csi.rpc.UnixSockets;
import io.grpc.Server;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "node", description = "Serve the node service.")
@SuppressWarnings("NullAway.Init") // picocli sets the required options.
final class NodeCommand implements Callable<Integer> {
    @Option(
            names = "--endpoint",
            required = true,
            paramLabel = "unix://PATH",
            description = "The socket for the kubelet; it must have the same path on the host.")
    private UnixDomainSocketAddress endpoint;

    @Option(
            names = "--node-name",
            converter = NodeName.class,
            required = true,
            paramLabel = "NAME",
            description = "This node's name in Kubernetes.")
    private String nodeName;

    @Option(
            names = "--state-dir",
            required = true,
            paramLabel = "DIRECTORY",
            description = "A directory of the host, for the records of staged volumes.")
    private Path stateDirectory;

    @Option(
            names = "--registration-dir",
            paramLabel = "DIRECTORY",
            description = "Register with the kubelet that watches this directory.")
    private @Nullable Path registrationDirectory;

    @Option(
            names = "--portal-networks",
            split = ",",
            paramLabel = "CIDR",
            description = "Connect only to portals in these networks.")
    private List<IpSubnetFilterRule> networks = new ArrayList<>();

    @Option(
            names = "--max-volumes",
            paramLabel = "COUNT",
            description =
                    "How many volumes the scheduler may attach to this node; 0 for no limit (default: ${DEFAULT-VALUE}).")
    private int volumesMax = 256;

    @CommandLine.Mixin private ServiceOptions options;

    @CommandLine.Spec private CommandLine.Model.CommandSpec command;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (volumesMax < 0) {
            throw new CommandLine.ParameterException(
                    command.commandLine(), "--max-volumes must not be negative");
        }
        var service =
                new NodeService(
                        nodeName,
                        options.secretStore(),
                        volumesMax,
                        options.topology(),
                        stateDirectory,
                        new PortalFilter(networks));
        Server server = options.serve(endpoint.getPath(), service);
        service.startBackgroundWork();
        if (registrationDirectory == null) {
            server.awaitTermination();
            return 0;
        }
        var registration = new RegistrationService(endpoint.getPath());
        UnixSockets.serve(
                registrationDirectory.resolve(IdentityService.DRIVER_NAME + "-reg.sock"),
                registration);
        throw new IOException(
                "the kubelet refused to register the driver: " + registration.awaitRefusal());
    }

    /** Accepts only a name that has a {@link NodeId}. */
    static final class NodeName implements CommandLine.ITypeConverter<String> {
        @Override
        public String convert(String name) throws Exception {
            Main.converter(NodeId::ofName).convert(name);
            return name;
        }
    }
}
