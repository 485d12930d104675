package io.ashlar.replication.group.lead;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.state.Member;
import io.ashlar.metadata.state.PgConfig;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.follow.NearReads;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.GroupMessage.Borrow;
import io.ashlar.replication.wire.GroupMessage.Lend;
import io.ashlar.replication.wire.GroupMessage.Recall;
import io.ashlar.replication.wire.GroupMessage.Returned;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Who else may read a group's blocks, as its primary knows: members borrow that right for less than
 * a second at a time, and answer reads meanwhile without asking (see {@link NearReads}). What makes
 * such reads linearizable is one invariant: <em>whoever may read holds every write that was
 * acknowledged</em>. It rests on these rules.
 *
 * <ul>
 *   <li>A loan ends before the lease ends under which it was given. So while it lasts no other
 *       process can have taken the lead by waiting out a grace.
 *   <li>Nothing is committed while one may still read who is no member any more. A new lead knows
 *       of no loans, so it takes all members for borrowers until they promise; and whoever was a
 *       member before, until a loan of that time has ended.
 *   <li>An access epoch is confirmed when all loans are back, and from then on only who knows of it
 *       gets one: a deposed owner may ask for what has been overwritten in another layer.
 * </ul>
 *
 * <p>Owned by the group's shard, and lives as long as a lead.
 */
public final class ReadLeases {
    private final Primary primary;
    private final GroupContext group;
    private final GroupEnvironment environment;

    /** How long this process counts on a loan, for the case that its clock is the faster one. */
    private final long heldNanos;

    /** Members that may read, and until when. */
    private final Map<ProcessId, Long> ends = new LinkedHashMap<>();

    /** Whether some process that is no member may read, and until when. */
    private boolean isOutside;

    private long outsideEndNanos;

    /** What waits until nobody may read. */
    private List<Runnable> recalls = new ArrayList<>();

    private long recallId;

    ReadLeases(Primary primary, GroupContext group, GroupEnvironment environment) {
        this.primary = primary;
        this.group = group;
        this.environment = environment;
        long loanNanos = environment.settings().loanNanos();
        this.heldNanos = loanNanos + loanNanos / 10;
    }

    /**
     * A lead begins.
     *
     * @param formerSinceNanos since when this process knew the configuration before it
     */
    void begin(PgConfig config, long formerSinceNanos) {
        if (config.epoch() == 1 || !environment.rules().has(Rule.LOAN_INHERITED)) {
            return;
        }
        long now = environment.clock().nanos();
        for (Member member : config.members().values()) {
            if (!member.process().equals(environment.self())) {
                ends.put(member.process(), now + heldNanos);
            }
        }
        noteOutside(formerSinceNanos + heldNanos);
    }

    private void noteOutside(long endNanos) {
        if (!isOutside || endNanos - outsideEndNanos > 0) {
            outsideEndNanos = endNanos;
        }
        isOutside = true;
    }

    /** It has promised this lead, or said that it can hold no more: it reads no more. */
    void onEnd(ProcessId member) {
        ends.remove(member);
        settle();
    }

    /** Members have come or gone. */
    void onConfig(PgConfig config) {
        ends.entrySet()
                .removeIf(loan -> {
                    boolean isGone = !config.isMember(loan.getKey());
                    if (isGone && environment.rules().has(Rule.LOAN_OUTLIVED)) {
                        noteOutside(loan.getValue());
                    }
                    return isGone;
                });
    }

    /** Whether one of these members may read, so that writes would wait if it were taken out. */
    boolean areWith(Set<NodeId> members) {
        long now = environment.clock().nanos();
        return environment.rules().has(Rule.LOAN_OUTLIVED)
                && ends.entrySet().stream()
                        .anyMatch(loan ->
                                members.contains(loan.getKey().node())
                                        && now - loan.getValue() < 0);
    }

    /** Whether one may read who gets no new entries: nothing may be committed meanwhile. */
    boolean areOutside() {
        if (isOutside && environment.clock().nanos() - outsideEndNanos >= 0) {
            isOutside = false;
        }
        return isOutside;
    }

    public void onBorrow(ProcessId from, Borrow borrow) {
        boolean isSettled = recalls.isEmpty() && !group.isChanging() && primary.isServing();
        // Who is no target will be taken out soon.
        boolean stays =
                primary.config().targets().contains(from.node())
                        || !environment.rules().has(Rule.LOAN_OUTLIVED);
        boolean seesEnough =
                (borrow.viewIndex() >= group.viewIndex() && primary.requests().showsFences())
                        || !environment.rules().has(Rule.LOAN_VIEW);
        boolean lasts =
                environment.rules().has(Rule.LOAN_IN_LEASE)
                        ? primary.hasLease(heldNanos)
                        : !primary.isClosed();
        if (borrow.leadEpoch() == primary.leadEpoch()
                && primary.isSound(from)
                && isSettled
                && stays
                && seesEnough
                && lasts) {
            ends.put(from, environment.clock().nanos() + heldNanos);
            primary.send(
                    from.node(),
                    new Lend(
                            group.id(),
                            primary.leadEpoch(),
                            from.incarnation(),
                            borrow.sentNanos()));
        }
    }

    /** Has all loans given back; goes on when nobody but this process may read. */
    void recall(Runnable then) {
        if (!environment.rules().has(Rule.LOAN_RECALLED)) {
            then.run();
            return;
        }
        boolean isNew = recalls.isEmpty();
        recalls.add(then);
        if (isNew) {
            recallId++;
            for (ProcessId member : ends.keySet()) {
                primary.send(
                        member.node(),
                        new Recall(
                                group.id(), primary.leadEpoch(), member.incarnation(), recallId));
            }
        }
        settle();
    }

    public void onReturned(ProcessId from, Returned returned) {
        if (returned.leadEpoch() == primary.leadEpoch() && returned.recallId() == recallId) {
            onEnd(from);
        }
    }

    /** Whether nothing waits for the end of a loan. */
    boolean isAtRest() {
        return recalls.isEmpty() && !areOutside();
    }

    /** Goes on if no loan is left. */
    void settle() {
        if (recalls.isEmpty()) {
            return;
        }
        long now = environment.clock().nanos();
        ends.values().removeIf(end -> now - end >= 0);
        if (ends.isEmpty() && !areOutside()) {
            List<Runnable> ready = recalls;
            recalls = new ArrayList<>();
            ready.forEach(Runnable::run);
        }
    }
}
