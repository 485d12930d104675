package io.ashlar.replication.group.catchup;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Sizes;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.wire.CatchUpMessage.StoredChunk;
import io.ashlar.replication.wire.CatchUpMessage.StoredPage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the blocks that the primary or a learner stores, from their indexes. What only one has is
 * copied, and the rest is compared. The lists may age, since the learner receives every later
 * entry. Owned by the group's shard.
 */
final class StoredBlocks implements PieceSource {
    /** One replica's chunks that are listed and not yet turned into pieces. */
    private static final class Listing {
        final TreeMap<ChunkId, BitSet> chunks = new TreeMap<>();
        Optional<ChunkId> after;
        boolean isAtEnd;
        boolean isRequested;

        Listing(Optional<ChunkId> after) {
            this.after = after;
        }

        boolean needsPage() {
            return chunks.isEmpty() && !isAtEnd;
        }

        void add(List<StoredChunk> page, boolean isLast) {
            page.forEach(stored -> chunks.put(stored.chunk(), stored.blocks()));
            after = page.isEmpty() ? after : Optional.of(page.getLast().chunk());
            isAtEnd = isLast;
            isRequested = false;
        }

        BitSet take(ChunkId chunk) {
            BitSet blocks = chunks.remove(chunk);
            return blocks == null ? new BitSet() : blocks;
        }
    }

    private final GroupContext group;
    private final Consumer<Optional<ChunkId>> requestTheirs;
    private final int blocksMax;
    private final Listing own;
    private final Listing theirs;

    /** The blocks of uncommitted entries, which the primary's index may not list yet. */
    private final Listing uncommitted;

    private @Nullable Consumer<Page> waiting;

    /**
     * @param from the first chunk
     * @param requestTheirs asks the learner for its chunks after one; see {@link #onTheirs}
     */
    StoredBlocks(
            GroupContext group,
            ChunkId from,
            List<BlockRange> uncommittedRanges,
            Consumer<Optional<ChunkId>> requestTheirs) {
        this.group = group;
        this.requestTheirs = requestTheirs;
        this.blocksMax = group.environment().settings().copyBytes() / Sizes.BLOCK_BYTES;
        Optional<ChunkId> after = from.previous();
        this.own = new Listing(after);
        this.theirs = new Listing(after);
        this.uncommitted = new Listing(after);
        for (BlockRange range : uncommittedRanges) {
            if (range.chunk().compareTo(from) >= 0) {
                uncommitted
                        .chunks
                        .computeIfAbsent(range.chunk(), _ -> new BitSet())
                        .set(range.first(), range.end());
            }
        }
    }

    @Override
    public void next(Consumer<Page> done) {
        waiting = done;
        proceed();
    }

    void onTheirs(StoredPage page) {
        if (theirs.isRequested) {
            theirs.add(page.chunks(), page.last());
            proceed();
        }
    }

    private void proceed() {
        if (own.needsPage() && !own.isRequested) {
            own.isRequested = true;
            group.replica()
                    .listStored(
                            own.after,
                            group.environment().settings().chunksPerPage(),
                            (page, isLast) -> {
                                own.add(page, isLast);
                                proceed();
                            });
        }
        if (theirs.needsPage() && !theirs.isRequested) {
            theirs.isRequested = true;
            requestTheirs.accept(theirs.after);
        }
        Consumer<Page> done = waiting;
        if (done != null && !own.needsPage() && !theirs.needsPage()) {
            waiting = null;
            done.accept(takeListedByBoth());
        }
    }

    private Page takeListedByBoth() {
        Optional<ChunkId> last =
                Stream.of(own, theirs)
                        .filter(listing -> !listing.isAtEnd)
                        .map(listing -> listing.chunks.lastKey())
                        .min(Comparator.naturalOrder());
        TreeSet<ChunkId> chunks = new TreeSet<>();
        for (Listing listing : List.of(own, theirs, uncommitted)) {
            chunks.addAll(
                    last.map(end -> listing.chunks.headMap(end, true))
                            .orElse(listing.chunks)
                            .keySet());
        }
        List<Piece> pieces = new ArrayList<>();
        for (ChunkId chunk : chunks) {
            BitSet ours = own.take(chunk);
            ours.or(uncommitted.take(chunk));
            addPieces(chunk, ours, theirs.take(chunk), pieces);
        }
        return new Page(pieces, last.map(chunk -> chunk.in(chunk.layer() + 1)));
    }

    /** A piece may include blocks that neither has. They are not read, and not sent. */
    private void addPieces(ChunkId chunk, BitSet ours, BitSet other, List<Piece> pieces) {
        if (ours.isEmpty() && !other.isEmpty()) {
            pieces.add(Piece.eraseOrCopy(chunk, other, 0));
            return;
        }
        BitSet either = (BitSet) ours.clone();
        either.or(other);
        for (int first = either.nextSetBit(0), end; first >= 0; first = either.nextSetBit(end)) {
            end = either.previousSetBit((first / blocksMax + 1) * blocksMax - 1) + 1;
            BitSet stored = ours.get(first, end);
            pieces.add(
                    new Piece(
                            stored.intersects(other.get(first, end))
                                    ? Piece.Kind.COMPARE
                                    : Piece.Kind.COPY,
                            new BlockRange(chunk, first, end - first),
                            null,
                            stored.cardinality() * Sizes.BLOCK_BYTES));
        }
    }
}
