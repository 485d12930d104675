package io.ashlar.replication.service;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.metadata.failover.TimerChoice;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Sides;
import io.ashlar.replication.MessageFamily;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.faults.FaultDetectors;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.shared.HandOvers.ShutdownStage;
import io.ashlar.replication.lease.HistoryWatch;
import io.ashlar.replication.lease.LeaseRelease;
import io.ashlar.replication.lease.Leases;
import io.ashlar.replication.local.LocalDevices;
import io.ashlar.replication.local.LocalGroups;
import io.ashlar.replication.wire.LeaseMessage;
import io.ashlar.replication.wire.LeaseMessage.Signal;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends and answers the heartbeats that renew leases, and the other messages of the liveness lane.
 */
final class LeaseFamily implements MessageFamily {
    private static final int HEARTBEATS_PER_POSITION = 8;

    private record ConfigIndex(ControlState of, long index) {}

    private final GroupEnvironment environment;
    private final LocalDevices devices;
    private final LocalGroups groups;
    private final Shard livenessShard;
    private final Leases leases;
    private final FaultDetectors faults;
    private final TimerChoice timerChoice;
    private final LeaseRelease release;
    private final HistoryWatch histories;
    private volatile @Nullable ConfigIndex newestConfig;
    private volatile boolean stopped;

    LeaseFamily(
            GroupEnvironment environment,
            LocalDevices devices,
            LocalGroups groups,
            Shard livenessShard) {
        this.environment = environment;
        this.devices = devices;
        this.groups = groups;
        this.livenessShard = livenessShard;
        this.leases = environment.leases();
        this.faults = environment.faults();
        this.timerChoice = environment.metadata().timerChoice();
        this.release = new LeaseRelease(leases, environment.rules());
        this.histories =
                new HistoryWatch(
                        environment.self().node(), environment.metadata(), faults::isReachable);
    }

    void start() {
        livenessShard.execute(() -> sendHeartbeats(1));
    }

    void stop() {
        stopped = true;
    }

    /** See {@link LeaseRelease#staysIsolated}. */
    boolean staysIsolated() {
        return release.staysIsolated();
    }

    // ---- sending

    private void sendHeartbeats(int count) {
        if (stopped) {
            return;
        }
        sendHeartbeat();
        if (count % HEARTBEATS_PER_POSITION == 0) {
            environment.metadata().state().nodes().keySet().forEach(this::sendPosition);
        }
        long intervalNanos = environment.timers().heartbeatNanos();
        long dueNanos = environment.clock().nanos() + intervalNanos;
        livenessShard.schedule(
                intervalNanos,
                () -> {
                    timerChoice.onDelay(environment.clock().nanos() - dueNanos);
                    sendHeartbeats(count + 1);
                });
    }

    private void sendPosition(NodeId to) {
        if (!to.equals(environment.self().node())) {
            histories
                    .position()
                    .ifPresent(
                            position -> environment.transport().send(Lane.LIVENESS, to, position));
        }
    }

    void sendHeartbeat() {
        Set<NodeId> nodes = environment.metadata().state().nodes().keySet();
        Sides sides = faults.tieBreak().sides();
        faults.dataLinks().probe();
        TimerChoice.Announcement choice = timerChoice.update(environment.metadata().state());
        faults.raft().poll().ifPresent(question -> sendToOthers(nodes, question));
        boolean isIsolated = faults.isIsolated();
        boolean isReleased = release.onHeartbeat(isIsolated, environment.clock().nanos());
        LeaseMessage.Heartbeat heartbeat =
                new LeaseMessage.Heartbeat(
                        environment.clock().nanos(),
                        isIsolated,
                        environment.handOvers().isAt(ShutdownStage.ANNOUNCED),
                        environment.handOvers().isAt(ShutdownStage.LEAVING_GROUPS),
                        faults.update(sides));
        sendToOthers(nodes, announcing(choice, heartbeat));
        if (isReleased) {
            sendToOthers(nodes, Signal.LEASES_RELEASED);
        } else if (release.hasJustBegun()) {
            livenessShard.schedule(LeaseRelease.DELAY_NANOS, this::sendHeartbeat);
        }
        faults.tieBreak()
                .report()
                .ifPresent(report -> {
                    environment.transport().sendToAll(Lane.LIVENESS, sides.losers(), report);
                    environment.transport().sendToAll(Lane.LIVENESS, sides.winners(), report);
                });
    }

    private void sendToOthers(Set<NodeId> nodes, LeaseMessage message) {
        for (NodeId node : nodes) {
            if (!node.equals(environment.self().node())) {
                environment.transport().send(Lane.LIVENESS, node, message);
            }
        }
    }

    private LeaseMessage announcing(
            TimerChoice.Announcement choice, LeaseMessage.Heartbeat heartbeat) {
        boolean isShort = choice.timers() == FailoverTimers.FAST;
        if (isShort) {
            leases.onShortRequest(heartbeat.sentNanos());
        }
        return choice.isReady() ? new LeaseMessage.ReadyHeartbeat(isShort, heartbeat) : heartbeat;
    }

    private long newestConfigIndex() {
        ControlState state = environment.metadata().state();
        ConfigIndex known = newestConfig;
        if (known == null || known.of != state) {
            long index = 0;
            for (PgConfig config : state.placementGroups().values()) {
                index = Math.max(index, config.index());
            }
            known = new ConfigIndex(state, index);
            newestConfig = known;
        }
        return known.index;
    }

    // ---- receiving

    @Override
    public int firstType() {
        return LeaseMessage.FIRST_TYPE;
    }

    @Override
    public int lastType() {
        return LeaseMessage.LAST_TYPE;
    }

    @Override
    public PeerMessage decode(int type, ByteBuf body) {
        return LeaseMessage.decode(type, body);
    }

    @Override
    public void receive(ProcessId from, PeerMessage message) {
        switch ((LeaseMessage) message) {
            case LeaseMessage.Heartbeat heartbeat -> {
                timerChoice.onPeer(from.node(), false);
                onHeartbeat(from, heartbeat, FailoverTimers.STANDARD);
            }
            case LeaseMessage.ReadyHeartbeat(boolean isShort, var heartbeat) -> {
                timerChoice.onPeer(from.node(), true);
                onHeartbeat(
                        from, heartbeat, isShort ? FailoverTimers.FAST : FailoverTimers.STANDARD);
            }
            case Signal signal -> onSignal(from, signal);
            case LeaseMessage.Position position -> onPosition(from, position);
            case LeaseMessage.Working report -> faults.tieBreak().onReport(from.node(), report);
            case LeaseMessage.SilentData report -> faults.dataLinks().onReport(from.node(), report);
            case LeaseMessage.FullDevices(var full) -> leases.onFullDevices(from, full);
            case LeaseMessage.LowDevices(var low) -> leases.onLowDevices(from, low);
            case LeaseMessage.HeartbeatReply answer -> {
                if (answer.incarnation() == environment.self().incarnation()) {
                    timerChoice.onDelay(environment.clock().nanos() - answer.sentNanos());
                }
                leases.onAnswer(from, answer);
                faults.latencies().onHeartbeatReply(from, answer);
            }
        }
    }

    private void onHeartbeat(
            ProcessId from, LeaseMessage.Heartbeat heartbeat, FailoverTimers granted) {
        faults.linkWatch().onHeartbeat(from.node(), heartbeat.unreachable());
        faults.dataLinks().onHeartbeat(from.node(), heartbeat.isolated());
        int freePercent = devices.freePercent();
        PeerTransport transport = environment.transport();
        if (freePercent == 0) {
            transport.send(
                    Lane.LIVENESS, from.node(), new LeaseMessage.FullDevices(devices.full()));
        }
        List<DeviceId> low = devices.withoutHeadroom();
        if (!low.isEmpty()) {
            transport.send(Lane.LIVENESS, from.node(), new LeaseMessage.LowDevices(low));
        }
        leases.onHeartbeat(
                        from,
                        heartbeat,
                        granted,
                        newestConfigIndex(),
                        freePercent,
                        faults.dataLinks().deniesLease(from.node()))
                .ifPresent(answer -> transport.send(Lane.LIVENESS, from.node(), answer));
    }

    private void onSignal(ProcessId from, Signal signal) {
        switch (signal) {
            case PROBES_LATE -> faults.dataLinks().onProbesLate(from.node());
            case LEADER_WANTED, LEADER_UNREACHABLE -> {
                if (faults.raft().onLeaderWanted(from.node(), signal == Signal.LEADER_WANTED)) {
                    environment.transport().send(Lane.LIVENESS, from.node(), Signal.LEADER_WORKS);
                }
            }
            case LEADER_WORKS -> {
                if (faults.raft().onLeaderWorks()) {
                    livenessShard.execute(this::sendHeartbeat);
                }
            }
            case LEASES_RELEASED -> {
                if (release.acceptsReleases(environment.clock().nanos())) {
                    leases.onReleased(from);
                    groups.onLeasesReleased();
                }
            }
        }
    }

    private void onPosition(ProcessId from, LeaseMessage.Position position) {
        if (histories.onPosition(from, position)
                && environment.rules().has(PgRules.Rule.COMPARE_HISTORIES)) {
            environment
                    .fatal()
                    .accept(
                            from.node()
                                    + " has another history, because a voter was restored from an earlier image; restart this node, which then prints the cause and the remedy");
        }
    }

    @Override
    public void connected(ProcessId peer) {
        sendPosition(peer.node());
    }

    @Override
    public void disconnected(ProcessId peer) {}
}
