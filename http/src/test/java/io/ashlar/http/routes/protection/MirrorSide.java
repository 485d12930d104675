package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.HostPort;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.control.LocalNode;
import io.ashlar.control.core.ImportWriter;
import io.ashlar.http.ApiServer;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.VolumeSnapshots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/** One of two open clusters, whose APIs talk over HTTP. Bodies use single quotes. */
final class MirrorSide extends ApiFixture implements AutoCloseable {
    private final ApiServer server;
    private final String addresses;
    final SteppedWorkers workers;

    /** The result of each write of a transfer. */
    Supplier<IoResult> writeResult = () -> IoResult.DONE;

    /** Runs before each barrier of a worker. */
    Runnable beforeBarrier = () -> {};

    MirrorSide(int number) {
        metadata.replaceState(metadata.state().withClusterId(new UUID(7, number)));
        try (ServerSocket free = new ServerSocket(0)) {
            HostPort address = new HostPort("127.0.0.1", free.getLocalPort());
            free.close();
            server = ApiServer.start(api, new BootTimeClock(), address, 16);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        addresses = "'addresses': ['127.0.0.1:" + server.port() + "']";
        workers =
                new SteppedWorkers(
                        api(faultyNode(), Optional.empty()).operations().mirroring.mirrorServices);
    }

    private LocalNode faultyNode() {
        var healthy = new FakeLocal();
        ImportWriter writer =
                new ImportWriter() {
                    @Override
                    public CompletableFuture<IoResult> submit(UUID stream, IoRequest request) {
                        return CompletableFuture.completedFuture(writeResult.get());
                    }

                    @Override
                    public boolean isHostIoQueued() {
                        return false;
                    }
                };
        VolumeSnapshots snapshots =
                (volumes, command, executor, done) -> {
                    beforeBarrier.run();
                    healthy.snapshots().change(volumes, command, executor, done);
                };
        return healthy.parts(healthy.self(), healthy, healthy, () -> KEYS, snapshots, writer);
    }

    private ApiResponse request(String method, String path, String body) {
        return send(method, "/v1/" + path, body.replace('\'', '"'));
    }

    JsonNode ok(String method, String path, String body) {
        ApiResponse response = request(method, path, body);
        JsonNode json = Json.MAPPER.readTree(response.body());
        assertThat(response.status()).as("%s", json).isBetween(200, 204);
        return json;
    }

    void refuses(String method, String path, String body, String reason) {
        ApiResponse response = request(method, path, body);
        assertThat(new String(response.body(), StandardCharsets.UTF_8)).contains(reason);
        assertThat(response.status()).isBetween(400, 409);
    }

    String invite(String name) {
        return ok("POST", "mirror-peers/" + name + "/invitation", "{" + addresses + "}")
                .path("secret")
                .asString();
    }

    String using(String invitation) {
        return "{'invitationSecret': '" + invitation + "', " + addresses + "}";
    }

    JsonNode status() {
        return ok("GET", "mirrors/shop", "");
    }

    Mirror mirror() {
        return metadata.state().mirrors().all().get("shop");
    }

    VolumeRecord volume(String name) {
        return metadata.state().volumeNamed(name).orElseThrow();
    }

    /** The conditions whose codes start like this, each as "CODE message". */
    List<String> health(String code) {
        return ok("GET", "health", "")
                .path("conditions")
                .valueStream()
                .map(each -> each.path("code").asString() + " " + each.path("message").asString())
                .filter(text -> text.startsWith(code))
                .toList();
    }

    void await(String state) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(status().toString()).contains("\"state\":\"" + state));
    }

    @Override
    public void close() {
        workers.close();
        api.operations().mirroring.mirrorServices.peers().close();
        server.close();
    }
}
