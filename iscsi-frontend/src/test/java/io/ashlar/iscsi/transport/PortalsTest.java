package io.ashlar.iscsi.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.iscsi.pdu.LoginResponsePdu;
import io.ashlar.iscsi.pdu.ScsiResponsePdu;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.iscsi.transport.SessionLoopTest.Client;
import io.ashlar.volume.transport.TransportLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node with an IPv4 and an IPv6 portal, which are one portal group. */
final class PortalsTest {
    private static final long ISID = 0x80_0000_0001L;
    private static final int CONNECTIONS_MAX = 4;

    private final TargetContext target = new SessionLoopTest().target;
    private final TransportLoops loops = TransportLoops.create(2);
    private final IscsiServer server =
            start(new InetSocketAddress("127.0.0.1", 0), new InetSocketAddress("::1", 0));
    private final List<Socket> sockets = new ArrayList<>();

    private IscsiServer start(InetSocketAddress... portals) {
        return IscsiServer.start(loops, List.of(portals), target, CONNECTIONS_MAX, 16, 16);
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.close();
        loops.close();
    }

    private Client connect(int portal) throws IOException {
        InetSocketAddress address = server.addresses().get(portal);
        Socket socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(SessionLoopTest.PATIENCE_MILLIS);
        sockets.add(socket);
        return new Client(socket, sockets.size());
    }

    private static void assertAnswers(Client client, int cmdSn) throws IOException {
        client.send(SessionLoopTest.testUnitReady(cmdSn), new byte[0]);
        assertThat(client.receive(ScsiResponsePdu.class).initiatorTaskTag()).isEqualTo(cmdSn);
    }

    /** Protects multipathing: each fabric's session is a path of its own. */
    @Test
    void sessionsThroughTwoPortalsAreIndependent() throws IOException {
        Client first = connect(0);
        Client second = connect(1);
        assertThat(first.login(ISID, 0, 1).status()).isZero();
        assertThat(second.login(ISID + 1, 0, 1).status()).isZero();
        assertThat(target.sessions().size()).isEqualTo(2);
        assertAnswers(first, 1);
        first.socket().close();
        assertAnswers(second, 1);
    }

    /** Protects fencing and reservations: one I_T nexus never has two sessions. */
    @Test
    void theSameIsidThroughAnotherPortalReinstatesTheSession() throws IOException {
        Client first = connect(0);
        first.login(ISID, 0, 1);
        Client second = connect(1);
        assertThat(second.login(ISID, 0, 1).status()).isZero();
        assertThat(first.socket().getInputStream().read()).isNegative();
        assertThat(target.sessions().size()).isEqualTo(1);
        assertAnswers(second, 1);
    }

    /** Protects what a shared portal group tag promises: a session may span the portals. */
    @Test
    void aSessionHasConnectionsThroughBothPortals() throws IOException {
        Client first = connect(0);
        int tsih = first.login(ISID, 0, 1).tsih();
        Client second = connect(1);
        LoginResponsePdu added = second.login(ISID, tsih, 1);
        assertThat(added.status()).isZero();
        assertThat(added.tsih()).isEqualTo(tsih);
        assertAnswers(first, 1);
        assertAnswers(second, 2);
    }

    /** Protects the node's file descriptors: a second portal does not double the limit. */
    @Test
    void theConnectionLimitCountsAllPortals() throws IOException {
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            assertThat(connect(i % 2).login(ISID + i, 0, 1).status()).isZero();
        }
        assertThat(connect(0).socket().getInputStream().read()).isNegative();
        assertThat(connect(1).socket().getInputStream().read()).isNegative();
    }

    /** Protects the next start: a target that fails to start leaves no port bound. */
    @Test
    void aPortalInUseReleasesTheOthers() throws IOException {
        InetSocketAddress free;
        try (ServerSocket probe =
                new ServerSocket(0, 1, server.addresses().getFirst().getAddress())) {
            free = (InetSocketAddress) probe.getLocalSocketAddress();
        }
        InetSocketAddress taken = server.addresses().getLast();
        assertThatThrownBy(() -> start(free, taken))
                .hasMessageContaining("cannot listen for iSCSI")
                .hasMessageContaining("port " + taken.getPort());
        start(free).close();
    }
}
