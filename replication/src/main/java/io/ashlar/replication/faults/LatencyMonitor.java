package io.ashlar.replication.faults;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.healing.Absence;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.MessageFamily;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.SlowComponent;
import io.ashlar.replication.wire.LatencyMessage;
import io.ashlar.replication.wire.LatencyMessage.DeviceLatency;
import io.ashlar.replication.wire.LatencyMessage.HangReport;
import io.ashlar.replication.wire.LatencyMessage.LatencyReport;
import io.ashlar.replication.wire.LatencyMessage.PeerLatency;
import io.ashlar.replication.wire.LatencyMessage.Probe;
import io.ashlar.replication.wire.LatencyMessage.ProbeReply;
import io.ashlar.replication.wire.LeaseMessage.HeartbeatReply;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures this node's round trips to its peers and the write latency of its devices, and reports
 * them to all nodes. On the Raft leader it also compares the reports, and announces the slow
 * components. Owned by the liveness shard; the accessors and {@link #onHeartbeatReply} are
 * thread-safe.
 */
public final class LatencyMonitor implements MessageFamily {
    private static final Logger LOG = LoggerFactory.getLogger(LatencyMonitor.class);

    private static final long REPORT_NANOS = 1_000_000_000L;
    private static final long SAMPLE_NANOS = REPORT_NANOS / 4;
    private static final long REPORT_AGE_NANOS_MAX = 5 * REPORT_NANOS;

    /** Without a leader's reports for this long, nothing counts as slow. */
    private static final long VERDICT_AGE_NANOS_MAX = 15 * REPORT_NANOS;

    private record Received(LatencyReport report, long atNanos) {}

    private final ProcessId self;
    private final Clock clock;
    private final PeerTransport transport;
    private final MetadataClient metadata;
    private final List<ChunkDevice> devices;
    private final List<Shard> loops;
    private final Shard shard;
    private final Predicate<ProcessId> isResponsive;
    private final AtomicInteger nextLoop = new AtomicInteger();
    private final Map<NodeId, PeerTimer> peers = new ConcurrentSkipListMap<>();
    private final Map<DeviceId, DeviceTimer> deviceTimers = new HashMap<>();
    private final SortedMap<NodeId, Received> reports = new TreeMap<>();

    /** For how long each of this node's devices has been slow or held down. */
    private final Map<DeviceId, Absence> absences = new HashMap<>();

    private final SlowVerdicts verdicts = new SlowVerdicts();
    private final HangMonitor hangs;
    private long reportedNanos;
    private long decidedNanos;
    private volatile LatencyReport own = new LatencyReport(List.of(), List.of(), false, List.of());
    private volatile Slowness slowness = Slowness.NONE;
    private volatile boolean stopped;

    /**
     * Registers with the transport, which must not have started yet.
     *
     * @param devices a thread-safe, live list of this node's devices
     * @param loops the data path's event loops, which answer probes in turn
     * @param shard the liveness shard
     * @param isResponsive whether a process holds its lease
     */
    LatencyMonitor(
            Clock clock,
            PeerTransport transport,
            MetadataClient metadata,
            List<ChunkDevice> devices,
            List<Shard> loops,
            Shard shard,
            Predicate<ProcessId> isResponsive) {
        this.self = transport.self();
        this.clock = clock;
        this.transport = transport;
        this.metadata = metadata;
        this.devices = devices;
        this.loops = loops;
        this.shard = shard;
        this.isResponsive = isResponsive;
        this.hangs = new HangMonitor(clock, transport, metadata, devices);

        transport.register(Lane.DATA, this);
        transport.register(Lane.LIVENESS, this);
    }

    /**
     * Starts measuring; call once, from any thread. Running the result stops it.
     *
     * @param sentBytes the bytes sent to each node on the data lane so far
     */
    public Runnable start(Supplier<Map<NodeId, Long>> sentBytes) {
        shard.execute(() -> {
            reportedNanos = clock.nanos();
            tick(sentBytes);
        });
        return this::stop;
    }

    void stop() {
        stopped = true;
    }

    void checkHangs() {
        hangs.check();
        publishHangs();
    }

    private void publishHangs() {
        slowness = new Slowness(slowness.components(), slowness.overdue(), hangs.hangs());
    }

    public Slowness slowness() {
        return slowness;
    }

    /** This node's latest measurements. */
    public LatencyReport measurements() {
        return own;
    }

    public void onHeartbeatReply(ProcessId from, HeartbeatReply reply) {
        PeerTimer peer = peers.get(from.node());
        if (peer != null && reply.incarnation() == self.incarnation()) {
            peer.onHeartbeatReply(clock.nanos() - reply.sentNanos());
        }
    }

    private void tick(Supplier<Map<NodeId, Long>> sentBytes) {
        if (stopped) {
            return;
        }
        ControlState state = metadata.state();
        // A witness may be far away, and no I/O waits for it.
        if (!state.isWitness(self.node())) {
            long now = clock.nanos();
            updatePeers(state);
            if (now - reportedNanos >= REPORT_NANOS - SAMPLE_NANOS / 2) {
                reportedNanos = now;
                report(measurePeers(sentBytes.get(), now), measureDevices(), now);
            }
            sample(now);
        }
        shard.schedule(SAMPLE_NANOS, () -> tick(sentBytes));
    }

    private void updatePeers(ControlState state) {
        for (PeerTimer peer : peers.values()) {
            NodeId id = peer.process().node();
            NodeRecord node = state.nodes().get(id);
            if (node == null || !node.process().equals(peer.process())) {
                peers.remove(id);
                reports.remove(id);
                verdicts.forget(id);
            }
        }
        for (NodeRecord node : state.servers()) {
            if (!node.id().equals(self.node())) {
                peers.computeIfAbsent(node.id(), _ -> new PeerTimer(node.process()));
            }
        }
    }

    private void sample(long now) {
        peers.values().forEach(peer -> peer.onProbe(now));
        transport.sendToAll(Lane.DATA, peers.keySet(), new Probe(now));
        for (ChunkDevice device : devices) {
            deviceTimers.computeIfAbsent(device.id(), _ -> new DeviceTimer(device, clock)).sample();
        }
    }

    private List<PeerLatency> measurePeers(Map<NodeId, Long> sentBytes, long now) {
        List<PeerLatency> measured = new ArrayList<>();
        peers.forEach((node, peer) -> {
            peer.advance(isResponsive.test(peer.process()), sentBytes.getOrDefault(node, 0L), now);
            peer.latency().ifPresent(measured::add);
        });
        return measured;
    }

    /** A device gets no writes once its replicas are out of sync, so a suspect one is probed. */
    private List<DeviceLatency> measureDevices() {
        List<DeviceLatency> measured = new ArrayList<>();
        for (ChunkDevice device : devices) {
            DeviceTimer timer = deviceTimers.get(device.id());
            if (timer != null && device.failure().isEmpty()) {
                timer.advance(hangs.hungNanos(device.id()));
                timer.latency().ifPresent(measured::add);
                if (timer.isIdle()
                        && (slowness.affects(self.node(), device.id())
                                || slowness.hangs().isAvoided(self.node(), device.id())
                                || timer.isSuspect())) {
                    device.probe();
                }
            }
        }
        return measured;
    }

    private void report(List<PeerLatency> roundTrips, List<DeviceLatency> writes, long now) {
        own = new LatencyReport(roundTrips, writes, false, List.of());
        LatencyReport report = own;
        if (metadata.isLeader()) {
            SortedMap<NodeId, LatencyReport> current = new TreeMap<>(Map.of(self.node(), own));
            reports.values().removeIf(each -> now - each.atNanos > REPORT_AGE_NANOS_MAX);
            reports.forEach((node, each) -> current.put(node, each.report));
            verdicts.update(Comparison.of(current, metadata.state().nodes()), now);
            decidedNanos = now;
            report = new LatencyReport(roundTrips, writes, true, verdicts.slow());
        } else if (now - decidedNanos > VERDICT_AGE_NANOS_MAX) {
            verdicts.adopt(List.of(), now);
        }
        transport.sendToAll(Lane.LIVENESS, peers.keySet(), report);
        publish();
        slowness = new Slowness(slowness.components(), overdue(now), slowness.hangs());
    }

    private void onReport(ProcessId from, LatencyReport report) {
        PeerTimer peer = peers.get(from.node());
        if (peer == null || !peer.process().equals(from)) {
            return;
        }
        long now = clock.nanos();
        reports.put(from.node(), new Received(report, now));
        if (report.isFromLeader() && !metadata.isLeader()) {
            verdicts.adopt(report.slow(), now);
            decidedNanos = now;
            publish();
        }
    }

    private void publish() {
        List<SlowComponent> former = slowness.components();
        List<SlowComponent> current = verdicts.slow();
        slowness = new Slowness(current, slowness.overdue(), slowness.hangs());
        for (SlowComponent each : current) {
            if (!former.contains(each)) {
                LOG.warn(
                        "{} is slow: {} ms, against {} ms of its peers",
                        each.id(),
                        each.nanos() / 1_000_000,
                        each.usualNanos() / 1_000_000);
            }
        }
        former.stream()
                .filter(each -> !current.contains(each))
                .forEach(each -> LOG.info("{} no longer counts as slow", each.id()));
    }

    private Set<DeviceId> overdue(long now) {
        Duration away = metadata.state().settings().away();
        Set<DeviceId> overdue = new HashSet<>();
        for (ChunkDevice device : devices) {
            DeviceId id = device.id();
            boolean isAbsent = slowness.isSlow(id) || slowness.hangs().isHeldDown(self.node(), id);
            if (absences.computeIfAbsent(id, _ -> new Absence()).exceeds(away, isAbsent, now)) {
                overdue.add(id);
                if (!slowness.overdue().contains(id)) {
                    LOG.warn(
                            "device {} has been slow or hung for the away time; its replicas are rebuilt elsewhere",
                            id);
                }
            }
        }
        return overdue;
    }

    @Override
    public int firstType() {
        return LatencyMessage.FIRST_TYPE;
    }

    @Override
    public int lastType() {
        return LatencyMessage.LAST_TYPE;
    }

    @Override
    public PeerMessage decode(int type, ByteBuf body) {
        return LatencyMessage.decode(type, body);
    }

    @Override
    public void receive(ProcessId from, PeerMessage message) {
        switch ((LatencyMessage) message) {
            case Probe(long sentNanos) -> {
                ProbeReply reply = new ProbeReply(from.incarnation(), sentNanos);
                loops.get(Math.floorMod(nextLoop.getAndIncrement(), loops.size()))
                        .execute(() -> transport.send(Lane.DATA, from.node(), reply));
            }
            case ProbeReply(long incarnation, long sentNanos) -> {
                PeerTimer peer = peers.get(from.node());
                if (peer != null && incarnation == self.incarnation()) {
                    peer.onProbeReply(sentNanos, clock.nanos());
                }
            }
            case LatencyReport report -> shard.execute(() -> onReport(from, report));
            case HangReport report ->
                    shard.execute(() -> {
                        hangs.onReport(from.node(), report);
                        publishHangs();
                    });
        }
    }

    @Override
    public void connected(ProcessId peer) {}

    @Override
    public void disconnected(ProcessId peer) {}
}
