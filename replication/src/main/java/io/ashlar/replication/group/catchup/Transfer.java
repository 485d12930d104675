package io.ashlar.replication.group.catchup;

import io.ashlar.chunkstore.BlockHashes;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.BlockRepair;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.CatchUpMessage.EraseChunk;
import io.ashlar.replication.wire.CatchUpMessage.HashReply;
import io.ashlar.replication.wire.CatchUpMessage.HashRequest;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.Copy;
import io.ashlar.replication.wire.GroupMessage.CopyAck;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one learner the pieces of its {@link CopyPlan}, as fast as the {@link CopyCharges} allow.
 * Each copy is read and sent while its range is locked, so it is in order with the entries. Owned
 * by the group's shard.
 */
final class Transfer {
    private static final Logger LOG = LoggerFactory.getLogger(Transfer.class);

    /** The most pieces that are being read or compared. Hosts' reads queue behind them. */
    private static final int READS_MAX = 32;

    /** What the transfers of one term share. */
    record Context(
            PrimaryTerm primary,
            GroupContext group,
            RangeLock gate,
            BlockRepair repair,
            CopyCharges charges) {}

    /** A copy that awaits its acknowledgement, which completes {@code workBytes}. */
    private record Sent(ChunkId chunk, int workBytes) {}

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final RangeLock gate;
    private final BlockRepair repair;
    private final CopyCharges charges;
    private final Learner learner;
    private final CopyPlan plan;
    private final Runnable onProgress;
    private final ArrayDeque<Sent> sent = new ArrayDeque<>();
    private final Map<BlockRange, Piece> awaitingHashes = new HashMap<>();
    private int reading;

    /**
     * @param onProgress called when more pieces may be started
     */
    Transfer(Context context, Learner learner, Runnable onProgress) {
        this.primary = context.primary;
        this.group = context.group;
        this.environment = group.environment();
        this.gate = context.gate;
        this.repair = context.repair;
        this.charges = context.charges;
        this.learner = learner;
        this.plan = learner.plan;
        this.onProgress = onProgress;
    }

    void proceed() {
        for (Piece piece = plan.peek();
                piece != null && mayStart(piece) && charges.reserve(learner, piece.chargedBytes());
                piece = plan.peek()) {
            plan.take();
            reading++;
            start(piece);
        }
        plan.listAhead(onProgress);
    }

    /**
     * While hosts wait, a comparison leaves each of the two disks idle while it reads the other.
     */
    private boolean mayStart(Piece piece) {
        boolean isAlone = piece.kind() == Piece.Kind.COMPARE && charges.yields(learner);
        return !learner.isEnded && reading < (isAlone ? 1 : READS_MAX);
    }

    private void start(Piece piece) {
        switch (piece.kind()) {
            case COPY -> readAndSend(piece, new long[0]);
            case COMPARE -> {
                awaitingHashes.put(piece.range(), piece);
                send(
                        new HashRequest(
                                group.id(),
                                primary.primaryEpoch(),
                                learner.learnId,
                                piece.range()));
            }
            case ERASE_OR_COPY -> eraseIfEmpty(piece);
        }
    }

    void onHashes(HashReply reply) {
        Piece piece = awaitingHashes.remove(reply.range());
        if (piece != null) {
            readAndSend(piece, reply.hashes());
        }
    }

    /**
     * The learner's hashes may be older than the primary's blocks. An entry that came between them
     * reaches the learner too.
     *
     * @param hashes the learner's, or none to copy every block
     */
    private void readAndSend(Piece piece, long[] hashes) {
        BlockRange range = piece.range();
        gate.acquire(
                range,
                () ->
                        repair.readLocal(
                                range,
                                blocks -> {
                                    if (!learner.isEnded) {
                                        onRead(piece, blocks, hashes);
                                    }
                                    gate.release(range);
                                    onProgress.run();
                                }));
    }

    private void onRead(Piece piece, @Nullable Blocks blocks, long[] hashes) {
        BlockRange range = piece.range();
        List<Copy> copies = new ArrayList<>();
        if (blocks == null && range.count() > 1) {
            // No member has the whole range intact. Retry block by block.
            BitSet all = new BitSet();
            all.set(range.first(), range.end());
            Piece.copies(range.chunk(), all, 1).forEach(plan::add);
        } else if (blocks == null) {
            copies.add(copyOf(range, lost(range)));
        } else if (hashes.length != range.count()) {
            copies.add(copyOf(range, blocks));
        } else {
            for (BlockRange run : differences(range, BlockHashes.of(blocks), hashes)) {
                copies.add(copyOf(run, blocks.part(run.first() - range.first(), run.count())));
            }
        }

        int dataBytes = 0;
        int inFlightBytes = 0;
        for (Copy copy : copies) {
            dataBytes += copy.blocks().bytesSet();
            inFlightBytes += copy.range().count() * Sizes.BLOCK_BYTES;
            boolean isLast = copy.range().equals(copies.getLast().range());
            sendCopy(copy, range.chunk(), isLast ? piece.bytes() : 0);
        }
        environment.counters().copiedBytes.add(dataBytes);
        learner.copiedBytes += dataBytes;
        if (copies.isEmpty() && blocks != null) {
            complete(range.chunk(), piece.bytes());
        }
        endRead(piece, dataBytes, inFlightBytes);
    }

    private static List<BlockRange> differences(BlockRange range, long[] ours, long[] theirs) {
        BitSet differing = new BitSet();
        for (int i = 0; i < range.count(); i++) {
            differing.set(range.first() + i, ours[i] != theirs[i]);
        }
        return BlockRange.runs(range.chunk(), differing, range.count());
    }

    /**
     * The learner marks the block as lost, so that reads fail there too until it is overwritten.
     */
    private Blocks lost(BlockRange range) {
        LOG.error(
                LogMarkers.READ_FAILED,
                "{}: no member has an intact copy of {}",
                group.id(),
                range);
        return Blocks.checksummed(
                environment.rules().has(Rule.KEEP_LOST)
                        ? Payload.EMPTY
                        : Payload.zeros(Sizes.BLOCK_BYTES));
    }

    private Copy copyOf(BlockRange range, Blocks blocks) {
        return new Copy(
                group.id(),
                primary.config().epoch(),
                primary.primaryEpoch(),
                learner.learnId,
                range,
                blocks);
    }

    private void eraseIfEmpty(Piece piece) {
        RangeLock lock = environment.rules().has(Rule.ERASE_HELD) ? gate : new RangeLock();
        Replica replica = group.replica();
        Consumer<List<BitSet>> onFound =
                found -> {
                    if (!learner.isEnded) {
                        onLookup(piece, found.getFirst().isEmpty());
                    }
                    lock.release(piece.range());
                    onProgress.run();
                };
        Runnable lookUp =
                () ->
                        replica.device()
                                .storedBlocks(
                                        group.id(), List.of(piece.chunk()), group.shard(), onFound);
        lock.acquire(piece.range(), () -> replica.whenQuiet(piece.range(), lookUp));
    }

    private void onLookup(Piece piece, boolean isEmpty) {
        if (isEmpty) {
            var erase =
                    new EraseChunk(
                            group.id(), primary.primaryEpoch(), learner.learnId, piece.chunk());
            sendCopy(erase, piece.chunk(), piece.bytes());
        } else {
            int blocksMax = environment.settings().copyBytes() / Sizes.BLOCK_BYTES;
            Piece.copies(piece.chunk(), Objects.requireNonNull(piece.blocks()), blocksMax)
                    .forEach(plan::add);
        }
        endRead(piece, 0, isEmpty ? piece.chargedBytes() : 0);
    }

    private void sendCopy(GroupMessage copy, ChunkId chunk, int workBytes) {
        plan.open(chunk);
        sent.addLast(new Sent(chunk, workBytes));
        send(copy);
    }

    /** Returns what a piece had reserved beyond the data that it sent, and the ranges in flight. */
    private void endRead(Piece piece, int dataBytes, int inFlightBytes) {
        reading--;
        charges.refund(learner, piece.chargedBytes() - dataBytes);
        charges.release(learner, piece.chargedBytes() - inFlightBytes);
        plan.close(piece.chunk());
    }

    /** An acknowledgement without bytes answers a keepalive. */
    void onCopyAck(CopyAck ack) {
        if (ack.bytes() > 0 && !sent.isEmpty()) {
            Sent copy = sent.removeFirst();
            learner.copiedNanos = environment.clock().nanos();
            charges.release(learner, ack.bytes());
            plan.close(copy.chunk);
            complete(copy.chunk, copy.workBytes);
        }
    }

    private void complete(ChunkId chunk, int bytes) {
        environment.counters().caughtUpBytes.add(bytes);
        learner.onCompleted(chunk, bytes);
    }

    private void send(GroupMessage message) {
        primary.send(learner.process.node(), message);
    }
}
