package io.ashlar.replication.group.primary;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.secondary.LocalReads;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.ReadLeaseGrant;
import io.ashlar.replication.wire.GroupMessage.ReadLeaseRequest;
import io.ashlar.replication.wire.GroupMessage.Recall;
import io.ashlar.replication.wire.GroupMessage.Returned;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A primary's record of the read leases that it has granted. A lease lasts less than a second,
 * during which a secondary serves reads without contacting the primary (see {@link LocalReads}).
 * One invariant makes these reads linearizable: <em>every lease holder has every acknowledged
 * write</em>. Three rules maintain it.
 *
 * <ul>
 *   <li>A read lease expires before the primary's own lease does, so no other process can have
 *       become primary by waiting out the grace period.
 *   <li>Nothing is committed while a former member may still hold a read lease. A new term has no
 *       record of earlier leases, so it assumes that each member holds one until it promises, and
 *       that former members hold one until any such lease must have expired.
 *   <li>An access epoch is confirmed only after all read leases have been returned, and new ones go
 *       only to secondaries whose view includes that epoch. Otherwise a deposed owner could read
 *       blocks that have since been overwritten in another layer.
 * </ul>
 *
 * <p>Lives for one term. Owned by the group's shard.
 */
public final class ReadLeases {
    private final Primary primary;
    private final GroupContext group;
    private final GroupEnvironment environment;

    /** The expiry time of each member's lease. */
    private final Map<ProcessId, Long> expiries = new LinkedHashMap<>();

    /** Whether a non-member may still hold a lease, and until when. */
    private boolean isHeldByNonMember;

    private long nonMemberExpiryNanos;

    /** Tasks waiting for all leases to end. */
    private List<Runnable> recalls = new ArrayList<>();

    private long recallId;

    /** Every lease was granted in a view with at least this index. */
    private long recalledIndex;

    ReadLeases(Primary primary, GroupContext group) {
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
    }

    /**
     * How long the primary treats a read lease as held, with a margin for clock rate differences.
     */
    private static long heldNanos(FailoverTimers timers) {
        return timers.readLeaseNanos() + timers.readLeaseNanos() / 10;
    }

    /**
     * Starts a term.
     *
     * @param formerSinceNanos when this process learned of the preceding configuration
     */
    void begin(PgConfig config, long formerSinceNanos) {
        if (config.epoch() == 1 || !environment.rules().has(Rule.LOAN_INHERITED)) {
            return;
        }
        long now = environment.clock().nanos();
        long heldNanos = heldNanos(FailoverTimers.STANDARD); // the longest that was granted
        for (Member member : config.members().values()) {
            if (!member.process().equals(environment.self())) {
                expiries.put(member.process(), now + heldNanos);
            }
        }
        recordNonMemberLease(formerSinceNanos + heldNanos);
    }

    private void recordNonMemberLease(long endNanos) {
        if (!isHeldByNonMember || endNanos - nonMemberExpiryNanos > 0) {
            nonMemberExpiryNanos = endNanos;
        }
        isHeldByNonMember = true;
    }

    /**
     * Records that a member has no lease: it promised this term, returned the lease, or reported a
     * failure.
     */
    void onEnd(ProcessId member) {
        expiries.remove(member);
        settle();
    }

    /** Handles a membership change. */
    void onConfig(PgConfig config) {
        expiries.entrySet()
                .removeIf(lease -> {
                    boolean isGone = !config.isMember(lease.getKey());
                    if (isGone && environment.rules().has(Rule.LOAN_OUTLIVED)) {
                        recordNonMemberLease(lease.getValue());
                    }
                    return isGone;
                });
    }

    /** Whether any of these members holds a lease, so that removing it would stall writes. */
    boolean areHeldBy(Set<NodeId> members) {
        long now = environment.clock().nanos();
        return environment.rules().has(Rule.LOAN_OUTLIVED)
                && expiries.entrySet().stream()
                        .anyMatch(lease ->
                                members.contains(lease.getKey().node())
                                        && now - lease.getValue() < 0);
    }

    /**
     * Whether a non-member may hold a lease. It receives no new entries, so nothing may be
     * committed meanwhile.
     */
    boolean areHeldByNonMembers() {
        if (isHeldByNonMember && environment.clock().nanos() - nonMemberExpiryNanos >= 0) {
            isHeldByNonMember = false;
        }
        return isHeldByNonMember;
    }

    public void onBorrow(ProcessId from, ReadLeaseRequest borrow) {
        boolean isSettled = recalls.isEmpty() && !group.isChanging() && primary.isServing();
        // A member that is not a target will soon be removed.
        boolean stays =
                primary.config().targets().contains(from.node())
                        || !environment.rules().has(Rule.LOAN_OUTLIVED);
        boolean seesEnough =
                (borrow.viewIndex() >= group.viewIndex() && primary.requests().viewIncludesFences())
                        || !environment.rules().has(Rule.LOAN_VIEW);
        FailoverTimers timers = environment.timers();
        long heldNanos = heldNanos(timers);
        boolean lasts =
                environment.rules().has(Rule.LOAN_IN_LEASE)
                        ? primary.hasLease(heldNanos)
                        : !primary.isClosed();
        if (borrow.primaryEpoch() == primary.primaryEpoch()
                && primary.isHealthy(from)
                && isSettled
                && stays
                && seesEnough
                && lasts) {
            // The member keeps a longer lease if this grant does not arrive.
            expiries.merge(
                    from,
                    environment.clock().nanos() + heldNanos,
                    (former, next) -> next - former > 0 ? next : former);
            var grant =
                    new ReadLeaseGrant(
                            group.id(),
                            primary.primaryEpoch(),
                            from.incarnation(),
                            borrow.sentNanos());
            primary.send(
                    from.node(),
                    timers == FailoverTimers.FAST
                            ? new GroupMessage.ShortReadLeaseGrant(grant)
                            : grant);
        }
    }

    /** Runs the task once every lease holder has this node's view, or a newer one. */
    void recallOlder(Runnable then) {
        long index = group.viewIndex();
        if (index == recalledIndex || !environment.rules().has(Rule.RECLAIM_AFTER_LEASES)) {
            then.run();
            return;
        }
        group.markActive();
        recall(() -> {
            recalledIndex = index;
            then.run();
        });
    }

    /** Recalls all leases, and runs the task once none is outstanding. */
    void recall(Runnable then) {
        if (!environment.rules().has(Rule.LOAN_RECALLED)) {
            then.run();
            return;
        }
        boolean isNew = recalls.isEmpty();
        recalls.add(then);
        if (isNew) {
            recallId++;
            for (ProcessId member : expiries.keySet()) {
                primary.send(
                        member.node(),
                        new Recall(
                                group.id(),
                                primary.primaryEpoch(),
                                member.incarnation(),
                                recallId));
            }
        }
        settle();
    }

    public void onReturned(ProcessId from, Returned returned) {
        if (returned.primaryEpoch() == primary.primaryEpoch() && returned.recallId() == recallId) {
            onEnd(from);
        }
    }

    /** Whether nothing is waiting for a lease to end. */
    boolean isIdle() {
        return recalls.isEmpty() && !areHeldByNonMembers();
    }

    /** Runs the waiting tasks if no lease is outstanding. */
    void settle() {
        if (recalls.isEmpty()) {
            return;
        }
        long now = environment.clock().nanos();
        expiries.values().removeIf(end -> now - end >= 0);
        if (expiries.isEmpty() && !areHeldByNonMembers()) {
            List<Runnable> ready = recalls;
            recalls = new ArrayList<>();
            ready.forEach(Runnable::run);
        }
    }
}
