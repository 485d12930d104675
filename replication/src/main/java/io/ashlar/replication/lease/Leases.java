package io.ashlar.replication.lease;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.wire.LeaseMessage.Heartbeat;
import io.ashlar.replication.wire.LeaseMessage.HeartbeatReply;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This process's leases (docs/dev/protocol.md, "Leases and grace"). Leases are per pair of
 * processes, not per group. A heartbeat reply therefore carries the index of the newest
 * configuration that its sender knew, and counts only once the receiver's view has reached that
 * index. Replies to a primary are withheld while a takeover request against it is open.
 *
 * <p>Used by the transport's liveness thread and by all shards. Each method is one short critical
 * section, so answering a heartbeat and starting a takeover are mutually atomic.
 */
public final class Leases {
    /** Replies kept per process. The newest may not count yet if the view lags. */
    private static final int ANSWERS_KEPT = 8;

    /** Far longer than any lease or grace period. */
    private static final long FORGET_AFTER_NANOS = TimeUnit.MINUTES.toNanos(10);

    private record Answer(long fromNanos, long leaseNanos, long configIndex) {}

    private static final long NEVER = Long.MIN_VALUE;

    private static final class Peer {
        final ArrayDeque<Answer> answers = new ArrayDeque<>();
        int freePercent = 100;

        /** Those of its devices that are not writable; empty if it has not reported which. */
        List<DeviceId> fullDevices = List.of();

        /** Its devices without headroom, as of its last reply, and as announced for its next. */
        List<DeviceId> lowDevices = List.of();

        List<DeviceId> nextLowDevices = List.of();

        boolean isolated;

        /** When its last heartbeat arrived. */
        long heardNanos = NEVER;

        /** Whether it has released its leases since the last one that it was granted. */
        boolean hasReleased;

        long answeredNanos = NEVER;

        /** When it was last granted a lease of the standard duration. */
        long grantedLongNanos = NEVER;

        int takeovers;
        boolean leaving;
        boolean wantsOut;
    }

    private final Clock clock;
    private final Supplier<FailoverTimers> timers;
    private final PgRules rules;
    private final ProcessId self;
    private final Map<ProcessId, Peer> peers = new HashMap<>();

    /** The peers that reported no free space. While there are none, writes take no lock here. */
    private volatile int fullPeers;

    private final Map<NodeId, Peer> byNode = new HashMap<>();
    private final long startedNanos;

    /** When the last heartbeat that requested a short lease was sent. */
    private long requestedShortNanos = NEVER;

    /** When all leases of this process end at the latest. */
    private long endNanos = NEVER;

    /** Heartbeats that were sent before this time give no lease. */
    private long releasedNanos = NEVER;

    public Leases(ProcessId self, Clock clock, Supplier<FailoverTimers> timers, PgRules rules) {
        this.self = self;
        this.clock = clock;
        this.timers = timers;
        this.rules = rules;
        this.startedNanos = clock.nanos();
    }

    private Peer peer(ProcessId process) {
        return peers.computeIfAbsent(
                process, p -> byNode.compute(p.node(), (n, old) -> new Peer()));
    }

    /** The peer whose replies count for a member. */
    private @Nullable Peer answering(ProcessId member) {
        return rules.has(Rule.INCARNATION) ? peers.get(member) : byNode.get(member.node());
    }

    /**
     * Forgets the processes that have been replaced, and long silent in both directions. They are
     * then unknown, as after a restart of this process.
     */
    public synchronized void forgetEnded(Predicate<ProcessId> isReplaced) {
        for (ProcessId process : List.copyOf(peers.keySet())) {
            Peer peer = peer(process);
            boolean isSilent =
                    isUnresponsive(process, FORGET_AFTER_NANOS)
                            && (peer.answeredNanos == NEVER
                                    || clock.nanos() - peer.answeredNanos >= FORGET_AFTER_NANOS);
            if (isSilent && peer.takeovers == 0 && isReplaced.test(process)) {
                peers.remove(process);
                fullPeers = fullPeers - (peer.freePercent > 0 ? 0 : 1);
            }
        }
    }

    /** Called before a heartbeat that requests a short lease is sent. */
    public synchronized void onShortRequest(long sentNanos) {
        requestedShortNanos = sentNanos;
    }

    /**
     * Answers a heartbeat, unless a takeover request against its sender is open. An isolated sender
     * gets a reply that grants no lease and does not restart the grace period. So does one that
     * {@code isDenied}.
     *
     * @param granted the timers whose lease the sender will assume
     */
    public synchronized Optional<HeartbeatReply> onHeartbeat(
            ProcessId from,
            Heartbeat heartbeat,
            FailoverTimers granted,
            long configIndex,
            int freePercent,
            boolean isDenied) {
        Peer peer = peer(from);
        peer.isolated = heartbeat.isolated();
        peer.heardNanos = clock.nanos();
        peer.leaving = heartbeat.leaving();
        peer.wantsOut = heartbeat.wantsOut();
        if (peer.takeovers > 0 && rules.has(Rule.LEASE_WITHHELD)) {
            return Optional.empty();
        }
        if (isDenied || (heartbeat.isolated() && rules.has(Rule.DEAF_IS_SILENT))) {
            configIndex = HeartbeatReply.NO_LEASE;
        } else {
            peer.answeredNanos = clock.nanos();
            peer.hasReleased = false;
            if (granted == FailoverTimers.STANDARD) {
                peer.grantedLongNanos = peer.answeredNanos;
            }
        }
        return Optional.of(
                new HeartbeatReply(
                        from.incarnation(), heartbeat.sentNanos(), configIndex, freePercent));
    }

    /**
     * Records a reply. The lease starts when the heartbeat was sent, and only if this process sent
     * it: an earlier process may have had a different clock.
     */
    public synchronized void onAnswer(ProcessId from, HeartbeatReply answer) {
        if (answer.incarnation() != self.incarnation() && rules.has(Rule.INCARNATION)) {
            return;
        }
        Peer peer =
                rules.has(Rule.INCARNATION)
                        ? peer(from)
                        : byNode.computeIfAbsent(from.node(), n -> new Peer());
        int full = fullPeers + (answer.freePercent() > 0 ? 0 : 1) - (peer.freePercent > 0 ? 0 : 1);
        fullPeers = full;
        peer.freePercent = answer.freePercent();
        peer.lowDevices = peer.nextLowDevices;
        peer.nextLowDevices = List.of();
        if (peer.freePercent > 0) {
            peer.fullDevices = List.of();
        }
        long fromNanos = rules.has(Rule.LEASE_FROM_SENT) ? answer.sentNanos() : clock.nanos();
        // A reply does not state which lease was requested. Assuming the short one is always safe.
        boolean mayBeShort =
                requestedShortNanos != NEVER && answer.sentNanos() - requestedShortNanos <= 0;
        FailoverTimers granted = mayBeShort ? FailoverTimers.FAST : FailoverTimers.STANDARD;
        peer.answers.addLast(new Answer(fromNanos, granted.leaseNanos(), answer.configIndex()));
        if (peer.answers.size() > ANSWERS_KEPT) {
            peer.answers.removeFirst();
        }
    }

    /**
     * Whether the process has answered a heartbeat sent within the lease time, with a configuration
     * index of at most {@code viewIndex}.
     */
    public synchronized boolean holds(ProcessId member, long viewIndex) {
        return holds(member, viewIndex, 0);
    }

    /** Whether that lease stays valid for at least {@code forNanos}. */
    public synchronized boolean holds(ProcessId member, long viewIndex, long forNanos) {
        Peer peer = answering(member);
        if (peer == null) {
            return false;
        }
        long now = clock.nanos() + forNanos;
        if (endNanos != NEVER && now - endNanos >= 0) {
            return false;
        }
        for (Answer answer : peer.answers) {
            if ((answer.configIndex <= viewIndex || !rules.has(Rule.LEASE_INDEX))
                    && (releasedNanos == NEVER || answer.fromNanos - releasedNanos > 0)
                    && now - answer.fromNanos < answer.leaseNanos) {
                return true;
            }
        }
        return false;
    }

    /** Shortens all leases of this process, until {@link #cancelEnd}. */
    synchronized void endAt(long nanos) {
        endNanos = nanos;
    }

    synchronized void cancelEnd() {
        endNanos = NEVER;
    }

    /** Permanently gives up the leases from all heartbeats sent so far. */
    synchronized void release() {
        releasedNanos = clock.nanos();
    }

    /** Ends the grace period of a process that has released its leases. */
    public synchronized void onReleased(ProcessId from) {
        peer(from).hasReleased = true;
    }

    public synchronized boolean hasReleased(ProcessId process) {
        Peer peer = peers.get(process);
        return peer != null && peer.hasReleased;
    }

    /** Whether the process has answered no heartbeat sent within the last {@code nanos}. */
    public synchronized boolean isUnresponsive(ProcessId member, long nanos) {
        Peer peer = answering(member);
        return peer == null
                || peer.answers.isEmpty()
                || clock.nanos() - peer.answers.getLast().fromNanos >= nanos;
    }

    /** Whether the process has ever answered a heartbeat. */
    public synchronized boolean hasAnswered(ProcessId member) {
        Peer peer = peers.get(member);
        return peer != null && !peer.answers.isEmpty();
    }

    public synchronized void onFullDevices(ProcessId from, List<DeviceId> devices) {
        peer(from).fullDevices = devices;
    }

    public synchronized void onLowDevices(ProcessId from, List<DeviceId> devices) {
        peer(from).nextLowDevices = devices;
    }

    /** Whether the process has reported that the device lacks its headroom. */
    public synchronized boolean lacksHeadroom(ProcessId process, DeviceId device) {
        Peer peer = peers.get(process);
        return peer != null && peer.lowDevices.contains(device);
    }

    /** Whether the process last reported that the device has its headroom. False before that. */
    public synchronized boolean hasHeadroom(ProcessId member, DeviceId device) {
        Peer peer = peers.get(member);
        return peer != null && !peer.answers.isEmpty() && !peer.lowDevices.contains(device);
    }

    /**
     * Whether the process last reported no full device that matters. True before its first report.
     *
     * @param matters asked only if the process has named its full devices
     */
    public boolean isWritable(ProcessId member, Predicate<DeviceId> matters) {
        return fullPeers == 0 || hasSpace(member, matters);
    }

    private synchronized boolean hasSpace(ProcessId member, Predicate<DeviceId> matters) {
        Peer peer = peers.get(member);
        return peer == null
                || peer.freePercent > 0
                || (!peer.fullDevices.isEmpty() && peer.fullDevices.stream().noneMatch(matters));
    }

    /** Whether the process's last heartbeat reported that it is isolated. */
    public synchronized boolean isIsolated(ProcessId member) {
        Peer peer = peers.get(member);
        return peer != null && peer.isolated;
    }

    /** The same, and that heartbeat is at most two standard grace periods old. */
    public synchronized boolean keepsReportingIsolation(ProcessId member) {
        Peer peer = peers.get(member);
        return peer != null
                && peer.isolated
                && clock.nanos() - peer.heardNanos <= 2 * FailoverTimers.STANDARD.graceNanos();
    }

    /** Whether the process has announced a shutdown. */
    public synchronized boolean isLeaving(ProcessId member) {
        Peer peer = peers.get(member);
        return peer != null && peer.leaving;
    }

    /** Whether the process is shutting down and has requested removal from its groups. */
    public synchronized boolean wantsOut(ProcessId member) {
        Peer peer = peers.get(member);
        return peer != null && peer.wantsOut;
    }

    /**
     * Returns the free percentage of the fullest device among all responsive processes, or 100 if
     * there are none.
     */
    public synchronized int freePercent() {
        int least = 100;
        for (Map.Entry<ProcessId, Peer> each : peers.entrySet()) {
            if (!isUnresponsive(each.getKey(), 2 * timers.get().graceNanos())) {
                least = Math.min(least, each.getValue().freePercent);
            }
        }
        return least;
    }

    /**
     * Whether heartbeats with each of these processes are so recent, in both directions, that no
     * lease or grace period is close to expiry.
     */
    public synchronized boolean areFresh(Collection<ProcessId> processes, long viewIndex) {
        long now = clock.nanos();
        for (ProcessId process : processes) {
            Peer peer = peers.get(process);
            if (peer == null
                    || peer.takeovers > 0
                    || peer.hasReleased
                    || peer.answeredNanos == NEVER
                    || now - peer.answeredNanos > timers.get().graceNanos() / 2
                    || peer.answers.isEmpty()
                    || peer.answers.getLast().configIndex > viewIndex
                    || now - peer.answers.getLast().fromNanos > timers.get().leaseNanos() / 2) {
                return false;
            }
        }
        return true;
    }

    /** Whether {@link #beginTakeover} would succeed now. */
    public synchronized boolean mayTakeOver(ProcessId primary, long sinceNanos) {
        return isGraceOver(peer(primary), sinceNanos);
    }

    private boolean isGraceOver(Peer peer, long sinceNanos) {
        if (!rules.has(Rule.GRACE) || peer.hasReleased) {
            return true;
        }
        long now = clock.nanos();
        long longGraceNanos = FailoverTimers.STANDARD.graceNanos();
        if (peer.answeredNanos == NEVER) {
            return now - sinceNanos > longGraceNanos;
        }
        // This node's former process may have granted a long lease just before it ended.
        long grantedLongNanos =
                peer.grantedLongNanos == NEVER ? startedNanos : peer.grantedLongNanos;
        return now - peer.answeredNanos > timers.get().graceNanos()
                && (now - grantedLongNanos > longGraceNanos || !rules.has(Rule.GRACE_AS_GRANTED));
    }

    /**
     * Starts a takeover if this process has answered none of the primary's heartbeats for the grace
     * period. If it never sent one, the grace period starts at {@code sinceNanos}. Its heartbeats
     * are then not answered until {@link #takeoverDecided}.
     */
    public synchronized boolean beginTakeover(ProcessId primary, long sinceNanos) {
        Peer peer = peer(primary);
        if (!isGraceOver(peer, sinceNanos)) {
            return false;
        }
        peer.takeovers++;
        return true;
    }

    /** Called once this process's view includes the outcome of a takeover request. */
    public synchronized void takeoverDecided(ProcessId primary) {
        peer(primary).takeovers--;
    }
}
