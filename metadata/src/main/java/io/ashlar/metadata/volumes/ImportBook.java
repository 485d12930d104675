package io.ashlar.metadata.volumes;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.SortedMaps;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Running imports, and the origins of imported snapshots.
 *
 * @param running by volume
 * @param origins by volume and newest layer: the ids of snapshots that came by an import
 */
public record ImportBook(
        SortedMap<VolumeId, ImportRecord> running,
        SortedMap<VolumeId, SortedMap<Long, UUID>> origins) {
    public static final ImportBook EMPTY =
            new ImportBook(Collections.emptySortedMap(), Collections.emptySortedMap());

    /** The original id of an imported snapshot; empty if it was taken here. */
    public Optional<UUID> origin(VolumeId volume, long layer) {
        SortedMap<Long, UUID> of = origins.get(volume);
        return of == null ? Optional.empty() : Optional.ofNullable(of.get(layer));
    }

    public ImportBook with(VolumeId volume, ImportRecord record) {
        return new ImportBook(SortedMaps.with(running, volume, record), origins);
    }

    /** Removes a volume's running import. */
    public ImportBook ended(VolumeId volume) {
        return new ImportBook(SortedMaps.without(running, volume), origins);
    }

    public ImportBook withOrigin(VolumeId volume, long layer, UUID id) {
        TreeMap<Long, UUID> of = new TreeMap<>(origins.getOrDefault(volume, new TreeMap<>()));
        of.put(layer, id);
        return withOrigins(volume, of);
    }

    /** Removes a deleted snapshot. */
    public ImportBook without(VolumeId volume, long layer) {
        if (origin(volume, layer).isEmpty()) {
            return this;
        }
        TreeMap<Long, UUID> of = new TreeMap<>(origins.getOrDefault(volume, new TreeMap<>()));
        of.remove(layer);
        return withOrigins(volume, of);
    }

    /** Removes a deleted volume. */
    public ImportBook without(VolumeId volume) {
        return running.containsKey(volume) || origins.containsKey(volume)
                ? ended(volume).withOrigins(volume, new TreeMap<>())
                : this;
    }

    private ImportBook withOrigins(VolumeId volume, SortedMap<Long, UUID> of) {
        return new ImportBook(
                running,
                of.isEmpty()
                        ? SortedMaps.without(origins, volume)
                        : SortedMaps.with(origins, volume, Collections.unmodifiableSortedMap(of)));
    }
}
