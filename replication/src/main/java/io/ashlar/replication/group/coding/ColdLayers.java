package io.ashlar.replication.group.coding;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTable;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Finds the layers that have been frozen for the pool's cold time. It keeps the volumes of a few
 * earlier views, which all groups share, so its memory does not grow with the number of volumes.
 * Owned by the group's shard.
 */
final class ColdLayers {
    private static final int SAMPLES_PER_COLD_TIME = 4;

    private record Sample(long nanos, VolumeTable volumes) {}

    private final Deque<Sample> samples = new ArrayDeque<>();

    /** The volumes as they were at least the cold time ago; null before that has passed once. */
    private @Nullable VolumeTable cold;

    void onTick(long nowNanos, long coldNanos, VolumeTable present) {
        if (samples.isEmpty()
                || nowNanos - samples.getLast().nanos >= coldNanos / SAMPLES_PER_COLD_TIME) {
            samples.add(new Sample(nowNanos, present));
        }
        while (nowNanos - samples.getFirst().nanos >= coldNanos) {
            cold = samples.removeFirst().volumes;
        }
    }

    @Nullable VolumeTable volumes() {
        return cold;
    }

    /** The volume's oldest layer that is not cold. */
    long firstWarm(VolumeId id) {
        VolumeRecord volume = cold == null ? null : cold.get(id);
        return volume == null ? ChunkId.FIRST_LAYER : volume.layer();
    }
}
