package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.http.routes.SecureApiFixture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Protects a node from running out of file descriptors: a connection that ends frees its own. */
class SecureConnectionsTest extends SecureApiFixture {
    private static final int CONNECTIONS = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    enum Ending {
        CLOSE_AFTER_RESPONSE,
        RESET_AFTER_RESPONSE,
        RESET_AFTER_REQUEST,
        CLOSE_AFTER_HANDSHAKE,
        MALFORMED_REQUEST,
        NO_HANDSHAKE
    }

    @ParameterizedTest
    @EnumSource
    void noSocketRemains(Ending ending) throws IOException {
        Set<String> before = sockets();
        for (int i = 0; i < CONNECTIONS; i++) {
            connect(ending);
        }
        // The JDK opens a socket or two of its own on first use.
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(newSockets(before)).hasSizeLessThan(CONNECTIONS / 2));
    }

    private void connect(Ending ending) throws IOException {
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            if (ending == Ending.NO_HANDSHAKE) {
                return;
            }
            var tls =
                    (SSLSocket)
                            TRUST.context()
                                    .getSocketFactory()
                                    .createSocket(plain, "127.0.0.1", server.port(), true);
            tls.startHandshake();
            if (ending != Ending.CLOSE_AFTER_HANDSHAKE) {
                String request =
                        ending == Ending.MALFORMED_REQUEST
                                ? "nonsense\r\n\r\n"
                                : "GET /v1/status HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
                tls.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            }
            if (ending == Ending.CLOSE_AFTER_RESPONSE || ending == Ending.RESET_AFTER_RESPONSE) {
                assertThat(tls.getInputStream().read()).isEqualTo('H');
            }
            if (ending == Ending.RESET_AFTER_RESPONSE || ending == Ending.RESET_AFTER_REQUEST) {
                plain.setSoLinger(true, 0);
            } else {
                tls.close();
            }
        }
    }

    private static Set<String> newSockets(Set<String> before) throws IOException {
        Set<String> now = sockets();
        now.removeAll(before);
        return now;
    }

    private static Set<String> sockets() throws IOException {
        Set<String> sockets = new HashSet<>();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    sockets.add(Files.readSymbolicLink(descriptor).toString());
                } catch (IOException _) {
                    // It was closed meanwhile.
                }
            }
        }
        sockets.removeIf(target -> !target.startsWith("socket:"));
        return sockets;
    }
}
