package io.ashlar.replication.group.shared;

import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.ScrubHistory;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.VolumeCiphers;
import io.ashlar.replication.faults.FaultDetectors;
import io.ashlar.replication.lease.Leases;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * The services that all groups of a process share.
 *
 * @param groups access to the groups of the whole cluster
 * @param ciphers the ciphers of encrypted volumes
 * @param handOvers limits concurrent hand-overs
 * @param joinDelay keeps this process out of its groups while it warms up
 * @param scrubHistories a group's earlier scrubs, for a new primary
 * @param copies throttles catch-up copies
 * @param learnShare the in-flight bytes that this process allows each catch-up source
 * @param reconciles limits the memory that new primaries use for reconcile
 * @param disks each device's budget for background jobs
 * @param changeBudget limits the change records of each device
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
        FaultDetectors faults,
        ReplicationCounters counters,
        HandOvers handOvers,
        JoinDelay joinDelay,
        ScrubSettings scrub,
        Function<PgId, Optional<ScrubHistory>> scrubHistories,
        CopyBudget copies,
        LearnShare learnShare,
        ReconcileBudget reconciles,
        VolumeChanges.Cache volumeChanges,
        UsageLedger usage,
        Function<DeviceId, DiskBudget> disks,
        ChangeBudget changeBudget,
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

    public FragmentClient fragments() {
        return coding.fragments();
    }
}
