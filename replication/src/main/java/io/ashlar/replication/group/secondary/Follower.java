package io.ashlar.replication.group.secondary;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.Check;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.CatchUpMessage.LearnStart;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.Prepare;
import io.ashlar.replication.wire.GroupMessage.PrepareAck;
import io.ashlar.replication.wire.GroupMessage.ReconcileReply;
import io.ashlar.replication.wire.GroupMessage.ReconcileRequest;
import io.ashlar.replication.wire.ScrubMessage;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The secondary or learner role in a group: appends the entries of one primary's term in order,
 * without gaps. Following starts only at a {@link ReconcileRequest} or a {@link LearnStart}, never
 * in mid-stream, so the log cannot have an undetected gap. The group has already checked epochs.
 * Owned by the group's shard.
 *
 * <pre>
 *   not following ──ReconcileRequest──▶ promised ──the term's first entry──▶ following
 *         └──LearnStart──▶ learning ──LearnDone, stored──▶ caught up, and a member once promoted
 * </pre>
 *
 * <p>Every state returns to "not following" with a newer term, a resignation or a change of device,
 * and learning also with a failed write.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>An entry is appended only if it is from the followed primary, and its number is {@code
 *       next}.
 *   <li>{@code durable} is below {@code next}, and the replica has stored every entry of the term
 *       up to it. No more than that is acknowledged.
 *   <li>{@code learnId} is 0 exactly if the term began with a promise.
 * </ul>
 */
public final class Follower {
    /** The term being followed. {@code next} is 0 until the term's first entry arrives. */
    static final class FollowedTerm {
        final ProcessId primary;
        final long primaryEpoch;
        final long learnId;

        boolean isCaughtUp;
        long next;
        long durable;
        boolean ackScheduled;

        FollowedTerm(ProcessId primary, long primaryEpoch, long learnId, long next) {
            this.primary = primary;
            this.primaryEpoch = primaryEpoch;
            this.learnId = learnId;
            this.isCaughtUp = learnId == 0;
            this.next = next;
            this.durable = next - 1;
        }
    }

    private final PgId pg;
    private final GroupEnvironment environment;
    private final Shard shard;
    private final Replica replica;
    private final LongSupplier promised;
    private final LongPredicate answers;
    private final GroupContext group;
    private @Nullable FollowedTerm following;
    private final Learning learning;
    private boolean inspecting;

    /** Whether the replica has changed its device, and has not begun to catch up there. */
    private boolean isSwitched;

    /**
     * @param promised the highest epoch that this process has promised
     * @param answers whether to serve block requests from a primary of the given epoch
     */
    public Follower(GroupContext group, LongSupplier promised, LongPredicate answers) {
        this.pg = group.id();
        this.group = group;
        this.environment = group.environment();
        this.shard = group.shard();
        this.replica = group.replica();
        this.promised = promised;
        this.answers = answers;
        this.learning = new Learning(group, this);
    }

    /** The part of the role that only a learner has. */
    public Learning learning() {
        return learning;
    }

    public boolean isLearner() {
        return following != null && following.learnId != 0;
    }

    /**
     * The replica is empty or stale now. A promotion that names the former device may still be in
     * flight, so no term is followed before the next catch-up.
     */
    public void onDeviceSwitched() {
        stop();
        learning.forgetJoins();
        isSwitched = true;
    }

    /** Returns the term being followed as a caught-up member, or null. */
    @Nullable FollowedTerm followed() {
        FollowedTerm term = following;
        return term != null && term.isCaughtUp && replica.learnState() == null ? term : null;
    }

    public void stop() {
        following = null;
    }

    /** Stops following if the current term is older than the given one. */
    public void stopBefore(long primaryEpoch) {
        if (following != null && following.primaryEpoch < primaryEpoch) {
            following = null;
        }
    }

    public void onReconcileRequest(ProcessId from, ReconcileRequest request) {
        if (isSwitched
                || (request.incarnation() != environment.self().incarnation()
                        && environment.rules().has(Rule.INCARNATION))) {
            return;
        }
        if (following == null
                || following.primaryEpoch != request.primaryEpoch()
                || !following.primary.equals(from)) {
            following = new FollowedTerm(from, request.primaryEpoch(), 0, 0);
            following.durable = 0;
        }
        send(
                from,
                new ReconcileReply(
                        pg,
                        request.epoch(),
                        request.primaryEpoch(),
                        replica.lastSequence(),
                        replica.above(request.committed())));
    }

    public void onPrepare(ProcessId from, Prepare prepare) {
        FollowedTerm term = followed(from, prepare.primaryEpoch());
        if (term == null) {
            // A configured member that is not following can never catch up as a member, so it
            // requests its own removal.
            send(from, new PrepareAck(pg, prepare.epoch(), prepare.primaryEpoch(), 0, 0, true));
            return;
        }
        if (term.next == 0) {
            term.next = prepare.leadFirstSequence();
            term.durable = term.next - 1;
        }
        if (term.learnId != 0) {
            learning.onHeard();
        }
        LogEntry entry = prepare.entry();
        if (entry.sequence() != term.next || prepare.blocks().firstMismatch() >= 0) {
            acknowledge(term);
            return;
        }
        if (replica.failure() != null) {
            acknowledge(term);
            return;
        }
        term.next++;
        if (!environment.rules().has(Rule.CONFIRM_STABLE)) {
            term.durable = entry.sequence();
            acknowledge(term);
        }
        replica.append(
                entry,
                prepare.blocks().verified(),
                prepare.cached() && !group.mayBeAlone(),
                stored -> {
                    if (stored) {
                        term.durable = entry.sequence();
                    }
                    acknowledge(term);
                });
        replica.commitTo(prepare.committed());
    }

    public void onCommitNote(ProcessId from, GroupMessage.CommitNote note) {
        FollowedTerm term = followed(from, note.primaryEpoch());
        if (term != null && term.next != 0) {
            replica.commitTo(Math.min(note.committed(), term.next - 1));
        }
    }

    /**
     * Sends one acknowledgement for all entries that became durable in this event loop iteration.
     */
    private void acknowledge(FollowedTerm term) {
        if (!term.ackScheduled) {
            term.ackScheduled = true;
            shard.execute(() -> {
                term.ackScheduled = false;
                if (following == term) {
                    send(
                            term.primary,
                            new PrepareAck(
                                    pg,
                                    promised.getAsLong(),
                                    term.primaryEpoch,
                                    term.durable,
                                    term.next,
                                    replica.failure() != null));
                }
            });
        }
    }

    /** Begins to follow a term as a learner. */
    FollowedTerm followAsLearner(ProcessId from, LearnStart start) {
        isSwitched = false;
        var term =
                new FollowedTerm(from, start.primaryEpoch(), start.learnId(), start.nextSequence());
        following = term;
        return term;
    }

    boolean follows(FollowedTerm term) {
        return following == term;
    }

    public void onFetch(ProcessId from, GroupMessage.Fetch fetch) {
        if (!mayAnswer(fetch.epoch())) {
            return;
        }
        replica.read(
                fetch.range(),
                result -> {
                    if (result instanceof ReadResult.Corrupt damage) {
                        group.recordCorruption(replica.device().id(), damage);
                    }
                    Blocks blocks =
                            result instanceof ReadResult.Ok(Blocks intact)
                                    ? intact
                                    : Blocks.checksummed(io.ashlar.common.data.Payload.EMPTY);
                    answer(
                            from,
                            fetch.epoch(),
                            new GroupMessage.FetchReply(
                                    pg, fetch.epoch(), fetch.fetchId(), blocks));
                });
    }

    public void onListChunks(ProcessId from, ScrubMessage.ListChunks request) {
        if (!mayAnswer(request.epoch())) {
            return;
        }
        replica.chunks(
                request.after(),
                ScrubMessage.CHUNKS_MAX,
                chunks ->
                        answer(
                                from,
                                request.epoch(),
                                new ScrubMessage.Chunks(
                                        pg, request.epoch(), request.scrubId(), chunks)));
    }

    /**
     * Inspects one range at a time. A second request means that the primary has timed out on the
     * first.
     */
    public void onInspect(ProcessId from, ScrubMessage.InspectHashes request) {
        if (inspecting || !mayAnswer(request.epoch())) {
            return;
        }
        inspecting = true;
        replica.inspect(
                request.range(),
                found -> {
                    inspecting = false;
                    answer(
                            from,
                            request.epoch(),
                            new ScrubMessage.Inspected(
                                    pg, request.epoch(), request.scrubId(), found));
                });
    }

    private boolean mayAnswer(long epoch) {
        boolean may = answers.test(epoch);
        if (!may) {
            environment.counters().stale.increment();
        }
        return may;
    }

    /**
     * Sends the result of a device read, after checking again that the epoch is still acceptable.
     */
    private void answer(ProcessId from, long epoch, GroupMessage message) {
        if (mayAnswer(epoch)) {
            send(from, message);
        }
    }

    private @Nullable FollowedTerm followed(ProcessId from, long primaryEpoch) {
        FollowedTerm term = following;
        return term != null && term.primaryEpoch == primaryEpoch && term.primary.equals(from)
                ? term
                : null;
    }

    private void send(ProcessId to, GroupMessage message) {
        environment.transport().send(Lane.DATA, to.node(), message);
    }

    /** Checks the invariants above, between two tasks of the shard. */
    public void checkInvariants() {
        FollowedTerm term = following;
        if (term == null) {
            return;
        }
        Check.invariant(
                term.learnId != 0 || term.isCaughtUp,
                "%s: a term that began with a promise is followed as a learner",
                pg);
        Check.invariant(
                term.next == 0 ? term.durable == 0 : term.durable < term.next,
                "%s: an entry counts as stored before it has arrived",
                pg);
        Check.invariant(
                term.next == 0 || replica.lastSequence() < term.next,
                "%s: the log is ahead of the followed term",
                pg);
    }
}
