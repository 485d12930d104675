package io.ashlar.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.crypt.Secret;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A server may refuse an upload before it reads the body. The SDK then drops the response's body,
 * and with it the error code. The JDK's server cannot answer so early.
 */
class S3EarlyAnswersTest {
    private record Refusal(int status, String code) {}

    private final AtomicInteger storedBytes = new AtomicInteger();

    /** Given the headers of an upload; null to accept it. */
    private volatile Function<Map<String, String>, Refusal> refusals;

    private ServerSocket server;
    private ObjectStore store;

    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().start(this::serve);
        store =
                new StoreLocation(
                                "s3://bucket/rack",
                                "http://127.0.0.1:" + server.getLocalPort(),
                                "",
                                "id",
                                Secret.of("secret"),
                                "",
                                StoreLocation.Options.NONE)
                        .open(_ -> {}, Map.of());
    }

    @AfterEach
    void stop() throws IOException {
        store.close();
        server.close();
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                answer(socket);
            } catch (IOException _) {
                // The client has given up, or the test is over.
            }
        }
    }

    private void answer(Socket socket) throws IOException {
        var in =
                new BufferedReader(
                        new InputStreamReader(
                                socket.getInputStream(), StandardCharsets.ISO_8859_1));
        String request = String.valueOf(in.readLine());
        Map<String, String> headers = new HashMap<>();
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            String[] header = line.toLowerCase(Locale.ROOT).split(": ", 2);
            headers.put(header[0], header[1]);
        }
        Refusal refusal =
                request.startsWith("PUT") ? refusals.apply(headers) : new Refusal(404, "NoSuchKey");
        if (refusal != null) {
            String body = "<Error><Code>" + refusal.code() + "</Code></Error>";
            respond(socket, refusal.status(), request.startsWith("HEAD") ? "" : body);
            return;
        }
        if (headers.containsKey("expect")) {
            send(socket, "HTTP/1.1 100 Continue\r\n\r\n");
        }
        storedBytes.addAndGet((int) in.skip(Long.parseLong(headers.get("content-length"))));
        respond(socket, 200, "");
    }

    private static void respond(Socket socket, int status, String body) throws IOException {
        send(
                socket,
                "HTTP/1.1 %s Status\r\nConnection: close\r\nContent-Length: %s\r\n\r\n%s"
                        .formatted(status, body.length(), body));
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4 << 20})
    void anUploadIsRepeatedWithoutAConditionThatIsNotImplemented(int bytes) {
        refusals =
                headers ->
                        headers.containsKey("if-none-match")
                                ? new Refusal(501, "NotImplemented")
                                : null;
        assertThat(store.put("a", new byte[bytes])).isTrue();
        assertThat(storedBytes).hasValue(bytes);
    }

    @Test
    void anUploadIsRepeatedAfterAConflict() {
        AtomicInteger attempts = new AtomicInteger();
        refusals =
                _ ->
                        attempts.getAndIncrement() == 0
                                ? new Refusal(409, "ConditionalRequestConflict")
                                : null;
        assertThat(store.put("a", new byte[4 << 20])).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "400, ExpiredToken, credentials",
        "404, NoSuchBucket, create the bucket",
        "501, NotImplemented, supports"
    })
    void theRemedyFollowsTheStatus(int status, String code, String remedy) {
        refusals = _ -> new Refusal(status, code);
        assertThatThrownBy(() -> store.put("a", new byte[4 << 20]))
                .hasMessageContaining(remedy)
                .hasMessageNotContaining("prune");
    }
}
