package io.ashlar.simulation.faults;

import static io.ashlar.simulation.faults.FaultKind.Frequency.OFTEN;
import static io.ashlar.simulation.faults.FaultKind.Frequency.RARE;

import java.util.Arrays;
import java.util.List;

/**
 * The kinds of faults. A new kind needs a constant here, with its frequency, and a case in {@link
 * FaultInjector}. The cluster must survive all of them; unsurvivable faults (the loss of all
 * replicas, clock drift beyond the bound) are mutants.
 */
public enum FaultKind {
    KILL(OFTEN),
    /** A process dies and its successor starts at once. */
    RESTART_AT_ONCE(OFTEN),
    /** Unsynced writes are lost, the last that survives may be torn. */
    POWER_CUT(OFTEN),
    POWER_CUT_OF_ALL(OFTEN),
    /** A process stops between two steps. */
    PAUSE(OFTEN),
    /** A process pauses in the middle of a step, whose output appears when it resumes. */
    PAUSE_IN_STEP(OFTEN),
    /** Packets pass in one direction only. */
    CUT_ONE_WAY(OFTEN),
    CUT_BOTH_WAYS(OFTEN),
    /** A node can send but not receive. */
    DEAFEN(OFTEN),
    ISOLATE(OFTEN),
    STALL(OFTEN),
    BREAK_STREAMS(OFTEN),
    /** A cable of a host is pulled, in one direction or both. */
    CUT_HOST(OFTEN),
    FREEZE_VIEW(OFTEN),
    MOVE_OWNER(Frequency.ALWAYS),
    /** The owner itself moves a volume away. */
    MOVE_PLANNED(OFTEN),
    /** A disk is nearly full, then perhaps full, and empties again. */
    FILL_DISK(RARE),
    /**
     * A block no longer matches its checksum. Only on one node, so that not all replicas are hit.
     */
    FLIP_BITS(RARE),
    /** Not a fault but an operator's reaction: a deep scrub, and a random change of a job. */
    SCRUB(OFTEN),
    /** A disk is lost with all that it held, and an empty one takes its place. Once in a run. */
    REPLACE_DISK(OFTEN),
    /**
     * A disk fails under the running process, until an empty one takes its place. Once in a run.
     */
    FAIL_DISK(OFTEN),
    /** A primary is partitioned, with a frozen view. */
    ISOLATE_PRIMARY_BLIND(OFTEN),
    /** Replies to a primary are delayed, while it is deposed and its view is frozen. */
    DELAY_ANSWERS_TO_BLIND_PRIMARY(OFTEN),
    /** A primary loses its secondaries, continues briefly, and dies. */
    STRAND_PRIMARY(OFTEN),
    /** A primary dies during a catch-up. */
    KILL_TEACHER(OFTEN),
    /** A new primary's first messages to one node are late, and it is deposed meanwhile. */
    DELAY_NEW_PRIMARY(OFTEN),
    /** A request is delayed, while its primary is deposed and becomes primary again. */
    LATE_REQUEST(OFTEN),
    /**
     * An owner's requests to a primary with a frozen view are delayed, while another node becomes
     * the owner.
     */
    STALL_DEPOSED_OWNER(OFTEN),
    /** An owner's requests to a primary are delayed. */
    STALL_OWNER(OFTEN),
    /** Hosts fail over from a paused node, while the volume moves. */
    LEAVE_NODE(OFTEN),
    /**
     * A node restarts immediately, next to a primary that has a frozen view and reaches no other
     * node.
     */
    RESTART_BESIDE_BLIND_PRIMARY(OFTEN),
    /** A node restarts, and the primary's view stays frozen until that node claims its role. */
    RESTART_UNNOTICED(Frequency.ON_REQUEST),
    /** The planner wants another primary for a group. */
    PREFER_ANOTHER(OFTEN),
    /** The planner moves a replica of a group. */
    MOVE_TARGETS(OFTEN),
    /** The planner moves a replica of a group and reverts that immediately. */
    FLICKER_TARGETS(OFTEN),
    /** A primary that has handed over is cut off and does not see it. */
    HAND_OVER_BLIND(OFTEN),
    /** All members of a group restart just after one has joined, which starts with an old view. */
    RESTART_WITH_NEW_MEMBER(OFTEN),
    /** A node is drained, for a while. */
    DRAIN(OFTEN),
    /** A pool's number of groups is doubled or quadrupled. */
    SPLIT(Frequency.ON_REQUEST),
    /** A pool is split while a node's view is frozen, and the parents then leave that node. */
    SPLIT_BESIDE_BLIND_NODE(Frequency.ON_REQUEST),
    /** A disk is repeatedly full for a moment. */
    FLICKER_ROOM(Frequency.ON_REQUEST),
    /** Replicas move between the disks of their nodes. Some moves are cancelled or disturbed. */
    MOVE_REPLICAS(Frequency.ON_REQUEST),
    /** A disk hangs for a while, without an error. */
    HANG_DISK(Frequency.ON_REQUEST),
    /**
     * A primary's messages to a secondary are delayed, while that is removed and its view is
     * frozen.
     */
    DELAY_ANSWERS_TO_BLIND_BACKUP(Frequency.ON_REQUEST),
    /**
     * A primary and one secondary are partitioned together with frozen views, while the others
     * continue.
     */
    ISOLATE_PAIR_BLIND(Frequency.ON_REQUEST),
    /**
     * A secondary with a frozen view has long been unreachable from another when that becomes
     * primary.
     */
    HAND_OVER_BESIDE_BLIND_BACKUP(Frequency.ON_REQUEST),
    /** One disk takes far longer to fsync than the others, until everything heals. */
    SLOW_DISK(Frequency.ON_REQUEST),
    /** A pool gets another number of replicas, and another minimum. Needs the control loop. */
    CHANGE_REPLICAS(Frequency.ON_REQUEST),
    /** Nodes of an older build restart with the current one. */
    UPGRADE_NODE(Frequency.ON_REQUEST),
    /** One lane or Raft's port is blocked, or large messages are lost, at a node or on one link. */
    BREAK_LANE(Frequency.ON_REQUEST),
    /** A disk's journal is full: it may wait for a checkpoint, and refuses writes of any kind. */
    REFUSE_WRITES(Frequency.ON_REQUEST),
    /** The setting of the failover timers keeps changing, beside the other faults. */
    CHANGE_TIMERS(Frequency.ON_REQUEST);

    /** How many of the runs enable a kind. */
    enum Frequency {
        ALWAYS,
        /** With the probability that the run has drawn. */
        OFTEN,
        RARE,
        /** Only in scenarios that name it. */
        ON_REQUEST
    }

    private final Frequency frequency;

    FaultKind(Frequency frequency) {
        this.frequency = frequency;
    }

    /** The kinds that random runs do not have. */
    public static List<FaultKind> onRequest() {
        return Arrays.stream(values())
                .filter(kind -> kind.frequency == Frequency.ON_REQUEST)
                .toList();
    }

    Frequency frequency() {
        return frequency;
    }
}
