package io.ashlar.metadata.model;

import io.ashlar.common.VolumeId;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * An immutable sorted map whose values refer to volumes, with an index from each volume to the keys
 * that refer to it. The first query builds the index, and updates maintain it from then on.
 */
public final class MapByVolume<K extends Comparable<? super K>, V>
        extends ForwardingSortedMap<K, V> {
    private final TreePMap<K, V> entries;
    private final Function<V, Set<VolumeId>> volumes;
    private final @Nullable Candidates<K> candidates;
    private volatile @Nullable Index<VolumeId, K> index;

    /** Replaces the index in a view of a larger map. */
    private record Candidates<K>(Function<VolumeId, Set<K>> ofWhole, SortedSet<K> updated) {}

    private MapByVolume(
            TreePMap<K, V> entries,
            Function<V, Set<VolumeId>> volumes,
            @Nullable Candidates<K> candidates,
            @Nullable Index<VolumeId, K> index) {
        this.entries = entries;
        this.volumes = volumes;
        this.candidates = candidates;
        this.index = index;
    }

    /**
     * @param volumes those that a value refers to; ignored if the map already is of this type
     */
    public static <K extends Comparable<? super K>, V> MapByVolume<K, V> of(
            SortedMap<K, V> map, Function<V, Set<VolumeId>> volumes) {
        return map instanceof MapByVolume<K, V> same
                ? same
                : new MapByVolume<>(TreePMap.fromSortedMap(map), volumes, null, null);
    }

    /**
     * The same map without a separate index.
     *
     * @param keys gives at least the keys that refer to a volume
     */
    public MapByVolume<K, V> searchedBy(Function<VolumeId, Set<K>> keys) {
        return new MapByVolume<>(
                entries, volumes, new Candidates<>(keys, Collections.emptySortedSet()), null);
    }

    @Override
    protected TreePMap<K, V> entries() {
        return entries;
    }

    public SortedSet<K> keysOf(VolumeId volume) {
        if (candidates != null) {
            SortedSet<K> keys = new TreeSet<>(candidates.updated());
            keys.addAll(candidates.ofWhole().apply(volume));
            keys.removeIf(key -> !volumesOf(get(key)).contains(volume));
            return keys;
        }
        Index<VolumeId, K> known = index;
        if (known == null) {
            known = new Index<>();
            for (Entry<K, V> entry : entrySet()) {
                known = known.updated(entry.getKey(), Set.of(), volumesOf(entry.getValue()));
            }
            index = known;
        }
        return known.keysWith(volume);
    }

    /** Null removes the key. */
    public MapByVolume<K, V> with(K key, @Nullable V value) {
        Index<VolumeId, K> known = index;
        return new MapByVolume<>(
                value == null ? entries.minus(key) : entries.plus(key, value),
                volumes,
                candidates == null
                        ? null
                        : new Candidates<>(
                                candidates.ofWhole(),
                                SortedMaps.withMember(candidates.updated(), key, true)),
                known == null ? null : known.updated(key, volumesOf(get(key)), volumesOf(value)));
    }

    private Set<VolumeId> volumesOf(@Nullable V value) {
        return value == null ? Set.of() : volumes.apply(value);
    }
}
