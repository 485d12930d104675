package io.ashlar.replication.group.catchup;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.common.ChunkId;
import io.ashlar.replication.wire.CatchUpProgress;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The pieces that remain of one catch-up, and the chunk before which all are done. It lists only as
 * many as the copies will need soon. Owned by the group's shard.
 */
final class CopyPlan {
    /** The next page is listed when fewer pieces are queued. */
    private static final int QUEUED_MIN = 256;

    private final ArrayDeque<PieceSource> sources = new ArrayDeque<>();
    private final PriorityQueue<Piece> queued =
            new PriorityQueue<>(Comparator.comparing(Piece::range, ChangedRange.ORDER));

    /** The number of pieces of each chunk that are queued or in flight. */
    private final TreeMap<ChunkId, Integer> open = new TreeMap<>();

    /** No piece of an earlier chunk is still to be listed. */
    private ChunkId listedBefore = CatchUpProgress.FIRST_CHUNK;

    private boolean isListing;

    /** Adds a source whose chunks come after those of the sources before it. */
    void add(PieceSource source) {
        sources.addLast(source);
    }

    void add(Piece piece) {
        queued.add(piece);
        open(piece.chunk());
    }

    /** Keeps the cursor from passing a chunk until a call of {@link #close}. */
    void open(ChunkId chunk) {
        open.merge(chunk, 1, Integer::sum);
    }

    /** Ends a piece, or a call of {@link #open}. */
    void close(ChunkId chunk) {
        open.computeIfPresent(chunk, (_, count) -> count == 1 ? null : count - 1);
    }

    /** Lists the next page if it will be needed soon, and then runs the task. */
    void listAhead(Runnable then) {
        if (isListing || sources.isEmpty() || queued.size() >= QUEUED_MIN) {
            return;
        }
        isListing = true;
        sources.getFirst()
                .next(page -> {
                    isListing = false;
                    page.pieces().forEach(this::add);
                    page.next().ifPresentOrElse(next -> listedBefore = next, sources::removeFirst);
                    then.run();
                });
    }

    @Nullable Piece peek() {
        return queued.peek();
    }

    /** Takes the next piece, which stays open. */
    void take() {
        queued.remove();
    }

    boolean isDone() {
        return sources.isEmpty() && open.isEmpty();
    }

    /** All chunks before this one are done. */
    ChunkId cursor() {
        if (open.isEmpty()) {
            return listedBefore;
        }
        return sources.isEmpty() || open.firstKey().compareTo(listedBefore) < 0
                ? open.firstKey()
                : listedBefore;
    }

    /** All pieces of the chunks before this one are listed; for a mutant. */
    ChunkId listedBefore() {
        return open.isEmpty() ? listedBefore : open.lastKey();
    }
}
