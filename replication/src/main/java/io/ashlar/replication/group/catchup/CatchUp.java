package io.ashlar.replication.group.catchup;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.BlockRepair;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.Codec;
import io.ashlar.replication.wire.GroupMessage.Copy;
import io.ashlar.replication.wire.GroupMessage.CopyAck;
import io.ashlar.replication.wire.GroupMessage.Inventory;
import io.ashlar.replication.wire.GroupMessage.Join;
import io.ashlar.replication.wire.GroupMessage.LearnDone;
import io.ashlar.replication.wire.GroupMessage.LearnDoneAck;
import io.ashlar.replication.wire.GroupMessage.LearnStart;
import io.ashlar.replication.wire.GroupMessage.Prepare;
import io.ashlar.replication.wire.GroupMessage.PrepareAck;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The primary's side of catch-up (docs/protocol.md, "Learners"). A learner receives every new entry
 * and, on the same stream, copies of the ranges it is missing, each read with the range locked.
 * Once everything is durable on the learner, it is proposed as a member. Owned by the group's
 * shard.
 *
 * <pre>
 *   Join ──▶ listing ──all differences known──▶ copying ──LearnDone confirmed──▶ caught up ──▶ member
 *               └───────────────────────────────────┴──timeout, other targets────────┴──▶ aborted
 * </pre>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A learner gets every entry from its {@code firstSequence} on, and a copy of every range
 *       that it may lack from before.
 *   <li>A copy is sent while its range is locked, so it is in order with the entries.
 *   <li>Commits wait for a learner that has caught up, so it has every committed entry when it is
 *       promoted.
 * </ul>
 */
public final class CatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

    /**
     * A catch-up is aborted after this many resend intervals without a reply. The learner then
     * rejoins.
     */
    private static final int TIMEOUT_INTERVALS = 12;

    /** The shorter limit for a caught-up learner, since commits wait for it. */
    private static final int CAUGHT_UP_TIMEOUT_INTERVALS = 3;

    /**
     * A learner with more than this many unacknowledged entry bytes gets no copies, and commits
     * wait for it. Otherwise a slow node that catches up on all groups at once would run out of
     * memory.
     */
    private static final long BACKLOG_BYTES_MAX = 1 << 20;

    private final PgId pg;
    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final Shard shard;
    private final RangeLock gate;
    private final BlockRepair repair;
    private final SortedMap<NodeId, Learner> learners = new TreeMap<>();
    private final CopyCharges charges;

    public CatchUp(PrimaryTerm primary, GroupContext group, RangeLock gate, BlockRepair repair) {
        this.pg = group.id();
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.shard = group.shard();
        this.gate = group.environment().rules().has(Rule.COPY_IN_ORDER) ? gate : new RangeLock();
        this.repair = repair;
        this.charges = new CopyCharges(group, primary);
    }

    public int count() {
        return learners.size();
    }

    public long bytesLeft() {
        long bytes = 0;
        for (Learner learner : learners.values()) {
            bytes += learner.bytesInFlight;
            for (BlockRange range : learner.copies) {
                bytes += (long) range.count() * Sizes.BLOCK_BYTES;
            }
        }
        return bytes;
    }

    /** The bytes that the present learners have received as copies. */
    public long copiedBytes() {
        return learners.values().stream().mapToLong(learner -> learner.copiedBytes).sum();
    }

    /**
     * Returns the sequence number up to which a learner has this term's entries, or 0 if the
     * process is not a learner.
     */
    public long durableOf(ProcessId process) {
        Learner learner = learners.get(process.node());
        return learner != null && isSame(learner, process) ? learner.durable : 0;
    }

    /**
     * Counts the learners that block an entry's commit. Commits wait for a caught-up learner as for
     * a member: promotion requires it to have all committed entries, which would otherwise never
     * happen under steady load. They also wait for a learner that is far behind, so that hosts
     * write no faster than it can store.
     */
    public int countBlockingCommit(long sequence) {
        if (learners.isEmpty() || !environment.rules().has(Rule.BIND_PROPOSAL)) {
            return 0;
        }
        int missing = 0;
        for (Learner learner : learners.values()) {
            if (holdsCommits(learner)
                    && learner.durable < sequence
                    && !group.boundLearners().contains(learner.process)) {
                missing++;
            }
        }
        return missing;
    }

    private static boolean holdsCommits(Learner learner) {
        return learner.isCaughtUp || learner.backlogBytes() > BACKLOG_BYTES_MAX;
    }

    private boolean isSame(Learner learner, ProcessId process) {
        return learner.process.equals(process);
    }

    /**
     * Drops learners that have become members. Also drops those whose targets have changed, even
     * temporarily, since they may have deleted their replica.
     */
    public void dropObsoleteLearners(PgConfig config) {
        learners.keySet().removeAll(config.members().keySet());
        abort(
                "the group's targets have changed",
                learner -> isObsolete(learner) && !group.boundLearners().contains(learner.process));
    }

    /** Aborts the matching catch-ups. Each learner rejoins and starts over. */
    private void abort(String reason, Predicate<Learner> which) {
        for (Learner learner : List.copyOf(learners.values())) {
            if (which.test(learner)) {
                learners.remove(learner.process.node());
                LOG.debug(
                        "{}: catch-up of {} aborted after copying {} bytes: {}",
                        pg,
                        learner.process,
                        learner.copiedBytes,
                        reason);
            }
        }
    }

    private boolean isObsolete(Learner learner) {
        return environment.rules().has(Rule.LEARN_TARGETS)
                && learner.targetsIndex != primary.config().targetsIndex();
    }

    // ---- start

    public void onJoin(ProcessId from, Join join) {
        PgConfig config = primary.config();
        if (!primary.isServing()
                || config.members().containsKey(from.node())
                || !config.targets().contains(from.node())
                || (environment.rules().has(Rule.LEARN_TARGETS)
                        && join.targetsIndex() != config.targetsIndex())
                || !group.isRegistered(from)
                || group.boundLearners().contains(from)) {
            return;
        }
        LogMatch match =
                LogMatch.of(replica.log(), replica.reachesOrigin(), join, environment.rules());
        List<BlockRange> named = new ArrayList<>(match.lacking());
        named.addAll(primary.uncommittedRanges());
        List<BlockRange> lacking = RangeUnion.of(named);
        boolean full = match.full() || lacking.size() > Codec.ENTRIES_MAX;
        boolean returns = !full && match.sequence() > 0;
        if (!charges.mayStartCatchUp(returns)) {
            return;
        }
        Learner learner =
                new Learner(
                        from,
                        join.device(),
                        join.targetsIndex(),
                        join.copyBytesMax(),
                        group.nextLearnId(),
                        full,
                        returns,
                        primary.nextSequence(),
                        environment.clock().nanos());
        learners.put(from.node(), learner);
        charges.setHasLearners(true);
        environment.counters().learners.increment();
        for (BlockRange range : full ? notYetOnDisk() : lacking) {
            addCopies(learner, range);
        }
        primary.send(
                from.node(),
                new LearnStart(
                        pg,
                        learner.device,
                        config.epoch(),
                        primary.primaryEpoch(),
                        from.incarnation(),
                        join.joinId(),
                        learner.learnId,
                        full,
                        full ? 0 : match.sequence(),
                        primary.nextSequence(),
                        full ? List.of() : lacking));
        proceed(learner);
    }

    /**
     * Returns the ranges that a chunk comparison would miss, because they are not on the local disk
     * yet.
     */
    private List<BlockRange> notYetOnDisk() {
        return environment.rules().has(Rule.COPY_UNCOMMITTED)
                ? RangeUnion.of(primary.uncommittedRanges())
                : List.of();
    }

    public void onInventory(ProcessId from, Inventory inventory) {
        Learner learner = learner(from, inventory.learnId());
        if (learner == null || !learner.full || learner.listed) {
            return;
        }
        learner.progressNanos = environment.clock().nanos();
        ChunkMatch comparison = learner.comparison;
        if (comparison == null) {
            comparison = comparison(learner);
            learner.comparison = comparison;
        }
        if (!comparison.add(inventory)) {
            abort("its inventory arrives faster than it can be compared", learner::equals);
        }
    }

    private ChunkMatch comparison(Learner learner) {
        return new ChunkMatch(
                pg,
                environment,
                replica,
                shard,
                () -> isCurrent(learner),
                new ChunkMatch.Findings() {
                    @Override
                    public void compared(ChunkId chunk, boolean differs) {
                        learner.progressNanos = environment.clock().nanos();
                        if (differs) {
                            addCopies(learner, wholeChunk(chunk));
                            proceed(learner);
                        }
                    }

                    @Override
                    public int waiting() {
                        return learner.copies.size();
                    }

                    @Override
                    public void end() {
                        learner.listed = true;
                        proceed(learner);
                    }
                });
    }

    private BlockRange wholeChunk(ChunkId chunk) {
        VolumeRecord volume = group.view().volumes().get(chunk.volume());
        int bytes = volume == null ? Sizes.CHUNK_BYTES_MAX : volume.chunkBytes();
        return new BlockRange(chunk, 0, bytes / Sizes.BLOCK_BYTES);
    }

    /**
     * Queues a range in pieces. A deleted volume uses large pieces, since it has no data left and
     * its chunks are assumed to have the maximum size.
     */
    private void addCopies(Learner learner, BlockRange range) {
        int bytes =
                group.isDeleted(range.chunk().volume())
                        ? Sizes.PAYLOAD_BYTES_MAX
                        : environment.settings().copyBytes();
        int blocks = bytes / Sizes.BLOCK_BYTES;
        for (int first = range.first(); first < range.end(); first += blocks) {
            learner.copies.addLast(
                    new BlockRange(range.chunk(), first, Math.min(blocks, range.end() - first)));
        }
    }

    // ---- copying

    private void proceed(Learner learner) {
        while (isCurrent(learner)
                && !learner.copies.isEmpty()
                && learner.backlogBytes() <= BACKLOG_BYTES_MAX
                && learner.bytesInFlight < charges.window(learner)) {
            BlockRange range = learner.copies.getFirst();
            if (!charges.reserve(learner, range.count() * Sizes.BLOCK_BYTES)) {
                break;
            }
            learner.copies.removeFirst();
            learner.reading++;
            gate.acquire(range, () -> readCopy(learner, range));
        }
        if (learner.comparison != null) {
            learner.comparison.proceed();
        }
        finishIfCaughtUp(learner);
    }

    /** Reads and sends a copy while the range is locked. */
    private void readCopy(Learner learner, BlockRange range) {
        repair.readLocal(
                range,
                blocks -> {
                    sendCopy(learner, range, blocks);
                    gate.release(range);
                });
    }

    private void sendCopy(Learner learner, BlockRange range, @Nullable Blocks blocks) {
        learner.reading--;
        if (!isCurrent(learner)) {
            return;
        }
        if (blocks == null && range.count() > 1) {
            // No member has the whole range intact. Retry block by block.
            charges.refund(learner, range.count() * Sizes.BLOCK_BYTES);
            charges.release(learner, range.count() * Sizes.BLOCK_BYTES);
            for (int block = range.first(); block < range.end(); block++) {
                learner.copies.addLast(new BlockRange(range.chunk(), block, 1));
            }
            proceed(learner);
            return;
        }
        if (blocks == null) {
            // The learner marks the block as lost, so that reads of it fail there too until it is
            // overwritten.
            LOG.error(LogMarkers.READ_FAILED, "{}: no member has an intact copy of {}", pg, range);
            blocks =
                    Blocks.checksummed(
                            environment.rules().has(Rule.KEEP_LOST)
                                    ? Payload.EMPTY
                                    : Payload.zeros(Sizes.BLOCK_BYTES));
        }
        Copy copy =
                new Copy(
                        pg,
                        primary.config().epoch(),
                        primary.primaryEpoch(),
                        learner.learnId,
                        range,
                        blocks);
        charges.refund(learner, range.count() * Sizes.BLOCK_BYTES - blocks.bytesSet());
        environment.counters().copiedBytes.add(blocks.bytesSet());
        learner.copiedBytes += blocks.bytesSet();
        primary.send(learner.process.node(), copy);
        proceed(learner);
    }

    public void onCopyAck(ProcessId from, CopyAck ack) {
        Learner learner = learner(from, ack.learnId());
        if (learner != null) {
            learner.progressNanos = environment.clock().nanos();
            charges.release(learner, ack.bytes());
            proceed(learner);
        }
    }

    private void finishIfCaughtUp(Learner learner) {
        if (isCurrent(learner)
                && learner.listed
                && !learner.doneSent
                && learner.copies.isEmpty()
                && learner.reading == 0
                && learner.bytesInFlight == 0) {
            learner.doneSent = true;
            primary.send(
                    learner.process.node(),
                    new LearnDone(
                            pg,
                            primary.config().epoch(),
                            primary.primaryEpoch(),
                            learner.learnId,
                            replica.committed(),
                            replica.log()));
        }
    }

    public void onLearnDoneAck(ProcessId from, LearnDoneAck ack) {
        Learner learner = learner(from, ack.learnId());
        if (learner != null && learner.doneSent) {
            learner.progressNanos = environment.clock().nanos();
            learner.isCaughtUp = true;
            LOG.debug(
                    "{}: {} has caught up, {} bytes copied{}",
                    pg,
                    from,
                    learner.copiedBytes,
                    learner.full ? " after a full comparison" : "");
        }
    }

    // ---- entries

    /** Sends a new entry to every learner. */
    public void onAppend(Prepare prepare) {
        for (Learner learner : learners.values()) {
            learner.onSent(prepare.entry().sequence(), prepare.blocks().data().length());
            primary.send(learner.process.node(), prepare);
        }
    }

    /** Handles an acknowledgement. Returns false if the sender is not a learner. */
    public boolean onPrepareAck(ProcessId from, PrepareAck ack) {
        Learner learner = learners.get(from.node());
        if (learner == null) {
            return false;
        }
        if (!isSame(learner, from)) {
            return true;
        }
        if (ack.failed()) {
            abort("it failed to store, or stopped following", learner::equals);
            return true;
        }
        if (ack.next() < learner.firstSequence) {
            return true; // it has not received LearnStart, and may never: not progress
        }
        learner.progressNanos = environment.clock().nanos();
        learner.onDurable(ack.durable());
        proceed(learner);
        return true;
    }

    /**
     * Returns a caught-up learner that has all committed entries and can be proposed as a member,
     * or null.
     */
    public @Nullable Learner readyForPromotion() {
        for (Learner learner : learners.values()) {
            boolean isCaughtUp = learner.isCaughtUp || !environment.rules().has(Rule.PROMOTE_LEVEL);
            if (isCaughtUp
                    && learner.durable >= replica.committed()
                    && !isObsolete(learner)
                    && group.isRegistered(learner.process)
                    && environment.leases().holds(learner.process, group.viewIndex())) {
                return learner;
            }
        }
        return null;
    }

    public void close() {
        charges.setHasLearners(false);
        charges.settle(this::isCurrent);
    }

    // ---- timers and connections

    public void onTick(long nowNanos) {
        for (Learner learner : learners.values()) {
            if (!learner.doneSent && !holdsCommits(learner)) {
                charges.sendKeepalive(learner, nowNanos);
            }
        }
        abort(
                "its device hangs",
                learner ->
                        !group.boundLearners().contains(learner.process)
                                && environment
                                        .slowness()
                                        .get()
                                        .hangs()
                                        .isHung(learner.process.node(), learner.device));
        abort(
                "it restarted or is unresponsive",
                learner ->
                        !group.boundLearners().contains(learner.process)
                                && (group.isGone(learner.process)
                                        || isObsolete(learner)
                                        || nowNanos - learner.progressNanos
                                                > timeoutNanos(learner)));
        for (Learner learner : new ArrayList<>(learners.values())) {
            proceed(learner);
        }
        charges.setHasLearners(!learners.isEmpty());
        charges.settle(this::isCurrent);
    }

    private long timeoutNanos(Learner learner) {
        long resendNanos = environment.settings().resendNanos();
        if (!holdsCommits(learner)) {
            return TIMEOUT_INTERVALS * resendNanos;
        }
        boolean commitsWait = learner.durable < primary.nextSequence() - 1;
        return commitsWait ? CAUGHT_UP_TIMEOUT_INTERVALS * resendNanos : Long.MAX_VALUE;
    }

    /**
     * Messages on the previous connection may be lost, so the catch-up restarts, unless promotion
     * is already proposed.
     */
    public void onConnected(ProcessId peer) {
        Learner learner = learners.get(peer.node());
        if (learner != null && !group.boundLearners().contains(learner.process)) {
            abort("it reconnected", learner::equals);
        }
    }

    private @Nullable Learner learner(ProcessId from, long learnId) {
        Learner learner = learners.get(from.node());
        return learner != null && learner.learnId == learnId && isSame(learner, from)
                ? learner
                : null;
    }

    private boolean isCurrent(Learner learner) {
        return !primary.isClosed() && learners.get(learner.process.node()) == learner;
    }
}
