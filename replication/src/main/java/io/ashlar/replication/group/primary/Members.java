package io.ashlar.replication.group.primary;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.state.Member;
import io.ashlar.metadata.state.PgConfig;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.GroupMessage.ReconcileReply;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A primary's state for the other members of its group: their progress and liveness. Lives for one
 * term. Owned by the group's shard.
 */
final class Members {
    /** The last reported state of one backup. */
    static final class BackupState {
        final ProcessId process;
        @Nullable ReconcileReply promise;

        /** The backup has all entries up to this sequence number. */
        long durable;

        /** Whether its store has failed or it has stopped following. */
        boolean failed;

        long sentNanos;

        /** Since when its lease has been continuously valid. */
        long freshNanos;

        final HungDeviceDetector hangDetector = new HungDeviceDetector();

        /**
         * When it became a member. It is not declared unresponsive before it has had time to reply.
         */
        final long sinceNanos;

        BackupState(ProcessId process, long sinceNanos) {
            this.process = process;
            this.sinceNanos = sinceNanos;
            this.freshNanos = sinceNanos;
        }
    }

    private final GroupContext group;
    private final GroupEnvironment environment;
    private final NavigableMap<NodeId, BackupState> backups = new TreeMap<>();

    Members(GroupContext group, GroupEnvironment environment) {
        this.group = group;
        this.environment = environment;
    }

    /**
     * Updates the members from a new configuration.
     *
     * @param learnerDurable the sequence number up to which a promoted learner has all entries
     */
    void update(PgConfig config, ToLongFunction<ProcessId> learnerDurable) {
        SortedMap<NodeId, BackupState> former = new TreeMap<>(backups);
        backups.clear();
        for (Member member : config.members().values()) {
            if (member.node().equals(environment.self().node())) {
                continue;
            }
            BackupState known = former.get(member.node());
            if (known == null || !known.process.equals(member.process())) {
                known = new BackupState(member.process(), environment.clock().nanos());
                known.durable = learnerDurable.applyAsLong(member.process());
            }
            backups.put(member.node(), known);
        }
    }

    NavigableSet<NodeId> nodes() {
        return backups.navigableKeySet();
    }

    Collection<BackupState> all() {
        return backups.values();
    }

    /**
     * Returns the configured backup on a node, or null. The node may now run a different process.
     */
    @Nullable BackupState on(NodeId node) {
        return backups.get(node);
    }

    /** Whether the process is a member and has reported no failure. */
    boolean isHealthy(ProcessId process) {
        BackupState member = backups.get(process.node());
        return member != null && member.process.equals(process) && !member.failed;
    }

    /** Counts the backups that lack an entry. */
    int lacking(long sequence) {
        int lacking = 0;
        for (BackupState member : backups.values()) {
            if (member.durable < sequence) {
                lacking++;
            }
        }
        return lacking;
    }

    /** Whether every backup's lease is valid for at least this long. */
    boolean haveValidLeases(long forNanos) {
        long viewIndex = group.viewIndex();
        for (BackupState member : backups.values()) {
            if (!environment.leases().holds(member.process, viewIndex, forNanos)) {
                return false;
            }
        }
        return true;
    }

    /** Whether all backups' devices are writable, as last reported. */
    boolean areWritable() {
        for (BackupState member : backups.values()) {
            if (!environment.leases().isWritable(member.process)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether a backup is eligible to become primary: it has all committed entries, its devices are
     * writable, and its lease has been valid for some time, which prevents flapping.
     */
    boolean canBePrimary(NodeId node, long committed, long nowNanos) {
        BackupState member = backups.get(node);
        return member != null
                && !member.failed
                && member.durable >= committed
                && group.isRegistered(member.process)
                && !environment.leases().isLeaving(member.process)
                && environment.leases().isWritable(member.process)
                && nowNanos - member.freshNanos >= environment.settings().stableNanos();
    }

    /**
     * Returns the members to remove: unresponsive, failed, or replaced by another process. An
     * isolated node declares no member unresponsive.
     */
    Set<NodeId> lost() {
        Set<NodeId> lost = new LinkedHashSet<>();
        long leaseNanos = environment.settings().leaseNanos();
        long now = environment.clock().nanos();
        boolean mayGo = canRemoveStoppingMembers();
        for (BackupState member : backups.values()) {
            // a member that has never replied gets one lease period from the start of the term
            boolean silent =
                    environment.leases().isUnresponsive(member.process, leaseNanos)
                            && (environment.leases().hasAnswered(member.process)
                                    || now - member.sinceNanos > leaseNanos);
            boolean hangs = member.hangDetector.isHung();
            if (member.failed
                    || (mayGo && environment.leases().wantsOut(member.process))
                    || (hangs && !environment.suspendsFailureDetection())
                    || (silent && !environment.suspendsFailureDetection())
                    || group.isGone(member.process)) {
                lost.add(member.process.node());
            }
        }
        return lost;
    }

    /**
     * Whether members that are shutting down can be removed. If too few would remain, they stay
     * members: after a full shutdown, all are needed for the restart.
     */
    private boolean canRemoveStoppingMembers() {
        int staying = 1 + backups.size(); // including this process
        for (BackupState member : backups.values()) {
            staying -= environment.leases().isLeaving(member.process) ? 1 : 0;
        }
        return staying >= group.inSyncMin();
    }
}
