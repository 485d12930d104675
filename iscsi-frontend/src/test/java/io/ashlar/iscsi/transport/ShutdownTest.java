package io.ashlar.iscsi.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.iscsi.pdu.AsyncMessagePdu;
import io.ashlar.iscsi.pdu.LogoutRequestPdu;
import io.ashlar.iscsi.pdu.LogoutResponsePdu;
import io.ashlar.iscsi.pdu.TargetPdu;
import io.ashlar.volume.transport.TransportLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** How long a node's stop waits for its hosts. */
final class ShutdownTest {
    /** Longer than the test may take, so that nothing here ends by the limit alone. */
    private static final int LONG_SECONDS = 600;

    private static SessionLoopTest.Client client(IscsiServer server) throws IOException {
        Socket socket =
                new Socket(
                        server.addresses().getFirst().getAddress(),
                        server.addresses().getFirst().getPort());
        socket.setSoTimeout(SessionLoopTest.PATIENCE_MILLIS);
        SessionLoopTest.Client client = new SessionLoopTest.Client(socket, 1);
        assertThat(client.login(0, 1).status()).isZero();
        return client;
    }

    private static IscsiServer server(TransportLoops loops) {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return IscsiServer.start(loops, List.of(any), new SessionLoopTest().target, 16, 16, 16);
    }

    /** Protects maintenance: hosts that log out when they are asked to hold nothing up. */
    @Test
    void aStopIsOverWhenAllHaveLoggedOut() throws Exception {
        try (TransportLoops loops = TransportLoops.create(2)) {
            IscsiServer server = server(loops);
            SessionLoopTest.Client client = client(server);
            CompletableFuture<Void> closed =
                    CompletableFuture.runAsync(() -> server.close(LONG_SECONDS));
            AsyncMessagePdu message = client.receive(AsyncMessagePdu.class);
            assertThat(message.event()).isEqualTo(AsyncMessagePdu.REQUESTS_LOGOUT);
            assertThat(message.parameter3()).isEqualTo(LONG_SECONDS);
            client.send(new LogoutRequestPdu(true, 0, 9, 1, 1, 0), new byte[0]);
            assertThat(client.receive(LogoutResponsePdu.class).response()).isZero();
            closed.get(SessionLoopTest.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            client.socket().close();
        }
    }

    /** ... and a host that does not is told that its connections end. */
    @Test
    void aStopDoesNotWaitForeverForOneThatDoesNot() throws Exception {
        try (TransportLoops loops = TransportLoops.create(2)) {
            IscsiServer server = server(loops);
            SessionLoopTest.Client client = client(server);
            server.close(1);
            TargetPdu first = client.receive(AsyncMessagePdu.class);
            TargetPdu second = client.receive(AsyncMessagePdu.class);
            assertThat(((AsyncMessagePdu) first).event())
                    .isEqualTo(AsyncMessagePdu.REQUESTS_LOGOUT);
            assertThat(((AsyncMessagePdu) second).event())
                    .isEqualTo(AsyncMessagePdu.WILL_DROP_ALL_CONNECTIONS);
            assertThat(client.socket().getInputStream().read()).isNegative();
            client.socket().close();
        }
    }
}
