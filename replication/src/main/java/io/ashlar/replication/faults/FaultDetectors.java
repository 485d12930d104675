package io.ashlar.replication.faults;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.metadata.healing.FaultView;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Sides;
import io.ashlar.metadata.state.Topology;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.SlowComponent;
import io.ashlar.replication.lease.Leases;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fault detectors of one process, and what follows from their verdicts. They are updated on the
 * liveness shard; the queries are thread-safe.
 */
public final class FaultDetectors implements FaultView {
    private static final Logger LOG = LoggerFactory.getLogger(FaultDetectors.class);

    /**
     * Shorter than the silence that starts an election, so a failed leader is never a successor.
     */
    private static final long SUCCESSOR_SILENCE_NANOS = 750_000_000L;

    private final ProcessId self;
    private final Clock clock;
    private final PgRules rules;
    private final PeerTransport transport;
    private final MetadataClient metadata;
    private final Shard shard;
    private final Leases leases;
    private final NodeWatch nodes;
    private final ChronicFaults chronic = new ChronicFaults();
    private final LinkWatch links;
    private final DataLinks dataLinks;
    private final TieBreak tieBreak;
    private final RaftWatch raft;
    private final LatencyMonitor latencies;
    private final StalledLog log = new StalledLog();
    private final IsolatedLeader isolatedLeader;
    private final IsolatedLeader worseLeader;
    private final ReactionRule rule;
    private volatile boolean isStopped;

    /** When failure detection was last suspended, or this process started. */
    private volatile long suspendedNanos;

    /**
     * Registers with the transport, which must not have started yet.
     *
     * @param devices a thread-safe, live list of this node's devices
     * @param loops the data path's event loops
     * @param shard the liveness shard
     */
    public FaultDetectors(
            Clock clock,
            ReplicationSettings settings,
            PgRules rules,
            PeerTransport transport,
            MetadataClient metadata,
            Leases leases,
            List<ChunkDevice> devices,
            List<Shard> loops,
            Shard shard) {
        this.self = transport.self();
        this.clock = clock;
        this.rules = rules;
        this.transport = transport;
        this.metadata = metadata;
        this.shard = shard;
        this.leases = leases;
        this.nodes = new NodeWatch(settings);
        this.links = new LinkWatch(self.node(), clock, metadata::timers);
        this.tieBreak = new TieBreak(self.node(), clock, metadata, leases);
        this.dataLinks = new DataLinks(clock, rules, transport, metadata, tieBreak::sides);
        this.raft =
                new RaftWatch(
                        self.node(),
                        clock,
                        metadata,
                        () -> metadata.state().nodes().size(),
                        log::behindNanos);
        this.latencies =
                new LatencyMonitor(
                        clock,
                        transport,
                        metadata,
                        devices,
                        loops,
                        shard,
                        process -> !leases.isUnresponsive(process, metadata.timers().leaseNanos()));
        this.isolatedLeader = new IsolatedLeader(self.node());
        this.worseLeader = new IsolatedLeader(self.node());
        this.rule = new ReactionRule(rules, this::hasFailed, this::works);
        this.suspendedNanos = clock.nanos();
    }

    /**
     * Starts checking this node's disks; call once, from any thread. Running the result stops all
     * checks.
     */
    public Runnable start() {
        shard.schedule(Symptom.HUNG_DEVICE.intervalNanos(), this::checkDisks);
        return () -> {
            isStopped = true;
            latencies.stop();
        };
    }

    private void checkDisks() {
        if (isStopped) {
            return;
        }
        latencies.checkHangs();
        log.check(metadata.logStall(), clock.nanos())
                .ifPresent(to -> {
                    LOG.warn(
                            "{} transfers the Raft leadership to {}: its log is not being stored; check the disk of its metadata",
                            self.node(),
                            to);
                    metadata.handOverLeadership(to);
                });
        shard.schedule(Symptom.HUNG_DEVICE.intervalNanos(), this::checkDisks);
    }

    /**
     * Updates the verdicts on links and nodes. Called before each heartbeat.
     *
     * @return the nodes that this one receives nothing from
     */
    public List<NodeId> update(Sides sides) {
        ControlState state = metadata.state();
        List<NodeId> unheard = links.update(state.nodes().keySet(), sides, dataLinks.broken());
        List<NodeRecord> peers =
                state.servers().stream().filter(node -> !node.id().equals(self.node())).toList();
        boolean isSuspended = suspendsFailureDetection();
        if (isSuspended) {
            suspendedNanos = clock.nanos();
        }
        nodes.update(
                peers, isSuspended ? _ -> NodeWatch.Sighting.NONE : this::observe, clock.nanos());
        if (rules.has(Rule.FAULTS_ADD_UP)) {
            chronic.update(observeWaits(state, isSuspended), clock.nanos());
        }
        return unheard;
    }

    /** Which servers and devices would make a write wait now. */
    private Map<SlowComponent.Id, Observation> observeWaits(
            ControlState state, boolean isSuspended) {
        DeviceHangs hangs = slowness().hangs();
        Map<SlowComponent.Id, Observation> observations = new HashMap<>();
        for (NodeRecord node : state.servers()) {
            ProcessId process = node.process();
            observations.put(
                    new SlowComponent.Node(node.id()),
                    isSuspended || !isInService(process)
                            ? Observation.UNKNOWN
                            : Observation.faultyIf(!isResponsive(process)));
            for (DeviceId device : node.devices()) {
                observations.put(
                        new SlowComponent.Device(node.id(), device),
                        Observation.faultyIf(hangs.isStalled(node.id(), device)));
            }
        }
        return observations;
    }

    /** Neither a start nor a graceful shutdown is a fault. */
    private boolean isInService(ProcessId peer) {
        return leases.hasAnswered(peer) && !leases.isLeaving(peer);
    }

    /**
     * Another node's word does not end an absence: one that restarts with an old view does not list
     * the nodes that it does not know, and so seems to hear them.
     */
    private Observation observeAbsence(ProcessId peer) {
        if (!isInService(peer) || !rules.has(Rule.HOLD_DOWN_NODES)) {
            return Observation.UNKNOWN;
        }
        if (!links.isAlive(peer.node()) || leases.hasReleased(peer)) {
            return Observation.FAULTY;
        }
        return links.isHeard(peer.node()) ? Observation.HEALTHY : Observation.UNKNOWN;
    }

    private NodeWatch.Sighting observe(ProcessId peer) {
        return new NodeWatch.Sighting(
                observeAbsence(peer),
                Observation.faultyIf(!isResponsive(peer)),
                Observation.faultyIf(leases.isIsolated(peer) || leases.hasReleased(peer)));
    }

    public LinkWatch linkWatch() {
        return links;
    }

    public DataLinks dataLinks() {
        return dataLinks;
    }

    public TieBreak tieBreak() {
        return tieBreak;
    }

    public RaftWatch raft() {
        return raft;
    }

    public LatencyMonitor latencies() {
        return latencies;
    }

    public ReactionRule rule() {
        return rule;
    }

    // ---- this node

    /** Whether this process is isolated: it is cut off, or lacks Raft. */
    public boolean isIsolated() {
        return lacksRaft() || isCutOff(metadata.timers().silenceNanos());
    }

    /**
     * Whether failure detection is suspended. This starts two heartbeats before a lease ends:
     * otherwise a peer whose last reply was lost just before the others' would be declared
     * unresponsive.
     */
    public boolean suspendsFailureDetection() {
        FailoverTimers timers = metadata.timers();
        return rules.has(Rule.DEAF_JUDGES_NOBODY)
                && (lacksRaft() || isCutOff(timers.leaseNanos() - 2 * timers.heartbeatNanos()));
    }

    private boolean lacksRaft() {
        return raft.lacksRaft() && rules.has(Rule.RAFTLESS_IS_ISOLATED);
    }

    /**
     * Whether fewer than a majority of the voters have answered a recent heartbeat, this process
     * has lost a {@link TieBreak}, or its {@link DataLinks} are cut off.
     */
    private boolean isCutOff(long silenceNanos) {
        return Isolation.isIsolated(
                        metadata, self.node(), process -> isReachable(process, silenceNanos))
                || (rules.has(Rule.TIE_BREAK) && tieBreak.defers(silenceNanos))
                || dataLinks.isCutOff();
    }

    @Override
    public boolean hearsMajority() {
        return !Isolation.isIsolated(metadata, self.node(), this::isReachable);
    }

    // ---- other nodes

    /** Whether a process has answered a heartbeat within twice the standard grace period. */
    @Override
    public boolean isReachable(ProcessId process) {
        return isReachable(process, 2 * FailoverTimers.STANDARD.graceNanos());
    }

    /** The same within a given time. */
    public boolean isReachable(ProcessId process, long withinNanos) {
        return process.equals(self) || !leases.isUnresponsive(process, withinNanos);
    }

    /** Whether a node has answered no heartbeat for so long, while a majority of the voters has. */
    public boolean isSilent(NodeId node, long nanos) {
        NodeRecord record = metadata.state().nodes().get(node);
        return record != null
                && !isReachable(record.process(), nanos)
                && !Isolation.isIsolated(
                        metadata, self.node(), process -> isReachable(process, nanos));
    }

    /** Whether a process is this one, or answers heartbeats and exchanges data with it. */
    public boolean isResponsive(ProcessId process) {
        return isReachable(process, metadata.timers().silenceNanos())
                && !dataLinks.deniesLease(process.node());
    }

    /** Whether a node has been isolated for ten seconds. */
    public boolean isLongIsolated(NodeId node) {
        return nodes.staysIsolated(node);
    }

    /**
     * A process that has ended is not waited for, nor one with a chronic fault, nor any if the
     * operator wants fast failovers.
     */
    private boolean hasFailed(ProcessId process) {
        ControlState state = metadata.state();
        return nodes.staysSilent(process.node())
                || chronic.affects(process.node())
                || !state.isRegistered(process)
                || leases.isLeaving(process)
                || (transport.refusesConnections(process.node()) && !links.isAlive(process.node()))
                || metadata.timerChoice().mode() == FailoverMode.FAST;
    }

    private boolean works(Member member) {
        return isResponsive(member.process())
                && !leases.isLeaving(member.process())
                && !slowness().hangs().isHung(member.node(), member.device());
    }

    /** The nodes that have been absent repeatedly, and not yet up for their hold-down time. */
    public SortedSet<NodeId> flapping() {
        return nodes.flapping();
    }

    public Slowness slowness() {
        return latencies.slowness();
    }

    @Override
    public Links links() {
        return slowness().addTo(links.links(), flapping());
    }

    // ---- replicas

    /** Returns the slow secondaries that a group can do without. */
    public SortedSet<NodeId> removableAsSlow(ControlState state, PgConfig group, int inSyncMin) {
        Slowness slowness = slowness();
        SortedSet<NodeId> removable = new TreeSet<>();
        for (NodeId node : group.members().keySet()) {
            if (!node.equals(group.primary())
                    && slowness.affects(group, node)
                    && rule.isSpare(countWorkingBesides(group, node, removable), inSyncMin)
                    && !Topology.isLastInSite(state, group, node, removable)) {
                removable.add(node);
            }
        }
        return removable;
    }

    private long countWorkingBesides(PgConfig group, NodeId node, Set<NodeId> others) {
        return group.members().values().stream()
                .filter(member -> !member.node().equals(node) && !others.contains(member.node()))
                .filter(this::works)
                .count();
    }

    /**
     * Whether a replica has a chronic fault, and the group's members without one are enough for its
     * pool's minimum.
     */
    public boolean isChronic(ControlState state, PgConfig group, NodeId node, DeviceId device) {
        Pool pool = state.pools().get(group.id().pool());
        return pool != null
                && chronic.affects(node, device)
                && group.members().values().stream()
                                .filter(member -> !chronic.affects(member.node(), member.device()))
                                .filter(this::works)
                                .count()
                        >= pool.inSyncMin();
    }

    /**
     * Whether a replica must not begin a catch-up: its device hangs; its fault is chronic; or it is
     * slow, held down, flapping or isolated, and not needed. Its node and the primary both decide
     * that.
     *
     * @param resumes whether it continues a catch-up. That does not wait for the device's
     *     hold-down, since its own copies may have caused the hang
     */
    public boolean keepsOut(PgId pg, ProcessId learner, DeviceId device, boolean resumes) {
        Slowness slowness = slowness();
        NodeId node = learner.node();
        ControlState state = metadata.state();
        PgConfig group = state.placementGroups().get(pg);
        boolean isAvoided =
                slowness.affects(node, device)
                        || (!resumes && slowness.hangs().isAvoided(node, device))
                        || flapping().contains(node)
                        || leases.hasReleased(learner);
        return slowness.hangs().isHung(node, device)
                || (group != null && isChronic(state, group, node, device))
                || (isAvoided && group != null && !rule.needs(state, group, node));
    }

    /**
     * Whether a group needs this node so much that its warm-up must end. Silent members count only
     * once this process has heard a majority for a second. Before that, the silence may come from
     * its own start or pause.
     */
    public boolean endsWarmUp(ControlState state, PgConfig group) {
        boolean trustsSilence =
                !suspendsFailureDetection()
                        && clock.nanos() - suspendedNanos >= FailoverTimers.STANDARD.silenceNanos();
        return trustsSilence
                ? rule.needs(state, group, self.node())
                : rule.needsEvenIfAllWork(state, group, self.node());
    }

    // ---- the Raft leadership

    @Override
    public Optional<NodeId> betterLeader() {
        boolean isLeader = metadata.isLeader();
        var choice = new LeaderChoice(isLeader ? tieBreak.sides() : Sides.NONE, links());
        List<NodeId> voters = metadata.voters();
        boolean isUnreachable =
                isCutOff(metadata.timers().silenceNanos()) || raft.isUnreachableLeader();
        Optional<NodeId> next =
                isolatedLeader.check(
                        choice.forIsolated(voters), isLeader, isUnreachable, clock.nanos());
        if (next.isPresent()) {
            LOG.warn(
                    "{} is the Raft leader but a majority of the voters does not reach it, and transfers leadership to {}; check the network towards this node",
                    self.node(),
                    next.get());
            return next;
        }
        List<NodeId> successors =
                isLeader ? choice.successors(self.node(), voters, this::canLead) : List.of();
        next = worseLeader.checkSuccessors(successors, isLeader, choice.links(), clock.nanos());
        next.ifPresent(to -> logTransfer(to, choice.links()));
        return next;
    }

    private boolean canLead(NodeId voter) {
        NodeRecord node = metadata.state().nodes().get(voter);
        return node != null
                && isReachable(node.process(), SUCCESSOR_SILENCE_NANOS)
                && !leases.hasReleased(node.process())
                && metadata.isFollowing(voter);
    }

    private void logTransfer(NodeId to, Links known) {
        NodeId node = self.node();
        if (known.isUnfit(node) || !known.missing(node).isEmpty()) {
            LOG.warn(
                    "{} is the Raft leader, but is {}; it transfers leadership to {}",
                    node,
                    known.describe(node),
                    to);
        } else {
            LOG.info("{} transfers the Raft leadership to {}, which the layout prefers", node, to);
        }
    }
}
