package io.ashlar.iscsi.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.time.WallClock;
import io.ashlar.iscsi.RamVolumeService;
import io.ashlar.iscsi.login.LoginLimits;
import io.ashlar.iscsi.login.TextKeys;
import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.InitiatorPdu;
import io.ashlar.iscsi.pdu.LoginRequestPdu;
import io.ashlar.iscsi.pdu.LoginResponsePdu;
import io.ashlar.iscsi.pdu.ScsiCommandPdu;
import io.ashlar.iscsi.pdu.ScsiResponsePdu;
import io.ashlar.iscsi.pdu.TargetPdu;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.iscsi.session.SessionLimits;
import io.ashlar.iscsi.session.SessionRegistry;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.volume.memory.MemoryBudget;
import io.ashlar.volume.transport.TransportLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Sockets of one session that were accepted by different event loops. */
final class SessionLoopTest {
    private static final String TARGET = "iqn.2026-11.io.ashlar:test";
    private static final int LOOPS = 4;
    private static final int COMMANDS = 640;
    private static final int BATCH = 32;
    static final int PATIENCE_MILLIS = 20_000;

    final TargetContext target =
            new TargetContext(
                    TARGET,
                    new RamVolumeService().with(0, 1 << 20, 512, false),
                    new SessionLimits(64, 4, 1 << 20, 10, 10, 10),
                    new LoginLimits(65_536, 65_536, 16_384, 4, 16_384, 16),
                    new SessionRegistry(),
                    new MemoryBudget(1 << 24),
                    Nonces.system(),
                    WallClock.system(),
                    SessionRules.ALL);

    /** An initiator's end of one connection. */
    record Client(Socket socket, int cid) {
        void send(InitiatorPdu pdu, byte[] data) throws IOException {
            ByteBuf out = Unpooled.buffer();
            pdu.encode(out);
            out.setMedium(RequestWriter.DATA_SEGMENT_LENGTH, data.length);
            out.writeBytes(data).writeZero(-data.length & 3);
            socket.getOutputStream().write(ByteBufUtil.getBytes(out));
        }

        <T extends TargetPdu> T receive(Class<T> kind) throws IOException {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] header = new byte[Bhs.BYTES];
            in.readFully(header);
            ByteBuf bytes = Unpooled.wrappedBuffer(header);
            in.readFully(
                    new byte[bytes.getUnsignedMedium(RequestWriter.DATA_SEGMENT_LENGTH) + 3 & ~3]);
            return kind.cast(TargetPdu.decode(bytes));
        }

        LoginResponsePdu login(int tsih, int cmdSn) throws IOException {
            return login(0x80_0000_0001L, tsih, cmdSn);
        }

        LoginResponsePdu login(long isid, int tsih, int cmdSn) throws IOException {
            Map<String, String> keys = new LinkedHashMap<>();
            keys.put("InitiatorName", "iqn.2026-11.test:host");
            keys.put("TargetName", TARGET);
            keys.put("MaxConnections", "4");
            send(
                    new LoginRequestPdu(true, false, 1, 3, 0, 0, isid, tsih, 1, cid, cmdSn, 0),
                    TextKeys.format(keys));
            return receive(LoginResponsePdu.class);
        }
    }

    /** Protects other hosts' paths: one address cannot have all connections of a node. */
    @Test
    void oneSourceLeavesConnectionsForOthers() throws IOException {
        try (TransportLoops loops = TransportLoops.create(1)) {
            InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            IscsiServer server = IscsiServer.start(loops, List.of(any), target, 4, 4, 4);
            List<Socket> sockets = new ArrayList<>();
            int tsih = 0;
            for (int cid = 0; cid < 3; cid++) {
                sockets.add(new Socket(any.getAddress(), server.addresses().getFirst().getPort()));
                sockets.getLast().setSoTimeout(PATIENCE_MILLIS);
                tsih = new Client(sockets.getLast(), cid).login(tsih, 1).tsih();
            }
            try (Socket fourth =
                    new Socket(any.getAddress(), server.addresses().getFirst().getPort())) {
                fourth.setSoTimeout(PATIENCE_MILLIS);
                assertThat(fourth.getInputStream().read()).isNegative();
            }
            for (Socket socket : sockets) {
                socket.close();
            }
            server.close();
        }
    }

    /**
     * Protects what connections of a session share, which has no locks: whichever loop accepts a
     * socket, the session's serves it. Asserts in all that is owned by a shard would fail else.
     */
    @Test
    void allConnectionsOfASessionAreServedByItsLoop() throws IOException {
        List<Client> clients = new ArrayList<>();
        try (TransportLoops loops = TransportLoops.create(LOOPS)) {
            IscsiServer server =
                    IscsiServer.start(
                            loops,
                            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                            target,
                            16,
                            16,
                            16);
            int tsih = 0;
            for (int cid = 0; cid < LOOPS; cid++) {
                Socket socket =
                        new Socket(
                                server.addresses().getFirst().getAddress(),
                                server.addresses().getFirst().getPort());
                socket.setSoTimeout(PATIENCE_MILLIS);
                Client client = new Client(socket, cid);
                clients.add(client);
                LoginResponsePdu response = client.login(tsih, 1);
                assertThat(response.status()).isZero();
                assertThat(response.tsih()).isNotZero();
                assertThat(tsih == 0 || response.tsih() == tsih).isTrue();
                tsih = response.tsih();
            }
            for (int first = 1; first <= COMMANDS; first += BATCH) {
                for (int cmdSn = first; cmdSn < first + BATCH; cmdSn++) {
                    clients.get(cmdSn % LOOPS).send(testUnitReady(cmdSn), new byte[0]);
                }
                for (int cmdSn = first; cmdSn < first + BATCH; cmdSn++) {
                    ScsiResponsePdu response =
                            clients.get(cmdSn % LOOPS).receive(ScsiResponsePdu.class);
                    assertThat(response.initiatorTaskTag()).isEqualTo(cmdSn);
                }
            }
            server.close();
            assertThat(target.sessions().size()).isZero();
        } finally {
            for (Client client : clients) {
                client.socket().close();
            }
        }
    }

    static ScsiCommandPdu testUnitReady(int cmdSn) {
        return new ScsiCommandPdu(
                false, true, false, false, 1, 0, cmdSn, 0, cmdSn, 0, new byte[16]);
    }
}
