package io.ashlar.replication.group.secondary;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.Copy;
import io.ashlar.replication.wire.GroupMessage.CopyAck;
import io.ashlar.replication.wire.GroupMessage.Inventory;
import io.ashlar.replication.wire.GroupMessage.Inventory.ChunkDigest;
import io.ashlar.replication.wire.GroupMessage.LearnDone;
import io.ashlar.replication.wire.GroupMessage.LearnDoneAck;
import io.ashlar.replication.wire.GroupMessage.LearnStart;
import io.ashlar.replication.wire.GroupMessage.LearnWait;
import io.ashlar.replication.wire.GroupMessage.Prepare;
import io.ashlar.replication.wire.GroupMessage.PrepareAck;
import io.ashlar.replication.wire.GroupMessage.ReconcileReply;
import io.ashlar.replication.wire.GroupMessage.ReconcileRequest;
import io.ashlar.replication.wire.ScrubMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

    private static final long SPACE_RETRY_NANOS_MIN = 60_000_000_000L;
    private static final long SPACE_RETRY_NANOS_MAX = 15 * SPACE_RETRY_NANOS_MIN;

    /** The term being followed. {@code next} is 0 until the term's first entry arrives. */
    static final class FollowedTerm {
        final ProcessId primary;
        final long primaryEpoch;
        final long learnId;

        /** The first sequence number that this process may append itself. */
        final long first;

        /** Whether the catch-up starts from nothing, so that its copies need headroom. */
        boolean isRebuild;

        /** The chunks that the replica has already; listed only if the device lacks headroom. */
        final NavigableSet<ChunkId> stored = new TreeSet<>();

        /** Whether a copy was refused for lack of space, so that the catch-up cannot succeed. */
        boolean hasSkipped;

        boolean isCaughtUp;
        long next;
        long durable;
        boolean ackScheduled;

        FollowedTerm(ProcessId primary, long primaryEpoch, long learnId, long next) {
            this.primary = primary;
            this.primaryEpoch = primaryEpoch;
            this.learnId = learnId;
            this.first = next;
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
    private long progressNanos;
    private long joinIds;

    /** Join requests up to this id described a replica that has since been deleted. */
    private long joinsForgotten;

    private boolean inspecting;

    /** Whether the last catch-up ended for lack of space. */
    private boolean lackedSpace;

    private long spaceRetryNanos;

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
    }

    /**
     * Whether this process is catching up or awaiting promotion, and has recently received a
     * message from the primary.
     */
    public boolean isLearning(long nowNanos) {
        return following != null
                && following.learnId != 0
                && nowNanos - progressNanos < 10 * environment.settings().resendNanos();
    }

    /** Whether the last catch-up ended for lack of space, and would do so again. */
    public boolean lacksSpace() {
        return lackedSpace && !mayGrow();
    }

    /** Whether a catch-up that lacked space should wait. Another may have less to copy. */
    public boolean waitsForSpace(long nowNanos) {
        return nowNanos - progressNanos < spaceRetryNanos && lacksSpace();
    }

    private void abortForSpace(FollowedTerm term) {
        LOG.info(
                "{}: catch-up stopped, because device {} has only its headroom left",
                pg,
                replica.device().id());
        lackedSpace = true;
        spaceRetryNanos =
                Math.clamp(2 * spaceRetryNanos, SPACE_RETRY_NANOS_MIN, SPACE_RETRY_NANOS_MAX);
        abortCatchUp(term);
    }

    /** Below its minimum of replicas, a group takes neither writes nor trims. */
    private boolean mayGrow() {
        PgConfig config = group.view().placementGroups().get(pg);
        return environment.rules().hasHeadroom(replica.device().space())
                || (config != null && config.members().size() < group.inSyncMin());
    }

    public boolean isLearner() {
        return following != null && following.learnId != 0;
    }

    /** Returns the id for the next join request. */
    public long nextJoinId() {
        return ++joinIds;
    }

    /** Invalidates earlier join requests, whose description of the replica is out of date. */
    public void forgetJoins() {
        joinsForgotten = joinIds;
    }

    /**
     * The replica is empty or stale now. A promotion that names the former device may still be in
     * flight, so no term is followed before the next catch-up.
     */
    public void onDeviceSwitched() {
        stop();
        forgetJoins();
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
            progressNanos = environment.clock().nanos();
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

    /**
     * The primary has replaced the present catch-up, also if this node refuses the new one. Its
     * acknowledgements would count as the new one's progress, and neither side would time out.
     */
    public void endSupersededCatchUp(ProcessId from, LearnStart start) {
        FollowedTerm term = followed(from, start.primaryEpoch());
        if (term != null && term.learnId != 0 && term.learnId < start.learnId()) {
            following = null;
        }
    }

    public void onLearnStart(ProcessId from, LearnStart start) {
        if ((environment.rules().has(Rule.INCARNATION)
                        && start.incarnation() != environment.self().incarnation())
                || (environment.rules().has(Rule.LEARN_TARGETS) && start.joinId() <= joinsForgotten)
                || !start.device().equals(replica.device().id())) {
            return; // the catch-up was planned for a replica that has since been deleted
        }
        progressNanos = environment.clock().nanos();
        isSwitched = false;
        FollowedTerm term =
                new FollowedTerm(from, start.primaryEpoch(), start.learnId(), start.nextSequence());
        following = term;
        // The device does not list the chunks of writes that are still queued.
        boolean waits = environment.rules().has(Rule.LIST_STORED);
        Consumer<Boolean> onStored =
                stored -> {
                    if (!stored) {
                        abortCatchUp(term);
                    } else if (waits && start.full()) {
                        sendInventory(term, Optional.empty());
                    }
                };
        long match = start.full() ? 0 : start.match();
        term.isRebuild = match == 0;
        lackedSpace = false;
        if (environment.rules().has(Rule.KEEP_DIRTY)) {
            replica.beginLearning(
                    match, new LearnState(match, start.full(), start.dirty()), onStored);
        } else {
            replica.endLearning(replica.log(), Long.MAX_VALUE, 0, onStored);
        }
        if (!waits && start.full()) {
            sendInventory(term, Optional.empty());
        }
    }

    private void sendInventory(FollowedTerm term, Optional<ChunkId> after) {
        replica.device()
                .chunks(
                        pg,
                        after,
                        Inventory.CHUNKS_MAX,
                        shard,
                        chunks -> digestNext(term, chunks, new ArrayList<>(chunks.size())));
    }

    private void digestNext(FollowedTerm term, List<ChunkId> chunks, List<ChunkDigest> digests) {
        if (following != term) {
            return;
        }
        progressNanos = environment.clock().nanos();
        if (digests.size() < chunks.size()) {
            ChunkId chunk = chunks.get(digests.size());
            replica.device()
                    .digest(
                            pg,
                            chunk,
                            shard,
                            digest -> {
                                digests.add(new ChunkDigest(chunk, digest));
                                digestNext(term, chunks, digests);
                            });
            return;
        }
        if (!mayGrow()) {
            term.stored.addAll(chunks);
        }
        boolean last = chunks.size() < Inventory.CHUNKS_MAX;
        send(term.primary, new Inventory(pg, term.learnId, last, digests));
        if (!last) {
            sendInventory(term, Optional.of(chunks.getLast()));
        }
    }

    public void onCopy(ProcessId from, Copy copy) {
        FollowedTerm term = followed(from, copy.primaryEpoch());
        if (term == null || term.learnId != copy.learnId()) {
            return;
        }
        progressNanos = environment.clock().nanos();
        if (copy.blocks().firstMismatch() >= 0) {
            following = null;
            return;
        }
        if (term.isRebuild
                && copy.blocks().bytesSet() > 0
                && !term.stored.contains(copy.range().chunk())
                && !mayGrow()) {
            term.hasSkipped = true;
            // The rest may still trim chunks that the replica has, and so make room.
            if (term.stored.higher(copy.range().chunk()) == null) {
                abortForSpace(term);
            } else {
                send(from, new CopyAck(pg, term.learnId, copy.range().count() * Sizes.BLOCK_BYTES));
            }
            return;
        }
        int bytes = copy.range().count() * Sizes.BLOCK_BYTES;
        CopyAck ack = new CopyAck(pg, term.learnId, bytes);
        boolean waits = environment.rules().has(Rule.PROMOTE_STABLE);
        if (!waits) {
            send(from, ack);
        }
        Consumer<Boolean> done =
                stored -> {
                    if (!stored) {
                        abortCatchUp(term);
                    } else if (waits && following == term) {
                        send(from, ack);
                    }
                };
        if (copy.isLost()) {
            replica.lose(copy.range(), done);
        } else {
            replica.copy(copy.range(), copy.blocks(), done);
        }
    }

    /**
     * Aborts a catch-up whose data could not be stored. The learner sends nothing to the primary
     * until its device is writable again, and then rejoins.
     */
    private void abortCatchUp(FollowedTerm term) {
        if (following == term) {
            following = null;
        }
    }

    /**
     * Handles the primary's keepalive for a queued catch-up: postpones rejoining, and confirms that
     * the learner is still waiting.
     */
    public void onLearnWait(ProcessId from, LearnWait wait) {
        FollowedTerm term = following;
        if (term != null && term.primary.equals(from) && term.learnId == wait.learnId()) {
            progressNanos = environment.clock().nanos();
            send(from, new CopyAck(pg, term.learnId, 0));
        }
    }

    public void onLearnDone(ProcessId from, LearnDone done) {
        FollowedTerm term = followed(from, done.primaryEpoch());
        if (term == null || term.learnId != done.learnId()) {
            return;
        }
        if (term.hasSkipped) {
            abortForSpace(term);
            return;
        }
        if (replica.failure() != null) {
            abortCatchUp(term); // it stays marked as a learner, and so may leave a full device
            return;
        }
        spaceRetryNanos = 0;
        if (replica.lastSequence() > 0
                && !done.entries().isEmpty()
                && done.entries().getLast().sequence() < term.next - 1) {
            following = null;
            return;
        }
        progressNanos = environment.clock().nanos();
        boolean waits = environment.rules().has(Rule.PROMOTE_STABLE);
        if (!waits) {
            term.isCaughtUp = true;
            send(from, new LearnDoneAck(pg, term.learnId));
        }
        replica.endLearning(
                done.entries(),
                term.first,
                done.committed(),
                stored -> {
                    if (!stored || replica.failure() != null) {
                        abortCatchUp(term);
                    } else if (waits && following == term) {
                        term.isCaughtUp = true;
                        send(from, new LearnDoneAck(pg, term.learnId));
                    }
                });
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
        replica.device()
                .chunks(
                        pg,
                        request.after(),
                        ScrubMessage.CHUNKS_MAX,
                        shard,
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
    public void onInspect(ProcessId from, ScrubMessage.Inspect request) {
        if (inspecting || !mayAnswer(request.epoch())) {
            return;
        }
        inspecting = true;
        replica.device()
                .inspect(
                        pg,
                        request.range(),
                        shard,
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
}
