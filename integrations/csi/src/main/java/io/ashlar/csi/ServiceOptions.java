package io.ashlar.csi;

import io.ashlar.csi.kubernetes.KubernetesApi;
import io.ashlar.csi.kubernetes.NodeVolumes;
import io.ashlar.csi.kubernetes.SecretStore;
import io.ashlar.csi.rpc.UnixSockets;
import io.grpc.BindableService;
import io.grpc.Server;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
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

    @Option(
            names = "--secrets-namespace",
            paramLabel = "NAME",
            description =
                    "Make nodes authenticate, with secrets that they store in this Kubernetes namespace.")
    private @Nullable String secretsNamespace;

    @Option(
            names = "--kubernetes-api",
            paramLabel = "HOST:PORT",
            description = "Kubernetes' API server (default: the pod's service address).")
    private @Nullable URI kubernetesApi;

    @Option(
            names = "--service-account-dir",
            paramLabel = "DIRECTORY",
            description =
                    "Directory with the token and the CA for Kubernetes (default: ${DEFAULT-VALUE}).")
    private Path serviceAccount = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    /** Empty if nodes do not authenticate. */
    Optional<SecretStore> secretStore() {
        return Optional.ofNullable(secretsNamespace)
                .map(name -> new SecretStore(kubernetes(), name));
    }

    /** Empty outside Kubernetes. */
    Optional<NodeVolumes> nodeVolumes() {
        return kubernetesApi == null && !Files.isDirectory(serviceAccount)
                ? Optional.empty()
                : Optional.of(new NodeVolumes(kubernetes(), IdentityService.DRIVER_NAME));
    }

    private KubernetesApi kubernetes() {
        URI server =
                kubernetesApi != null ? kubernetesApi : KubernetesApi.serverIn(System.getenv());
        return new KubernetesApi(server, serviceAccount);
    }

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
