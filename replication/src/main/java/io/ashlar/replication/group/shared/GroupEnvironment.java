package io.ashlar.replication.group.shared;

import io.ashlar.common.Clock;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.Isolation;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.JoinDelay;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.VolumeCiphers;
import io.ashlar.replication.latency.Slowness;
import io.ashlar.replication.lease.DataLinks;
import io.ashlar.replication.lease.Leases;
import io.ashlar.replication.lease.RaftWatch;
import io.ashlar.replication.lease.TieBreak;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The services that all groups of a process share.
 *
 * @param groups access to the groups of the whole cluster
 * @param ciphers the ciphers of encrypted volumes
 * @param handOvers limits concurrent hand-overs
 * @param joinDelay keeps this process out of its groups while it warms up
 * @param copies throttles catch-up copies
 * @param learnShare the in-flight bytes that this process allows each catch-up source
 * @param reconciles limits the memory that new primaries use for reconcile
 * @param merges limits the groups that copy blocks for a merge on each device
 * @param fills limits the groups that copy from each source of external bases
 * @param freePercent of the cluster's fullest device
 * @param startedNanos when the process started
 * @param fatal halts the process, with a reason, when it can no longer keep its promises
 */
public record GroupEnvironment(
        ProcessId self,
        Clock clock,
        ReplicationSettings settings,
        PgRules rules,
        PeerTransport transport,
        MetadataClient metadata,
        BlockGroups groups,
        VolumeCiphers ciphers,
        Leases leases,
        TieBreak tieBreak,
        DataLinks dataLinks,
        RaftWatch raft,
        Supplier<Slowness> slowness,
        ReplicationCounters counters,
        HandOvers handOvers,
        JoinDelay joinDelay,
        ScrubBudget scrub,
        CopyBudget copies,
        LearnShare learnShare,
        ReconcileBudget reconciles,
        VolumeChanges.Cache volumeChanges,
        Turns<DeviceId> merges,
        Turns<String> fills,
        ExternalImages images,
        CodingServices coding,
        IntSupplier freePercent,
        long startedNanos,
        Consumer<String> fatal) {

    /** The failover timers that this process uses now. */
    public FailoverTimers timers() {
        return metadata.timers();
    }

    /** Whether this process is isolated: it is {@linkplain #isCutOff cut off}, or lacks Raft. */
    public boolean isIsolated() {
        return lacksRaft() || isCutOff();
    }

    /**
     * Whether fewer than a majority of the voters have answered a recent heartbeat (see {@link
     * Isolation}), this process has lost a {@link TieBreak}, or its {@link DataLinks} are cut off.
     */
    public boolean isCutOff() {
        return isCutOff(timers().silenceNanos());
    }

    private boolean lacksRaft() {
        return raft.lacksRaft() && rules.has(Rule.RAFTLESS_IS_ISOLATED);
    }

    private boolean isCutOff(long silenceNanos) {
        return Isolation.isIsolated(
                        metadata,
                        self.node(),
                        process -> !leases.isUnresponsive(process, silenceNanos))
                || (rules.has(Rule.TIE_BREAK) && tieBreak.defers(silenceNanos))
                || dataLinks.isCutOff();
    }

    /** Whether another process answers heartbeats and exchanges data with this one. */
    public boolean isResponsive(ProcessId peer) {
        return !leases.isUnresponsive(peer, timers().silenceNanos())
                && !dataLinks.deniesLease(peer.node());
    }

    /**
     * Whether failure detection is suspended. This starts two heartbeats before a lease ends:
     * otherwise a peer whose last reply was lost just before the others' would be declared
     * unresponsive.
     */
    public boolean suspendsFailureDetection() {
        return rules.has(Rule.DEAF_JUDGES_NOBODY)
                && (lacksRaft() || isCutOff(timers().leaseNanos() - 2 * timers().heartbeatNanos()));
    }

    /**
     * Continues background work: immediately, or, if it should yield to host I/O, after a delay as
     * long as its last step took.
     */
    public void throttle(Shard shard, long stepBeganNanos, Runnable next) {
        if (copies.yields()) {
            shard.schedule(clock.nanos() - stepBeganNanos, next);
        } else {
            next.run();
        }
    }

    /**
     * Whether a replica is too slow to join its group, or isolated and not needed. Thread-safe.
     *
     * @param resumes whether it continues an interrupted catch-up
     */
    public boolean isKeptOut(PgId pg, NodeId node, DeviceId device, boolean resumes) {
        ControlState view = metadata.state();
        NodeRecord record = view.nodes().get(node);
        PgConfig config = view.placementGroups().get(pg);
        Pool pool = view.pools().get(pg.pool());
        if (record != null
                && config != null
                && pool != null
                && leases.hasReleased(record.process())) {
            return config.members().size() >= pool.inSyncMin();
        }
        Slowness slow = slowness.get();
        return !slow.isEmpty() && slow.excludes(view, pg, node, device, resumes, leases::isLeaving);
    }

    public FragmentClient fragments() {
        return coding.fragments();
    }
}
