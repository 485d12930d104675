package io.ashlar.replication.group.lead;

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
 * What a primary knows of the other members of its group: what they have told, and whether they are
 * heard. Owned by the group's shard, and lives as long as a lead.
 */
final class Members {
    /** What a member has told. */
    static final class Fellow {
        final ProcessId process;
        @Nullable ReconcileReply promise;

        /** Up to here it has all entries. */
        long durable;

        /** It can store no more, or follows no more. */
        boolean failed;

        long sentNanos;

        /** Since when its lease was never found to be stale. */
        long freshNanos;

        final HungDeviceDetector standstill = new HungDeviceDetector();

        /** Since when it is a member; it is not called silent before it had the time to answer. */
        final long sinceNanos;

        Fellow(ProcessId process, long sinceNanos) {
            this.process = process;
            this.sinceNanos = sinceNanos;
            this.freshNanos = sinceNanos;
        }
    }

    private final GroupContext group;
    private final GroupEnvironment environment;
    private final NavigableMap<NodeId, Fellow> fellows = new TreeMap<>();

    Members(GroupContext group, GroupEnvironment environment) {
        this.group = group;
        this.environment = environment;
    }

    /**
     * Takes over who is a member now.
     *
     * @param taught up to where a process that was a learner has all entries
     */
    void take(PgConfig config, ToLongFunction<ProcessId> taught) {
        SortedMap<NodeId, Fellow> former = new TreeMap<>(fellows);
        fellows.clear();
        for (Member member : config.members().values()) {
            if (member.node().equals(environment.self().node())) {
                continue;
            }
            Fellow known = former.get(member.node());
            if (known == null || !known.process.equals(member.process())) {
                known = new Fellow(member.process(), environment.clock().nanos());
                known.durable = taught.applyAsLong(member.process());
            }
            fellows.put(member.node(), known);
        }
    }

    NavigableSet<NodeId> nodes() {
        return fellows.navigableKeySet();
    }

    Collection<Fellow> all() {
        return fellows.values();
    }

    /**
     * The one on a node, perhaps another process than what is configured; null if there is none.
     */
    @Nullable Fellow on(NodeId node) {
        return fellows.get(node);
    }

    /** Whether the process is a member that follows, as far as it has told. */
    boolean isSound(ProcessId process) {
        Fellow member = fellows.get(process.node());
        return member != null && member.process.equals(process) && !member.failed;
    }

    /** How many lack an entry. */
    int lacking(long sequence) {
        int lacking = 0;
        for (Fellow member : fellows.values()) {
            if (member.durable < sequence) {
                lacking++;
            }
        }
        return lacking;
    }

    /** Whether each gives the primary its lease, for so long at least. */
    boolean giveLease(long forNanos) {
        long viewIndex = group.viewIndex();
        for (Fellow member : fellows.values()) {
            if (!environment.leases().holds(member.process, viewIndex, forNanos)) {
                return false;
            }
        }
        return true;
    }

    /** Whether their devices take writes, as far as they told. */
    boolean areWritable() {
        for (Fellow member : fellows.values()) {
            if (!environment.leases().isWritable(member.process)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether a backup could lead as well as this process does: it holds all that is committed, its
     * devices take writes, and its lease was fresh for some time, so that leads do not go to and
     * fro.
     */
    boolean canLead(NodeId node, long committed, long nowNanos) {
        Fellow member = fellows.get(node);
        return member != null
                && !member.failed
                && member.durable >= committed
                && group.isRegistered(member.process)
                && !environment.leases().isLeaving(member.process)
                && environment.leases().isWritable(member.process)
                && nowNanos - member.freshNanos >= environment.settings().calmNanos();
    }

    /**
     * Members that must be taken out: silent, failed, or no longer the process that was configured.
     * Who hears too few calls nobody silent.
     */
    Set<NodeId> lost() {
        Set<NodeId> lost = new LinkedHashSet<>();
        long leaseNanos = environment.settings().leaseNanos();
        long now = environment.clock().nanos();
        boolean mayGo = isEnoughWithoutThoseWhoStop();
        for (Fellow member : fellows.values()) {
            // one that was never heard has the time of a lease from the begin of this lead on
            boolean silent =
                    environment.leases().isSilent(member.process, leaseNanos)
                            && (environment.leases().hasAnswered(member.process)
                                    || now - member.sinceNanos > leaseNanos);
            boolean hangs = member.standstill.isTooLong();
            if (member.failed
                    || (mayGo && environment.leases().wantsOut(member.process))
                    || (hangs && !environment.judgesNobody())
                    || (silent && !environment.judgesNobody())
                    || group.isGone(member.process)) {
                lost.add(member.process.node());
            }
        }
        return lost;
    }

    /** Else they stay members: where all stop, all are needed for the next start. */
    private boolean isEnoughWithoutThoseWhoStop() {
        int staying = 1 + fellows.size(); // this process is one, too
        for (Fellow member : fellows.values()) {
            staying -= environment.leases().isLeaving(member.process) ? 1 : 0;
        }
        return staying >= group.inSyncMin();
    }
}
