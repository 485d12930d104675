package io.ashlar.metadata.volumes;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.model.VolumePriority;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.SortedMap;

/**
 * The QoS settings of all volumes and pools that have any. Immutable.
 *
 * @param pools their limits, by id
 * @param volumes their limits, by id
 * @param latencyTargets of pools, in microseconds
 * @param priorities those that are not the default
 */
@RecordBuilder
public record QosSettings(
        SortedMap<Integer, QosLimits> pools,
        SortedMap<VolumeId, QosLimits> volumes,
        SortedMap<Integer, Long> latencyTargets,
        SortedMap<VolumeId, VolumePriority> priorities)
        implements QosSettingsBuilder.With {
    /** Nothing is limited. */
    public static final QosSettings EMPTY =
            new QosSettings(Collections.emptySortedMap(), Collections.emptySortedMap());

    /** Only limits. */
    public QosSettings(
            SortedMap<Integer, QosLimits> pools, SortedMap<VolumeId, QosLimits> volumes) {
        this(pools, volumes, Collections.emptySortedMap(), Collections.emptySortedMap());
    }

    public QosLimits ofPool(int pool) {
        return pools.getOrDefault(pool, QosLimits.NONE);
    }

    public QosLimits of(VolumeId volume) {
        return volumes.getOrDefault(volume, QosLimits.NONE);
    }

    /** In microseconds; 0 if the pool has none. */
    public long latencyTarget(int pool) {
        return latencyTargets.getOrDefault(pool, 0L);
    }

    public VolumePriority priorityOf(VolumeId volume) {
        return priorities.getOrDefault(volume, VolumePriority.DEFAULT);
    }

    public QosSettings withPool(int pool, QosLimits limits) {
        return withPools(with(pools, pool, limits, limits.isNone()));
    }

    public QosSettings with(VolumeId volume, QosLimits limits) {
        return withVolumes(with(volumes, volume, limits, limits.isNone()));
    }

    public QosSettings withLatencyTarget(int pool, long micros) {
        return withLatencyTargets(with(latencyTargets, pool, micros, micros == 0));
    }

    public QosSettings with(VolumeId volume, VolumePriority priority) {
        return withPriorities(
                with(priorities, volume, priority, priority.equals(VolumePriority.DEFAULT)));
    }

    private static <K, V> SortedMap<K, V> with(
            SortedMap<K, V> map, K key, V value, boolean isDefault) {
        if (isDefault) {
            return map.containsKey(key) ? SortedMaps.without(map, key) : map;
        }
        return value.equals(map.get(key)) ? map : SortedMaps.with(map, key, value);
    }
}
