package io.ashlar.metadata.recovery;

import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.NavigableSet;
import java.util.TreeMap;

/** What the kept replicas have of one volume, at one location. */
final class VolumeChunks {
    /**
     * Where a volume's chunks are placed. Each move draws a new base, so a volume that has returned
     * to its pool is usually at another location than before.
     *
     * @param base as in {@link VolumeRecord}; 0 if the pool is unknown
     */
    record Location(int pool, int base) implements Comparable<Location> {
        static Location of(VolumeRecord volume) {
            return new Location(volume.pool(), volume.base());
        }

        static Location of(PgId group, Survey.Layer layer, ControlState state) {
            Pool pool = state.pools().get(group.pool());
            return new Location(
                    group.pool(),
                    pool == null ? 0 : pool.striping().baseOf(group.index(), layer.lastChunk()));
        }

        @Override
        public int compareTo(Location other) {
            return pool != other.pool
                    ? Integer.compare(pool, other.pool)
                    : Integer.compare(base, other.base);
        }
    }

    /** The highest chunk index of each layer. */
    private final TreeMap<Long, Long> lastChunks = new TreeMap<>();

    void add(Survey.Layer layer) {
        lastChunks.merge(layer.layer(), layer.lastChunk(), Math::max);
    }

    NavigableSet<Long> layers() {
        return lastChunks.navigableKeySet();
    }

    /** How many chunks a volume needs to cover all of the layers from this one on. */
    long chunkCount(long fromLayer) {
        return lastChunks.tailMap(fromLayer).values().stream()
                .mapToLong(last -> last + 1)
                .max()
                .orElse(0);
    }
}
