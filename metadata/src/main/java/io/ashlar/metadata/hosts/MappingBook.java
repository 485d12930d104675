package io.ashlar.metadata.hosts;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.MapByVolume;
import io.ashlar.metadata.model.SortedMaps;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The options of mappings, and what is known about the devices of hosts. Immutable.
 *
 * @param modes of the mappings that do not have the default mode, including those that a trashed
 *     volume gets back when it is restored
 * @param fencedHosts hosts that have no access to any volume
 * @param freedLuns the LUNs that each host has lost most recently, the newest last; those that
 *     every host has lost are under the empty name
 * @param snapshotViews the internal clones through which snapshots are mapped
 * @param heldLuns by host as in {@code freedLuns}, the newest last; recorded in format version 5
 * @param viewers what hosts may still have of the volumes that they have used; from format version
 *     6 on
 */
public record MappingBook(
        SortedMap<VolumeId, SortedMap<MappingTarget, Entry>> modes,
        SortedSet<String> fencedHosts,
        SortedMap<String, List<Integer>> freedLuns,
        SortedMap<VolumeId, Source> snapshotViews,
        SortedMap<String, List<HeldLun>> heldLuns,
        SortedMap<ViewerId, Viewer> viewers) {
    public static final MappingBook EMPTY =
            new MappingBook(
                    Collections.emptySortedMap(),
                    Collections.emptySortedSet(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap());

    /**
     * Between the names of a volume and its snapshot in the name of a view. No volume's name has
     * it.
     */
    public static final char VIEW_SEPARATOR = '@';

    public MappingBook {
        snapshotViews = indexed(snapshotViews);
        viewers = indexedViewers(viewers);
    }

    private static MapByVolume<ViewerId, Viewer> indexedViewers(SortedMap<ViewerId, Viewer> all) {
        return MapByVolume.of(all, Viewer::volumes);
    }

    private static MapByVolume<VolumeId, Source> indexed(SortedMap<VolumeId, Source> views) {
        return MapByVolume.of(views, source -> Set.of(source.volume()));
    }

    /** The mode of a mapping. Its LUN finds the mapping without a scan. */
    public record Entry(int lun, MappingMode mode) {}

    /** The snapshot that an internal clone shows. */
    public record Source(VolumeId volume, long layer) {}

    public MappingMode modeOf(VolumeId volume, MappingTarget target) {
        SortedMap<MappingTarget, Entry> ofVolume = modes.get(volume);
        Entry entry = ofVolume == null ? null : ofVolume.get(target);
        return entry == null ? MappingMode.DEFAULT : entry.mode();
    }

    public MappingBook with(VolumeId volume, MappingTarget target, Entry entry) {
        var ofVolume = new TreeMap<>(modes.getOrDefault(volume, Collections.emptySortedMap()));
        ofVolume.put(target, entry);
        return withModesOf(volume, ofVolume);
    }

    public MappingBook withModesOf(VolumeId volume, SortedMap<MappingTarget, Entry> entries) {
        return withModes(
                entries.isEmpty()
                        ? SortedMaps.without(modes, volume)
                        : SortedMaps.with(
                                modes, volume, Collections.unmodifiableSortedMap(entries)));
    }

    public MappingBook withModes(SortedMap<VolumeId, SortedMap<MappingTarget, Entry>> others) {
        return new MappingBook(
                SortedMaps.copyOf(others),
                fencedHosts,
                freedLuns,
                snapshotViews,
                heldLuns,
                viewers);
    }

    public MappingBook withFencedHosts(SortedSet<String> others) {
        return new MappingBook(
                modes,
                Collections.unmodifiableSortedSet(others),
                freedLuns,
                snapshotViews,
                heldLuns,
                viewers);
    }

    public MappingBook withFreedLuns(SortedMap<String, List<Integer>> others) {
        return new MappingBook(
                modes, fencedHosts, SortedMaps.copyOf(others), snapshotViews, heldLuns, viewers);
    }

    public MappingBook withHeldLuns(SortedMap<String, List<HeldLun>> others) {
        return new MappingBook(
                modes, fencedHosts, freedLuns, snapshotViews, SortedMaps.copyOf(others), viewers);
    }

    /** The views of a volume's snapshots. */
    public SortedSet<VolumeId> viewsOf(VolumeId volume) {
        return indexed(snapshotViews).keysOf(volume);
    }

    /** Null removes the view. */
    public MappingBook withSnapshotView(VolumeId view, @Nullable Source source) {
        return new MappingBook(
                modes,
                fencedHosts,
                freedLuns,
                indexed(snapshotViews).with(view, source),
                heldLuns,
                viewers);
    }

    /** {@link Viewer#NONE} if it has nothing. */
    public Viewer viewer(ViewerId id) {
        return viewers.getOrDefault(id, Viewer.NONE);
    }

    /** Those that have a view or a LUN of a volume. */
    public SortedSet<ViewerId> viewersOf(VolumeId volume) {
        return indexedViewers(viewers).keysOf(volume);
    }

    public SortedMap<ViewerId, Viewer> viewersOf(String initiator) {
        return viewers.subMap(new ViewerId(initiator, ""), new ViewerId(initiator + '\0', ""));
    }

    /** An empty viewer is removed. */
    @SuppressWarnings("ReferenceEquality") // an unchanged viewer is the same instance
    public MappingBook withViewer(ViewerId id, Viewer viewer) {
        if (viewer == viewer(id) || (viewer.isEmpty() && !viewers.containsKey(id))) {
            return this;
        }
        return new MappingBook(
                modes,
                fencedHosts,
                freedLuns,
                snapshotViews,
                heldLuns,
                indexedViewers(viewers).with(id, viewer.isEmpty() ? null : viewer));
    }
}
