package io.ashlar.volume.statistics;

import io.ashlar.common.VolumeId;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * This process's I/O statistics as owner, by volume, since it started. Volumes that have moved away
 * are kept, so that the sum over all nodes never decreases. Thread-safe.
 */
public final class VolumeStatistics {
    private final ConcurrentSkipListMap<VolumeId, IoStatistics> byVolume =
            new ConcurrentSkipListMap<>();

    /** Returns the counters for a volume's owner to update. */
    public IoStatistics of(VolumeId volume) {
        return byVolume.computeIfAbsent(volume, _ -> new IoStatistics());
    }

    /**
     * Returns a volume's totals, which are zero if it was never owned here. Must be called on its
     * owner's loop.
     *
     * @param nanos the process's clock
     */
    public VolumeTotals totals(VolumeId volume, long nanos) {
        IoStatistics statistics = byVolume.get(volume);
        return statistics == null ? VolumeTotals.NONE : statistics.totals(nanos);
    }

    /**
     * Returns the cumulative samples.
     *
     * @param volumes the existing volumes; the statistics of others are dropped
     */
    public SortedMap<VolumeId, IoSample> sample(Set<VolumeId> volumes) {
        byVolume.keySet().retainAll(volumes);
        SortedMap<VolumeId, IoSample> samples = new TreeMap<>();
        byVolume.forEach((volume, statistics) -> samples.put(volume, statistics.sample()));
        return samples;
    }
}
