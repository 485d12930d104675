package io.ashlar.node.startup;

import io.ashlar.common.HostPort;
import io.ashlar.node.configuration.Directories;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.services.MetadataReserve;
import io.ashlar.nvme.NvmeTarget;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Checks ports and disks before anything is opened, so that common problems give a one-line error
 * and change nothing. Other problems are reported by the component that hits them.
 */
final class Preflight {
    /** Free space that the Raft log and the state files need at the first start. */
    private static final long METADATA_BYTES_MIN = 64L << 20;

    private Preflight() {}

    /**
     * @throws OperatorException for the first problem
     */
    static void check(NodeConfiguration configuration) {
        configuration
                .addresses()
                .byKey()
                .forEach((key, address) ->
                        port(configuration, key, address, address.socketAddress()));
        rdma(configuration);
        Path metadata = configuration.metadataDirectory();
        boolean hasReserve = MetadataReserve.releaseForStart(metadata);
        long bytesMin = hasReserve ? MetadataReserve.FREE_BYTES_MIN : METADATA_BYTES_MIN;
        Directories.checkSpace(configuration, "metadataDirectory", metadata, bytesMin);
    }

    private static void rdma(NodeConfiguration configuration) {
        Map<String, HostPort> portals = configuration.addresses().rdmaByKey();
        // Binding any TCP port shows whether this machine has the address.
        portals.forEach((key, portal) ->
                port(
                        configuration,
                        key,
                        portal,
                        new InetSocketAddress(portal.socketAddress().getAddress(), 0)));
        Optional<String> problem = portals.isEmpty() ? Optional.empty() : NvmeTarget.rdmaProblem();
        if (problem.isPresent()) {
            throw configuration.refusal("addresses.nvmeRdma", problem.get(), null);
        }
    }

    private static void port(
            NodeConfiguration configuration,
            String key,
            HostPort address,
            InetSocketAddress probe) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(probe);
        } catch (IOException e) {
            throw configuration.refusal(
                    "addresses." + key, "cannot listen on " + address + ": " + problem(e), e);
        }
    }

    private static String problem(IOException e) {
        String message = String.valueOf(e.getMessage());
        if (!(e instanceof BindException)) {
            return message + "; choose another address";
        }
        return message.contains("assign")
                ? "this machine has no such address; correct it"
                : "the port is in use or not allowed ("
                        + message
                        + "); stop what listens there, or choose another port";
    }
}
