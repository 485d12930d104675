package io.ashlar.replication.group.maintenance;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Visits a volume's chunks in a group sequentially, once per chunk regardless of its number of
 * layers. Owned by the group's shard.
 */
final class ChunkWalk {
    private static final int PAGE = 64;

    /** The action for one chunk. */
    interface Visit {
        /**
         * @param then continues with the next chunk
         */
        void chunk(long index, Runnable then);
    }

    private final GroupContext group;
    private final Replica replica;
    private final VolumeId volume;
    private final BooleanSupplier isWanted;
    private final Visit visit;
    private final Runnable end;

    /**
     * @param isWanted checked before each chunk; if false, the walk stops without calling {@code
     *     end}
     * @param end called after the last chunk
     */
    ChunkWalk(
            GroupContext group,
            VolumeId volume,
            BooleanSupplier isWanted,
            Visit visit,
            Runnable end) {
        this.group = group;
        this.replica = group.replica();
        this.volume = volume;
        this.isWanted = isWanted;
        this.visit = visit;
        this.end = end;
    }

    void begin() {
        list(ChunkId.before(volume, 0));
    }

    private void list(Optional<ChunkId> after) {
        replica.device().chunks(group.id(), after, PAGE, group.shard(), this::onPage);
    }

    private void onPage(List<ChunkId> chunks) {
        Deque<Long> indexes = new ArrayDeque<>();
        for (ChunkId chunk : chunks) {
            if (chunk.volume().equals(volume)
                    && (indexes.isEmpty() || indexes.getLast() != chunk.index())) {
                indexes.add(chunk.index());
            }
        }
        next(indexes, chunks.size() < PAGE || indexes.isEmpty());
    }

    private void next(Deque<Long> indexes, boolean isLast) {
        if (!isWanted.getAsBoolean()) {
            return;
        }
        if (indexes.isEmpty()) {
            end.run();
            return;
        }
        long index = indexes.remove();
        visit.chunk(
                index,
                () -> {
                    if (indexes.isEmpty() && !isLast) {
                        list(Optional.of(new ChunkId(volume, Long.MAX_VALUE, index)));
                    } else {
                        next(indexes, isLast);
                    }
                });
    }
}
