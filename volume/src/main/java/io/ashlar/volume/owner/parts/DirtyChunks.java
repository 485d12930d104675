package io.ashlar.volume.owner.parts;

import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.BitSet;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a volume that a flush must cover, so that it need not visit thousands of groups.
 * Indexes are kept modulo the largest number of groups, which gives the group at any number.
 */
public final class DirtyChunks {
    /** Null for all chunks. */
    private final @Nullable BitSet indexes;

    private DirtyChunks(@Nullable BitSet indexes) {
        this.indexes = indexes;
    }

    public static DirtyChunks all() {
        return new DirtyChunks(null);
    }

    public static DirtyChunks none() {
        return new DirtyChunks(new BitSet());
    }

    public void add(long chunk) {
        if (indexes != null) {
            indexes.set((int) (chunk % Limits.GROUPS_PER_POOL_MAX));
        }
    }

    public SortedSet<PgId> groups(VolumeRecord volume, Pool pool) {
        // Consecutive chunks are in distinct groups.
        IntStream chunks =
                indexes != null
                        ? indexes.stream()
                        : IntStream.range(0, (int) Math.min(pool.pgCount(), volume.chunkCount()));
        SortedSet<PgId> groups = new TreeSet<>();
        chunks.forEach(chunk -> groups.add(volume.placementGroup(chunk, pool)));
        return groups;
    }
}
