package io.ashlar.replication.group.catchup;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.Join;
import io.ashlar.replication.wire.GroupMessage.LearnDone;
import io.ashlar.replication.wire.GroupMessage.LearnStart;
import java.util.List;
import java.util.Optional;

/** One catch-up of one learner, on the primary. Owned by the group's shard. */
abstract class Attempt {
    final PrimaryTerm primary;
    final GroupContext group;
    final GroupEnvironment environment;
    final Replica replica;
    final Learner learner;
    final Transfer transfer;

    private boolean isProceeding;
    private boolean mustRepeat;

    Attempt(Transfer.Context context, Learner learner) {
        this.primary = context.primary();
        this.group = context.group();
        this.environment = group.environment();
        this.replica = group.replica();
        this.learner = learner;
        this.transfer = new Transfer(context, learner, this::proceed);
    }

    /** Sends the message that starts it. */
    abstract void start(Join join);

    /** Does whatever can be done now, and returns whether all copies are acknowledged. */
    abstract boolean advance();

    /** The entries for {@link LearnDone}. */
    abstract List<LogEntry> finalEntries();

    /** The bytes that the learner is known to lack, apart from those of a full comparison. */
    abstract long missedBytesLeft();

    /** Why it cannot continue, if so. */
    Optional<String> problem() {
        return Optional.empty();
    }

    void onTick() {
        proceed();
    }

    /** Called once, if it ends without a promotion. */
    void onAborted() {}

    /** A call from one of its own callbacks is postponed, so that the stack stays flat. */
    final void proceed() {
        mustRepeat = true;
        if (isProceeding) {
            return;
        }
        isProceeding = true;
        while (mustRepeat && !learner.isEnded && !learner.doneSent && problem().isEmpty()) {
            mustRepeat = false;
            if (advance()) {
                learner.doneSent = true;
                send(
                        new LearnDone(
                                group.id(),
                                primary.config().epoch(),
                                primary.primaryEpoch(),
                                learner.learnId,
                                replica.committed(),
                                finalEntries()));
            }
        }
        isProceeding = false;
    }

    final LearnStart startMessage(Join join, long match, List<BlockRange> dirty) {
        return new LearnStart(
                group.id(),
                learner.device,
                primary.config().epoch(),
                primary.primaryEpoch(),
                learner.process.incarnation(),
                join.joinId(),
                learner.learnId,
                learner.method.isFull(),
                match,
                learner.firstSequence,
                dirty);
    }

    /** The ranges that a comparison would miss, because they are not on the local disk yet. */
    final List<BlockRange> notYetOnDisk() {
        return environment.rules().has(Rule.COPY_UNCOMMITTED)
                ? RangeUnion.of(primary.uncommittedRanges())
                : List.of();
    }

    final void send(GroupMessage message) {
        primary.send(learner.process.node(), message);
    }
}
