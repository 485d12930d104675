package io.ashlar.replication.group.catchup;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.CatchUpMessage;
import io.ashlar.replication.wire.CatchUpMessage.Aborted;
import io.ashlar.replication.wire.CatchUpMessage.ChangePageAck;
import io.ashlar.replication.wire.CatchUpMessage.CursorNote;
import io.ashlar.replication.wire.CatchUpMessage.HashReply;
import io.ashlar.replication.wire.CatchUpMessage.Join;
import io.ashlar.replication.wire.CatchUpMessage.LearnStart;
import io.ashlar.replication.wire.CatchUpMessage.ListStored;
import io.ashlar.replication.wire.CatchUpMessage.ResumableStart;
import io.ashlar.replication.wire.CatchUpMessage.Started;
import io.ashlar.replication.wire.CatchUpMessage.StoredPage;
import io.ashlar.replication.wire.CatchUpMessage.YieldRequest;
import io.ashlar.replication.wire.CatchUpProgress;
import io.ashlar.replication.wire.ChangeHistory;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.LearnDone;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One catch-up of one learner, on the primary. The learner adopts the primary's log, gets the
 * {@link MissedBlocks} and then, where those are unknown, the {@link StoredBlocks}. It stores its
 * progress meanwhile. Owned by the group's shard.
 */
final class Attempt {
    /** The learner stores its progress after this much work, and otherwise at each tick. */
    private static final int NOTE_BYTES = 1 << 20;

    final Learner learner;
    final Transfer transfer;
    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final HistoryMatch match;
    private final List<LogEntry> log;
    private final long recordGeneration;
    private final @Nullable StoredBlocks stored;

    private final ChangeHistory history;
    private final @Nullable RecordTransfer record;

    private boolean isStarted;
    private long missedBytes;
    private ChunkId notedCursor = CatchUpProgress.FIRST_CHUNK;
    private long notedBytes;
    private boolean isProceeding;
    private boolean mustRepeat;

    /**
     * @param log the primary's, from which the match was computed
     */
    Attempt(Transfer.Context context, Learner learner, HistoryMatch match, List<LogEntry> log) {
        this.primary = context.primary();
        this.group = context.group();
        this.environment = group.environment();
        this.replica = group.replica();
        this.learner = learner;
        this.transfer = new Transfer(context, learner, this::proceed);
        this.match = match;
        this.log = log;
        this.recordGeneration = replica.changes().generation();
        this.stored =
                match.progress()
                        .unknownFrom()
                        .map(from ->
                                new StoredBlocks(group, from, notYetOnDisk(), this::requestStored))
                        .orElse(null);
        this.history = isAnotherMissing() ? replica.changes().history() : ChangeHistory.NONE;
        this.record =
                match.progress()
                        .olderThan(log)
                        .filter(_ -> !history.runs().isEmpty())
                        .map(from ->
                                new RecordTransfer(
                                        context, learner, match.progress(), from, this::proceed))
                        .orElse(null);
        learner.plan.add(missedBlocks());
        if (stored != null) {
            learner.plan.add(stored);
        }
    }

    private MissedBlocks missedBlocks() {
        return new MissedBlocks(group, match, log, learner.firstSequence);
    }

    void start(Join join) {
        var start =
                new LearnStart(
                        group.id(),
                        learner.device,
                        primary.config().epoch(),
                        primary.primaryEpoch(),
                        learner.process.incarnation(),
                        join.joinId(),
                        learner.learnId,
                        learner.method.isFull(),
                        match.position(),
                        learner.firstSequence,
                        match.dirty());
        send(new ResumableStart(start, log, replica.committed(), match.progress(), history));
        count(missedBlocks());
    }

    /** The ranges that a comparison would miss, because they are not on the local disk yet. */
    private List<BlockRange> notYetOnDisk() {
        return environment.rules().has(Rule.COPY_UNCOMMITTED)
                ? RangeUnion.of(primary.uncommittedRanges())
                : List.of();
    }

    /** The learner may be that replica's primary when it returns. */
    private boolean isAnotherMissing() {
        PgConfig config = primary.config();
        return environment.rules().has(Rule.RECORD_TO_LEARNERS)
                && config.targets().stream()
                        .anyMatch(target ->
                                !target.equals(learner.process.node())
                                        && !config.members().containsKey(target));
    }

    /** Sums up the missed blocks, ahead of the copies. */
    private void count(MissedBlocks source) {
        source.next(page -> {
            missedBytes += page.pieces().stream().mapToLong(Piece::bytes).sum();
            if (page.next().isPresent() && !learner.isEnded) {
                count(source);
            }
        });
    }

    /** Whether the learner has confirmed the start. */
    boolean isStarted() {
        return isStarted;
    }

    void onMessage(CatchUpMessage.OfAttempt message) {
        long now = environment.clock().nanos();
        learner.progressNanos = now;
        learner.copiedNanos = now;
        switch (message) {
            case Started _ -> isStarted = true;
            case ChangePageAck _ when record != null -> record.onStored();
            case StoredPage page when stored != null -> stored.onTheirs(page);
            case HashReply reply -> transfer.onHashes(reply);
            case YieldRequest _ -> learner.onYieldRequest(now);
            default -> {
                // not meant for a primary
            }
        }
        proceed();
    }

    private void requestStored(Optional<ChunkId> after) {
        send(
                new ListStored(
                        group.id(),
                        primary.primaryEpoch(),
                        learner.learnId,
                        after,
                        environment.settings().chunksPerPage()));
    }

    /** Why it cannot continue, if so. */
    Optional<String> problem() {
        boolean needsRecord = record != null || !match.progress().isCoveredBy(log);
        return needsRecord
                        && !learner.doneSent
                        && replica.changes().generation() != recordGeneration
                ? Optional.of("the change record was deleted")
                : Optional.empty();
    }

    /** A call from one of its own callbacks is postponed, so that the stack stays flat. */
    void proceed() {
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
                                Stream.ofNullable(replica.newest()).toList()));
            }
        }
        isProceeding = false;
    }

    /** Does whatever can be done now, and returns whether all copies are acknowledged. */
    private boolean advance() {
        if (!isStarted) {
            return false;
        }
        transfer.proceed();
        if (record != null) {
            record.proceed();
        }
        if (learner.plan.isDone() && recordedBefore().isEmpty()) {
            return true;
        }
        if (learner.completedBytes() - notedBytes >= NOTE_BYTES) {
            noteProgress();
        }
        return false;
    }

    void onTick() {
        proceed();
        if (isStarted && !learner.doneSent && problem().isEmpty()) {
            noteProgress();
        }
    }

    /** The first chunk of which the learner's change record may lack ranges, if there is one. */
    private Optional<ChunkId> recordedBefore() {
        return record == null ? Optional.empty() : record.storedBefore();
    }

    private void noteProgress() {
        ChunkId copied =
                environment.rules().has(Rule.PROGRESS_ACKNOWLEDGED)
                        ? learner.plan.cursor()
                        : learner.plan.listedBefore();
        ChunkId cursor =
                recordedBefore()
                        .filter(chunk -> learner.plan.isDone() || chunk.compareTo(copied) < 0)
                        .orElse(copied);
        if (cursor.compareTo(notedCursor) > 0) {
            notedCursor = cursor;
            notedBytes = learner.completedBytes();
            send(
                    new CursorNote(
                            group.id(),
                            primary.primaryEpoch(),
                            learner.learnId,
                            primary.nextSequence(),
                            cursor,
                            learner.comparedBytes));
        }
    }

    /** The bytes that the learner is known to lack, apart from those of a full comparison. */
    long missedBytesLeft() {
        return Math.max(0, missedBytes - learner.missedBytesDone);
    }

    /** Called once, if it ends without a promotion. */
    void onAborted() {
        send(new Aborted(group.id(), primary.primaryEpoch(), learner.learnId));
    }

    private void send(GroupMessage message) {
        primary.send(learner.process.node(), message);
    }
}
