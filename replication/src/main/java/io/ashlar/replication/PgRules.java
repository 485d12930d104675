package io.ashlar.replication;

import io.ashlar.chunkstore.Space;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * Switches for the steps of docs/dev/protocol.md, "Rules of placement groups". The simulation
 * disables each to show that it detects the resulting bug. All are enabled in production. A new
 * rule needs a constant here, one check where it is enforced, and a mutant.
 *
 * @param off the disabled rules
 */
public record PgRules(Set<Rule> off) {
    public enum Rule {
        /** A lease starts when the acknowledged heartbeat was sent, not when the reply arrived. */
        LEASE_FROM_SENT,
        /** A heartbeat reply counts only once the primary's view has reached the index in it. */
        LEASE_INDEX,
        /** A secondary answers no heartbeat of a primary while its takeover request is pending. */
        LEASE_WITHHELD,
        /** A node that reports itself isolated gets no lease, and others take over from it. */
        DEAF_IS_SILENT,
        /** A node that announces the release of its leases no longer serves under them. */
        RELEASE_ENDS_LEASES,
        /** A node that lacks Raft while the cluster has it counts as isolated. */
        RAFTLESS_IS_ISOLATED,
        /** An isolated node removes no member and requests no takeover. */
        DEAF_JUDGES_NOBODY,
        /**
         * A node on the losing side of a broken link removes no member and requests no takeover.
         */
        TIE_BREAK,
        /** Nodes probe the data lane, and act if it is broken while heartbeats arrive. */
        PROBE_DATA,
        /** A secondary waits for the grace period before it takes over. */
        GRACE,
        /** The grace period outlasts every lease that was granted, whatever the timers are now. */
        GRACE_AS_GRANTED,
        /** A proposed configuration constrains its proposer immediately. */
        BIND_PROPOSAL,
        /** A write is acknowledged only when all members have it. */
        ALL_MEMBERS,
        /** A member acknowledges only entries that are fsynced. */
        CONFIRM_STABLE,
        /** A flush completes only when all members have fsynced everything. */
        FLUSH_FORCES,
        /** A sole member acknowledges only writes that are fsynced. */
        LONE_FORCES,
        /** A node fsyncs its log before a proposal that may make it the only member. */
        SHRINK_FORCES,
        /**
         * After a restart, a node that may have lost its log's tail does not become primary while
         * another may have it.
         */
        RESTART_INTACT,
        /** A request beyond the volume's size in the primary's view waits for a newer view. */
        GROWTH_SHOWN,
        /** Members reject an older epoch. */
        EPOCH_CHECK,
        /** Replies from another incarnation are ignored. */
        INCARNATION,
        /** A new primary collects promises and reconciles before it serves. */
        RECONCILE_FIRST,
        /** A new primary rewrites every range in a member's uncommitted tail. */
        RECONCILE_ENTRIES,
        /** Reconcile splits ranges so that each entry fits in a message. */
        RECONCILE_PIECES,
        /** A process is a member only with the device recorded in the configuration. */
        NAMED_DEVICE,
        /** A member that lacks committed entries is removed. */
        HELD_COMMITTED,
        /** Reconcile entries are committed like any write. */
        RECONCILE_STABLE,
        /** The commit point does not advance until a reconcile has appended all its entries. */
        RECONCILE_WHOLE,
        /** Lease and uncommitted writes are checked after the data was fetched. */
        READ_CHECK,
        /** Reads wait for uncommitted writes on their blocks. */
        READ_WAIT,
        /** A partial-block write locks its range during the read-modify-write. */
        WIDEN_HELD,
        /** A write skips the range lock only while nothing holds it or waits for it. */
        SHORT_PATH_UNLOCKED,

        /** COMPARE AND WRITE locks its block from the comparison until its entry is appended. */
        COMPARE_HELD,
        /** ORWRITE locks its blocks from the read until its entry is appended. */
        OR_HELD,
        /** A new primary recovers compare marks from the log. */
        COMPARE_MARKS_LOGGED,
        /** A compare mark matches only commands of the same host. */
        COMPARE_HOST,
        /** A command with the same origin as a mark is not a retry. */
        COMPARE_ORIGIN,
        /** A command is not a retry of one that it lists as answered. */
        COMPARE_ANSWERED,
        /** A compare mark is removed once its host has the reply. */
        COMPARE_SETTLED,
        /** A trim masks the blocks that lower layers keep for a snapshot. */
        TRIM_HIDES,
        /** Reclaim keeps every block that a snapshot, volume or clone references. */
        RECLAIM_UNSEEN,
        /** Reclaim waits for in-flight reads that may need the block. */
        RECLAIM_AFTER_READS,
        /** A read is valid only if the layers that it used are unchanged when it ends. */
        LAYERS_UNCHANGED,
        /** A merge is planned only from a lookup during which no layer was frozen. */
        MERGE_LOOKUP,
        /** Layers are merged or freed only once no read lease of an older view is left. */
        RECLAIM_AFTER_LEASES,
        /** Layers are merged only if every reader sees all of them or none. */
        MERGE_BOUNDS,
        /** Spans are joined only after every group has freed the layers between them. */
        JOIN_CONFIRMED,
        /** A diff trusts the record of changed chunks only for layers opened in this term. */
        CHANGES_OF_TERM,
        /** Flattening copies all inherited blocks before the volume drops its parent. */
        FLATTEN_COPIES,
        /** Flattening ends only when the writes that made copies unnecessary are committed. */
        FLATTEN_COMMITTED,
        /** Flattening ends only when those writes are also fsynced. */
        FLATTEN_FSYNCED,
        /** Flattening reads as of the newest layer, and writes to no older one. */
        FLATTEN_NEWEST,
        /** A read of a block that only an unreachable base has is refused. */
        BASE_OR_BUSY,
        /** A trim masks the blocks of a volume's base. */
        TRIM_HIDES_BASE,
        /** Blocks of a base are not written over the volume's own. */
        FILL_SPARES_OWN,
        /** A fill ends only when the writes that made copies unnecessary are committed. */
        FILL_COMMITTED,
        /** A request is executed only in the primary term that it was sent to. */
        REQUEST_LEAD,
        /** A repair is ordered with the writes to its range, like any log entry. */
        REPAIR_ENTRY,
        /** Primaries reject a lower access epoch. */
        ACCESS_EPOCH,
        /** An access epoch is confirmed only when all requests of lower epochs have completed. */
        ACCESS_DRAIN,
        /** A learner's tail is matched by (epoch, sequence). */
        MATCH_TAIL,
        /** A learner's missing ranges stay recorded on its disk. */
        KEEP_DIRTY,
        /**
         * A catch-up by comparison also copies the entries that were uncommitted at its start. The
         * primary may not have stored them yet, and it compares what is on its disk.
         */
        COPY_UNCOMMITTED,
        /** While a replica is missing, the entries that leave a log enter its change record. */
        RECORD_CHANGES,
        /** A change record has the ranges of trims too. */
        RECORD_TRIMS,
        /** A stored change record counts only if it ends where the log begins. */
        RECORD_ADJOINS_LOG,
        /** A change record is used only for a learner that has all entries before it. */
        RECORD_REACHES,
        /** A learner keeps its change record up to date if another replica is missing too. */
        RECORD_TO_LEARNERS,
        /** A learner's own entries enter its change record when it adopts the primary's log. */
        RECORD_BRIDGES_LOGS,
        /** A move between devices copies the change record. */
        RECORD_MOVES,
        /** A learner gets a widened range even if it has received the range's last entry. */
        RECORD_WIDENED,
        /** A change record is held to its budget also while no entry leaves the log. */
        RECORD_GIVES_WAY,
        /** The upgrade to format version 6 deletes the change records. */
        RECORD_RENEWED,
        /** The scrub of that upgrade compares a group only while it has all its replicas. */
        UPGRADE_SCRUBS_ALL,
        /** No scrub, merge or encoding replaces blocks that have differed without a majority. */
        DIFFERENCES_KEPT,
        /** A learner stores its progress only for copies that it has acknowledged. */
        PROGRESS_ACKNOWLEDGED,
        /** A resumed catch-up copies what has changed meanwhile in the chunks that it had done. */
        PROGRESS_AGES,
        /** A chunk is erased on a learner only if the primary finds it empty under its lock. */
        ERASE_HELD,
        /** Catch-up copies are sent in order with the stream of writes. */
        COPY_IN_ORDER,
        /** A learner is promoted only when it has caught up. */
        PROMOTE_LEVEL,
        /** A learner has caught up only when all its data is fsynced. */
        PROMOTE_STABLE,
        /** A learner is promoted with the device on which it caught up. */
        PROMOTE_DEVICE,
        /** While a replica moves to another device, a write completes only when both have it. */
        MOVE_MIRRORED,
        /** A move does not copy a block that was written while it was being read. */
        MOVE_SKIPS_WRITTEN,
        /**
         * A device counts as verified only when the groups have looked for their fragments on it.
         */
        INVENTORY_CHECKED,
        /** Damage that cannot be repaired is recorded in the control state. */
        DAMAGE_RECORDED,
        /** A stripe whose blocks are lost blocks no rebuild, drain or change of the code. */
        REMNANTS_CONFORM,
        /** Background work leaves each device's headroom to hosts. */
        HEADROOM,

        /** A catch-up that copies more than its log covers leaves the headroom too. */
        CATCH_UP_HEADROOM,
        /** The target of a move is marked as incomplete until it has every block. */
        MOVE_MARKED,
        /**
         * A moved replica is deleted from its former device only after the reads in flight there.
         */
        MOVE_AFTER_READS,
        /** A node splits a group's stale replicas too, since a child may be a member with one. */
        SPLIT_STALE_REPLICAS,
        /** A block that no member has intact is marked as lost on learners too. */
        KEEP_LOST,
        /**
         * A scrub compares replicas at one point of the log: with the range locked and fully
         * committed.
         */
        SCRUB_POINT,
        /**
         * A scrub keeps the range locked from the comparison until the repair entry is appended.
         */
        REPAIR_HELD,
        /** A node that is not a member in its own view serves no blocks to peers. */
        MEMBER_ANSWERS,
        /** A primary that resigns serves no more reads and acknowledges no more writes. */
        RESIGN_CLOSES,
        /** A node assigns a group to a device only once its view includes its own registration. */
        PLACE_REGISTERED,
        /**
         * After a restart, a node becomes primary only with the device of the last configuration.
         */
        RESTART_DEVICE,
        /** After a restart, only a member of the last configuration becomes primary. */
        RESTART_LAST,
        /** A primary releases its lease before it proposes a hand-over. */
        YIELD_LEASE,
        /** A learner is promoted only if the targets are unchanged since it started. */
        LEARN_TARGETS,
        /** A member promises a term after a split only once it has split its replica. */
        SPLIT_BEFORE_PROMISE,
        /** A group is opened only once the local replicas of its ancestors have been split. */
        SPLIT_BEFORE_CHILD,
        /** A secondary's read lease expires before its primary's lease. */
        LOAN_IN_LEASE,
        /** A read lease starts when it was requested, not when the grant arrived. */
        LOAN_FROM_ASKED,
        /** Nothing is committed while a removed member may still serve reads. */
        LOAN_OUTLIVED,
        /** A new primary waits out the read leases of its predecessors. */
        LOAN_INHERITED,
        /** An access epoch is confirmed only when all read leases are revoked. */
        LOAN_RECALLED,
        /**
         * A read lease is granted only to a secondary whose view has all confirmed access epochs.
         */
        LOAN_VIEW,
        /**
         * A secondary does not serve blocks with an entry that it does not know to be committed.
         */
        NEAR_DECIDED,
        /** A secondary checks its lease and uncommitted entries after the data was fetched. */
        NEAR_CHECK,
        /** A stripe enters the map only when all its fragments are durable. */
        FRAGMENTS_STORED,
        /** A stripe enters the map only if it lies within the newest layout. */
        FRAGMENTS_IN_LAYOUT,
        /**
         * A read of replicated blocks is repeated if the chunk's stripes have changed meanwhile.
         */
        STRIPES_UNCHANGED,
        /** A discard hides encoded blocks. */
        TRIM_SEES_STRIPES,
        /** A chunk with a stripe map has no layer map. */
        LAYER_MAP_SEES_STRIPES,
        /** Dead blocks leave the stripe map before reclaim reports that it is done. */
        RECLAIM_STRIPES,
        /** A fragment is deleted only after the map without it is committed. */
        DELETE_AFTER_COMMIT,
        /** An offered fragment is deleted only after a later entry of the term is committed. */
        OFFER_CONFIRMED,
        /** An offered fragment is kept if its chunk belongs to another group. */
        OFFER_OWN_CHUNKS,
        /** An offered fragment is kept while its stripe is being written. */
        OFFER_NOT_WRITING,
        /** A group reports a layout only when all its fragments lie within it. */
        LAYOUT_COMPLETE,
        /**
         * A replica with committed entries beyond a restart point is not overwritten or deleted.
         */
        KEEP_NEWER,
        /**
         * A replica that has committed more than a primary follows only a term that its view shows.
         */
        KEEP_AWAITS_VIEW,
        /** An idle replica stores its commit point. */
        STORE_COMMIT_POINT,
        /** A node stops if a peer has another history, unless a majority shares its own. */
        COMPARE_HISTORIES,
        /**
         * A disk that lacks committed entries is reported, so that inconsistent volumes are held.
         */
        REPORT_RESTORES,
        /** No reaction to a fault of less than ten seconds leaves a group with one member. */
        TWO_COPIES,
        /** A flapping node gets no roles, and joins only the groups that need it. */
        HOLD_DOWN_NODES,
        /** Short faults add up, until a group does without a replica that it needs. */
        FAULTS_ADD_UP
    }

    /** The production configuration. */
    public static final PgRules ALL = new PgRules(EnumSet.noneOf(Rule.class));

    public PgRules {
        EnumSet<Rule> copy = EnumSet.noneOf(Rule.class);
        copy.addAll(off);
        off = Collections.unmodifiableSet(copy);
    }

    /** For the simulation's mutants. */
    public static PgRules without(Rule first, Rule... others) {
        return new PgRules(EnumSet.of(first, others));
    }

    /** Whether the rule is enabled. */
    @SuppressWarnings("ReferenceEquality") // production reads no memory for a rule
    public boolean has(Rule rule) {
        return this == ALL || !off.contains(rule);
    }

    /** Whether background work may write to a device; see {@link Rule#HEADROOM}. */
    public boolean hasHeadroom(Space space) {
        return has(Rule.HEADROOM) ? space.hasHeadroom() : space.writable();
    }
}
