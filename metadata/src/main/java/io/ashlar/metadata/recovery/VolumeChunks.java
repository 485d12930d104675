package io.ashlar.metadata.recovery;

import io.ashlar.common.PgId;
import io.ashlar.metadata.state.Pool;
import io.ashlar.metadata.state.Survey;
import java.util.NavigableSet;
import java.util.TreeMap;

/** What the kept replicas of one pool have of one volume. */
final class VolumeChunks {
    /** The highest chunk index of each layer. */
    private final TreeMap<Long, Long> lastChunks = new TreeMap<>();

    private long groupMinusChunk;

    void add(PgId group, Survey.Layer layer) {
        lastChunks.merge(layer.layer(), layer.lastChunk(), Math::max);
        groupMinusChunk = group.index() - layer.lastChunk();
    }

    NavigableSet<Long> layers() {
        return lastChunks.navigableKeySet();
    }

    /** How many chunks a volume needs to show all of the layers from this one on. */
    long chunkCount(long fromLayer) {
        return lastChunks.tailMap(fromLayer).values().stream()
                .mapToLong(last -> last + 1)
                .max()
                .orElse(0);
    }

    /** The placement group of chunk 0. */
    int base(Pool pool) {
        return Math.floorMod(groupMinusChunk, pool.pgCount());
    }
}
