package io.ashlar.cli.check;

import io.ashlar.cli.client.NodeFile;
import io.ashlar.cli.common.NodePort;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The node that this server has, or is to get.
 *
 * @param isConfigured whether it exists; its ports are then its own, even while it is stopped
 */
record NodePlan(
        boolean isConfigured,
        boolean isWitness,
        Path metadataDirectory,
        List<Path> dataDirectories,
        List<Path> indexDirectories,
        List<Endpoint> endpoints) {
    static NodePlan of(NodeFile node) {
        return new NodePlan(
                true,
                node.isWitness(),
                node.metadataDirectory(),
                node.dataDirectories(),
                node.indexDirectories(),
                Stream.of(NodePort.values())
                        .flatMap(port ->
                                node.addresses(port).stream()
                                        .map(address -> new Endpoint(port, address)))
                        .toList());
    }

    /** The addresses on which it listens for other nodes. */
    Stream<InetAddress> nodeAddresses() {
        return endpoints.stream()
                .filter(endpoint -> !endpoint.port().isForClients())
                .map(Endpoint::host);
    }
}
