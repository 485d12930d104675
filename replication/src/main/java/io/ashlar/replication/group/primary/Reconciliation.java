package io.ashlar.replication.group.primary;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.Sizes;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.ReconcileBudget;
import io.ashlar.replication.group.shared.ReconcileBudget.Permit;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites the ranges on which members may differ: a new primary reads its own contents and appends
 * them as ordinary entries (docs/dev/protocol.md, "Reconcile"). Owned by the group's shard.
 *
 * <p>Each range holds a permit of the node's {@link ReconcileBudget} from its read until its entry
 * is committed. That cannot deadlock: reading, fetching from a member and committing need no permit
 * on any node, and a lead that ends releases all of its permits.
 */
final class Reconciliation {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciliation.class);

    /** Maximum concurrent reads per group. */
    private static final int READS_MAX = 8;

    private record Piece(BlockRange range, Permit permit) {}

    private record Appended(long sequence, Permit permit) {}

    private final Primary primary;
    private final GroupContext group;
    private final Replica replica;
    private final ReconcileBudget budget;
    private final ArrayDeque<BlockRange> left = new ArrayDeque<>();
    private final Set<Permit> reading = new LinkedHashSet<>();
    private final ArrayDeque<Appended> uncommitted = new ArrayDeque<>();

    /** At most one piece waits for the budget, so groups take turns. */
    private @Nullable Piece waiting;

    private boolean hasAppended;

    Reconciliation(Primary primary, GroupContext group, ReconcileBudget budget) {
        this.primary = primary;
        this.group = group;
        this.replica = group.replica();
        this.budget = budget;
    }

    void start(Collection<BlockRange> ranges) {
        left.addAll(ranges);
        readMore();
    }

    /** Whether every range has been appended. */
    boolean isAppended() {
        return left.isEmpty() && waiting == null && reading.isEmpty();
    }

    /** Whether any range has been appended. */
    boolean hasAppended() {
        return hasAppended;
    }

    void onCommit(long committed) {
        while (!uncommitted.isEmpty() && uncommitted.getFirst().sequence <= committed) {
            uncommitted.removeFirst().permit.release();
        }
    }

    void close() {
        left.clear();
        if (waiting != null) {
            waiting.permit.release();
            waiting = null;
        }
        reading.forEach(Permit::release);
        reading.clear();
        onCommit(Long.MAX_VALUE);
    }

    private void readMore() {
        while (waiting == null && reading.size() < READS_MAX && !left.isEmpty()) {
            BlockRange range = left.removeFirst();
            Permit permit =
                    budget.permit(
                            replica.device().id(),
                            (long) range.count() * Sizes.BLOCK_BYTES,
                            () -> group.shard().execute(this::onGranted));
            Piece piece = new Piece(range, permit);
            if (permit.acquire()) {
                read(piece);
            } else {
                waiting = piece;
            }
        }
        primary.serveIfReconciled();
    }

    private void onGranted() {
        Piece piece = waiting;
        if (piece != null) { // otherwise the term has ended
            waiting = null;
            read(piece);
            readMore();
        }
    }

    private void read(Piece piece) {
        reading.add(piece.permit);
        primary.repair().readLocal(piece.range, blocks -> onRead(piece, blocks));
    }

    private void onRead(Piece piece, @Nullable Blocks blocks) {
        reading.remove(piece.permit);
        if (blocks == null) {
            piece.permit.release();
            onDamaged(piece.range);
        } else {
            if (Replicator.kindOf(piece.range, blocks).hasBlocks()) {
                uncommitted.addLast(new Appended(primary.nextSequence(), piece.permit));
            } else {
                piece.permit.release(); // the entry carries no data
            }
            hasAppended = true;
            primary.appendContents(piece.range, blocks, null);
        }
        readMore();
    }

    /**
     * No member has the whole range intact. Retries block by block, since each may be intact on
     * some member.
     */
    private void onDamaged(BlockRange range) {
        if (range.count() == 1) {
            // The block cannot be reconciled. Reads of it fail until it is overwritten.
            LOG.error(
                    LogMarkers.READ_FAILED,
                    "{}: no member has an intact copy of {}",
                    group.id(),
                    range);
            return;
        }
        for (int i = 0; i < range.count(); i++) {
            left.addLast(new BlockRange(range.chunk(), range.first() + i, 1));
        }
    }
}
