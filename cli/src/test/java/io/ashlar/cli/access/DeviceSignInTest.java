package io.ashlar.cli.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.cli.client.ClusterClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.junit.jupiter.api.Test;

/** A login outlasts polls that fail, and ends at a refusal. */
class DeviceSignInTest {
    private static final String DEVICE =
            """
            {"deviceSecret": "d", "userCode": "u", "url": "https://id.example.com", "intervalSeconds": 1, "expiresSeconds": 60}
            """;

    private static final String TOKEN =
            """
            {"token": {"name": "n", "role": "admin", "created": "2026-01-01T00:00:00Z"}, "secret": "s", "caFingerprint": "f"}
            """;

    /** With the status 0, the connection is closed instead. */
    private record Answer(int status, String body) {
        static Answer failure(int status, String code) {
            return new Answer(
                    status,
                    "{\"code\": \"%1$s\", \"message\": \"it is %1$s\", \"remedy\": \"r\"}"
                            .formatted(code));
        }
    }

    private final StringWriter out = new StringWriter();

    private String signIn(Answer... polls) throws IOException {
        Deque<Answer> answers = new ConcurrentLinkedDeque<>(List.of(polls));
        answers.addFirst(new Answer(201, DEVICE));
        HttpServer node =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> send(exchange, answers.remove()));
        node.start();
        try {
            return DeviceSignIn.run(
                    new ClusterClient("http://127.0.0.1:" + node.getAddress().getPort()),
                    null,
                    new PrintWriter(out));
        } finally {
            node.stop(0);
        }
    }

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        try (exchange) {
            if (answer.status() != 0) {
                byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(answer.status(), body.length);
                exchange.getResponseBody().write(body);
            }
        }
    }

    @Test
    void failuresOfTheProviderTheNodeAndTheNetworkAreReportedAndRetried() throws IOException {
        assertThat(
                        signIn(
                                Answer.failure(409, "sso_unavailable"),
                                Answer.failure(503, "busy"),
                                new Answer(0, ""),
                                new Answer(201, TOKEN)))
                .isEqualTo("s");
        assertThat(out.toString()).contains("it is sso_unavailable", "it is busy");
    }

    @Test
    void aRefusalEndsTheLogin() {
        assertThatThrownBy(() -> signIn(Answer.failure(403, "forbidden")))
                .hasMessageContaining("it is forbidden");
    }
}
