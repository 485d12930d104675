package io.ashlar.replication.group.coding;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists a group's chunks in order, one stripe map's id for each. Owned by the group's shard. */
final class GroupWalk {
    private static final int PAGE = 256;

    private final CodingTerm term;
    private final Predicate<ChunkId> isWanted;
    private final @Nullable VolumeId only;
    private final Deque<ChunkId> listed = new ArrayDeque<>();
    private Optional<ChunkId> after;
    private @Nullable ChunkId last;
    private boolean isListed;

    /**
     * @param only null for all volumes
     * @param isWanted selects a chunk by any of its layers
     */
    GroupWalk(CodingTerm term, @Nullable VolumeId only, Predicate<ChunkId> isWanted) {
        this.term = term;
        this.only = only;
        this.isWanted = isWanted;
        after = only == null ? Optional.empty() : ChunkId.before(only, 0);
    }

    /** Passes the next chunk, or null after the last. It is not called after the term has ended. */
    void next(Consumer<@Nullable ChunkId> then) {
        if (!listed.isEmpty() || isListed) {
            then.accept(listed.poll());
            return;
        }
        term.replica
                .device()
                .chunks(
                        term.group.id(),
                        after,
                        PAGE,
                        term.group.shard(),
                        page -> {
                            if (term.primary.isServing()) {
                                onPage(page);
                                next(then);
                            }
                        });
    }

    private void onPage(List<ChunkId> page) {
        isListed = page.size() < PAGE;
        for (ChunkId chunk : page) {
            ChunkId id = chunk.in(ChunkId.STRIPE_MAP_LAYER);
            if (only != null && !only.equals(chunk.volume())) {
                isListed = true;
            } else if (!id.equals(last) && isWanted.test(chunk)) {
                listed.add(id);
                last = id;
            }
            after = Optional.of(chunk);
        }
    }
}
