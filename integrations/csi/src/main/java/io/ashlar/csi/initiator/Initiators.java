package io.ashlar.csi.initiator;

import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.model.NodeSecrets;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.model.Target;
import io.ashlar.csi.rpc.Calls;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.rpc.KeyLocks;
import io.grpc.Status.Code;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a session with every portal of a target. All volumes share the sessions, so they stay when
 * a volume is detached. Thread-safe.
 */
public final class Initiators {
    private static final Logger LOG = LoggerFactory.getLogger(Initiators.class);

    private final Function<Protocol, Fabric> fabrics;
    private final PortalFilter filter;
    private final Optional<UsableSecrets> secrets;
    private final KeyLocks locks = new KeyLocks(Duration.ofMinutes(1));
    private final Set<Target> prepared = ConcurrentHashMap.newKeySet();

    /** Replaces the portals of publish contexts, which date from when their volumes were mapped. */
    private final Map<Target, List<Portal>> discovered = new ConcurrentHashMap<>();

    Initiators(
            PortalFilter filter,
            Optional<UsableSecrets> secrets,
            Function<Protocol, Fabric> fabrics) {
        this.filter = filter;
        this.secrets = secrets;
        this.fabrics = fabrics;
    }

    /**
     * @param secrets empty if the node does not authenticate
     */
    public static Initiators of(PortalFilter filter, Optional<NodeSecrets> secrets) {
        Optional<UsableSecrets> usable = secrets.map(UsableSecrets::new);
        var iscsi = new IscsiFabric(secrets.map(NodeSecrets::chap));
        var nvme = new NvmeFabric(() -> usable.flatMap(each -> each.get().dhchap()));
        return new Initiators(
                filter, usable, protocol -> protocol == Protocol.ISCSI ? iscsi : nvme);
    }

    public static Disk disk(Protocol protocol, UUID volume) {
        return protocol == Protocol.ISCSI ? new IscsiDisk(volume) : new NvmeDisk(volume);
    }

    public boolean isConnected(Target target) {
        return fabric(target).sessions(target).stream().anyMatch(Session::isUp);
    }

    /**
     * Returns when a session is up. If one is already, it leaves missing ones to {@link #repair}.
     */
    public void connect(Target target, List<Portal> portals) throws IOException {
        if (prepared.contains(target) && isConnected(target)) {
            return;
        }
        List<Portal> allowed = filter.allowed(portals);
        List<String> failures =
                change(
                        target,
                        () -> isConnected(target) ? List.of() : connectMissing(target, allowed));
        if (!isConnected(target)) {
            throw new CsiException(
                    Code.UNAVAILABLE,
                    "this node has no %s session with any of %s; check the network, 'ashlar status' and --portal-networks%s",
                    target.protocol(),
                    portals,
                    failures.isEmpty() ? "" : ": " + failures.getFirst());
        }
    }

    /**
     * Connects to the portals that have no session, such as those of a node that was down at first.
     */
    public void repair(Target target, Collection<Portal> published) throws IOException {
        List<Portal> known = discovered.get(target);
        List<Portal> portals = known != null ? known : filter.allowed(published);
        change(target, () -> connectMissing(target, portals));
    }

    /** Learns of added nodes, and ends the reconnection attempts to removed ones. */
    public void discover(Target target) throws IOException {
        Fabric fabric = fabric(target);
        change(target, List::of); // only the preparation needs the lock
        List<Session> sessions = new ArrayList<>(fabric.sessions(target));
        // No single node's outdated view or failure may persist.
        Collections.shuffle(sessions);
        Optional<Session> asked = sessions.stream().filter(Session::isUp).findFirst();
        List<Portal> portals =
                asked.isEmpty()
                        ? List.of()
                        : filter.allowed(fabric.discover(target, asked.get().portal()));
        if (portals.isEmpty()) {
            return;
        }
        discovered.put(target, portals);
        for (Session session : fabric.sessions(target)) {
            if (!session.isUp() && !portals.contains(session.portal())) {
                LOG.info("disconnecting from {}, which is no longer a portal", session.portal());
                fabric.disconnect(session);
            }
        }
    }

    /** The targets with which the node has sessions that lack its present secret. */
    public Set<Target> outdated(NodeId node) {
        return sessionsOf(node)
                .filter(session -> !session.isCurrent())
                .map(Session::target)
                .collect(Collectors.toSet());
    }

    /**
     * The secrets that the cluster may require. Empty while a session has none, and could not
     * reconnect.
     */
    public Optional<NodeSecrets> enforceableSecrets(NodeId node) {
        return secrets.map(UsableSecrets::get)
                .filter(_ ->
                        sessionsOf(node)
                                .noneMatch(session -> session.login() == Session.Login.NO_SECRET));
    }

    private Stream<Session> sessionsOf(NodeId node) {
        return Arrays.stream(Protocol.values())
                .flatMap(protocol -> fabrics.apply(protocol).sessions().stream())
                .filter(session -> node.hasInitiator(session.target().initiator()));
    }

    /**
     * Opens a session with the present secret beside each outdated one. It closes an outdated one
     * when the new ones are paths of all its devices, which may take another call.
     */
    public void replaceOutdated(Target target) throws IOException {
        change(target, () -> replaceOutdated(fabric(target), target));
    }

    private List<String> replaceOutdated(Fabric fabric, Target target) throws IOException {
        List<Session> outdated =
                fabric.sessions(target).stream().filter(session -> !session.isCurrent()).toList();
        List<String> failures =
                connectMissing(
                        target,
                        outdated.stream()
                                .filter(Session::isUp)
                                .map(Session::portal)
                                .distinct()
                                .toList());
        for (Session session : outdated) {
            if (isReplaced(session)) {
                LOG.info("closing the former session with {}", session.portal());
                fabric.disconnect(session);
            }
        }
        return failures;
    }

    private boolean isReplaced(Session outdated) {
        Fabric fabric = fabric(outdated.target());
        Set<String> unreached = new HashSet<>(fabric.devices(outdated));
        for (Session other : fabric.sessions(outdated.target())) {
            if (other.isCurrent()
                    && other.isUp()
                    && (!outdated.isUp() || other.portal().equals(outdated.portal()))) {
                unreached.removeAll(fabric.devices(other));
            }
        }
        return unreached.isEmpty();
    }

    /** Changes a target's sessions, under its lock and after its first preparation. */
    private <T> T change(Target target, Calls.Handler<T> change) throws IOException {
        return locks.with(
                target.name(),
                () -> {
                    if (!prepared.contains(target)) {
                        fabric(target).prepare(target);
                        prepared.add(target);
                    }
                    return change.run();
                });
    }

    /** Returns the failures. */
    private List<String> connectMissing(Target target, List<Portal> portals) {
        List<Portal> missing = new ArrayList<>(portals);
        fabric(target).sessions(target).stream()
                .filter(Session::isCurrent)
                .forEach(session -> missing.remove(session.portal()));
        List<String> failures = new ArrayList<>();
        for (Portal portal : PortalFilter.reachable(missing)) {
            try {
                fabric(target).connect(target, portal);
                LOG.info("connected to {} as {}", portal, target.initiator());
            } catch (IOException | CsiException e) {
                failures.add("cannot connect to " + portal + ": " + CsiException.describe(e));
                LOG.warn("{}", failures.getLast());
            }
        }
        return failures;
    }

    private Fabric fabric(Target target) {
        return fabrics.apply(target.protocol());
    }
}
