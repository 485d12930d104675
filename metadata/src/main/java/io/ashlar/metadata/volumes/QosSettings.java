package io.ashlar.metadata.volumes;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.SortedMaps;
import java.util.Collections;
import java.util.SortedMap;

/**
 * The limits of all volumes and pools that have any. Immutable.
 *
 * @param pools by id
 * @param volumes by id
 */
public record QosSettings(
        SortedMap<Integer, QosLimits> pools, SortedMap<VolumeId, QosLimits> volumes) {
    /** Nothing is limited. */
    public static final QosSettings EMPTY =
            new QosSettings(Collections.emptySortedMap(), Collections.emptySortedMap());

    public QosLimits ofPool(int pool) {
        return pools.getOrDefault(pool, QosLimits.NONE);
    }

    public QosLimits of(VolumeId volume) {
        return volumes.getOrDefault(volume, QosLimits.NONE);
    }

    public QosSettings withPool(int pool, QosLimits limits) {
        return new QosSettings(with(pools, pool, limits), volumes);
    }

    public QosSettings with(VolumeId volume, QosLimits limits) {
        return new QosSettings(pools, with(volumes, volume, limits));
    }

    private static <K> SortedMap<K, QosLimits> with(
            SortedMap<K, QosLimits> map, K key, QosLimits limits) {
        if (map.getOrDefault(key, QosLimits.NONE).equals(limits)) {
            return map;
        }
        return limits.isNone() ? SortedMaps.without(map, key) : SortedMaps.with(map, key, limits);
    }
}
