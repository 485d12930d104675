package io.ashlar.simulation.mutant;

import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.Mutant;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.Program;
import io.ashlar.simulation.Scenario;
import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.volume.rules.FenceRules;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Every deliberate fault that must be caught; a new one is one line. */
public final class Mutants {
    private static final double DRIFT_FAR_BEYOND_THE_BOUND = 0.6;

    private Mutants() {}

    /** All of them. */
    public static List<Mutant> all() {
        List<Mutant> all = new ArrayList<>();
        all.addAll(LEASES);
        all.addAll(LOANS);
        all.addAll(WRITES);
        all.addAll(LEARNERS);
        all.addAll(DEVICE_MOVES);
        all.addAll(DAMAGE);
        all.addAll(RESTARTS);
        all.addAll(CACHES);
        all.addAll(JOBS);
        all.addAll(FENCES);
        all.addAll(MOVES);
        all.addAll(RESERVATIONS);
        all.addAll(MAPPINGS);
        all.addAll(GROWTH);
        all.addAll(SNAPSHOTS);
        all.addAll(POOLS);
        all.addAll(StripeMutants.ALL);
        all.addAll(SESSIONS);
        all.addAll(COMPARISONS);
        all.addAll(WORLD);
        return all;
    }

    /** The one of this name. */
    public static Optional<Mutant> named(String name) {
        return all().stream().filter(mutant -> mutant.name().equals(name)).findFirst();
    }

    /**
     * Rules whose mutants survive in whole clusters, and the test that notices that they are
     * missing. Each rule is either here or has a mutant.
     */
    public static Map<Enum<?>, String> elsewhere() {
        Map<Enum<?>, String> tests = new LinkedHashMap<>();
        tests.put(FenceRules.Rule.TICK_EMPTY, "FenceScheduleTest");
        tests.put(FenceRules.Rule.ABORT_MARK, "FenceScheduleTest");
        tests.put(FenceRules.Rule.HAND_OVER_AGE, "FenceScheduleTest");
        tests.put(FenceRules.Rule.FORWARD_STAMP, "FenceScheduleTest");
        tests.put(FenceRules.Rule.USE_RECORDED, "ViewRunTest");
        tests.put(FenceRules.Rule.PROOF, "FencingTest");
        tests.put(FenceRules.Rule.LOGIN_FENCES, "FencingTest");
        tests.put(FenceRules.Rule.RESERVATION_DRAIN, "ReservationTest");
        tests.put(FenceRules.Rule.BARRIER_OUTCOME, "BarrierTest");
        tests.put(PgRules.Rule.RECONCILE_PIECES, "HalfTrimmedChunkTest");
        tests.put(PgRules.Rule.OFFER_CONFIRMED, "StaleOfferTest");
        tests.put(FenceRules.Rule.SHRINK_SEEN, "BarrierTest");
        tests.put(SessionRules.Rule.REINSTATEMENT, "LoginTest");
        tests.put(SessionRules.Rule.CONNECTION_FENCE, "MultiConnectionTest");
        tests.put(FenceRules.Rule.DEAF_IS_SILENT, "DeafNodeTest");
        tests.put(PgRules.Rule.DEAF_IS_SILENT, "DeafNodeTest");
        tests.put(PgRules.Rule.DEAF_JUDGES_NOBODY, "DeafNodeTest");
        tests.put(PgRules.Rule.RELEASE_ENDS_LEASES, "ProgressTest");
        tests.put(PgRules.Rule.RAFTLESS_IS_ISOLATED, "ProgressTest");
        tests.put(FenceRules.Rule.ISOLATION_CLOSES_PATHS, "ProgressTest");
        tests.put(PgRules.Rule.TIE_BREAK, "LayoutsTest");
        tests.put(PgRules.Rule.REPORT_RESTORES, "RestoredClusterTest");
        tests.put(PgRules.Rule.TWO_COPIES, "RedundancyTest");
        tests.put(PgRules.Rule.HOLD_DOWN_NODES, "ReactionsTest");
        tests.put(PgRules.Rule.FAULTS_ADD_UP, "ReactionsTest");
        tests.put(PgRules.Rule.PROBE_DATA, "BrokenDataLaneTest");
        tests.put(PgRules.Rule.KEEP_NEWER, "RollbackTest");
        tests.put(PgRules.Rule.KEEP_AWAITS_VIEW, "RollbackTest");
        tests.put(PgRules.Rule.STORE_COMMIT_POINT, "RollbackTest");
        tests.put(PgRules.Rule.COMPARE_HISTORIES, "RollbackTest");
        tests.put(PgRules.Rule.SPLIT_STALE_REPLICAS, "SplitAfterMoveTest");
        tests.put(PgRules.Rule.NAMED_DEVICE, "MisplacedGroupTest");
        tests.put(PgRules.Rule.FLATTEN_NEWEST, "FrozenFlatteningTest");
        tests.put(PgRules.Rule.RECORD_ADJOINS_LOG, "ChangeRecordTest");
        tests.put(PgRules.Rule.RECORD_REACHES, "CatchUpRulesTest");
        tests.put(PgRules.Rule.RECORD_BRIDGES_LOGS, "CatchUpRulesTest");
        tests.put(PgRules.Rule.RECORD_GIVES_WAY, "RecordBudgetTest");
        tests.put(PgRules.Rule.RECORD_RENEWED, "RecordUpgradeTest");
        tests.put(PgRules.Rule.UPGRADE_SCRUBS_ALL, "RecordUpgradeTest");
        tests.put(PgRules.Rule.DIFFERENCES_KEPT, "DifferingReplicasTest");
        tests.put(PgRules.Rule.ERASE_HELD, "CatchUpRulesTest");
        tests.put(PgRules.Rule.RECONCILE_WHOLE, "CatchUpRulesTest");

        tests.put(PgRules.Rule.MERGE_LOOKUP, "LayerChangeTest");
        tests.put(PgRules.Rule.PLACE_REGISTERED, "ReturnOnAnotherDiskTest");
        tests.put(PgRules.Rule.HELD_COMMITTED, "ReturnOnAnotherDiskTest");
        for (HealingRules.Rule rule : HealingRules.Rule.values()) {
            if (rule != HealingRules.Rule.SCRUB_ALL) {
                tests.put(rule, "HealingScheduleTest"); // it knows the control loop's inputs
            }
        }
        tests.put(HealingRules.Rule.LINKED_LEADS, "BrokenLinkTest");
        tests.put(HealingRules.Rule.DIFFERENCES_STAY, "DifferingReplicasTest");
        tests.put(FenceRules.Rule.LINKED_OWNERS, "BrokenLinkTest");
        return tests;
    }

    private static final List<Mutant> LEASES =
            List.of(
                    Mutant.of(
                            PgRules.Rule.LEASE_FROM_SENT,
                            "a lease runs from the receipt of a delayed reply",
                            Scenario.BLIND_PRIMARY,
                            400),
                    Mutant.of(
                            PgRules.Rule.LEASE_INDEX,
                            "an answer of a member that knows a newer configuration counts",
                            Scenario.BLIND_PRIMARY,
                            400),
                    Mutant.of(
                            PgRules.Rule.LEASE_WITHHELD,
                            "a secondary that requests a takeover still replies to heartbeats",
                            Scenario.BLIND_PRIMARY,
                            400),
                    Mutant.of(
                            PgRules.Rule.GRACE,
                            "a secondary takes over without waiting for the grace period",
                            Scenario.ANYTHING,
                            20),
                    Mutant.of(
                            PgRules.Rule.GRACE_AS_GRANTED,
                            "a secondary waits only the short grace period after it granted a long lease",
                            Scenario.CHANGED_TIMERS,
                            100),
                    Mutant.of(
                            PgRules.Rule.BIND_PROPOSAL,
                            "a proposed member's answers and leases are not needed yet",
                            Scenario.ANYTHING,
                            400),
                    Mutant.of(
                            PgRules.Rule.INCARNATION,
                            "another process of the node answers for the member",
                            Scenario.RESTARTED_IDLE_BACKUP,
                            400),
                    Mutant.of(
                            PgRules.Rule.YIELD_LEASE,
                            "a primary keeps its lease while it hands over",
                            Scenario.BLIND_HAND_OVER,
                            100),
                    Mutant.of(
                            PgRules.Rule.READ_CHECK,
                            "lease and uncommitted writes are looked at before the data is fetched",
                            Scenario.STRANDED_WRITES,
                            400),
                    Mutant.of(
                            PgRules.Rule.READ_WAIT,
                            "reads see uncommitted data",
                            Scenario.STRANDED_WRITES,
                            400));

    private static final List<Mutant> LOANS =
            List.of(
                    Mutant.of(
                            PgRules.Rule.LOAN_IN_LEASE,
                            "a primary that may be deposed lets a secondary read",
                            Scenario.BLIND_BACKUP,
                            200),
                    Mutant.of(
                            PgRules.Rule.LOAN_FROM_ASKED,
                            "the right to read counts from a delayed reply",
                            Scenario.BLIND_BACKUP,
                            100),
                    Mutant.of(
                            PgRules.Rule.LOAN_OUTLIVED,
                            "writes continue while a removed secondary holds a read lease",
                            Scenario.NEAR_READS,
                            50),
                    Mutant.of(
                            PgRules.Rule.LOAN_INHERITED,
                            "a new primary ignores its predecessor's read leases",
                            Scenario.BLIND_BACKUP,
                            100),
                    Mutant.of(
                            PgRules.Rule.LOAN_RECALLED,
                            "an access epoch is confirmed while secondaries answer a former owner",
                            Scenario.NEAR_READS,
                            50),
                    Mutant.of(
                            PgRules.Rule.LOAN_VIEW,
                            "a secondary that knows of no new owner gets the right to read",
                            Scenario.NEAR_READS,
                            50),
                    Mutant.of(
                            PgRules.Rule.NEAR_DECIDED,
                            "a secondary returns uncommitted data",
                            Scenario.UNDECIDED_READS,
                            50),
                    Mutant.of(
                            PgRules.Rule.NEAR_CHECK,
                            "a secondary checks for uncommitted writes before it reads the data",
                            Scenario.UNDECIDED_READS,
                            200));

    private static final List<Mutant> WRITES =
            List.of(
                    Mutant.of(
                            PgRules.Rule.ALL_MEMBERS,
                            "a write is acknowledged before the last secondary has it",
                            Scenario.ANYTHING,
                            20),
                    Mutant.of(
                            PgRules.Rule.CONFIRM_STABLE,
                            "a member confirms before its fsync",
                            Scenario.ANYTHING,
                            20),
                    Mutant.of(
                            PgRules.Rule.EPOCH_CHECK,
                            "members accept entries of an older term",
                            Scenario.LATE_RECONCILE,
                            400),
                    Mutant.of(
                            PgRules.Rule.RECONCILE_FIRST,
                            "a new primary serves at once",
                            Scenario.HALF_RECONCILED,
                            400),
                    Mutant.of(
                            PgRules.Rule.RECONCILE_ENTRIES,
                            "a new primary does not make the members' tails equal",
                            Scenario.STRANDED_WRITES,
                            400),
                    Mutant.of(
                            PgRules.Rule.RECONCILE_STABLE,
                            "reconcile entries count before they are stored",
                            Scenario.HALF_RECONCILED,
                            3000),
                    Mutant.of(
                            PgRules.Rule.WIDEN_HELD,
                            "two writes to one block are widened at the same time",
                            Scenario.ANYTHING,
                            50),
                    Mutant.of(
                            PgRules.Rule.SHORT_PATH_UNLOCKED,
                            "a write takes the short path past a locked range",
                            Scenario.ANYTHING,
                            200),
                    Mutant.of(
                            PgRules.Rule.REQUEST_LEAD,
                            "a late copy of a request is executed in a later term",
                            Scenario.LATE_REQUESTS,
                            400),
                    Mutant.of(
                            PgRules.Rule.REPAIR_ENTRY,
                            "a repair does not exclude writes to its range",
                            Scenario.BIT_ROT,
                            400),
                    Mutant.of(
                            PgRules.Rule.ACCESS_DRAIN,
                            "an access epoch is confirmed while older writes are undecided",
                            Scenario.SLOWLY_FENCED_OWNERS,
                            400),
                    Mutant.of(
                            PgRules.Rule.ACCESS_EPOCH,
                            "primaries execute what a deposed owner sends",
                            Scenario.MOVING_OWNERS,
                            50));

    private static final List<Mutant> LEARNERS =
            List.of(
                    Mutant.of(
                            PgRules.Rule.MATCH_TAIL,
                            "a learner's tail is matched by its last sequence",
                            Scenario.ANYTHING,
                            400),
                    Mutant.of(
                            PgRules.Rule.KEEP_DIRTY,
                            "a learner forgets its missing ranges when a catch-up is interrupted",
                            Scenario.HALF_TAUGHT,
                            400),
                    Mutant.of(
                            PgRules.Rule.COPY_UNCOMMITTED,
                            "a learner that is compared with lacks what was uncommitted when it"
                                    + " began",
                            Scenario.COMPARED_LEARNERS,
                            400),
                    Mutant.of(
                            PgRules.Rule.RECORD_CHANGES,
                            "entries leave the log without entering the change record",
                            Scenario.LONG_ABSENCES,
                            100),
                    Mutant.of(
                            PgRules.Rule.RECORD_TRIMS,
                            "the change record lacks trims",
                            Scenario.LONG_ABSENCES,
                            400),
                    Mutant.of(
                            PgRules.Rule.RECORD_TO_LEARNERS,
                            "a learner does not get the change record for another absent replica",
                            Scenario.LONG_ABSENCES,
                            400),
                    Mutant.of(
                            PgRules.Rule.RECORD_MOVES,
                            "a move between devices leaves the change record behind",
                            Scenario.LONG_ABSENCES,
                            400),
                    Mutant.of(
                            PgRules.Rule.RECORD_WIDENED,
                            "a new entry hides the missed blocks of a widened range",
                            Scenario.LIMITED_RECORDS,
                            400),
                    Mutant.of(
                            PgRules.Rule.PROGRESS_ACKNOWLEDGED,
                            "a learner stores its progress before it has the copies",
                            Scenario.LONG_ABSENCES,
                            400),
                    Mutant.of(
                            PgRules.Rule.PROGRESS_AGES,
                            "a resumed catch-up skips the chunks that it had done",
                            Scenario.LONG_ABSENCES,
                            400),
                    Mutant.of(
                            PgRules.Rule.COPY_IN_ORDER,
                            "catch-up copies do not exclude writes to their range",
                            Scenario.ANYTHING,
                            100),
                    Mutant.of(
                            PgRules.Rule.PROMOTE_LEVEL,
                            "a learner is promoted before it has caught up",
                            Scenario.LEARNERS,
                            50),
                    Mutant.of(
                            PgRules.Rule.PROMOTE_STABLE,
                            "a learner is promoted before its copies are stable",
                            Scenario.LEARNERS,
                            50),
                    Mutant.of(
                            PgRules.Rule.PROMOTE_DEVICE,
                            "a learner is promoted with another device than it learned on",
                            Scenario.LEARNERS,
                            50),
                    Mutant.of(
                            PgRules.Rule.LEARN_TARGETS,
                            "a learner that was no target for a moment becomes a member",
                            Scenario.FLICKERING_TARGETS,
                            100),
                    Mutant.of(
                            PgRules.Rule.SPLIT_BEFORE_PROMISE,
                            "a member follows a term after a split with a replica from before it",
                            Scenario.BLIND_SPLITS,
                            200),
                    Mutant.of(
                            PgRules.Rule.SPLIT_BEFORE_CHILD,
                            "a group is opened empty, while its parent's replica has its chunks",
                            Scenario.BLIND_SPLITS,
                            20));

    private static final List<Mutant> DAMAGE =
            List.of(
                    Mutant.of(
                            PgRules.Rule.KEEP_LOST,
                            "a learner gets zeros for what no member has intact",
                            Scenario.SCRUBBED_ROT,
                            400),
                    Mutant.of(
                            PgRules.Rule.SCRUB_POINT,
                            "copies are compared while writes go on",
                            Scenario.SCRUBBED_ROT,
                            50),
                    Mutant.of(
                            PgRules.Rule.REPAIR_HELD,
                            "a write passes between a comparison and the repair",
                            Scenario.SCRUBBED_ROT,
                            400),
                    Mutant.of(
                            PgRules.Rule.MEMBER_ANSWERS,
                            "a node that has dropped its replica gives zeros for good copies",
                            Scenario.DEPARTED_ROT,
                            400),
                    Mutant.of(
                            PgRules.Rule.RESIGN_CLOSES,
                            "a primary whose device has failed stays primary",
                            Scenario.FAILING_DISKS,
                            400));

    private static final List<Mutant> DEVICE_MOVES =
            List.of(
                    Mutant.of(
                            PgRules.Rule.MOVE_MIRRORED,
                            "a write is acknowledged before a move's target has it",
                            Scenario.SLOWLY_MOVED_REPLICAS,
                            100),
                    Mutant.of(
                            PgRules.Rule.MOVE_SKIPS_WRITTEN,
                            "a move's copy undoes a newer write",
                            Scenario.SLOWLY_MOVED_REPLICAS,
                            100),
                    Mutant.of(
                            PgRules.Rule.MOVE_MARKED,
                            "the target of an interrupted move passes for a replica",
                            Scenario.SLOWLY_MOVED_REPLICAS,
                            100),
                    Mutant.of(
                            PgRules.Rule.MOVE_AFTER_READS,
                            "a read finds its replica deleted after a move",
                            Scenario.SLOWLY_MOVED_REPLICAS,
                            100));

    private static final List<Mutant> RESTARTS =
            List.of(
                    Mutant.of(
                                    PgRules.Rule.RESTART_DEVICE,
                                    "a node whose disk was replaced leads with the empty one",
                                    Scenario.LOST_DISKS,
                                    400)
                            .and(control(ControlFlaw.ANY_DEVICE)),
                    Mutant.of(
                                    PgRules.Rule.RESTART_LAST,
                                    "a node that was taken out leads after a restart",
                                    Scenario.POWER_CUTS,
                                    400)
                            .and(control(ControlFlaw.ANY_MEMBER)),
                    Mutant.of(
                            "no_compare",
                            "a configuration is changed whatever epoch its proposer saw",
                            control(ControlFlaw.NO_COMPARE),
                            Scenario.BLIND_PRIMARY,
                            400));

    private static final List<Mutant> CACHES =
            List.of(
                    Mutant.of(
                            PgRules.Rule.FLUSH_FORCES,
                            "a flush is answered when members have all in their caches",
                            Scenario.CACHED_WRITES,
                            50),
                    Mutant.of(
                            FenceRules.Rule.BARRIER_FORCES,
                            "a volume switches to sync durability without a flush",
                            Scenario.CACHED_WRITES,
                            200),
                    Mutant.of(
                            PgRules.Rule.LONE_FORCES,
                            "a member that is alone acknowledges what is only cached",
                            Scenario.CACHED_WRITES,
                            50),
                    Mutant.of(
                            PgRules.Rule.SHRINK_FORCES,
                            "the last remaining member does not fsync its cached writes",
                            Scenario.CACHED_WRITES,
                            100),
                    Mutant.of(
                                    PgRules.Rule.RESTART_INTACT,
                                    "the one node that has lost power leads after a restart",
                                    Scenario.CACHED_WRITES,
                                    400)
                            .and(control(ControlFlaw.ANY_BOOT)),
                    Mutant.of(
                            "restart_alone",
                            "a new primary admits members that have lost power",
                            control(ControlFlaw.ANY_COMPANY),
                            Scenario.CACHED_WRITES,
                            400));

    private static final List<Mutant> JOBS =
            List.of(
                    Mutant.of(
                            HealingRules.Rule.SCRUB_ALL,
                            "a scrub is done although primaries that are away were not asked",
                            Scenario.JOBS,
                            100),
                    Mutant.of(
                            "job_index",
                            "the control loop's update of a job ignores concurrent changes",
                            control(ControlFlaw.JOB_AS_SEEN),
                            Scenario.JOBS,
                            100),
                    Mutant.of(
                            "job_once",
                            "a job begins beside another one of its kind",
                            control(ControlFlaw.JOB_TWICE),
                            Scenario.JOBS,
                            50),
                    Mutant.of(
                            "scrub_once",
                            "a group that is reported twice is counted twice",
                            control(ControlFlaw.GROUP_TWICE),
                            Scenario.JOBS,
                            400),
                    Mutant.of(
                            "drain_cancelled",
                            "a drain is cancelled, and its node drains on",
                            control(ControlFlaw.CANCELLED_DRAIN),
                            Scenario.JOBS,
                            50),
                    Mutant.of(
                            "drain_ended",
                            "a node drains no more, and its drain stays open",
                            control(ControlFlaw.OPEN_DRAIN),
                            Scenario.JOBS,
                            50));

    private static final List<Mutant> FENCES =
            List.of(
                    Mutant.of(
                            FenceRules.Rule.TICK_SWITCH,
                            "a ticket older than an admission by another path is taken",
                            Scenario.IMPATIENT_HOSTS,
                            200),
                    Mutant.of(
                            FenceRules.Rule.ROUND_TRIP,
                            "an NVMe write that was delayed in the network is taken for new",
                            Scenario.IMPATIENT_LINUX,
                            200),
                    Mutant.of(
                            FenceRules.Rule.SAME_NODE_ORDER,
                            "a late write overtakes one that came on another path to the same node",
                            Scenario.IMPATIENT_MULTIPATH,
                            400),
                    Mutant.of(
                            FenceRules.Rule.PING,
                            "what waited in the host's send buffer is taken for new",
                            Scenario.CUT_MULTIPATH,
                            200),
                    Mutant.of(
                            FenceRules.Rule.DRAIN,
                            "a command is admitted while what came by another path is undecided",
                            Scenario.IMPATIENT_ISCSI,
                            100),
                    Mutant.of(
                            FenceRules.Rule.ABORT_WAITS,
                            "an abort is answered while what it covers is undecided",
                            Scenario.IMPATIENT_ISCSI,
                            100),
                    Mutant.ofFrontEnd(
                            "no_resubmit",
                            "a refused command is retried on the host's behalf",
                            RetryingFrontEnd::of,
                            Scenario.IMPATIENT_HOSTS,
                            100));

    private static final List<Mutant> MOVES =
            List.of(
                    Mutant.of(
                            FenceRules.Rule.INSTALL,
                            "an owner serves before every group has its access epoch",
                            Scenario.LATE_MOVES,
                            20),
                    Mutant.of(
                            FenceRules.Rule.TICK_EPOCH,
                            "an owner takes tickets of before it began to serve",
                            Scenario.LEFT_NODES,
                            300),
                    Mutant.of(
                            FenceRules.Rule.HAND_OVER_FROZEN,
                            "an owner keeps admitting after it has handed over",
                            Scenario.LEFT_NODES,
                            20),
                    Mutant.of(
                            FenceRules.Rule.HAND_OVER_EPOCH,
                            "what was handed over for a move that was not made counts",
                            Scenario.LATE_MOVES,
                            50),
                    Mutant.of(
                            FenceRules.Rule.HAND_OVER_MARKS,
                            "marks of the former owner do not bind its tickets at the new one",
                            Scenario.LEFT_NODES,
                            800),
                    Mutant.of(
                            FenceRules.Rule.HAND_OVER_ORDER,
                            "tickets of before count whatever the new owner has admitted",
                            Scenario.LEFT_NODES,
                            300),
                    Mutant.of(
                            FenceRules.Rule.MOVE_OUTCOME,
                            "an owner admits while the outcome of its move is unknown",
                            Scenario.LATE_MOVES,
                            200));

    private static final List<Mutant> MAPPINGS =
            List.of(
                    Mutant.of(
                            FenceRules.Rule.MAPPING_CHECK,
                            "only the ingress checks mappings, against its own view",
                            Scenario.REMAPPED,
                            50),
                    Mutant.of(
                            FenceRules.Rule.UNMAP_READ_INDEX,
                            "an owner confirms an unmap that its view does not include",
                            Scenario.REMAPPED,
                            50),
                    Mutant.of(
                            FenceRules.Rule.UNMAP_DRAIN,
                            "an unmap is confirmed while the host's writes are in flight",
                            Scenario.SLOWLY_REMAPPED,
                            100));

    private static final List<Mutant> RESERVATIONS =
            List.of(
                    Mutant.of(
                            FenceRules.Rule.RESERVATION_CHECK,
                            "forwarded commands are not checked against reservations",
                            Scenario.FOUGHT_OVER,
                            200),
                    Mutant.of(
                            FenceRules.Rule.RESERVATION_SHOWN,
                            "a reservation is answered before the owner's view shows it",
                            Scenario.FOUGHT_OVER,
                            50),
                    Mutant.of(
                            FenceRules.Rule.PROTECTION_CHECK,
                            "writes are admitted while the volume is protected from them",
                            Scenario.KEPT,
                            20));

    private static final List<Mutant> GROWTH =
            List.of(
                    Mutant.of(
                            FenceRules.Rule.GROWTH_AWAITED,
                            "an owner fails what lies beyond the size that it knows",
                            Scenario.GROWING,
                            50),
                    Mutant.of(
                            PgRules.Rule.GROWTH_SHOWN,
                            "a primary refuses a chunk beyond the size that it knows",
                            Scenario.GROWING,
                            50),
                    Mutant.of(
                            "deferred_for_clones",
                            "a deleted volume is freed although clones read it",
                            control(ControlFlaw.DELETED_UNDER_CLONES),
                            Scenario.GRAFTS,
                            100),
                    Mutant.of(
                            "clone_freezes",
                            "a direct clone sees later writes to its source",
                            control(ControlFlaw.CLONED_UNFROZEN),
                            Scenario.GRAFTS,
                            100),
                    Mutant.of(
                            "shrunk_ends",
                            "what lay beyond the end of a smaller volume shows when it grows",
                            control(ControlFlaw.SHRUNK_WHOLE),
                            Scenario.GRAFTS,
                            100));

    private static final List<Mutant> POOLS =
            List.of(
                    Mutant.of(
                            FenceRules.Rule.MOVE_HELD,
                            "an owner goes on while its volume may arrive in another pool",
                            Scenario.CHANGED_POOLS,
                            200),
                    Mutant.of(
                                    "move_epoch",
                                    "a volume arrives in another pool whoever owns it by now",
                                    control(ControlFlaw.MOVED_ANYWAY),
                                    Scenario.CHANGED_POOLS,
                                    400)
                            .in(Program.VOLUMES),
                    Mutant.of(
                                    "pool_again",
                                    "a new pool gets the id of a deleted one",
                                    control(ControlFlaw.POOL_AGAIN),
                                    Scenario.CHANGED_POOLS,
                                    400)
                            .in(Program.VOLUMES));

    private static final List<Mutant> SNAPSHOTS =
            List.of(
                    Mutant.of(
                            FenceRules.Rule.BARRIER_DRAIN,
                            "a volume is frozen while writes to it are in flight",
                            Scenario.SNAPSHOTS,
                            200),
                    Mutant.of(
                                    PgRules.Rule.TRIM_HIDES,
                                    "what lies below a trimmed block shows again",
                                    Scenario.SNAPSHOTS,
                                    50)
                            .in(Program.VOLUMES),
                    Mutant.of(
                                    PgRules.Rule.RECLAIM_UNSEEN,
                                    "what only snapshots show is trimmed",
                                    Scenario.SNAPSHOTS,
                                    50)
                            .in(Program.VOLUMES),
                    Mutant.of(
                                    PgRules.Rule.RECLAIM_AFTER_READS,
                                    "what was overwritten is trimmed under a read that looks for it",
                                    Scenario.SLOW_READS,
                                    1200)
                            .in(Program.VOLUMES),
                    Mutant.of(
                                    PgRules.Rule.MERGE_BOUNDS,
                                    "layers are merged across a snapshot",
                                    Scenario.GRAFTS,
                                    50)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.JOIN_CONFIRMED,
                                    "spans are joined over a layer that still has data",
                                    Scenario.GRAFTS,
                                    200)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.CHANGES_OF_TERM,
                                    "a diff misses what an earlier primary wrote",
                                    Scenario.GRAFTS,
                                    100)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.FLATTEN_COPIES,
                                    "a clone is cut off from its parent before it has a copy",
                                    Scenario.GRAFTS,
                                    50)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.FLATTEN_COMMITTED,
                                    "a clone is cut off while a write that it relies on can be lost",
                                    Scenario.STRANDED_GRAFTS,
                                    800)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.FLATTEN_FSYNCED,
                                    "a clone is cut off while a write that it relies on is only cached",
                                    Scenario.CACHED_FLATTENS,
                                    50)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.LAYERS_UNCHANGED,
                                    "a read that outlasts a flatten returns the source's later writes",
                                    Scenario.FLATTENS,
                                    150)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.RECLAIM_AFTER_LEASES,
                                    "a secondary with a stale view reads layers that were merged since",
                                    Scenario.FLATTENS,
                                    150)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.BASE_OR_BUSY,
                                    "an unreachable base reads as zeros",
                                    Scenario.RESTORES,
                                    50)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.TRIM_HIDES_BASE,
                                    "a discarded block shows the base again",
                                    Scenario.RESTORES,
                                    100)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.FILL_SPARES_OWN,
                                    "a fill overwrites a host's write",
                                    Scenario.RESTORES,
                                    50)
                            .in(Program.GROUPS),
                    Mutant.of(
                                    PgRules.Rule.FILL_COMMITTED,
                                    "a base is dropped while a write that replaces its data can be lost",
                                    Scenario.STRANDED_RESTORES,
                                    1500)
                            .in(Program.GROUPS));

    private static final List<Mutant> SESSIONS =
            List.of(
                    Mutant.of(
                            SessionRules.Rule.ALL_RECEIVED,
                            "a reset does not wait for commands on their way by another connection",
                            Scenario.IMPATIENT_ISCSI,
                            1500),
                    Mutant.of(
                            SessionRules.Rule.RESPONSE_FENCE,
                            "an abort's answer overtakes statuses of another connection",
                            Scenario.IMPATIENT_ISCSI,
                            400),
                    Mutant.of(
                            SessionRules.Rule.TASK_ABORT_WAITS,
                            "ABORT TASK is answered while the task can still take effect",
                            Scenario.IMPATIENT_ISCSI,
                            100),
                    Mutant.of(
                            SessionRules.Rule.UNSUBMITTED_ABORT_WAITS,
                            "ABORT TASK of a task without its data does not wait for other paths",
                            Scenario.IMPATIENT_ISCSI,
                            400),
                    Mutant.of(
                            SessionRules.Rule.UNIT_RESET_WAITS,
                            "a unit reset is answered while tasks can still take effect",
                            Scenario.IMPATIENT_ISCSI,
                            400),
                    Mutant.of(
                            SessionRules.Rule.CLEAR_WAITS,
                            "CLEAR TASK SET is answered while tasks can still take effect",
                            Scenario.IMPATIENT_ISCSI,
                            400),
                    Mutant.of(
                            SessionRules.Rule.TARGET_RESET_WAITS,
                            "a target reset is answered while tasks can still take effect",
                            Scenario.IMPATIENT_ISCSI,
                            400),
                    Mutant.of(
                            SessionRules.Rule.NEXUS_RESET_WAITS,
                            "a nexus reset is answered while tasks can still take effect",
                            Scenario.IMPATIENT_ISCSI,
                            400),
                    Mutant.of(
                            SessionRules.Rule.LOGOUT_WAITS,
                            "a logout is answered while tasks can still take effect",
                            Scenario.IMPATIENT_ISCSI,
                            200),
                    Mutant.of(
                            SessionRules.Rule.CMD_SN,
                            "a command that comes again with its CmdSN is executed again",
                            Scenario.IMPATIENT_ISCSI,
                            50),
                    Mutant.of(
                            SessionRules.Rule.TASK_TAG,
                            "Data-Out goes to any task that expects data at its offset",
                            Scenario.IMPATIENT_ISCSI,
                            50),
                    Mutant.of(
                            SessionRules.Rule.ATTENTION,
                            "a unit attention is dropped, and the command is executed",
                            Scenario.IMPATIENT_ISCSI,
                            20));

    private static final List<Mutant> COMPARISONS =
            List.of(
                    Mutant.of(
                                    PgRules.Rule.COMPARE_HELD,
                                    "a block may change between its comparison and the write",
                                    Scenario.COMPARING,
                                    600)
                            .in(Program.VOLUMES),
                    Mutant.of(
                            PgRules.Rule.OR_HELD,
                            "blocks may change between an ORWRITE's read and its entry",
                            Scenario.SETTING_BITS,
                            50),
                    Mutant.of(
                                    PgRules.Rule.COMPARE_MARKS_LOGGED,
                                    "a new primary does not know what was compared before",
                                    Scenario.COMPARING,
                                    200)
                            .in(Program.VOLUMES),
                    Mutant.of(
                                    PgRules.Rule.COMPARE_HOST,
                                    "another host's command counts as a repetition",
                                    Scenario.COMPARING,
                                    100)
                            .in(Program.VOLUMES),
                    Mutant.of(
                                    PgRules.Rule.COMPARE_ANSWERED,
                                    "an answered command's mark counts until its settling is done",
                                    Scenario.COMPARING,
                                    50)
                            .in(Program.VOLUMES),
                    new Mutant(
                            "compare_twice",
                            "a second command counts as a repetition though the first was answered",
                            Program.VOLUMES,
                            Scenario.COMPARING_ISCSI,
                            PgRules.without(
                                    PgRules.Rule.COMPARE_ORIGIN,
                                    PgRules.Rule.COMPARE_ANSWERED,
                                    PgRules.Rule.COMPARE_SETTLED),
                            FenceRules.ALL,
                            SessionRules.ALL,
                            HealingRules.ALL,
                            UnaryOperator.identity(),
                            UnaryOperator.identity(),
                            50));

    private static final List<Mutant> WORLD =
            List.of(
                    Mutant.of(
                            "torn_batch",
                            "half a batch that a power cut tore is taken for a whole one",
                            disk(SimDisk.Flaw.TAKES_TORN_BATCHES),
                            Scenario.POWER_CUTS,
                            400),
                    Mutant.of(
                            "gap",
                            "a full device rejects one entry and accepts the next",
                            disk(SimDisk.Flaw.TAKES_WHAT_FOLLOWS_A_GAP),
                            Scenario.FULL_DISKS,
                            200),
                    Mutant.of(
                            "early_sync",
                            "a disk says that a write is stable before it is",
                            disk(SimDisk.Flaw.CONFIRMS_EARLY),
                            Scenario.POWER_CUTS,
                            20),
                    Mutant.of(
                            "unverified",
                            "corrupt blocks are read without verification",
                            disk(SimDisk.Flaw.DOES_NOT_VERIFY),
                            Scenario.BIT_ROT,
                            50),
                    Mutant.of(
                                    "stream_numbers",
                                    "what came by a former stream is taken after the new one's",
                                    Mutants::mixesStreams,
                                    Scenario.BROKEN_STREAMS,
                                    800)
                            .in(Program.VOLUMES),
                    Mutant.of(
                            "clock_drift",
                            "clocks drift far beyond the bound",
                            options -> options.withClockDriftMax(DRIFT_FAR_BEYOND_THE_BOUND),
                            Scenario.BLIND_PRIMARY,
                            400));

    private static UnaryOperator<Options> control(ControlFlaw flaw) {
        return options -> options.with(options.log().withFlaw(flaw));
    }

    private static UnaryOperator<Options> disk(SimDisk.Flaw flaw) {
        return options -> options.with(options.disk().withFlaw(flaw));
    }

    private static Options mixesStreams(Options options) {
        SimNetwork.Settings network = options.network();
        return options.with(
                new SimNetwork.Settings(
                        network.delayNanosMin(),
                        network.delayNanosMax(),
                        network.spikeChance(),
                        network.spikeNanosMax(),
                        network.codecEvery(),
                        false));
    }
}
