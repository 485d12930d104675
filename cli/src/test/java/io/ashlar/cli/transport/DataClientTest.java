package io.ashlar.cli.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Response;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that hangs or breaks off is an error that can be retried, and never wrong data. */
class DataClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Call<byte[]> READ = Api.readSnapshot("v", "s", 0L, 4, "e");

    private ServerSocket server;
    private URI node;
    private DataClient client;

    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        node = URI.create("http://127.0.0.1:" + server.getLocalPort());
        client = new DataClient(null, "secret", TIMEOUT);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    /** Answers one request and closes its connection. Returns the request's head. */
    private CompletableFuture<List<String>> answer(String response) {
        return CompletableFuture.supplyAsync(() -> {
            try (Socket socket = server.accept()) {
                var reader =
                        new BufferedReader(
                                new InputStreamReader(
                                        socket.getInputStream(), StandardCharsets.US_ASCII));
                List<String> head = reader.lines().takeWhile(line -> !line.isEmpty()).toList();
                socket.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                return head;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void theTokenIsNotSentWithoutTls() throws Exception {
        var head = answer("HTTP/1.1 200 OK\r\nContent-Length: 4\r\nX-Sum: 7\r\n\r\ndata");
        Response response = client.send(node, READ, TIMEOUT);
        assertThat(response.body()).asString().isEqualTo("data");
        assertThat(response.header("x-sum")).isEqualTo("7");
        assertThat(head.join()).isNotEmpty().noneMatch(line -> line.contains("secret"));
    }

    @Test
    void aTruncatedResponseIsAnError() {
        var head = answer("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nda");
        assertThatThrownBy(() -> client.send(node, READ, TIMEOUT)).isInstanceOf(IOException.class);
        assertThat(head.join()).isNotEmpty();
    }

    @Test
    void aNodeThatReadsNothingTimesOut() {
        var write = Api.writeImport("v", new byte[16 << 20], UUID.randomUUID(), 0L, null, null);
        assertThatThrownBy(() -> client.send(node, write, Duration.ofMillis(100)))
                .isInstanceOf(HttpTimeoutException.class);
    }

    @Test
    void aClosedPortIsAnError() throws IOException {
        server.close();
        assertThatThrownBy(() -> client.send(node, READ, TIMEOUT))
                .isInstanceOf(ConnectException.class);
    }
}
