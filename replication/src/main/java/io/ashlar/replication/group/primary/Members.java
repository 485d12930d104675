package io.ashlar.replication.group.primary;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.faults.FaultDetectors;
import io.ashlar.replication.faults.Observation;
import io.ashlar.replication.faults.Symptom;
import io.ashlar.replication.faults.Verdict;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.GroupMessage.ReconcileReply;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A primary's state for the other members of its group: their progress and liveness. Lives for one
 * term. Owned by the group's shard.
 */
final class Members {
    /** The last reported state of one secondary. */
    static final class SecondaryState {
        final ProcessId process;
        @Nullable ReconcileReply promise;

        /** The secondary has all entries up to this sequence number. */
        long durable;

        /** Whether its store has failed or it has stopped following. */
        boolean failed;

        long sentNanos;

        /** Since when its lease has been continuously valid. */
        long freshNanos;

        final Verdict stall = new Verdict(Symptom.STALLED_REPLICA);

        /** The nodes of the other secondaries. */
        List<NodeId> otherNodes = List.of();

        /**
         * When it became a member. It is not declared unresponsive before it has had time to reply.
         */
        final long sinceNanos;

        SecondaryState(ProcessId process, long sinceNanos) {
            this.process = process;
            this.sinceNanos = sinceNanos;
            this.freshNanos = sinceNanos;
        }
    }

    private final GroupContext group;
    private final GroupEnvironment environment;

    /** In the order of their nodes. There are few, so a search is faster than a map. */
    private List<SecondaryState> secondaries = List.of();

    private List<NodeId> nodes = List.of();

    Members(GroupContext group) {
        this.group = group;
        this.environment = group.environment();
    }

    /**
     * Updates the members from a new configuration.
     *
     * @param learnerDurable the sequence number up to which a promoted learner has all entries
     */
    void update(PgConfig config, ToLongFunction<ProcessId> learnerDurable) {
        List<SecondaryState> updated = new ArrayList<>();
        for (Member member : config.members().values()) {
            if (member.node().equals(environment.self().node())) {
                continue;
            }
            SecondaryState known = on(member.node());
            if (known == null || !known.process.equals(member.process())) {
                known = new SecondaryState(member.process(), environment.clock().nanos());
                known.durable = learnerDurable.applyAsLong(member.process());
            }
            updated.add(known);
        }
        secondaries = updated;
        nodes = updated.stream().map(member -> member.process.node()).toList();
        for (SecondaryState member : updated) {
            member.otherNodes =
                    nodes.stream().filter(node -> !node.equals(member.process.node())).toList();
        }
    }

    List<NodeId> nodes() {
        return nodes;
    }

    List<SecondaryState> all() {
        return secondaries;
    }

    /**
     * Returns the configured secondary on a node, or null. The node may now run a different
     * process.
     */
    @Nullable SecondaryState on(NodeId node) {
        for (SecondaryState member : secondaries) {
            if (member.process.node().equals(node)) {
                return member;
            }
        }
        return null;
    }

    /** Returns the process if it is a secondary and has reported no failure, else null. */
    @Nullable SecondaryState healthy(ProcessId process) {
        SecondaryState member = on(process.node());
        return member != null && member.process.equals(process) && !member.failed ? member : null;
    }

    /** Counts the secondaries that lack an entry. */
    int lacking(long sequence) {
        int lacking = 0;
        for (SecondaryState member : secondaries) {
            if (member.durable < sequence) {
                lacking++;
            }
        }
        return lacking;
    }

    /** Observes which responsive secondaries lack an entry that this process has stored. */
    void observeStalls(long sequence, long nowNanos) {
        for (SecondaryState member : secondaries) {
            boolean lacks = member.durable < sequence;
            member.stall.observe(
                    lacks && !environment.faults().isResponsive(member.process)
                            ? Observation.UNKNOWN
                            : Observation.faultyIf(lacks),
                    nowNanos);
        }
    }

    /** Whether every secondary's lease is valid for at least this long. */
    boolean haveValidLeases(long forNanos) {
        long viewIndex = group.viewIndex();
        for (SecondaryState member : secondaries) {
            if (!environment.leases().holds(member.process, viewIndex, forNanos)) {
                return false;
            }
        }
        return true;
    }

    /** A full device stops only the replicas on devices of its class. */
    private boolean isWritable(SecondaryState member) {
        return environment
                .leases()
                .isWritable(member.process, full -> isOfSameClass(member.process.node(), full));
    }

    private boolean isOfSameClass(NodeId id, DeviceId other) {
        NodeRecord node = group.view().nodes().get(id);
        PgConfig config = group.view().placementGroups().get(group.id());
        Member member = config == null ? null : config.members().get(id);
        return node == null
                || member == null
                || node.classOf(other).isEmpty()
                || node.classOf(other).equals(node.classOf(member.device()));
    }

    /** Whether all secondaries' devices have their headroom. */
    boolean haveHeadroom() {
        PgConfig config = group.view().placementGroups().get(group.id());
        return config != null
                && config.members().values().stream()
                        .filter(member -> nodes.contains(member.node()))
                        .allMatch(member ->
                                environment
                                        .leases()
                                        .hasHeadroom(member.process(), member.device()));
    }

    /** Whether all secondaries' devices are writable, as last reported. */
    boolean areWritable() {
        for (SecondaryState member : secondaries) {
            if (!isWritable(member)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether a secondary is eligible to become primary: it has all committed entries, its devices
     * are writable, and its lease has been valid for some time, which prevents flapping.
     */
    boolean canBePrimary(NodeId node, long committed, long nowNanos) {
        SecondaryState member = on(node);
        return member != null
                && !member.failed
                && member.durable >= committed
                && group.isRegistered(member.process)
                && !environment.leases().isIsolated(member.process)
                && !environment.leases().hasReleased(member.process)
                && !environment.leases().isLeaving(member.process)
                && isWritable(member)
                && nowNanos - member.freshNanos >= environment.settings().stableNanos();
    }

    /**
     * Returns the members to remove: failed, or replaced by another process; and unresponsive or
     * isolated ones as far as the {@link ReactionRule} allows. An isolated node judges no member.
     *
     * @param awaitsPromises whether the term still lacks promises
     */
    Set<NodeId> lost(boolean awaitsPromises) {
        FaultDetectors faults = environment.faults();
        Set<NodeId> lost = new LinkedHashSet<>();
        boolean mayGo = canRemoveStoppingMembers();
        for (SecondaryState member : secondaries) {
            if (member.failed
                    || (mayGo && environment.leases().wantsOut(member.process))
                    || (member.stall.isFaulty() && !faults.suspendsFailureDetection())
                    || group.isGone(member.process)) {
                lost.add(member.process.node());
            }
        }
        for (SecondaryState member : secondaries) {
            if (isRemovable(member, lost, awaitsPromises && member.promise == null)
                    && !faults.suspendsFailureDetection()) {
                lost.add(member.process.node());
            }
        }
        return lost;
    }

    /**
     * An isolated member that still answers stores entries like any other. But it may be unable to
     * promise a term that its view lacks.
     */
    private boolean isRemovable(SecondaryState member, Set<NodeId> lost, boolean owesPromise) {
        FaultDetectors faults = environment.faults();
        long memberNanos = environment.clock().nanos() - member.sinceNanos;
        boolean hasReleased = environment.leases().hasReleased(member.process);
        if (isSilent(member, memberNanos)
                || (hasReleased && !faults.isResponsive(member.process))) {
            return faults.rule()
                    .mayRemove(
                            member.process,
                            countResponsiveBesides(member, lost),
                            group.inSyncMin());
        }
        if (!hasReleased) {
            return false;
        }
        return faults.rule().isSpare(countResponsiveBesides(member, lost), group.inSyncMin())
                ? faults.isLongIsolated(member.process.node())
                        || (owesPromise && memberNanos > environment.settings().resendNanos())
                : owesPromise && memberNanos > Symptom.STALLED_REPLICA.limitNanos();
    }

    /** A member that has never replied gets one lease period from the start of the term. */
    private boolean isSilent(SecondaryState member, long memberNanos) {
        long leaseNanos = environment.timers().leaseNanos();
        return environment.faults().dataLinks().isLost(member.process.node())
                || (environment.leases().isUnresponsive(member.process, leaseNanos)
                        && (environment.leases().hasAnswered(member.process)
                                || memberNanos > leaseNanos));
    }

    /** Counts this process too. */
    private long countResponsiveBesides(SecondaryState member, Set<NodeId> lost) {
        return 1
                + secondaries.stream()
                        .map(other -> other.process)
                        .filter(other ->
                                !other.equals(member.process) && !lost.contains(other.node()))
                        .filter(environment.faults()::isResponsive)
                        .count();
    }

    /**
     * Whether members that are shutting down can be removed. If too few would remain, they stay
     * members: after a full shutdown, all are needed for the restart.
     */
    private boolean canRemoveStoppingMembers() {
        int staying = 1 + secondaries.size(); // including this process
        for (SecondaryState member : secondaries) {
            staying -= environment.leases().isLeaving(member.process) ? 1 : 0;
        }
        return staying >= group.inSyncMin();
    }
}
