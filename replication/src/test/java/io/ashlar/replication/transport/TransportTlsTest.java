package io.ashlar.replication.transport;

import static io.ashlar.replication.transport.TestCluster.await;
import static io.ashlar.replication.transport.TestCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.Membership;
import io.ashlar.security.NodeKeyManager;
import io.ashlar.security.PeerTls;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Only members get a stream, and the wire shows data only if both ends allow it. */
@ExtendWith(LeakCheck.class)
class TransportTlsTest {
    private static final CertificateAuthority CA =
            CertificateAuthority.create(TestCluster.CLUSTER, Instant.now());
    private static final String MARKER = "the only copy of the payroll";

    private final TestCluster cluster = new TestCluster();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(getClass().getPackageName());
    private final AppenderBase<ILoggingEvent> appender =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent event) {
                    log.add(event.getFormattedMessage());
                }
            };

    @BeforeEach
    void captureLog() {
        appender.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
    }

    @AfterEach
    void stop() {
        cluster.close();
        logger.detachAppender(appender);
        logger.setLevel(null);
    }

    private static PeerTls tls(
            CertificateAuthority ca, int id, Instant issued, Membership members) {
        KeyPair keys = CertificateAuthority.newKeyPair();
        var subject =
                new CertificateAuthority.Subject(
                        TestCluster.CLUSTER, node(id), keys.getPublic(), List.of("127.0.0.1"));
        var certificate = ca.issue(subject, issued, Duration.ofDays(1));
        return new PeerTls(
                new NodeKeyManager(keys.getPrivate(), () -> certificate, ca.certificate()),
                ClusterTrust.of(CA.certificate()),
                members);
    }

    static TransportTls member(int id, boolean encryptsData) {
        return new TransportTls(tls(CA, id, Instant.now(), Membership.ANY), encryptsData);
    }

    private void awaitLog(String... parts) {
        await(() -> log.stream().anyMatch(line -> Arrays.stream(parts).allMatch(line::contains)));
    }

    /** Nodes 2 and 3 have different home loops at node 1, so one connection moves. */
    @ParameterizedTest
    @CsvSource({
        "2,true,true,false",
        "3,true,false,false",
        "2,false,true,false",
        "2,false,false,true",
        "3,false,false,true"
    })
    void dataIsEncryptedUnlessBothEndsTurnThatOff(
            int senderId, boolean senderEncrypts, boolean receiverEncrypts, boolean isVisible)
            throws Exception {
        try (BreakingProxy wire = new BreakingProxy()) {
            var receiver = cluster.start(1, member(1, receiverEncrypts));
            var sender = cluster.start(senderId, member(senderId, senderEncrypts));
            wire.target(receiver.transport.address(Lane.DATA));
            wire.watchFor(MARKER);
            cluster.publish(node(1), wire.address());
            byte[] bytes = MARKER.repeat(10_000).getBytes(StandardCharsets.US_ASCII);
            AtomicInteger intact = new AtomicInteger();
            receiver.data.onReceive =
                    (_, note) -> intact.addAndGet(Arrays.equals(note.bytes(), bytes) ? 1 : 0);
            sender.data.onConnected =
                    _ -> sender.transport.send(Lane.DATA, node(1), new Note(0, bytes));
            sender.transport.peers(List.of(node(1)));
            await(() -> intact.get() == 1);
            for (int i = 1; i < 10; i++) {
                assertThat(sender.transport.send(Lane.DATA, node(1), new Note(i, bytes))).isTrue();
            }
            await(() -> intact.get() == 10);
            assertThat(wire.hasSeenText()).isEqualTo(isVisible);
            assertThat(sender.data.streams).containsExactly("+" + receiver.id());
        }
    }

    private void assertRefused(TransportTls stranger, String... message) {
        var receiver = cluster.start(1, member(1, false));
        var sender = stranger == null ? cluster.start(2, 1) : cluster.start(2, stranger);
        sender.transport.peers(List.of(node(1)));
        for (Lane lane : Lane.values()) {
            awaitLog(lane + " connection from", String.join("", message));
        }
        assertThat(sender.data.streams).isEmpty();
        assertThat(sender.liveness.streams).isEmpty();
        assertThat(receiver.data.received).isEmpty();
    }

    @Test
    void anExpiredCertificateIsRefused() {
        Instant longAgo = Instant.now().minus(Duration.ofDays(2));
        assertRefused(
                new TransportTls(tls(CA, 2, longAgo, Membership.ANY), false),
                "the certificate of node 2 expired at");
        awaitLog("is not up", "the peer refused the handshake");
    }

    @Test
    void aCertificateOfAnotherCaIsRefused() {
        var foreign = CertificateAuthority.create(TestCluster.CLUSTER, Instant.now());
        assertRefused(
                new TransportTls(tls(foreign, 2, Instant.now(), Membership.ANY), false),
                "the certificate was not signed by the CA");
    }

    @Test
    void anotherNodesCertificateIsRefused() {
        assertRefused(member(3, false), "node 2 has the certificate of node 3");
    }

    @Test
    void aNodeWithoutTlsIsRefused() {
        assertRefused(null, "the peer does not use TLS");
    }

    @Test
    void aClientWithoutACertificateIsRefused() throws Exception {
        InetSocketAddress port = cluster.start(1, member(1, true)).transport.address(Lane.DATA);
        var sockets = ClusterTrust.of(CA.certificate()).context().getSocketFactory();
        try (var socket = (SSLSocket) sockets.createSocket(port.getAddress(), port.getPort())) {
            socket.startHandshake();
            awaitLog("the peer has no certificate");
        }
    }

    @Test
    void aServerWithAnotherNodesCertificateGetsNoData() {
        cluster.start(1, member(3, true));
        var sender = cluster.start(2, member(2, true));
        sender.transport.peers(List.of(node(1)));
        awaitLog("is not up", "node 1 has the certificate of node 3");
        assertThat(sender.data.streams).isEmpty();
    }

    @Test
    void aRemovedNodeLosesItsStreamsAndIsToldWhy() {
        AtomicBoolean isRemoved = new AtomicBoolean();
        Membership members =
                _ -> isRemoved.get() ? Optional.of("it was removed") : Optional.empty();
        var receiver =
                cluster.start(1, new TransportTls(tls(CA, 1, Instant.now(), members), false));
        var sender = cluster.start(2, member(2, false));
        sender.transport.peers(List.of(node(1)));
        await(() ->
                sender.data.isConnected(receiver.id())
                        && sender.liveness.isConnected(receiver.id()));
        isRemoved.set(true);
        awaitLog("DATA stream", "refused: it was removed");
        awaitLog("LIVENESS stream", "refused: it was removed");
        assertThat(sender.send(node(1), 1)).isFalse();
    }
}
