package io.ashlar.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.controller.ControllerService;
import io.ashlar.csi.controller.GroupControllerService;
import io.ashlar.csi.controller.SnapshotMetadataService;
import io.ashlar.csi.kubelet.GetInfoRequest;
import io.ashlar.csi.kubelet.NotifyRegistrationStatusRequest;
import io.ashlar.csi.kubelet.RegistrationGrpc;
import io.ashlar.csi.rpc.UnixSockets;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command line, and the registration with the kubelet over a real socket. */
final class MainTest {
    private final StringWriter errors = new StringWriter();
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "node --endpoint=tcp://a:1, 2, not a Unix socket",
        "node --node-name=$(NODE_NAME), 2, spec.nodeName",
        "node --portal-networks=192.0.2.0, 2, not a network",
        "node --health-address=:0, 2, 1 to 65535",
        "controller --api=http://a, 2, HTTPS",
        "controller --api=2001:db8::1, 2, [IPV6]",
        "controller --endpoint=unix://DIR/s --api=a --ca-file=DIR/ca --token-file=DIR/t, 1, Secret"
    })
    void explainsWrongArguments(String arguments, int exitCode, String message) {
        assertThat(run(arguments)).isEqualTo(exitCode);
        assertThat(errors.toString()).contains(message);
    }

    @Test
    void trainingNeedsNoPrivileges() {
        assertThat(run("train")).isZero();
    }

    @Test
    void everyCallOfTheControllerHasAHandler() {
        var cluster = new Cluster(null);
        // Binding fails if a call of the service's descriptor is missing.
        new ControllerService(cluster, Optional.empty(), Optional.empty()).bindService();
        new GroupControllerService(cluster).bindService();
        new SnapshotMetadataService(cluster).bindService();
    }

    @Test
    void exitsIfTheKubeletRefusesTheRegistration() throws Exception {
        var exitCode =
                CompletableFuture.supplyAsync(() ->
                        run(
                                "node --endpoint=unix://DIR/s --node-name=a --state-dir=DIR --registration-dir=DIR"));
        ManagedChannel channel = UnixSockets.connect(directory.resolve("csi.ashlar.io-reg.sock"));
        try {
            var stub =
                    RegistrationGrpc.newBlockingStub(channel)
                            .withWaitForReady()
                            .withDeadlineAfter(Duration.ofMinutes(1));
            assertThat(stub.getInfo(GetInfoRequest.getDefaultInstance()).getEndpoint())
                    .isEqualTo(directory + "/s");
            stub.notifyRegistrationStatus(
                    NotifyRegistrationStatusRequest.newBuilder().setError("no CSINode").build());
            assertThat(exitCode.get(1, TimeUnit.MINUTES)).isOne();
            assertThat(errors.toString()).contains("no CSINode");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void theHealthEndpointFailsWhenTheSocketIsGone() throws Exception {
        int port;
        try (var free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Path socket = directory.resolve("s");
        Server server = UnixSockets.serve(socket, new IdentityService(false));
        InetSocketAddress address = HealthEndpoint.parseAddress("127.0.0.1:" + port);
        HealthEndpoint.serve(address, socket);
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/healthz")).build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            assertThat(client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
            Files.delete(socket);
            assertThat(client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(503);
        } finally {
            server.shutdownNow();
        }
        assertThatThrownBy(() -> HealthEndpoint.serve(address, socket))
                .hasMessageContaining("--health-address");
    }

    private int run(String arguments) {
        return Main.commandLine()
                .setErr(new PrintWriter(errors))
                .execute(arguments.replace("DIR", directory.toString()).split(" "));
    }
}
