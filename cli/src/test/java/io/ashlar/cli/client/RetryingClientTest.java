package io.ashlar.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.api.Api;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A piece is read from the node that stores it, and from any other if that node fails. */
class RetryingClientTest {
    private static final byte[] DATA = {1, 2, 3};
    private final List<HttpServer> servers = new ArrayList<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    private String node(int status, byte[] body) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String address = "127.0.0.1:" + server.getAddress().getPort();
        server.createContext(
                "/",
                exchange -> {
                    asked.add(address);
                    exchange.getResponseHeaders()
                            .add("Ashlar-Crc32c", RetryingClient.checksum(DATA));
                    exchange.sendResponseHeaders(status, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
        servers.add(server);
        return address;
    }

    private static void read(RetryingClient client, String address) {
        var piece = client.read(Api.readSnapshot("db", "s", 0L, DATA.length, null), address);
        assertThat(piece.orElseThrow().toByteArray()).isEqualTo(DATA);
    }

    @Test
    void onlyTheClientsOwnNodesAreAsked() throws IOException {
        String first = node(200, DATA);
        String second = node(200, DATA);
        var client = new RetryingClient(new ClusterClient(first + "," + second));

        read(client, second);
        read(client, node(200, DATA));

        assertThat(asked).containsExactly(second, first);
    }

    @Test
    void aNodeThatHasFailedIsNotAskedAgain() throws IOException {
        String first = node(200, DATA);
        String failing = node(503, DATA);
        var client = new RetryingClient(new ClusterClient(first + "," + failing));

        read(client, failing);
        read(client, failing);

        assertThat(asked).containsExactly(failing, first, first);
    }

    @Test
    void aCorruptedPieceIsReadFromAnotherNode() throws IOException {
        String first = node(200, DATA);
        String corrupting = node(200, new byte[] {1, 2, 4});

        read(new RetryingClient(new ClusterClient(first + "," + corrupting)), corrupting);

        assertThat(asked).startsWith(corrupting).endsWith(first);
    }
}
