package io.ashlar.replication.faults;

import io.ashlar.common.NodeId;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.planning.Links.Link;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Sides;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PeerTransport.Reception;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.wire.LeaseMessage.Signal;
import io.ashlar.replication.wire.LeaseMessage.SilentData;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects data lanes that are broken while heartbeats arrive (docs/dev/protocol.md, "Broken data
 * lanes"). A probe on the data lane accompanies each heartbeat, and a receiver that misses them
 * reports that to all servers. All then send full-size probes, so that the extent of the fault is
 * known before anyone acts on it.
 *
 * <p>The times do not shrink with the failover timers: the data lane shares its event loops with
 * I/O. Safety does not depend on this class. Thread-safe; the queries take no lock.
 */
public final class DataLinks {
    private static final Logger LOG = LoggerFactory.getLogger(DataLinks.class);

    private static final long INTERVAL_NANOS = Symptom.SILENT_DATA_LANE.intervalNanos();

    /** A link is silent once two probes are missing. */
    private static final long SILENT_NANOS = 3 * INTERVAL_NANOS / 2;

    /** A link that stays silent for this long is broken. */
    private static final long BROKEN_NANOS = Symptom.SILENT_DATA_LANE.limitNanos();

    /** Members are removed only after a faulty primary has had the time to suspect itself. */
    private static final long LOST_NANOS = BROKEN_NANOS + INTERVAL_NANOS;

    /** Heartbeats and reports count for this long. */
    private static final long FRESH_NANOS = 4 * INTERVAL_NANOS;

    private static final long FULL_SIZE_INTERVAL_NANOS = 5_000_000_000L;

    /** A server whose heartbeats arrive. */
    private static final class Peer {
        long heardNanos;

        /** Since when its heartbeats have arrived without a gap. */
        long steadyNanos;

        boolean isIsolated;
        boolean isSilent;
        List<NodeId> reported = List.of();
        long reportedNanos;
    }

    private record Decision(
            boolean isCutOff, Set<NodeId> denied, Set<NodeId> lost, List<Link> broken) {
        static final Decision INTACT = new Decision(false, Set.of(), Set.of(), List.of());
    }

    private final NodeId self;
    private final Clock clock;
    private final PgRules rules;
    private final PeerTransport transport;
    private final MetadataClient metadata;
    private final Supplier<Sides> sides;
    private final Map<NodeId, Peer> peers = new TreeMap<>();

    /** The directions that are known to be silent. */
    private final Map<Link, Verdict> silences = new TreeMap<>();

    private long fullSizeDueNanos;

    private volatile Decision decision = Decision.INTACT;

    DataLinks(
            Clock clock,
            PgRules rules,
            PeerTransport transport,
            MetadataClient metadata,
            Supplier<Sides> sides) {
        this.self = transport.self().node();
        this.clock = clock;
        this.rules = rules;
        this.transport = transport;
        this.metadata = metadata;
        this.sides = sides;
        this.fullSizeDueNanos = clock.nanos();
    }

    /** Whether this node has no data quorum while another has. It then counts as isolated. */
    public boolean isCutOff() {
        return decision.isCutOff;
    }

    /** Whether a node's heartbeats get no lease, so that the grace period runs meanwhile. */
    public boolean deniesLease(NodeId node) {
        return decision.denied.contains(node);
    }

    /** Whether this node has a data quorum, and a broken link with the other. */
    public boolean isLost(NodeId node) {
        return decision.lost.contains(node);
    }

    /** The broken directions of which at least one end has a data quorum. */
    public List<Link> broken() {
        return decision.broken;
    }

    /** The nodes whose data lane to this one is broken, whatever the quorum. */
    public synchronized SortedMap<NodeId, Reception> brokenInbound() {
        SortedMap<NodeId, Reception> broken = new TreeMap<>();
        silentFor(BROKEN_NANOS).stream()
                .filter(link -> link.to().equals(self))
                .forEach(link -> broken.put(link.from(), transport.reception(link.from())));
        return broken;
    }

    /** Sends the probes and updates the verdict. Called before each heartbeat. */
    public synchronized void probe() {
        ControlState state = metadata.state();
        if (!takesPart(state, self)) {
            return;
        }
        long now = clock.nanos();
        judge(now);
        boolean isFullSize = now - fullSizeDueNanos >= 0;
        if (isFullSize) {
            fullSizeDueNanos = now + FULL_SIZE_INTERVAL_NANOS;
        }
        for (NodeRecord server : state.servers()) {
            if (!server.id().equals(self)) {
                if (transport.isProbeLate(server.id())) {
                    onProbesLate(server.id());
                    transport.send(Lane.LIVENESS, server.id(), Signal.PROBES_LATE);
                }
                transport.probe(server.id(), isFullSize);
            }
        }
        if (!silentPeers().isEmpty()) {
            report();
        }
    }

    /**
     * Restarts the test of a link, because the event loop at either end is busy. It then neither
     * sends nor reads probes, whatever the state of the link. A broken link stays broken.
     */
    public synchronized void onProbesLate(NodeId other) {
        Peer peer = peers.get(other);
        if (peer != null && !(peer.isSilent && peersSilentFor(BROKEN_NANOS).contains(other))) {
            peer.steadyNanos = clock.nanos();
        }
    }

    /** No I/O passes a witness. */
    private boolean takesPart(ControlState state, NodeId node) {
        return state.nodes().containsKey(node)
                && !state.isWitness(node)
                && rules.has(Rule.PROBE_DATA);
    }

    /** Checks that the probes that accompanied a node's earlier heartbeats have arrived. */
    public synchronized void onHeartbeat(NodeId from, boolean isIsolated) {
        ControlState state = metadata.state();
        if (!takesPart(state, self) || !takesPart(state, from)) {
            return;
        }
        long now = clock.nanos();
        Peer peer = peers.get(from);
        if (peer == null || now - peer.heardNanos > (peer.isSilent ? FRESH_NANOS : SILENT_NANOS)) {
            // After a start, a pause or an outage, either lane may be the first to deliver.
            peer = peer == null ? new Peer() : peer;
            peer.steadyNanos = now;
            peers.put(from, peer);
        }
        peer.heardNanos = now;
        peer.isIsolated = isIsolated;
        boolean isSilent =
                now - peer.steadyNanos > SILENT_NANOS
                        && transport.reception(from).silentNanos() > SILENT_NANOS;
        if (isSilent != peer.isSilent) {
            peer.isSilent = isSilent;
            report();
            judge(now);
        }
    }

    public synchronized void onReport(NodeId from, SilentData report) {
        Peer peer = peers.get(from);
        if (peer != null) {
            boolean isNews = !report.nodes().equals(peer.reported);
            peer.reported = report.nodes();
            peer.reportedNanos = clock.nanos();
            if (isNews) {
                judge(peer.reportedNanos);
            }
        }
    }

    private List<NodeId> silentPeers() {
        return peers.entrySet().stream()
                .filter(each -> each.getValue().isSilent)
                .map(Map.Entry::getKey)
                .toList();
    }

    private void report() {
        transport.sendToAll(Lane.LIVENESS, peers.keySet(), new SilentData(silentPeers()));
    }

    private void judge(long now) {
        peers.values().removeIf(peer -> now - peer.heardNanos > FRESH_NANOS);
        Set<NodeId> servers = new TreeSet<>(peers.keySet());
        servers.add(self);
        Set<Link> silent = new TreeSet<>();
        peers.forEach((node, peer) -> {
            if (peer.isSilent) {
                silent.add(new Link(node, self));
            }
            if (now - peer.reportedNanos <= FRESH_NANOS) {
                peer.reported.stream()
                        .filter(servers::contains)
                        .forEach(from -> silent.add(new Link(from, node)));
            }
        });
        silences.keySet().retainAll(silent);
        for (Link link : silent) {
            if (!silences.containsKey(link)) {
                fullSizeDueNanos = now;
            }
            silences.computeIfAbsent(link, _ -> new Verdict(Symptom.SILENT_DATA_LANE))
                    .observe(Observation.FAULTY, now);
        }
        Decision former = decision;
        decision =
                silent.isEmpty()
                        ? Decision.INTACT
                        : decide(new DataQuorum(servers, holders(servers), silent, sides.get()));
        if (!former.broken.containsAll(decision.broken)) {
            LOG.info("heartbeats arrive, but no data, on the links {}", decision.broken);
        }
        if (decision.isCutOff && !former.isCutOff) {
            LOG.warn(
                    "{} exchanges heartbeats with its peers but data with too few, and gives up its roles; check the MTU and the data port. Silent: {}",
                    self,
                    silent);
        } else if (former.isCutOff && !decision.isCutOff) {
            LOG.info("{} is no longer cut off on the data lane", self);
        }
    }

    private Decision decide(DataQuorum quorum) {
        Set<NodeId> continuing =
                quorum.servers().stream().filter(quorum::includes).collect(Collectors.toSet());
        List<Link> broken =
                silentFor(BROKEN_NANOS).stream()
                        .filter(link ->
                                continuing.contains(link.from()) || continuing.contains(link.to()))
                        .toList();
        if (continuing.contains(self)) {
            // With a short grace period, the lease lasts until no takeover can come too early.
            long deniedNanos = LOST_NANOS - metadata.timers().graceNanos();
            return new Decision(
                    false, peersSilentFor(deniedNanos), peersSilentFor(LOST_NANOS), broken);
        }
        boolean canOthersServe =
                peers.entrySet().stream()
                        .anyMatch(each ->
                                continuing.contains(each.getKey())
                                        && !each.getValue().isIsolated
                                        && quorum.holders().contains(each.getKey()));
        return new Decision(
                canOthersServe && !peersSilentFor(BROKEN_NANOS).isEmpty(),
                Set.of(),
                Set.of(),
                broken);
    }

    /** Servers that were just added may be a majority, but have no data to serve. */
    private Set<NodeId> holders(Set<NodeId> servers) {
        Set<NodeId> holders = new TreeSet<>();
        metadata.state()
                .placementGroups()
                .values()
                .forEach(group -> holders.addAll(group.members().keySet()));
        holders.retainAll(servers);
        return holders.isEmpty() ? servers : holders;
    }

    private List<Link> silentFor(long nanos) {
        return silences.entrySet().stream()
                .filter(each -> each.getValue().lastedNanos() >= nanos)
                .map(Map.Entry::getKey)
                .toList();
    }

    private Set<NodeId> peersSilentFor(long nanos) {
        return silentFor(nanos).stream()
                .filter(link -> link.from().equals(self) || link.to().equals(self))
                .map(link -> link.from().equals(self) ? link.to() : link.from())
                .collect(Collectors.toSet());
    }
}
