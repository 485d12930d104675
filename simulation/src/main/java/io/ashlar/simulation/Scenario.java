package io.ashlar.simulation;

import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.faults.FaultInjector;
import io.ashlar.simulation.faults.FaultKind;
import io.ashlar.simulation.initiator.HostStyle;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * The conditions under which a seed runs: random, or aimed at one rule, so that the mutant without
 * that rule is caught within few seeds.
 */
public enum Scenario {
    ANYTHING(drawn -> drawn),
    /** A random subset of all features and faults; see {@link Combination}. */
    COMBINED(drawn -> drawn),
    /** Every kind of short fault that needs no control loop and no older build, in one run. */
    EVERYTHING(drawn ->
            drawn.with(
                            new FaultInjector.Settings(
                                    EnumSet.complementOf(
                                            EnumSet.of(
                                                    FaultKind.BREAK_LANE,
                                                    FaultKind.SLOW_DISK,
                                                    FaultKind.CHANGE_REPLICAS,
                                                    FaultKind.CHANGE_TIMERS,
                                                    FaultKind.RESTART_UNNOTICED,
                                                    FaultKind.UPGRADE_NODE)),
                                    20 * SimWorld.MILLI,
                                    500 * SimWorld.MILLI,
                                    SimWorld.SECOND))
                    .withEndWithPowerCut(true)),
    /** Writes that only a primary has, seen by readers, and lost with it. */
    STRANDED_WRITES(drawn -> hectic(drawn.on(3, 3, 1, 1), FaultKind.STRAND_PRIMARY)),
    /** Learners whose catch-up source dies, with short logs and slow copies. */
    HALF_TAUGHT(
            drawn ->
                    hectic(
                            drawn.on(3, 3, 1, 1),
                            FaultKind.KILL,
                            FaultKind.KILL_TEACHER,
                            FaultKind.RESTART_AT_ONCE),
            Scenario::shortLogs),
    /** Replicas that keep moving, with catch-up by digest comparison, on slow disks. */
    COMPARED_LEARNERS(
            drawn ->
                    hectic(drawn.on(4, 2, 1, 1), FaultKind.MOVE_TARGETS, FaultKind.KILL)
                            .with(disksThatTakeTheirTime()),
            Scenario::shortLogs),
    /**
     * Replicas that keep moving between the disks of their nodes, under crashes and disk faults.
     */
    MOVED_REPLICAS(drawn ->
            movedReplicas(
                    drawn,
                    FaultKind.KILL,
                    FaultKind.POWER_CUT,
                    FaultKind.POWER_CUT_OF_ALL,
                    FaultKind.FREEZE_VIEW,
                    FaultKind.PREFER_ANOTHER,
                    FaultKind.MOVE_TARGETS,
                    FaultKind.FAIL_DISK,
                    FaultKind.FLICKER_ROOM,
                    FaultKind.FLIP_BITS)),
    /** Splits during such moves, and beside the copies that they leave behind. */
    SPLITS_OF_MOVED_REPLICAS(drawn ->
            splitting(
                    movedReplicas(
                            drawn.on(3, 2, 1, 1),
                            FaultKind.KILL,
                            FaultKind.POWER_CUT_OF_ALL,
                            FaultKind.FREEZE_VIEW,
                            FaultKind.MOVE_TARGETS))),
    /** Many more moves, on disks that often stall. */
    SLOWLY_MOVED_REPLICAS(
            drawn -> movedReplicas(drawn, FaultKind.KILL).with(disksThatTakeTheirTime())),
    /** Deposed primaries with stale views, while replies to them are delayed. */
    BLIND_PRIMARY(drawn ->
            hectic(
                    drawn.on(3, 3, 1, 1),
                    FaultKind.ISOLATE_PRIMARY_BLIND,
                    FaultKind.DELAY_ANSWERS_TO_BLIND_PRIMARY)),
    /** Primaries and read lease holders that are cut off while the failover timers change. */
    CHANGED_TIMERS(drawn ->
            drawn.on(3, 3, 1, 2)
                    .under(drawn.load().busy(3, 60 * SimWorld.MILLI, 0.4, SimWorld.SECOND))
                    .with(
                            new FaultInjector.Settings(
                                    EnumSet.of(
                                            FaultKind.CHANGE_TIMERS,
                                            FaultKind.ISOLATE,
                                            FaultKind.ISOLATE_PRIMARY_BLIND,
                                            FaultKind.DELAY_ANSWERS_TO_BLIND_BACKUP,
                                            FaultKind.KILL,
                                            FaultKind.MOVE_OWNER),
                                    6 * SimWorld.SECOND,
                                    12 * SimWorld.SECOND,
                                    3 * SimWorld.SECOND))),
    /** A secondary's new process replies in place of its former one. */
    RESTARTED_BACKUP(drawn -> hectic(drawn.on(3, 2, 1, 1), FaultKind.RESTART_BESIDE_BLIND_PRIMARY)),
    /** The same without writes, so that nothing but its heartbeats shows that it has restarted. */
    RESTARTED_IDLE_BACKUP(drawn ->
            drawn.on(3, 2, 1, 1)
                    .under(drawn.load().busy(2, SimWorld.SECOND, 0, SimWorld.SECOND))
                    .with(
                            new FaultInjector.Settings(
                                    EnumSet.of(FaultKind.RESTART_UNNOTICED),
                                    35 * SimWorld.SECOND,
                                    36 * SimWorld.SECOND,
                                    SimWorld.SECOND))
                    .withFaultNanos(75 * SimWorld.SECOND)),
    /** A deposed primary whose first messages arrive long after its successor's. */
    LATE_RECONCILE(drawn -> hectic(drawn.on(5, 5, 1, 1), FaultKind.DELAY_NEW_PRIMARY)),
    /** Terms that end during reconciliation, with log tails on many nodes, on slow disks. */
    HALF_RECONCILED(
            drawn ->
                    hectic(drawn.on(3, 3, 1, 1))
                            .with(slowDisks())
                            .withFaults(
                                    1_500 * SimWorld.MILLI,
                                    SimWorld.SECOND,
                                    FaultKind.STRAND_PRIMARY,
                                    FaultKind.KILL,
                                    FaultKind.RESTART_AT_ONCE,
                                    FaultKind.POWER_CUT_OF_ALL),
            drawn -> shortLogs(drawn).withReconcileBytes(4096)),
    /** Members that keep restarting, and catch up during writes. */
    LEARNERS(
            drawn ->
                    hectic(
                            drawn.on(new Options.Cluster(3, 2, 3, 1, 2)),
                            FaultKind.RESTART_AT_ONCE,
                            FaultKind.KILL,
                            FaultKind.POWER_CUT,
                            FaultKind.ISOLATE),
            Scenario::shortLogs),
    /** Power failures of one node or of all, with slow fsyncs. */
    POWER_CUTS(drawn ->
            hectic(
                            drawn.on(3, 3, 1, 1),
                            FaultKind.POWER_CUT,
                            FaultKind.POWER_CUT_OF_ALL,
                            FaultKind.STRAND_PRIMARY)
                    .withEndWithPowerCut(true)),
    /**
     * Power failures with writes that are acknowledged before their fsync, and occasional flushes.
     */
    CACHED_WRITES(drawn ->
            hectic(
                            drawn.on(3, drawn.cluster().replicas() == 2 ? 2 : 3, 1, 1),
                            FaultKind.POWER_CUT,
                            FaultKind.POWER_CUT_OF_ALL,
                            FaultKind.KILL,
                            FaultKind.ISOLATE,
                            FaultKind.RESTART_AT_ONCE)
                    .withCached(true)
                    .withEndWithPowerCut(true)),
    /** Disks that are lost, with restarts about that time. */
    LOST_DISKS(drawn ->
            hectic(
                    drawn.on(3, 2, 1, 1),
                    FaultKind.REPLACE_DISK,
                    FaultKind.FAIL_DISK,
                    FaultKind.KILL,
                    FaultKind.POWER_CUT_OF_ALL)),
    /** Disks that fill and empty again. */
    FULL_DISKS(drawn -> hectic(drawn.on(3, 3, 1, 1), FaultKind.FILL_DISK, FaultKind.STALL)),
    /** Replicas that move to disks with too little room for them. */
    SMALL_DISKS(drawn ->
            drawn.on(new Options.Cluster(5, 1, 2, 1, 2))
                    .under(drawn.load().withChunksPerVolume(4))
                    .with(
                            FaultInjector.Settings.of(
                                    SimWorld.SECOND, SimWorld.SECOND, FaultKind.MOVE_TARGETS))
                    .with(Options.Operation.PLAIN.withHasSmallDisks(true))),
    /** Disks that hang for up to half a minute while their nodes stay responsive. */
    HUNG_DISKS(drawn ->
            hectic(drawn.on(3, 3, 1, 2))
                    .withFaults(
                            6 * SimWorld.SECOND,
                            10 * SimWorld.SECOND,
                            FaultKind.HANG_DISK,
                            FaultKind.KILL,
                            FaultKind.MOVE_OWNER)),
    /** Lanes that fail alone, or for large messages only, for long enough to be detected. */
    BROKEN_LANES(drawn ->
            hectic(drawn)
                    .withFaults(
                            3 * SimWorld.SECOND,
                            20 * SimWorld.SECOND,
                            FaultKind.BREAK_LANE,
                            FaultKind.RESTART_AT_ONCE,
                            FaultKind.MOVE_OWNER)),
    /** Learners, and disks that reject one write and accept the next. */
    FULL_LEARNERS(
            drawn ->
                    hectic(drawn.on(3, 3, 1, 1))
                            .with(slowDisks())
                            .withFaults(
                                    600 * SimWorld.MILLI,
                                    SimWorld.SECOND,
                                    FaultKind.FLICKER_ROOM,
                                    FaultKind.KILL,
                                    FaultKind.RESTART_AT_ONCE),
            Scenario::shortLogs),
    /** The same with a full journal, which also rejects marks, logs and commit points. */
    REFUSED_LEARNERS(drawn ->
            hectic(drawn.on(4, 3, 1, 1))
                    .with(slowDisks())
                    .withFaults(
                            600 * SimWorld.MILLI,
                            3 * SimWorld.SECOND,
                            FaultKind.REFUSE_WRITES,
                            FaultKind.MOVE_TARGETS,
                            FaultKind.PREFER_ANOTHER,
                            FaultKind.RESTART_AT_ONCE)),
    /** A full journal during moves between disks, splits and deletions. */
    REFUSED_MOVES(drawn ->
            splitting(
                    movedReplicas(
                            drawn,
                            FaultKind.REFUSE_WRITES,
                            FaultKind.KILL,
                            FaultKind.MOVE_TARGETS))),
    /** Blocks that do not match their checksums, under writes to the same places. */
    BIT_ROT(drawn -> hectic(drawn.on(3, 3, 1, 1), FaultKind.FLIP_BITS, FaultKind.STALL)),
    /** Bit rot with continuous scrubs and restarting members. */
    SCRUBBED_ROT(drawn ->
            hectic(drawn.on(3, 3, 1, 1), FaultKind.FLIP_BITS, FaultKind.SCRUB, FaultKind.KILL)),
    /** Disks that fail under primaries. */
    FAILING_DISKS(drawn ->
            hectic(
                    drawn.on(3, 3, 1, 1),
                    FaultKind.FAIL_DISK,
                    FaultKind.KILL,
                    FaultKind.FREEZE_VIEW)),
    /** Streams that break and stall, so that requests are sent again. */
    BROKEN_STREAMS(drawn ->
            hectic(
                            drawn.on(3, 3, 1, 1),
                            FaultKind.BREAK_STREAMS,
                            FaultKind.STALL,
                            FaultKind.CUT_ONE_WAY,
                            FaultKind.KILL,
                            FaultKind.RESTART_AT_ONCE,
                            FaultKind.MOVE_OWNER)
                    .with(slow(drawn.network()))),
    /** Owners that change while groups are slow and views late. */
    MOVING_OWNERS(drawn ->
            hectic(
                            drawn.on(3, 3, 1, 2),
                            FaultKind.MOVE_OWNER,
                            FaultKind.FREEZE_VIEW,
                            FaultKind.STALL,
                            FaultKind.KILL,
                            FaultKind.PAUSE)
                    .with(slow(drawn.network()))),
    /** Owners that change while their partial writes wait for reads from stalling disks. */
    SLOWLY_FENCED_OWNERS(drawn ->
            hectic(drawn.on(3, 3, 1, 2))
                    .with(disksThatTakeTheirTime())
                    .withFaults(SimWorld.SECOND, SimWorld.SECOND, FaultKind.MOVE_OWNER)),
    /** A control loop with leader changes, jobs of all kinds, and random operator actions. */
    JOBS(drawn ->
            hectic(drawn.on(5, 2, 1, 4))
                    .withFaults(
                            SimWorld.SECOND,
                            3 * SimWorld.SECOND,
                            FaultKind.SCRUB,
                            FaultKind.DRAIN,
                            FaultKind.KILL,
                            FaultKind.ISOLATE,
                            FaultKind.FREEZE_VIEW)
                    .with(late(drawn.log()))),
    /** Requests that arrive in a later term than they were sent to. */
    LATE_REQUESTS(drawn -> hectic(drawn.on(3, 2, 1, 1), FaultKind.LATE_REQUEST)),
    /**
     * A primary that hands over and is then partitioned with a stale view, with clock drift near
     * its bound.
     */
    BLIND_HAND_OVER(
            drawn ->
                    hectic(drawn.on(3, 2, 1, 1), FaultKind.HAND_OVER_BLIND)
                            .withClockDriftMax(0.045),
            Scenario::restless),
    /** Targets that come and go, while the control log is late. */
    FLICKERING_TARGETS(
            drawn ->
                    hectic(drawn.on(4, 2, 1, 2), FaultKind.FLICKER_TARGETS, FaultKind.MOVE_TARGETS)
                            .withFaults(
                                    SimWorld.SECOND,
                                    SimWorld.SECOND,
                                    FaultKind.FLICKER_TARGETS,
                                    FaultKind.MOVE_TARGETS)
                            .with(late(drawn.log())),
            Scenario::restless),
    /** Replicas that are dropped while primaries with stale views fetch intact copies. */
    DEPARTED_ROT(
            drawn ->
                    hectic(
                            drawn.on(4, 2, 1, 2),
                            FaultKind.MOVE_TARGETS,
                            FaultKind.FLIP_BITS,
                            FaultKind.SCRUB,
                            FaultKind.FREEZE_VIEW,
                            FaultKind.STALL),
            Scenario::restless),
    /**
     * Secondaries that serve local reads, under every fault that removes them or changes their
     * primary.
     */
    NEAR_READS(
            drawn ->
                    hectic(
                                    drawn.on(4, 3, 1, 1),
                                    FaultKind.MOVE_TARGETS,
                                    FaultKind.PREFER_ANOTHER,
                                    FaultKind.FREEZE_VIEW,
                                    FaultKind.MOVE_OWNER,
                                    FaultKind.STALL,
                                    FaultKind.PAUSE,
                                    FaultKind.CUT_ONE_WAY,
                                    FaultKind.KILL,
                                    FaultKind.FAIL_DISK)
                            .withWatched(true),
            Scenario::restless),
    /** Secondaries that are removed without notice while they still hold read leases. */
    BLIND_BACKUP(
            drawn ->
                    hectic(
                                    drawn.on(5, 3, 1, 1),
                                    FaultKind.DELAY_ANSWERS_TO_BLIND_BACKUP,
                                    FaultKind.ISOLATE_PAIR_BLIND,
                                    FaultKind.HAND_OVER_BESIDE_BLIND_BACKUP,
                                    FaultKind.MOVE_OWNER)
                            .withWatched(true),
            Scenario::restless),
    /** Uncommitted writes at secondaries that serve local reads. */
    UNDECIDED_READS(drawn ->
            hectic(drawn.on(3, 3, 1, 1), FaultKind.STRAND_PRIMARY, FaultKind.MOVE_OWNER)
                    .withWatched(true)),
    /** A process that starts with a view from before it became a member. */
    NEW_MEMBERS(
            drawn -> hectic(drawn.on(4, 2, 1, 1), FaultKind.RESTART_WITH_NEW_MEMBER),
            Scenario::restless),
    /** Owners that restart so fast that the answers to the former process meet the next. */
    RESTARTED_OWNERS(drawn ->
            hectic(drawn.on(3, 2, 1, 1))
                    .withFaults(
                            700 * SimWorld.MILLI,
                            2 * SimWorld.SECOND,
                            FaultKind.RESTART_AT_ONCE,
                            FaultKind.STALL,
                            FaultKind.MOVE_OWNER)),
    /** A deposed owner's requests arrive late at a primary with a stale view, during aborts. */
    STALLED_OWNERS(drawn ->
            impatient(drawn, HostStyle.NVME_WITH_ABORT)
                    .withFaults(
                            SimWorld.SECOND,
                            SimWorld.SECOND,
                            FaultKind.STALL_DEPOSED_OWNER,
                            FaultKind.CUT_HOST)),
    /** Hosts that fail over from paused nodes, while volumes move. */
    LEFT_NODES(drawn -> roaming(drawn, HostStyle.NVME, 4 * SimWorld.SECOND, FaultKind.LEAVE_NODE)),
    /** As above, with hosts that abort first. */
    LEFT_NODES_ABORTING(drawn ->
            roaming(
                    drawn,
                    HostStyle.NVME_WITH_ABORT,
                    2 * SimWorld.SECOND,
                    FaultKind.LEAVE_NODE,
                    FaultKind.STALL_OWNER)),
    /** Owners whose requests are delayed, during aborts. */
    STALLED_REQUESTS(drawn ->
            roaming(
                    drawn,
                    HostStyle.NVME_WITH_ABORT,
                    4 * SimWorld.SECOND,
                    FaultKind.STALL_OWNER,
                    FaultKind.CUT_HOST)),
    /** Frequent handovers and takeovers of volumes, with a slow control log. */
    LATE_MOVES(drawn ->
            roaming(
                            drawn,
                            HostStyle.NVME_WITH_ABORT,
                            SimWorld.SECOND,
                            FaultKind.MOVE_PLANNED,
                            FaultKind.MOVE_OWNER,
                            FaultKind.FREEZE_VIEW,
                            FaultKind.STALL)
                    .with(late(drawn.log()))),
    /** Hosts with short timeouts, and stalls everywhere between them and the disks. */
    IMPATIENT_HOSTS(drawn -> impatient(drawn, HostStyle.NVME)),
    /** As above, with Linux's behavior: it answers pings on the admin queue. */
    IMPATIENT_LINUX(drawn -> impatient(drawn, HostStyle.NVME_WITH_EVENTS)),
    /** The same over RDMA. */
    IMPATIENT_RDMA(drawn -> impatient(drawn, HostStyle.NVME_RDMA)),
    /** As above, over iSCSI. */
    IMPATIENT_MULTIPATH(drawn -> impatient(drawn, HostStyle.MULTIPATH)),
    /** As above, through the production iSCSI sessions. */
    IMPATIENT_ISCSI(drawn -> impatient(drawn, HostStyle.ISCSI)),
    /** A host of each kind at the same volume. */
    IMPATIENT_NEIGHBOURS(drawn -> impatient(drawn, HostStyle.NVME, HostStyle.ISCSI)),
    /** Multipath hosts whose links are cut, while the owner and its tickets stay valid. */
    CUT_MULTIPATH(drawn ->
            impatient(drawn, HostStyle.MULTIPATH)
                    .with(
                            FaultInjector.Settings.of(
                                    300 * SimWorld.MILLI, SimWorld.SECOND, FaultKind.CUT_HOST))),
    /** Two hosts that send COMPARE AND WRITE, while replies are lost with their owners. */
    COMPARING(drawn -> comparing(drawn, HostStyle.MULTIPATH), Scenario::longLogs),
    /** As above, through the production iSCSI sessions. */
    COMPARING_ISCSI(drawn -> comparing(drawn, HostStyle.ISCSI), Scenario::longLogs),
    /** Two hosts that send ORWRITE, while owners and primaries die and move. */
    SETTING_BITS(Scenario::settingBits),
    /** Volumes that grow all the time, in parts of chunks, while views are late. */
    GROWING(drawn ->
            hectic(
                            drawn.on(3, 2, 1, 2),
                            FaultKind.FREEZE_VIEW,
                            FaultKind.MOVE_OWNER,
                            FaultKind.MOVE_PLANNED,
                            FaultKind.STALL,
                            FaultKind.KILL,
                            FaultKind.PREFER_ANOTHER)
                    .under(
                            drawn.load()
                                    .from(HostStyle.MULTIPATH)
                                    .busy(6, 20 * SimWorld.MILLI, 0.6, SimWorld.SECOND)
                                    .growingTo(12))
                    .with(late(drawn.log()))),
    /** Snapshots all the time, of volumes whose owners, primaries and views are late or gone. */
    SNAPSHOTS(drawn ->
            drawn.on(3, 3, 1, 2)
                    .under(
                            drawn.load()
                                    .busy(6, 20 * SimWorld.MILLI, 0.8, SimWorld.SECOND)
                                    .withSnapshots(true))
                    .withFaults(
                            900 * SimWorld.MILLI,
                            2 * SimWorld.SECOND,
                            FaultKind.FREEZE_VIEW,
                            FaultKind.MOVE_OWNER,
                            FaultKind.MOVE_PLANNED,
                            FaultKind.STALL,
                            FaultKind.STALL_OWNER,
                            FaultKind.PAUSE,
                            FaultKind.KILL,
                            FaultKind.PREFER_ANOTHER)
                    .with(late(drawn.log()))),
    /** Volumes that move between pools under writes, with delays and failures. */
    CHANGED_POOLS(Scenario::changedPools),
    /** As above, with snapshots. */
    CHANGED_POOLS_OF_SNAPSHOTS(drawn -> {
        Options changed = changedPools(drawn);
        return changed.under(changed.load().withSnapshots(true));
    }),
    /** Snapshots that come and go under reads that take long now and then. */
    SLOW_READS(drawn ->
            drawn.on(3, 2, 1, 1)
                    .under(
                            drawn.load()
                                    .busy(8, 10 * SimWorld.MILLI, 0.4, 3 * SimWorld.SECOND)
                                    .withSnapshots(true))
                    .with(disksThatTakeTheirTime())
                    .withFaults(4 * SimWorld.SECOND, SimWorld.SECOND, FaultKind.MOVE_OWNER)),
    /** Clones, clones of clones, and rollbacks, over members that come and go, on short logs. */
    GRAFTS(
            drawn ->
                    drawn.on(4, 2, 1, 2)
                            .under(drawn.load().comparing(1, 0).withGrafts(true))
                            .withFaults(
                                    900 * SimWorld.MILLI,
                                    2 * SimWorld.SECOND,
                                    FaultKind.KILL,
                                    FaultKind.RESTART_AT_ONCE,
                                    FaultKind.MOVE_TARGETS,
                                    FaultKind.PREFER_ANOTHER,
                                    FaultKind.FREEZE_VIEW,
                                    FaultKind.STALL,
                                    FaultKind.PAUSE)
                            .with(late(drawn.log())),
            Scenario::shortLogs),
    /** Clones that are flattened while writes to them are lost with their primary. */
    STRANDED_GRAFTS(drawn ->
            drawn.on(4, 2, 1, 1)
                    .under(drawn.load().comparing(1, 0).withGrafts(true))
                    .withFaults(
                            500 * SimWorld.MILLI, 500 * SimWorld.MILLI, FaultKind.STRAND_PRIMARY)),
    /** As above, with hosts that abort first. */
    ABORTING_HOSTS(drawn -> impatient(drawn, HostStyle.NVME_WITH_ABORT)),
    /** Two hosts that preempt each other, while owners move and die and commands are late. */
    FOUGHT_OVER(drawn -> rightsThatChange(drawn, drawn.load().withRivals(true))),
    /** Two hosts that take turns write-protecting a volume, under the same faults. */
    KEPT(drawn -> rightsThatChange(drawn, drawn.load().withKeepers(true))),
    /** Splits, under the random faults and workloads of {@link #ANYTHING}. */
    SPLITS(Scenario::splitting),
    /** Splits of pools between which volumes with snapshots move. */
    SPLITS_OF_CHANGED_POOLS(drawn -> {
        Options changed = splitting(changedPools(drawn));
        return changed.under(changed.load().withSnapshots(true));
    }),
    /** Splits with writes that are acknowledged before their fsync, and power failures. */
    SPLITS_OF_CACHED_WRITES(drawn -> splitting(CACHED_WRITES.options.apply(drawn))),
    /** Splits of which some nodes learn late, while replicas move and members restart. */
    BLIND_SPLITS(
            drawn -> {
                Options busy = hectic(drawn.on(4, 2, 1, 1));
                return busy.under(busy.load().withChunksPerVolume(4))
                        .withFaults(
                                3 * SimWorld.SECOND,
                                4 * SimWorld.SECOND,
                                FaultKind.SPLIT_BESIDE_BLIND_NODE,
                                FaultKind.MOVE_TARGETS,
                                FaultKind.PREFER_ANOTHER,
                                FaultKind.KILL)
                        .with(late(drawn.log()));
            },
            Scenario::restless),
    /** A volume is moved from host to host, while views lag and writes are slow. */
    REMAPPED(drawn -> rightsThatChange(drawn, drawn.load().withRemaps(true))),
    /** As above, with writes that stalling disks keep in flight. */
    SLOWLY_REMAPPED(drawn -> REMAPPED.options.apply(drawn).with(disksThatTakeTheirTime())),
    /** Volumes that are filled from a failing base, while members and primaries change. */
    RESTORES(drawn -> drawn.on(4, 2, 1, 2).under(drawn.load().comparing(1, 0).restoring())),
    /** Fills that end while writes to their volumes are lost with their primary. */
    STRANDED_RESTORES(
            drawn -> STRANDED_GRAFTS.options.apply(drawn.under(drawn.load().restoring()))),
    /** Flattens that end during slow reads, and before some nodes see that. */
    FLATTENS(drawn ->
            flattens(drawn, FaultKind.FREEZE_VIEW)
                    .with(
                            new SimDisk.Settings(
                                    10 * SimWorld.MICRO,
                                    SimWorld.MILLI,
                                    100 * SimWorld.MICRO,
                                    SimWorld.MILLI,
                                    0.1,
                                    100 * SimWorld.MILLI,
                                    SimDisk.Flaw.NONE))),
    /** Flattens of clones whose writes are acknowledged before their fsync. */
    CACHED_FLATTENS(drawn -> flattens(drawn, FaultKind.POWER_CUT_OF_ALL).withCached(true)),
    /** Two servers and a witness, under the random faults of {@link #ANYTHING}. */
    TWO_SERVERS(drawn ->
            withLayout(drawn, Options.Cluster.twoServers(drawn.cluster().devicesPerNode(), 4))),

    /** Two sites of two or three servers and a witness, likewise, with readers in both. */
    TWO_SITES(drawn ->
            withLayout(drawn, Options.Cluster.twoSites(drawn.cluster().inSyncMin() + 1, 2))
                    .withWatched(true)),

    /** A witness, two sites or classes, with the checks of health, background work and space. */
    CHECKED_LAYOUTS(drawn -> drawn),
    /** Erasure codes on up to six nodes, under the random faults of {@link #ANYTHING}. */
    STRIPES(drawn ->
            encoding(
                    drawn,
                    List.of(3, 4, 5, 6).get((int) (drawn.faultNanos() / SimWorld.MILLI % 4)),
                    drawn.faults())),
    /** Stripes that are written, rewritten and read on slow disks, with few other faults. */
    SLOW_STRIPES(drawn ->
            encoding(
                            drawn,
                            4,
                            FaultInjector.Settings.of(
                                    4 * SimWorld.SECOND,
                                    SimWorld.SECOND,
                                    FaultKind.PREFER_ANOTHER,
                                    FaultKind.SCRUB))
                    .with(disksThatTakeTheirTime())),
    /** Encoding primaries that are deposed without notice, or die with their last entries. */
    STRANDED_STRIPES(drawn ->
            encoding(
                    drawn,
                    5,
                    FaultInjector.Settings.of(
                            1_500 * SimWorld.MILLI,
                            4 * SimWorld.SECOND,
                            FaultKind.STRAND_PRIMARY,
                            FaultKind.ISOLATE_PRIMARY_BLIND,
                            FaultKind.HAND_OVER_BLIND,
                            FaultKind.FREEZE_VIEW,
                            FaultKind.RESTART_AT_ONCE,
                            FaultKind.POWER_CUT))),
    /** Few faults on up to seven nodes with codes, so that the time goes to the disasters. */
    DAMAGED_STRIPES(drawn ->
            drawn.on(
                            new Options.Cluster(
                                    4 + (int) (drawn.faultNanos() % 4),
                                    1 + (int) (drawn.faultNanos() % 3) / 2,
                                    3,
                                    2,
                                    2))
                    .under(drawn.load().busy(1, SimWorld.SECOND, 0.5, SimWorld.SECOND))
                    .with(drawn.faults().with(EnumSet.of(FaultKind.KILL)))
                    .with(Options.Operation.ENCODING.withChecksPromises(true))
                    .withEndWithPowerCut(false)
                    .withFaultNanos(3 * SimWorld.SECOND)),
    /** Fragments that move for drains and lost disks, and rot, while groups split and views lag. */
    MOVED_STRIPES(drawn ->
            encoding(
                    drawn,
                    6,
                    FaultInjector.Settings.of(
                            2 * SimWorld.SECOND,
                            6 * SimWorld.SECOND,
                            FaultKind.DRAIN,
                            FaultKind.REPLACE_DISK,
                            FaultKind.FLIP_BITS,
                            FaultKind.KILL,
                            FaultKind.FREEZE_VIEW,
                            FaultKind.SPLIT_BESIDE_BLIND_NODE))),
    /** Absences that overlap and outlast the logs, while primaries change and replicas move. */
    LONG_ABSENCES(drawn -> longAbsences(drawn), drawn -> restless(shortLogs(drawn))),
    /** The same on disks that fill up, with change records that become coarser and are deleted. */
    LIMITED_RECORDS(
            drawn -> longAbsences(drawn, FaultKind.FILL_DISK),
            drawn -> restless(shortLogs(drawn)).withChangedRangesMax(32)),
    /** The same across the upgrade that deletes the change records of format version 5. */
    UPGRADED_RECORDS(
            drawn -> {
                Options absent = longAbsences(drawn, FaultKind.UPGRADE_NODE);
                return absent.with(absent.operation().withFirstFormat(5));
            },
            drawn -> restless(shortLogs(drawn)));

    /** One in this many random runs has the reservation workload. */
    private static final int RUNS_PER_RIVALRY = 4;

    /** One in this many has the snapshot workload. */
    private static final int RUNS_PER_PHOTOGRAPHER = 3;

    /** One in this many has the clone workload. */
    private static final int RUNS_PER_GRAFTER = 5;

    /** One in this many has the clone workload with external bases. */
    private static final int RUNS_PER_RESTORES = 15;

    /** One in this many has QoS limits. */
    private static final int RUNS_PER_LIMITS = 4;

    /** One in this many has splits. */
    private static final int RUNS_PER_SPLITS = 7;

    private final UnaryOperator<Options> options;
    private final UnaryOperator<ReplicationSettings> settings;

    Scenario(UnaryOperator<Options> options) {
        this(options, settings -> settings);
    }

    Scenario(UnaryOperator<Options> options, UnaryOperator<ReplicationSettings> settings) {
        this.options = options;
        this.settings = settings;
    }

    /** As the command line names it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The parameters of a seed's run. */
    public Options options(long seed) {
        if (this == COMBINED) {
            return Combination.of(seed);
        }
        if (this == CHECKED_LAYOUTS) {
            return Combination.inLayout(seed);
        }
        Options drawn = options.apply(Options.random(seed));
        boolean isRandom = this == ANYTHING || this == SPLITS;
        if (this == ANYTHING && seed % RUNS_PER_SPLITS == 3) {
            drawn = splitting(drawn);
        }
        boolean hasRivals = isRandom && seed % RUNS_PER_RIVALRY == 0;
        if (isRandom && seed % RUNS_PER_PHOTOGRAPHER == 1) {
            drawn = drawn.under(drawn.load().withSnapshots(true));
        }
        if (isRandom && seed % RUNS_PER_PHOTOGRAPHER == 2) {
            drawn = drawn.withWatched(true);
        }
        if (isRandom && seed % RUNS_PER_GRAFTER == 2) {
            drawn = drawn.under(drawn.load().withGrafts(true));
        }
        if (isRandom && seed % RUNS_PER_RESTORES == 7) {
            drawn = drawn.under(drawn.load().restoring());
        }
        if (isRandom && seed % RUNS_PER_LIMITS == 1) {
            drawn = drawn.withLimited(true);
        }
        return hasRivals ? drawn.under(drawn.load().withRivals(true)) : drawn;
    }

    /** The limits of its groups. */
    public ReplicationSettings settings(long seed) {
        return settings.apply(ReplicationProgram.settings(seed));
    }

    private static Options withLayout(Options drawn, Options.Cluster shape) {
        return drawn.on(shape).with(Options.Operation.HEALING);
    }

    /** Adds splits to the faults, and enough chunks for the children to have some. */
    private static Options splitting(Options drawn) {
        EnumSet<FaultKind> kinds = EnumSet.of(FaultKind.SPLIT, FaultKind.SPLIT_BESIDE_BLIND_NODE);
        kinds.addAll(drawn.faults().kinds());
        return drawn.under(drawn.load().withChunksPerVolume(4)).with(drawn.faults().with(kinds));
    }

    /** The clone workload and snapshots provide frozen layers, which the hosts keep overwriting. */
    private static Options encoding(Options drawn, int nodes, FaultInjector.Settings faults) {
        return drawn.on(nodes, 3, 1, 2)
                .under(drawn.load().withGrafts(true).withSnapshots(true))
                .with(faults)
                .with(Options.Operation.ENCODING)
                .withFaultNanos(2 * drawn.faultNanos());
    }

    private static Options flattens(Options drawn, FaultKind fault) {
        return drawn.on(3, 3, 2, 1)
                .under(
                        drawn.load()
                                .busy(1, SimWorld.SECOND, 0.5, SimWorld.SECOND)
                                .comparing(1, 0)
                                .flattening())
                .withFaults(4 * SimWorld.SECOND, SimWorld.SECOND, fault);
    }

    private static Options rightsThatChange(Options drawn, Options.Load load) {
        return drawn.on(3, 2, 1, 2)
                .under(
                        load.from(HostStyle.MULTIPATH)
                                .busy(1, 200 * SimWorld.MILLI, 0.5, SimWorld.SECOND))
                .withFaults(
                        900 * SimWorld.MILLI,
                        2 * SimWorld.SECOND,
                        FaultKind.MOVE_OWNER,
                        FaultKind.MOVE_PLANNED,
                        FaultKind.KILL,
                        FaultKind.RESTART_AT_ONCE,
                        FaultKind.STALL,
                        FaultKind.PAUSE,
                        FaultKind.FREEZE_VIEW)
                .with(late(drawn.log()))
                .withEndWithPowerCut(false);
    }

    private static Options changedPools(Options drawn) {
        return drawn.on(3, 2, 1, 2)
                .under(
                        drawn.load()
                                .busy(6, 20 * SimWorld.MILLI, 0.8, SimWorld.SECOND)
                                // compare marks are not moved
                                .comparing(drawn.load().hosts(), 0)
                                .withChangesPools(true))
                .withFaults(
                        1_500 * SimWorld.MILLI,
                        2 * SimWorld.SECOND,
                        FaultKind.FREEZE_VIEW,
                        FaultKind.MOVE_OWNER,
                        FaultKind.MOVE_PLANNED,
                        FaultKind.STALL,
                        FaultKind.PAUSE,
                        FaultKind.KILL,
                        FaultKind.PREFER_ANOTHER)
                .with(
                        // A move ends when all groups have reported within a second.
                        late(drawn.log()).withLateChance(0.03).withLostChance(0.02));
    }

    private static Options movedReplicas(Options drawn, FaultKind... others) {

        FaultKind[] kinds = Arrays.copyOf(others, others.length + 1);
        kinds[others.length] = FaultKind.MOVE_REPLICAS;
        return hectic(drawn)
                .on(drawn.cluster().withDevicesPerNode(3))
                .withFaults(800 * SimWorld.MILLI, 3 * SimWorld.SECOND, kinds);
    }

    private static ReplicationSettings restless(ReplicationSettings drawn) {
        return drawn.withStableNanos(100 * SimWorld.MILLI);
    }

    private static Options hectic(Options drawn, FaultKind first, FaultKind... others) {
        FaultKind[] kinds = Arrays.copyOf(others, others.length + 1);
        kinds[others.length] = first;
        return hectic(drawn).withFaults(4 * SimWorld.SECOND, SimWorld.SECOND, kinds);
    }

    /** Slow disks and saturating clients. */
    private static Options hectic(Options drawn) {
        SimDisk.Settings disk =
                new SimDisk.Settings(
                        10 * SimWorld.MICRO,
                        10 * SimWorld.MILLI,
                        100 * SimWorld.MICRO,
                        5 * SimWorld.MILLI,
                        0,
                        SimWorld.MILLI,
                        SimDisk.Flaw.NONE);
        return drawn.with(disk)
                .under(drawn.load().busy(8, 10 * SimWorld.MILLI, 0.6, SimWorld.SECOND));
    }

    private static SimNetwork.Settings slow(SimNetwork.Settings drawn) {
        return drawn.withDelayNanosMax(3 * SimWorld.MILLI)
                .withSpikeChance(0.02)
                .withSpikeNanosMax(2 * SimWorld.SECOND);
    }

    /** One volume on two of four nodes, so that hosts also use nodes without a replica. */
    private static Options roaming(
            Options drawn, HostStyle style, long gapNanosMax, FaultKind... kinds) {
        return drawn.on(new Options.Cluster(4, 1, 2, 1, 1))
                .under(
                        Options.Load.idle()
                                .from(style)
                                .busy(6, 30 * SimWorld.MILLI, 0.7, 200 * SimWorld.MILLI)
                                .withVolumes(1)
                                .withHosts(1)
                                .withChunksPerVolume(1))
                .withFaults(gapNanosMax, 2 * SimWorld.SECOND, kinds)
                .withEndWithPowerCut(false);
    }

    private static SimControlLog.Settings late(SimControlLog.Settings drawn) {
        return drawn.with()
                .lateChance(0.3)
                .lateNanosMax(3 * SimWorld.SECOND)
                .lostChance(0.2)
                .viewLagNanosMax(50 * SimWorld.MILLI)
                .build();
    }

    private static Options impatient(Options drawn, HostStyle style, HostStyle neighbour) {
        Options options = impatient(drawn, style);
        return options.under(options.load().comparing(2, 0).withNeighbours(neighbour));
    }

    private static Options impatient(Options drawn, HostStyle style) {
        return drawn.on(3, 2, 1, 2)
                .under(
                        drawn.load()
                                .from(style)
                                .busy(6, 30 * SimWorld.MILLI, 0.9, 120 * SimWorld.MILLI))
                .withFaults(
                        600 * SimWorld.MILLI,
                        3 * SimWorld.SECOND,
                        FaultKind.CUT_HOST,
                        FaultKind.MOVE_OWNER,
                        FaultKind.PAUSE,
                        FaultKind.PAUSE_IN_STEP,
                        FaultKind.STALL,
                        FaultKind.FREEZE_VIEW);
    }

    /** Slow writes, so that much happens before they are durable. */
    private static SimDisk.Settings slowDisks() {
        return new SimDisk.Settings(
                SimWorld.MILLI,
                5 * SimWorld.MILLI,
                5 * SimWorld.MILLI,
                40 * SimWorld.MILLI,
                0.1,
                100 * SimWorld.MILLI,
                SimDisk.Flaw.NONE);
    }

    /** One operation in ten takes up to half a second. */
    private static SimDisk.Settings disksThatTakeTheirTime() {
        return new SimDisk.Settings(
                10 * SimWorld.MICRO,
                200 * SimWorld.MICRO,
                100 * SimWorld.MICRO,
                SimWorld.MILLI,
                0.1,
                500 * SimWorld.MILLI,
                SimDisk.Flaw.NONE);
    }

    private static Options comparing(Options drawn, HostStyle style) {
        return drawn.on(3, 3, 2, 2)
                .under(
                        drawn.load()
                                .from(style)
                                .busy(4, 30 * SimWorld.MILLI, 0.9, 200 * SimWorld.MILLI)
                                .comparing(2, 0.7))
                .withFaults(
                        900 * SimWorld.MILLI,
                        3 * SimWorld.SECOND,
                        FaultKind.CUT_HOST,
                        FaultKind.MOVE_OWNER,
                        FaultKind.MOVE_PLANNED,
                        FaultKind.KILL,
                        FaultKind.PAUSE,
                        FaultKind.STALL);
    }

    private static Options settingBits(Options drawn) {
        return drawn.on(3, 3, 2, 2)
                .under(
                        drawn.load()
                                .busy(4, 30 * SimWorld.MILLI, 0.8, 200 * SimWorld.MILLI)
                                .settingBits(2, 0.6))
                .withFaults(
                        900 * SimWorld.MILLI,
                        3 * SimWorld.SECOND,
                        FaultKind.CUT_HOST,
                        FaultKind.BREAK_STREAMS,
                        FaultKind.LATE_REQUEST,
                        FaultKind.PREFER_ANOTHER,
                        FaultKind.MOVE_OWNER,
                        FaultKind.MOVE_PLANNED,
                        FaultKind.KILL,
                        FaultKind.PAUSE,
                        FaultKind.STALL);
    }

    private static ReplicationSettings longLogs(ReplicationSettings drawn) {
        ReplicationSettings shipped = ReplicationSettings.DEFAULT;
        return drawn.withLimits(
                shipped.logEntriesMax(), drawn.copyBytes(), drawn.copyBytesInFlight());
    }

    private static Options longAbsences(Options drawn, FaultKind... more) {
        List<FaultKind> kinds =
                new ArrayList<>(
                        List.of(
                                FaultKind.KILL,
                                FaultKind.KILL_TEACHER,
                                FaultKind.POWER_CUT,
                                FaultKind.BREAK_STREAMS,
                                FaultKind.PREFER_ANOTHER,
                                FaultKind.MOVE_REPLICAS));
        kinds.addAll(List.of(more));
        Options busy = hectic(drawn.on(new Options.Cluster(4, 2, 4, 1, 1)));
        return busy.under(
                        busy.load()
                                .busy(4, 20 * SimWorld.MILLI, 0.8, SimWorld.SECOND)
                                .comparing(1, 0)
                                .withChunksPerVolume(6))
                .withFaults(
                        1_500 * SimWorld.MILLI,
                        6 * SimWorld.SECOND,
                        kinds.toArray(FaultKind[]::new));
    }

    private static ReplicationSettings shortLogs(ReplicationSettings drawn) {
        return drawn.withLimits(4, 4096, 8192);
    }
}
