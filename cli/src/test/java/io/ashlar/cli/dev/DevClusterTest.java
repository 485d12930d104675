package io.ashlar.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.cli.common.CliException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevClusterTest {
    @TempDir private Path directory;

    /** Answers at the address of the first node, as one of this cluster. */
    private HttpServer server;

    private UUID answering = new UUID(7, 7);
    private final List<Integer> known = new ArrayList<>(List.of(1, 2, 3));
    private int offset;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        offset = server.getAddress().getPort() - DevSettings.API_PORT;
        server.createContext(
                "/",
                exchange -> {
                    boolean isLocal = exchange.getRequestURI().getPath().equals("/v1/local");
                    byte[] body = (isLocal ? local() : status()).getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private String local() {
        return "{\"cluster\": \"%s\", \"node\": 1}".formatted(answering);
    }

    private String status() {
        String nodes =
                known.stream()
                        .map("{\"id\": %s, \"up\": true, \"inTouch\": true}"::formatted)
                        .collect(Collectors.joining(","));
        return "{\"cluster\": \"%s\", \"health\": \"HEALTHY\", \"inTouch\": true, \"nodes\": [%s]}"
                .formatted(answering, nodes);
    }

    private DevCluster make(int portOffset) throws IOException {
        return DevCluster.make(directory, 3, "127.0.0.1", portOffset, 1, "");
    }

    /** Protects the volumes of another cluster: what answers there is not this one. */
    @Test
    void anotherClusterOnItsAddressesIsNotTakenForItsOwn() throws IOException {
        DevCluster cluster = make(offset);
        assertThat(cluster.status()).isNull();
        assertThatThrownBy(() -> cluster.start("64m", List.of(), 1))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("another cluster, " + answering)
                .hasMessageContaining("--port-offset");
        assertThat(make(offset + 1).settings().portOffset()).isEqualTo(offset + 1);
    }

    /** Protects who reads "is started" from a node that has ended at once. */
    @Test
    void aNodeThatEndsAtOnceIsTold() throws IOException {
        DevCluster cluster = make(offset);
        server.stop(0);
        DevNode node = cluster.node(1);
        cluster.start(node, "64m", List.of("-XX:NoSuchOption"));
        assertThatThrownBy(() -> cluster.awaitUp(node, false, 60))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("node 1 has exited")
                .hasMessageContaining("NoSuchOption");
    }

    /** Protects the cluster from a node that it has removed, and its operator from the riddle. */
    @Test
    void aRemovedNodeIsNotStartedAgain() throws IOException {
        make(offset);
        DevCluster cluster = DevCluster.withOneMore(directory);
        cluster.node(4).prepare(false);
        answering = cluster.settings().cluster();
        assertThat(cluster.status()).isNotNull();
        assertThat(cluster.nodes()).as("one that is yet to join").hasSize(4);
        known.add(4);
        cluster.status();
        known.remove(Integer.valueOf(4));
        cluster.status();
        assertThat(DevCluster.existing(directory).nodes()).hasSize(3);
        assertThatThrownBy(() -> cluster.start(cluster.node(4), "64m", List.of()))
                .hasMessageContaining("was removed")
                .hasMessageContaining("ashlar dev add-node");
        assertThat(DevCluster.withOneMore(directory).settings().total()).isEqualTo(5);
    }
}
