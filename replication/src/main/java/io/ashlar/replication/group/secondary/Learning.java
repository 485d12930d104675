package io.ashlar.replication.group.secondary;

import io.ashlar.chunkstore.BlockHashes;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.secondary.Follower.FollowedTerm;
import io.ashlar.replication.group.shared.CopyPriority;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.CatchUpMessage;
import io.ashlar.replication.wire.CatchUpMessage.Aborted;
import io.ashlar.replication.wire.CatchUpMessage.ChangePage;
import io.ashlar.replication.wire.CatchUpMessage.ChangePageAck;
import io.ashlar.replication.wire.CatchUpMessage.CursorNote;
import io.ashlar.replication.wire.CatchUpMessage.EraseChunk;
import io.ashlar.replication.wire.CatchUpMessage.HashReply;
import io.ashlar.replication.wire.CatchUpMessage.HashRequest;
import io.ashlar.replication.wire.CatchUpMessage.LearnStart;
import io.ashlar.replication.wire.CatchUpMessage.ListStored;
import io.ashlar.replication.wire.CatchUpMessage.ResumableStart;
import io.ashlar.replication.wire.CatchUpMessage.Started;
import io.ashlar.replication.wire.CatchUpMessage.StoredPage;
import io.ashlar.replication.wire.CatchUpMessage.YieldRequest;
import io.ashlar.replication.wire.CatchUpProgress;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.Copy;
import io.ashlar.replication.wire.GroupMessage.CopyAck;
import io.ashlar.replication.wire.GroupMessage.LearnDone;
import io.ashlar.replication.wire.GroupMessage.LearnDoneAck;
import io.ashlar.replication.wire.GroupMessage.LearnWait;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A learner's side of a catch-up: it stores copies and its progress, and answers comparisons
 * (docs/dev/protocol.md, "Learners"). Its {@link Follower} appends the entries. Owned by the
 * group's shard.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The replica is marked as a learner, durably, before any copy or entry is stored.
 *   <li>The progress and the end are stored only if every copy and entry before them was accepted.
 * </ul>
 */
public final class Learning {
    private static final int LISTED_CHUNKS_MAX = 4_096;

    private final PgId pg;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final Follower follower;
    private final CatchUpSpace space;

    /** The newest catch-up, which is over unless the follower follows it. */
    private @Nullable FollowedTerm newest;

    private long heardNanos;
    private long joinIds;

    /** Join requests up to this id described the replica as it no longer is. */
    private long joinsForgotten;

    Learning(GroupContext group, Follower follower) {
        this.pg = group.id();
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.follower = follower;
        this.space = new CatchUpSpace(group);
    }

    /**
     * Whether this process is catching up or awaiting promotion, and has recently received a
     * message from the primary.
     */
    public boolean isActive(long nowNanos) {
        return follower.isLearner()
                && nowNanos - heardNanos < 10 * environment.settings().resendNanos();
    }

    void onHeard() {
        heardNanos = environment.clock().nanos();
    }

    /** Whether the last catch-up ended for lack of space, and would do so again. */
    public boolean lacksSpace() {
        return space.isLacking();
    }

    /** Whether a catch-up that lacked space should wait. */
    public boolean waitsForSpace(long nowNanos) {
        return space.delaysRetry(nowNanos - heardNanos);
    }

    /** Whether the next catch-up continues one that was interrupted. */
    public boolean resumes() {
        LearnState state = replica.learnState();
        return state != null && state.progress() != null;
    }

    /** Returns the next request to become a learner. */
    public GroupMessage joinRequest(PgConfig config) {
        return JoinRequests.of(group, ++joinIds, config.targetsIndex());
    }

    /** Invalidates earlier join requests, whose description of the replica is out of date. */
    public void forgetJoins() {
        joinsForgotten = joinIds;
    }

    // ---- start

    /**
     * The primary has replaced the present catch-up, also if this node refuses the new one. Its
     * acknowledgements would count as the new one's progress, and neither side would time out.
     */
    public void endSuperseded(ProcessId from, LearnStart start) {
        FollowedTerm term = current(from);
        if (term != null
                && term.primaryEpoch == start.primaryEpoch()
                && term.learnId < start.learnId()) {
            follower.stop();
        }
    }

    /** Whether the catch-up was planned for the replica as it is. */
    public boolean accepts(LearnStart start) {
        return (start.incarnation() == environment.self().incarnation()
                        || !environment.rules().has(Rule.INCARNATION))
                && (start.joinId() > joinsForgotten || !environment.rules().has(Rule.LEARN_TARGETS))
                && start.device().equals(replica.device().id());
    }

    /** The primary waits for the confirmation, since queued writes are in no list of chunks. */
    public void onStart(ProcessId from, ResumableStart start) {
        forgetJoins();
        onHeard();
        FollowedTerm term = follower.followAsLearner(from, start.start());
        newest = term;
        CatchUpProgress progress = start.progress();
        space.onStart(progress.unknownFrom().isPresent() || !progress.isCoveredBy(start.log()));
        var state =
                environment.rules().has(Rule.KEEP_DIRTY)
                        ? new LearnState(start.start().dirty(), progress)
                        : null;
        replica.adoptLog(start, state, ifStored(term, () -> confirmStart(term, Optional.empty())));
    }

    /** A device without headroom first lists the chunks that may be copied nevertheless. */
    private void confirmStart(FollowedTerm term, Optional<ChunkId> after) {
        if (!space.isShort()) {
            send(term, new Started(pg, term.primaryEpoch, term.learnId));
            return;
        }
        replica.chunks(
                after,
                LISTED_CHUNKS_MAX,
                chunks -> {
                    if (!follower.follows(term)) {
                        return;
                    }
                    space.onListed(chunks);
                    if (chunks.size() < LISTED_CHUNKS_MAX) {
                        send(term, new Started(pg, term.primaryEpoch, term.learnId));
                    } else {
                        confirmStart(term, Optional.of(chunks.getLast()));
                    }
                });
    }

    // ---- comparisons

    private void sendStored(FollowedTerm term, ListStored request) {
        replica.listStored(
                request.after(),
                Math.clamp(request.max(), 1, CatchUpMessage.CHUNKS_MAX),
                (page, isLast) ->
                        send(
                                term,
                                new StoredPage(pg, term.primaryEpoch, term.learnId, isLast, page)));
    }

    /** A range with a corrupt block gets no hashes, and so is copied. */
    private void sendHashes(FollowedTerm term, BlockRange range) {
        yieldIfOutranked(term);
        replica.read(
                range,
                result -> {
                    long[] hashes =
                            result instanceof ReadResult.Ok(Blocks blocks)
                                    ? BlockHashes.of(blocks)
                                    : new long[0];
                    send(term, new HashReply(pg, term.primaryEpoch, term.learnId, range, hashes));
                });
    }

    // ---- copies

    public void onMessage(ProcessId from, CatchUpMessage.OfAttempt message) {
        FollowedTerm term = current(from, message.primaryEpoch(), message.learnId());
        if (term == null) {
            return;
        }
        onHeard();
        switch (message) {
            case ListStored request -> sendStored(term, request);
            case HashRequest request -> sendHashes(term, request.range());
            case EraseChunk erase -> replica.erase(erase.chunk(), acknowledging(term, 1));
            case CursorNote note -> storeProgress(term, note);
            case ChangePage page ->
                    replica.changes()
                            .receive(
                                    page.ranges(),
                                    ifStored(
                                            term,
                                            () ->
                                                    send(
                                                            term,
                                                            new ChangePageAck(
                                                                    pg,
                                                                    term.primaryEpoch,
                                                                    term.learnId))));
            case Aborted _ -> follower.stop();
            default -> {
                // not meant for a learner
            }
        }
    }

    public void onCopy(ProcessId from, Copy copy) {
        FollowedTerm term = current(from, copy.primaryEpoch(), copy.learnId());
        if (term == null) {
            return;
        }
        onHeard();
        yieldIfOutranked(term);
        BlockRange range = copy.range();
        if (copy.blocks().firstMismatch() >= 0) {
            abort(term);
        } else if (space.skips(copy)) {
            if (space.mayShrinkAfter(range.chunk())) {
                send(term, new CopyAck(pg, term.learnId, range.count() * Sizes.BLOCK_BYTES));
            } else {
                space.onFailed();
                abort(term);
            }
        } else if (copy.isLost()) {
            replica.lose(range, acknowledging(term, range.count()));
        } else {
            replica.copy(range, copy.blocks().verified(), acknowledging(term, range.count()));
        }
    }

    private void yieldIfOutranked(FollowedTerm term) {
        int rank = CopyPriority.rankOf(group.view(), pg);
        CopyPriority priority = environment.copies().priority();
        if (!priority.isOutranked(rank, heardNanos)) {
            priority.onCopy(rank, heardNanos);
        } else {
            send(term, new YieldRequest(pg, term.primaryEpoch, term.learnId));
        }
    }

    private Consumer<Boolean> acknowledging(FollowedTerm term, int blocks) {
        return whenStable(
                term, () -> send(term, new CopyAck(pg, term.learnId, blocks * Sizes.BLOCK_BYTES)));
    }

    /** The copies may contain any earlier entry's data, so the log must have all of those. */
    private void storeProgress(FollowedTerm term, CursorNote note) {
        LearnState state = replica.learnState();
        CatchUpProgress progress = state == null ? null : state.progress();
        if (state == null
                || progress == null
                || space.hasSkipped()
                || replica.failure() != null
                || term.next != note.nextSequence()) {
            return;
        }
        List<BlockRange> dirty =
                state.dirty().stream()
                        .filter(range -> range.chunk().compareTo(note.cursor()) >= 0)
                        .toList();
        replica.storeLearnState(
                new LearnState(dirty, progress.advancedTo(note.cursor(), note.comparedBytes())),
                ifStored(term, () -> {}));
    }

    /**
     * Handles the primary's keepalive for a queued catch-up: postpones rejoining, and confirms that
     * the learner is still waiting.
     */
    public void onWait(ProcessId from, LearnWait wait) {
        FollowedTerm term = current(from);
        if (term != null && term.learnId == wait.learnId()) {
            onHeard();
            send(term, new CopyAck(pg, term.learnId, 0));
        }
    }

    // ---- end

    public void onDone(ProcessId from, LearnDone done) {
        FollowedTerm term = current(from, done.primaryEpoch(), done.learnId());
        if (term == null) {
            return;
        }
        if (space.hasSkipped()) {
            space.onFailed();
            abort(term);
            return;
        }
        if (replica.failure() != null) {
            abort(term); // it stays marked as a learner, and so may leave a full device
            return;
        }
        space.onCopied();
        long last = done.entries().isEmpty() ? 0 : done.entries().getLast().sequence();
        if (last != replica.lastSequence()) {
            abort(term);
            return;
        }
        onHeard();
        Consumer<Boolean> confirm =
                whenStable(
                        term,
                        () -> {
                            term.isCaughtUp = true;
                            send(term, new LearnDoneAck(pg, term.learnId));
                        });
        replica.commitTo(done.committed());
        replica.storeLearnState(
                null, stored -> confirm.accept(stored && replica.failure() == null));
    }

    /** Like {@link #ifStored}; see {@link Rule#PROMOTE_STABLE}. */
    private Consumer<Boolean> whenStable(FollowedTerm term, Runnable then) {
        if (environment.rules().has(Rule.PROMOTE_STABLE)) {
            return ifStored(term, then);
        }
        then.run();
        return ifStored(term, () -> {});
    }

    /** Returns a write's callback, which ends the catch-up unless the write has succeeded. */
    private Consumer<Boolean> ifStored(FollowedTerm term, Runnable then) {
        return stored -> {
            if (!stored) {
                abort(term);
            } else if (follower.follows(term)) {
                then.run();
            }
        };
    }

    /** The learner joins again once its device is writable. */
    private void abort(FollowedTerm term) {
        if (follower.follows(term)) {
            send(term, new Aborted(pg, term.primaryEpoch, term.learnId));
            follower.stop();
        }
    }

    private @Nullable FollowedTerm current(ProcessId from) {
        FollowedTerm term = newest;
        return term != null && follower.follows(term) && term.primary.equals(from) ? term : null;
    }

    private @Nullable FollowedTerm current(ProcessId from, long primaryEpoch, long learnId) {
        FollowedTerm term = current(from);
        return term != null && term.primaryEpoch == primaryEpoch && term.learnId == learnId
                ? term
                : null;
    }

    private void send(FollowedTerm term, GroupMessage message) {
        if (follower.follows(term)) {
            environment.transport().send(Lane.DATA, term.primary.node(), message);
        }
    }
}
