package io.ashlar.replication.group.catchup;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.common.ChunkId;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.replica.ChangeCursor;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.wire.CatchUpMessage.ChangePage;
import io.ashlar.replication.wire.CatchUpProgress;
import java.util.List;
import java.util.Optional;

/**
 * Sends a learner the ranges of the change record that it has missed, since it may be the primary
 * when another replica returns. The pages keep pace with the copies, so that the same cursor serves
 * for both. Owned by the group's shard.
 */
final class RecordTransfer {
    private final GroupContext group;
    private final PrimaryTerm primary;
    private final Learner learner;
    private final CatchUpProgress progress;
    private final ChangeCursor cursor;
    private final Runnable onProgress;

    /** The learner has the ranges of the chunks before this one; empty if it has all. */
    private Optional<ChunkId> storedBefore;

    /** The same, once it has the page in flight. */
    private Optional<ChunkId> sentBefore = Optional.empty();

    private boolean isBusy;

    /**
     * @param from the first chunk of which the learner may lack ranges
     */
    RecordTransfer(
            Transfer.Context context,
            Learner learner,
            CatchUpProgress progress,
            ChunkId from,
            Runnable onProgress) {
        this.group = context.group();
        this.primary = context.primary();
        this.learner = learner;
        this.progress = progress;
        this.cursor = group.replica().changes().cursor(from);
        this.onProgress = onProgress;
        this.storedBefore = Optional.of(from);
    }

    Optional<ChunkId> storedBefore() {
        return storedBefore;
    }

    void proceed() {
        if (!isBusy
                && storedBefore.isPresent()
                && (learner.plan.isDone()
                        || storedBefore.get().compareTo(learner.plan.cursor()) <= 0)) {
            isBusy = true;
            cursor.next(this::onPage);
        }
    }

    private void onPage(List<ChangedRange> page) {
        sentBefore =
                cursor.isAtEnd() ? Optional.empty() : Optional.of(page.getLast().range().chunk());
        List<ChangedRange> missed = page.stream().filter(this::isMissed).toList();
        if (missed.isEmpty()) {
            onStored();
            onProgress.run();
        } else if (!learner.isEnded) {
            primary.send(
                    learner.process.node(),
                    new ChangePage(group.id(), primary.primaryEpoch(), learner.learnId, missed));
        }
    }

    private boolean isMissed(ChangedRange change) {
        ChunkId chunk = change.range().chunk();
        return change.sequence() > progress.sequenceOf(chunk) && group.isOwn(chunk.index());
    }

    void onStored() {
        isBusy = false;
        storedBefore = sentBefore;
    }
}
