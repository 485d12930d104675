package io.ashlar.cli.check;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.NodePort;
import io.ashlar.cli.common.Waits;
import io.ashlar.common.HostPort;
import io.ashlar.common.Reason;
import io.ashlar.common.preflight.Finding;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures the links to other servers that run the check at the same time, and answers theirs.
 *
 * <p>Each server measures its own direction, to one server at a time. It reserves its own link and
 * then the other's; if that is busy it releases its own, so that no two wait for each other.
 *
 * <p>Servers know each other by their listed addresses, and learn further ones only from a
 * connection that they have made to a listed address.
 */
final class JointCheck {
    private static final Duration RETRY = Duration.ofMillis(250);
    private static final Duration TIME_PER_PEER = Duration.ofSeconds(40);

    private final NodePlan plan;
    private final InetAddress own;
    private final List<InetAddress> peers;
    private final int checkPort;
    private final Consumer<Finding> findings;
    private final Semaphore link = new Semaphore(1);
    private final long arrivalDeadline;
    private final long deadline;

    /**
     * @param wait for the other servers to start
     * @param findings thread-safe; told what could not be measured
     */
    JointCheck(
            NodePlan plan,
            InetAddress own,
            List<InetAddress> peers,
            int checkPort,
            Duration wait,
            Consumer<Finding> findings) {
        this.plan = plan;
        this.own = own;
        this.peers = peers;
        this.checkPort = checkPort;
        this.findings = findings;
        arrivalDeadline = System.nanoTime() + wait.toNanos();
        deadline = arrivalDeadline + TIME_PER_PEER.multipliedBy(peers.size() + 1L).toNanos();
    }

    List<Peer> run() {
        try (Responder responder = new Responder(link, peers, Responder.RESERVATION_MAX)) {
            int megabits = Nic.with(own).map(Nic::megabits).orElse(0);
            responder.start(new Greeting(plan.isWitness(), megabits, listen(responder)));
            List<Peer> measured =
                    Parallel.map(peers, peer -> visit(peer, responder)).stream()
                            .flatMap(Optional::stream)
                            .toList();
            responder.awaitVisitors(arrivalDeadline, deadline);
            return measured;
        }
    }

    private List<Greeting.Listener> listen(Responder responder) {
        List<Greeting.Listener> listeners = new ArrayList<>();
        var check = new Endpoint(NodePort.CHECK, checkAddress(own));
        try {
            responder.listen(check);
        } catch (IOException e) {
            throw CliException.failed(
                    "cannot listen on %s: %s; wait until an earlier 'ashlar check' has ended, or correct the address"
                            .formatted(check.address(), Reason.of(e)));
        }
        listeners.add(listener(check, true));
        for (Endpoint endpoint : Stream.concat(plan.endpoints().stream(), fabrics()).toList()) {
            // A stopped node could not start while its ports are taken.
            boolean isResponder = !plan.isConfigured() || endpoint.port() == NodePort.FABRIC_CHECK;
            if (isResponder
                    ? OwnPorts.bind(responder, endpoint, findings)
                    : OwnPorts.isListening(endpoint, findings)) {
                listeners.add(listener(endpoint, isResponder));
            }
        }
        return listeners;
    }

    /** The check's port at each further address of a node. */
    private Stream<Endpoint> fabrics() {
        return plan.endpoints().stream()
                .filter(endpoint -> plan.isConfigured() && endpoint.port().isForClients())
                .map(Endpoint::host)
                .filter(host -> !host.equals(own))
                .distinct()
                .map(host -> new Endpoint(NodePort.FABRIC_CHECK, checkAddress(host)));
    }

    private static Greeting.Listener listener(Endpoint endpoint, boolean isResponder) {
        int mtu = Nic.with(endpoint.host()).map(Nic::mtu).orElse(0);
        return new Greeting.Listener(endpoint, mtu, isResponder);
    }

    private HostPort checkAddress(InetAddress server) {
        return new HostPort(server.getHostAddress(), checkPort);
    }

    private Optional<Peer> visit(InetAddress peer, Responder responder) {
        try (CheckConnection control = awaitResponder(peer)) {
            Greeting greeting = control.hello();
            responder.admit(peer, greeting.addresses());
            reserveLinks(control);
            try {
                return Optional.of(measure(peer, greeting, control));
            } finally {
                link.release();
            }
        } catch (IOException e) {
            responder.admit(peer, List.of());
            findings.accept(
                    Finding.notChecked(
                            NetUtil.toAddressString(peer),
                            "no 'ashlar check' answers at %s: %s"
                                    .formatted(checkAddress(peer), LinkProbe.describe(e)),
                            "Start it there at the same time, with this server in its --servers. If it ran, open port %s between the servers."
                                    .formatted(checkPort)));
            return probeWithoutCheck(peer);
        }
    }

    /** For a server that runs no check. Empty if nothing listens on its usual ports. */
    private Optional<Peer> probeWithoutCheck(InetAddress peer) {
        int offset = checkPort - NodePort.CHECK.number();
        List<Endpoint> endpoints =
                NodePort.BETWEEN_NODES.stream()
                        .map(port ->
                                new Endpoint(
                                        port,
                                        new HostPort(
                                                peer.getHostAddress(), port.number() + offset)))
                        .toList();
        // It may be a witness, so it gets the limits of one.
        return Optional.of(ClusterPorts.probe(endpoints, true))
                .filter(found ->
                        found.ports().stream().anyMatch(port -> port.state() == Peer.State.OPEN));
    }

    private CheckConnection awaitResponder(InetAddress peer) throws IOException {
        while (true) {
            try {
                // The other server recognizes this one by its address.
                return new CheckConnection(CheckConnection.connect(checkAddress(peer), own));
            } catch (IOException e) {
                if (System.nanoTime() - arrivalDeadline > 0) {
                    throw e;
                }
            }
            Waits.sleep(RETRY);
        }
    }

    private void reserveLinks(CheckConnection control) throws IOException {
        while (!tryReserve(control)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("timed out while it was measuring links to other servers");
            }
            control.ping(); // keeps the connection from being idle
            Waits.sleep(Duration.ofMillis(ThreadLocalRandom.current().nextLong(RETRY.toMillis())));
        }
    }

    private boolean tryReserve(CheckConnection control) throws IOException {
        if (!link.tryAcquire()) {
            return false;
        }
        boolean isReserved = false;
        try {
            isReserved = control.reserve();
            return isReserved;
        } finally {
            if (!isReserved) {
                link.release();
            }
        }
    }

    private Peer measure(InetAddress peer, Greeting greeting, CheckConnection control)
            throws IOException {
        double offsetMillis = LinkProbe.fastestPing(control).offsetMillis();
        List<LinkProbe> probes =
                Parallel.map(greeting.listeners(), listener -> reach(peer, listener));
        reportSkipped(peer, probes);
        boolean hasWitness = plan.isWitness() || greeting.isWitness();
        for (LinkProbe probe : probes) {
            control.ping(); // fails if the other server has gone, whose ports are then not blamed
            probe.measure(!hasWitness);
        }
        control.ping();
        return new Peer(
                NetUtil.toAddressString(peer),
                greeting.isWitness(),
                greeting.megabits(),
                offsetMillis,
                probes.stream().map(LinkProbe::result).toList());
    }

    /**
     * A server can name any address as its own. So a further address gets a connection only if this
     * node has a further address in the same subnet, as the nodes on one fabric do.
     */
    private LinkProbe reach(InetAddress peer, Greeting.Listener listener) {
        InetAddress host = listener.endpoint().host();
        Optional<InetAddress> source =
                host.equals(peer)
                        ? Optional.of(own)
                        : plan.endpoints().stream()
                                .map(Endpoint::host)
                                .filter(each -> !each.equals(own) && Nic.with(each).isPresent())
                                .filter(each -> Nic.areOnOneLink(each, host))
                                .findFirst();
        return source.map(from ->
                        new LinkProbe(listener, listener.isResponder() ? from : null).reach())
                .orElseGet(() -> LinkProbe.inOtherNetwork(listener));
    }

    /** Only hosts have to reach a portal, but this node has to reach the other ports. */
    private void reportSkipped(InetAddress peer, List<LinkProbe> probes) {
        List<String> skipped =
                probes.stream()
                        .map(LinkProbe::result)
                        .filter(port ->
                                port.state() == Peer.State.OTHER_NETWORK && !port.forClients())
                        .map(port -> port.address() + " (" + port.name() + ")")
                        .toList();
        if (!skipped.isEmpty()) {
            findings.accept(
                    Finding.notChecked(
                            NetUtil.toAddressString(peer),
                            "it also listens on %s, which is neither in --servers nor in one of this node's other subnets"
                                    .formatted(String.join(", ", skipped)),
                            "Also run 'ashlar check' without --servers, which connects to the cluster's addresses."));
        }
    }
}
