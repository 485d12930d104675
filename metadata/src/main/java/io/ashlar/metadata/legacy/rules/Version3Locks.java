package io.ashlar.metadata.legacy.rules;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.rules.DelayedChanges;
import io.ashlar.metadata.locks.rules.LockConstraints;
import io.ashlar.metadata.locks.rules.LockRules;
import io.ashlar.metadata.locks.rules.LockedPools;
import io.ashlar.metadata.locks.rules.Weakening;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.List;

/** The rules of locks in format version 3. */
final class Version3Locks {
    private Version3Locks() {}

    /** A pool could not give up a lost site, and neither voters nor quotas were protected. */
    static void check(Command command, StateChange change) {
        ControlState before = change.before();
        if (LockConstraints.isExempt(before, command)) {
            return;
        }
        LockConstraints.checkData(command, change);
        for (int id : LockedPools.of(before)) {
            if (before.pools().get(id) instanceof Pool former
                    && change.after().pools().get(id) instanceof Pool pool
                    && pool.isWeakerThan(former)) {
                throw new Rejection(
                        Outcome.Reason.LOCKED, "pool " + pool.name() + " has locked snapshots");
            }
        }
        if (before.locks().settings().isClusterLocked()
                && Weakening.ofSettings(change).orElse(null) instanceof String weaker) {
            throw new Rejection(Outcome.Reason.DELAYED, weaker);
        }
    }

    /** A change replaced only one with the same description. */
    static Result delay(Step step, LockCommand.DelayChange command) {
        return DelayedChanges.queue(
                step, command, (other, description) -> other.description().equals(description));
    }

    /** No due change dropped another. */
    static Result advance(Step step, LockCommand.AdvanceLockClock command) {
        ControlState state = LockRules.advanced(step, command).state();
        LockBook book = state.locks();
        var due = book.pending().stream().filter(change -> book.hasPassed(change.due())).toList();
        for (LockBook.PendingChange change : due) {
            state =
                    DelayedChanges.undelayed(
                                    step.on(DelayedChanges.without(state, due::contains)),
                                    change.change())
                            .state();
        }
        return step.applied(state);
    }

    /** Each server had one vote, a witness had none, and a release ended all votes. */
    static Result vote(Step step, LockCommand.VoteRelease command) {
        ControlState state = step.state();
        List<NodeId> servers = state.servers().stream().map(NodeRecord::id).toList();
        if (!servers.contains(command.node())) {
            throw Rejection.invalid(
                    command.node() + " is no server of this cluster; run this on one");
        }
        LockBook book = state.locks();
        List<LockBook.ReleaseVote> votes = new ArrayList<>(book.votes());
        votes.removeIf(
                vote -> vote.node().equals(command.node()) || !servers.contains(vote.node()));
        votes.add(
                new LockBook.ReleaseVote(
                        command.node(),
                        command.volume(),
                        book.after(command.millis(), LockRules.VOTE_MILLIS)));
        long missing =
                servers.size() / 2
                        + 1
                        - votes.stream()
                                .filter(vote -> vote.volume().equals(command.volume()))
                                .count();
        return missing > 0
                ? step.applied(state.withLocks(book.withVotes(votes)), missing)
                : step.applied(
                        state.withLocks(LockRules.released(book.withVotes(List.of()), command)));
    }
}
