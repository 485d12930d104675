package io.ashlar.metadata.ratis.links;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A port that counts as blocked isolates a node, so only a blocked port may. */
final class PortProbeTest {
    private ServerSocket server;
    private boolean hasNameServer = true;
    private int packetsToLose;
    private final PortProbe probe = new PortProbe(this::resolve, this::connect);

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void theLastAddressIsUsedWhileNamesDoNotResolve() throws IOException {
        assertThat(accepts("store1")).isTrue();
        hasNameServer = false;

        assertThat(accepts("store1")).isTrue();
        assertThat(accepts("store2")).isFalse();
        server.close();
        assertThat(accepts("store1")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void oneLostPacketIsTolerated(int lost, boolean isUp) {
        packetsToLose = lost;
        assertThat(accepts("store1")).isEqualTo(isUp);
    }

    private boolean accepts(String host) {
        return probe.accepts(host + ":" + server.getLocalPort());
    }

    private InetAddress resolve(String host) throws UnknownHostException {
        if (!hasNameServer) {
            throw new UnknownHostException(host);
        }
        return InetAddress.getLoopbackAddress();
    }

    private void connect(InetSocketAddress address, int timeoutMillis) throws IOException {
        if (packetsToLose-- > 0) {
            throw new SocketTimeoutException();
        }
        PortProbe.connect(address, timeoutMillis);
    }
}
