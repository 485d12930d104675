package io.ashlar.csi.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.model.Target;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Sessions follow the cluster's portals, and one that works is never closed. */
final class InitiatorsTest {
    private static final Target TARGET = new Target(Protocol.NVME_TCP, "nqn.target", "nqn.host");

    private static final class FakeFabric implements Fabric {
        final List<Session> sessions = new ArrayList<>();
        final List<Portal> portals = new ArrayList<>();

        @Override
        public void prepare(Target target) {}

        @Override
        public List<Session> sessions(Target target) {
            return List.copyOf(sessions);
        }

        @Override
        public void connect(Target target, Portal portal) {
            sessions.add(new Session(Path.of(""), portal, true));
        }

        @Override
        public void disconnect(Session session) {
            sessions.remove(session);
        }

        @Override
        public List<Portal> discover(Target target, Portal portal) {
            return portals;
        }
    }

    private final FakeFabric fabric = new FakeFabric();

    @Test
    void closesOnlySessionsThatAreDownAndNoLongerListed() throws IOException {
        for (int port = 1; port <= 3; port++) {
            fabric.sessions.add(new Session(Path.of(""), portal(port), port == 1));
        }
        Initiators initiators = allowing("127.0.0.0/8");
        initiators.discover(TARGET);
        assertThat(fabric.sessions).as("after an empty list").hasSize(3);
        fabric.portals.add(portal(2));
        initiators.discover(TARGET);
        assertThat(fabric.sessions)
                .extracting(Session::portal)
                .containsExactly(portal(1), portal(2));
    }

    @Test
    void connectsOnceAndOnlyWithinTheNetworks() throws IOException {
        try (var listener = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"))) {
            List<Portal> portals = List.of(portal(listener.getLocalPort()));
            for (String network : List.of("198.51.100.0/24", "2001:db8::/32")) {
                assertThatThrownBy(() -> allowing(network).connect(TARGET, portals))
                        .hasMessageContaining("--portal-networks");
            }
            Initiators initiators = allowing("127.0.0.0/8");
            initiators.connect(TARGET, portals);
            initiators.repair(TARGET, portals);
            assertThat(fabric.sessions).extracting(Session::portal).isEqualTo(portals);
        }
    }

    private Initiators allowing(String network) {
        return new Initiators(
                new PortalFilter(List.of(PortalFilter.parseNetwork(network))), _ -> fabric);
    }

    private static Portal portal(int port) {
        return new Portal("127.0.0.1", port);
    }
}
