package io.ashlar.csi.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.model.Target;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Sessions follow the cluster's portals, and one that works is never closed. */
final class InitiatorsTest {
    private static final Target TARGET = new Target(Protocol.NVME_TCP, "nqn.target", "nqn.host");

    private static final class FakeFabric implements Fabric {
        final List<Session> sessions = new ArrayList<>();
        final List<Portal> portals = new ArrayList<>();
        boolean isPrepared;
        final Map<Session, Set<String>> devices = new HashMap<>();

        @Override
        public void prepare(Target target) {
            isPrepared = true;
        }

        @Override
        public Set<String> devices(Session session) {
            return devices.getOrDefault(session, Set.of());
        }

        @Override
        public List<Session> sessions() {
            return List.copyOf(sessions);
        }

        @Override
        public void connect(Target target, Portal portal) {
            sessions.add(session(portal, true, Session.Login.CURRENT));
        }

        @Override
        public void disconnect(Session session) {
            sessions.remove(session);
        }

        @Override
        public List<Portal> discover(Target target, Portal portal) {
            assertThat(isPrepared).as("the interface of a new secret exists").isTrue();
            return portals;
        }
    }

    private final FakeFabric fabric = new FakeFabric();

    @Test
    void closesOnlySessionsThatAreDownAndNoLongerListed() throws IOException {
        for (int port = 1; port <= 3; port++) {
            fabric.sessions.add(session(portal(port), port == 1, Session.Login.CURRENT));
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

    /**
     * Protects running pods: a device keeps a path throughout the change to authenticated sessions.
     */
    @Test
    void closesAnOutdatedSessionOnlyWhenItsDevicesHaveNewPaths() throws IOException {
        try (var listener = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"))) {
            Session up = session(portal(listener.getLocalPort()), true, Session.Login.NO_SECRET);
            Session down = session(portal(1), false, Session.Login.NO_SECRET);
            Session replacement = session(up.portal(), true, Session.Login.CURRENT);
            fabric.sessions.addAll(List.of(up, down));
            fabric.devices.putAll(Map.of(up, Set.of("a", "b"), down, Set.of("a")));
            Initiators initiators = allowing("127.0.0.0/8");

            initiators.replaceOutdated(TARGET);
            assertThat(fabric.sessions).containsExactly(up, down, replacement);
            fabric.devices.put(replacement, Set.of("a"));
            initiators.replaceOutdated(TARGET);
            assertThat(fabric.sessions).containsExactly(up, replacement);
            fabric.devices.put(replacement, Set.of("a", "b"));
            initiators.replaceOutdated(TARGET);
            assertThat(fabric.sessions).containsExactly(replacement);
        }
    }

    @Test
    void leavesTheSessionsOfOtherProgramsAlone() {
        NodeId node = NodeId.ofName("worker");
        var own =
                new Target(
                        Protocol.NVME_TCP, "nqn.target", node.initiator(Protocol.NVME_TCP, "k8s"));
        fabric.sessions.add(session(portal(1), true, Session.Login.NO_SECRET));
        fabric.sessions.add(
                new Session(Path.of(""), own, portal(1), true, Session.Login.FORMER_SECRET));
        assertThat(allowing("127.0.0.0/8").outdated(node)).containsExactly(own);
    }

    private static Session session(Portal portal, boolean isUp, Session.Login login) {
        return new Session(Path.of(""), TARGET, portal, isUp, login);
    }

    private Initiators allowing(String network) {
        return new Initiators(
                new PortalFilter(List.of(PortalFilter.parseNetwork(network))),
                Optional.empty(),
                _ -> fabric);
    }

    private static Portal portal(int port) {
        return new Portal("127.0.0.1", port);
    }
}
