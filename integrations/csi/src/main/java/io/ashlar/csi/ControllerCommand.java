package io.ashlar.csi;

import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.cluster.Credentials;
import io.ashlar.csi.cluster.FailoverClient;
import io.ashlar.csi.controller.ControllerService;
import io.ashlar.csi.controller.GroupControllerService;
import io.ashlar.csi.controller.HostSecrets;
import io.ashlar.csi.controller.SnapshotMetadataService;
import java.io.IOException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "controller", description = "Serve the controller service.")
@SuppressWarnings("NullAway.Init") // picocli sets the required options.
final class ControllerCommand implements Callable<Integer> {
    /** Short, since another node can be tried. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    @Option(
            names = "--endpoint",
            required = true,
            paramLabel = "unix://PATH",
            description = "The socket for the sidecars.")
    private UnixDomainSocketAddress endpoint;

    @Option(
            names = "--api",
            required = true,
            split = ",",
            paramLabel = "HOST[:PORT]",
            description = "The API addresses of the cluster's nodes.")
    private List<URI> nodes;

    @Option(
            names = "--ca-file",
            required = true,
            paramLabel = "FILE",
            description = "The cluster's CA certificate.")
    private Path caFile;

    @Option(
            names = "--token-file",
            required = true,
            paramLabel = "FILE",
            description = "An operator token of a project.")
    private Path tokenFile;

    @Mixin private ServiceOptions options;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var cluster =
                new Cluster(
                        new FailoverClient(
                                nodes, new Credentials(caFile, tokenFile, CONNECT_TIMEOUT)));
        Optional<HostSecrets> secrets =
                options.secretStore().map(store -> new HostSecrets(cluster, store));
        secrets.ifPresent(HostSecrets::start);
        options.serve(
                        endpoint.getPath(),
                        new ControllerService(cluster, secrets, options.nodeVolumes()),
                        new GroupControllerService(cluster),
                        new SnapshotMetadataService(cluster))
                .awaitTermination();
        return 0;
    }
}
