package io.ashlar.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ashlar.cli.Loopback;
import io.ashlar.cli.common.NodePort;
import io.ashlar.common.HostPort;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What a listed server may do at another server's check, and for how long. */
class ResponderTest {
    /** A port per test: a closed listener keeps its port until its thread has left accept. */
    private static final AtomicInteger PORTS = new AtomicInteger(17_463);

    private static final InetAddress LISTED = InetAddress.ofLiteral(Loopback.NETWORK + 22);
    private static final InetAddress FURTHER = InetAddress.ofLiteral(Loopback.NETWORK + 23);

    private final Endpoint check =
            new Endpoint(
                    NodePort.CHECK, new HostPort(Loopback.NETWORK + 21, PORTS.getAndIncrement()));
    private final Semaphore link = new Semaphore(1);

    private Responder start(Duration reservationMax) throws IOException {
        var responder = new Responder(link, List.of(LISTED), reservationMax);
        responder.listen(check);
        responder.start(new Greeting(false, 0, List.of()));
        return responder;
    }

    private CheckConnection connect(InetAddress from) throws IOException {
        return new CheckConnection(CheckConnection.connect(check.address(), from));
    }

    @Test
    void aFurtherAddressMayMeasureOnceItsServerHasNamedIt() throws IOException {
        try (Responder responder = start(Responder.RESERVATION_MAX);
                var control = connect(LISTED)) {
            try (var early = connect(FURTHER)) {
                assertThatIOException().isThrownBy(early::ping);
            }
            assertThat(control.reserve()).isFalse();

            responder.admit(LISTED, List.of(FURTHER));
            try (var further = connect(FURTHER)) {
                further.ping();
                assertThatIOException().isThrownBy(further::reserve);
            }
            assertThat(control.reserve()).isTrue();
        }
    }

    @Test
    void aReservationEnds() throws Exception {
        try (Responder responder = start(Duration.ofSeconds(1));
                var control = connect(LISTED)) {
            responder.admit(LISTED, List.of());
            assertThat(control.reserve()).isTrue();
            // Sooner than the timeout of an idle connection.
            assertThat(link.tryAcquire(25, TimeUnit.SECONDS)).isTrue();
            assertThatIOException().isThrownBy(control::ping);
        }
    }

    @Test
    void aGreetingWithMorePortsThanANodeHasIsRefused() throws IOException {
        var bytes = new ByteArrayOutputStream();
        new Greeting(false, 0, Collections.nCopies(200, new Greeting.Listener(check, 0, true)))
                .writeTo(new DataOutputStream(bytes));
        var in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        assertThatIOException().isThrownBy(() -> Greeting.read(in));
    }
}
