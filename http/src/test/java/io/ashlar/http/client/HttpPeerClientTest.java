package io.ashlar.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.api.Schemas;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.mirrors.PeerClient;
import io.ashlar.metadata.mirrors.MirrorPeer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A peer that is too old is refused with the remedy. The responses are those of release 0.4.0. */
class HttpPeerClientTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final UUID MIRROR = new UUID(2, 2);

    @Test
    void aReportWithoutExtrasIsRefused() throws IOException {
        String report =
                """
                {"cluster": "%s", "role": "source", "volumes": [], "points": [], "rpoSeconds": 60,
                 "bytesPerSecond": 0, "paused": false, "recovered": false, "mismatched": false,
                 "error": ""}\
                """
                        .formatted(CLUSTER);
        assertTooOld(200, report, peer -> peer.report(MIRROR));
    }

    @Test
    void anOfferThatThePeerCannotParseIsRefused() throws IOException {
        String failure =
                """
                {"code": "invalid",
                 "message": "the body has a field 'snapshots', which is unknown here",
                 "remedy": "there are: checkOnly, name, pool, volumes"}\
                """;
        var offer = new Schemas.PeerOffer("shop", "default", List.of(), true, true);
        assertTooOld(400, failure, peer -> peer.offer(MIRROR, offer));
    }

    private static void assertTooOld(int status, String body, Consumer<PeerClient> request)
            throws IOException {
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
                        exchange.sendResponseHeaders(status, bytes.length);
                        exchange.getResponseBody().write(bytes);
                    }
                });
        server.start();
        var keys = ClusterKeys.of(List.of(ClusterKeys.newKey()));
        var link =
                new MirrorPeer.Link(
                        CLUSTER,
                        List.of("127.0.0.1:" + server.getAddress().getPort()),
                        "",
                        "hash",
                        keys.seal(MirrorPeer.purpose("south"), new byte[] {'t'}));
        try (var peer = new HttpPeerClient("south", link, "t", System::nanoTime)) {
            assertThatExceptionOfType(ControlException.class)
                    .isThrownBy(() -> request.accept(peer))
                    .satisfies(e -> {
                        assertThat(e.failure().message()).startsWith("peer south is too old");
                        assertThat(e.failure().remedy()).contains("ashlar upgrade finalize");
                    });
        } finally {
            server.stop(0);
        }
    }
}
