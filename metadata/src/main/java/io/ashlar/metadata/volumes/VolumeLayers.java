package io.ashlar.metadata.volumes;

import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.metadata.model.SortedMaps;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The generations of a volume's contents (docs/dev/protocol.md, "Layers"). Only the newest layer is
 * written; a snapshot freezes it and opens the next. Nothing is copied: a read takes each block
 * from the newest layer that has it.
 *
 * @param newest the layer that is written; numbers are never reused
 * @param since the oldest of the volume's own layers that is still visible: later than the first if
 *     it began as a clone, or was rolled back or formatted
 * @param below the spans that supply missing blocks, newest first: the snapshot that it was cloned
 *     from, or rolled back to
 * @param snapshots by layer
 * @param copyPoints snapshots behind ROD tokens, by layer
 */
@RecordBuilder
public record VolumeLayers(
        long newest,
        long since,
        List<LayerSpan> below,
        SortedMap<Long, SnapshotRecord> snapshots,
        SortedMap<Long, CopyPointRecord> copyPoints)
        implements VolumeLayersBuilder.With {
    /** The layers of a new volume. */
    public static final VolumeLayers FIRST =
            new VolumeLayers(
                    ChunkId.FIRST_LAYER,
                    ChunkId.FIRST_LAYER,
                    List.of(),
                    Collections.emptySortedMap());

    /** Without copy points. */
    public VolumeLayers(
            long newest,
            long since,
            List<LayerSpan> below,
            SortedMap<Long, SnapshotRecord> snapshots) {
        this(newest, since, below, snapshots, Collections.emptySortedMap());
    }

    /** The layers of a new clone: an empty layer on top of the snapshot's spans. */
    public static VolumeLayers over(List<LayerSpan> below) {
        long first = ChunkId.FIRST_LAYER + 1;
        return new VolumeLayers(first, first, below, Collections.emptySortedMap());
    }

    /** The spans below the newest layer, newest first. */
    public List<LayerSpan> beneath(VolumeId volume) {
        if (newest == since) {
            return below;
        }
        List<LayerSpan> beneath = new ArrayList<>(1 + below.size());
        beneath.add(new LayerSpan(volume, since, newest - 1));
        beneath.addAll(below);
        return beneath;
    }

    /** The spans that a read of the volume consults, newest first. */
    public List<LayerSpan> layers(VolumeId volume) {
        List<LayerSpan> layers = new ArrayList<>(1 + below.size());
        layers.add(new LayerSpan(volume, since, newest));
        layers.addAll(below);
        return layers;
    }

    public Optional<SnapshotRecord> snapshotNamed(String name) {
        return snapshots.values().stream().filter(s -> s.name().equals(name)).findFirst();
    }

    /** The names of the protected snapshots, oldest first. */
    public List<String> protectedSnapshots() {
        return snapshots.values().stream()
                .filter(SnapshotRecord::isProtected)
                .map(SnapshotRecord::name)
                .toList();
    }

    /** The snapshot or unexpired copy point that froze a layer; null if there is none. */
    public @Nullable SnapshotRecord readable(long layer) {
        CopyPointRecord point = copyPoints.get(layer);
        return point != null && !point.isOver() ? point.contents() : snapshots.get(layer);
    }

    /**
     * Whether the only change from {@code former} is new snapshots or copy points, so that no block
     * has become unreferenced.
     */
    public boolean areOnlyFrozenSince(VolumeLayers former) {
        return since == former.since
                && below.equals(former.below)
                && snapshots.entrySet().containsAll(former.snapshots.entrySet())
                && copyPoints.entrySet().containsAll(former.copyPoints.entrySet())
                && (snapshots.containsKey(former.newest) || copyPoints.containsKey(former.newest));
    }

    /** All snapshots and unexpired copy points. */
    public List<SnapshotRecord> readable() {
        List<SnapshotRecord> all = new ArrayList<>(snapshots.values());
        for (CopyPointRecord point : copyPoints.values()) {
            if (!point.isOver()) {
                all.add(point.contents());
            }
        }
        return all;
    }

    /** The volumes with a span below its own layers, or below those of a snapshot or copy point. */
    Set<VolumeId> mentioned() {
        Set<VolumeId> volumes = new HashSet<>();
        below.forEach(span -> volumes.add(span.volume()));
        snapshots
                .values()
                .forEach(each -> each.below().forEach(span -> volumes.add(span.volume())));
        copyPoints
                .values()
                .forEach(each ->
                        each.contents().below().forEach(span -> volumes.add(span.volume())));
        return volumes;
    }

    /** Replaces the spans of the volume, its snapshots and its copy points by equivalent ones. */
    public VolumeLayers withSpans(VolumeId volume, UnaryOperator<List<LayerSpan>> change) {
        List<LayerSpan> spans = change.apply(layers(volume));
        TreeMap<Long, SnapshotRecord> all = new TreeMap<>(snapshots);
        all.replaceAll((_, snapshot) -> snapshot.withSpans(volume, change));
        TreeMap<Long, CopyPointRecord> points = new TreeMap<>(copyPoints);
        points.replaceAll((_, point) ->
                new CopyPointRecord(
                        point.contents().withSpans(volume, change), point.key(), point.isOver()));
        return new VolumeLayers(
                newest,
                spans.getFirst().first(),
                List.copyOf(spans.subList(1, spans.size())),
                Collections.unmodifiableSortedMap(all),
                Collections.unmodifiableSortedMap(points));
    }

    /** The spans below its own layers, or below those of a snapshot or copy point. */
    public Set<LayerSpan> inheritedSpans() {
        Set<LayerSpan> spans = new HashSet<>(below);
        readable().forEach(snapshot -> spans.addAll(snapshot.below()));
        return spans;
    }

    /** The volumes that own the {@link #inheritedSpans}; may include this one. */
    public SortedSet<VolumeId> sources() {
        SortedSet<VolumeId> sources = new TreeSet<>();
        inheritedSpans().forEach(span -> sources.add(span.volume()));
        return sources;
    }

    /** Freezes the newest layer as a snapshot, and opens the next. */
    public VolumeLayers frozen(String name, long bytes, long millis) {
        SnapshotRecord snapshot =
                new SnapshotRecord(name, newest, since, below, bytes, millis, false);
        return with().newest(newest + 1).snapshots(with(snapshot)).build();
    }

    /** Opens a new layer without taking a snapshot. */
    public VolumeLayers opened() {
        return withNewest(newest + 1);
    }

    /** Rolls back to a snapshot; the newest layer must still be empty. */
    public VolumeLayers rolledBack(VolumeId volume, SnapshotRecord to) {
        return onTopOf(to.layers(volume));
    }

    /** Puts the newest layer, which must still be empty, on top of these spans. */
    public VolumeLayers onTopOf(List<LayerSpan> others) {
        return with().since(newest).below(others).build();
    }

    /** Drops the spans below, after a flatten has copied their blocks. */
    public VolumeLayers flattened() {
        return withBelow(List.of());
    }

    /**
     * The layers after a pool move, where each holds its difference from the one before. A new
     * layer is opened, which a node that has not seen the move cannot name. Copy points are not
     * moved, and expire.
     *
     * @param first the oldest layer there
     */
    VolumeLayers moved(long first) {
        TreeMap<Long, SnapshotRecord> all = new TreeMap<>(snapshots);
        all.replaceAll((_, snapshot) -> snapshot.moved(first));
        TreeMap<Long, CopyPointRecord> points = new TreeMap<>(copyPoints);
        points.replaceAll((_, point) -> point.over());
        return new VolumeLayers(
                newest + 1,
                first,
                List.of(),
                Collections.unmodifiableSortedMap(all),
                Collections.unmodifiableSortedMap(points));
    }

    /** Opens an empty layer that hides all earlier contents. */
    public VolumeLayers formatted() {
        return new VolumeLayers(newest + 1, newest + 1, List.of(), snapshots, copyPoints);
    }

    /** Adds or updates a snapshot. */
    public VolumeLayers changed(SnapshotRecord snapshot) {
        return withSnapshots(with(snapshot));
    }

    public VolumeLayers without(SnapshotRecord snapshot) {
        return withSnapshots(SortedMaps.without(snapshots, snapshot.layer()));
    }

    /** Freezes the newest layer as a copy point, and opens the next. */
    public VolumeLayers frozenForCopies(long bytes, CopyPointKey key) {
        SnapshotRecord contents = new SnapshotRecord("", newest, since, below, bytes, 0, false);
        TreeMap<Long, CopyPointRecord> all = new TreeMap<>(copyPoints);
        all.put(newest, new CopyPointRecord(contents, key, false));
        return with().newest(newest + 1).copyPoints(Collections.unmodifiableSortedMap(all)).build();
    }

    /** Expires a copy point, or removes it if it had already expired. */
    public VolumeLayers ended(long layer) {
        TreeMap<Long, CopyPointRecord> left = new TreeMap<>(copyPoints);
        left.computeIfPresent(layer, (_, point) -> point.isOver() ? null : point.over());
        return with(left);
    }

    /**
     * Expires the copy points that depend on a deleted volume; unlike snapshots, they do not
     * prevent its deletion.
     */
    public VolumeLayers afterLossOf(VolumeId volume) {
        if (copyPoints.values().stream().noneMatch(point -> point.dependsOn(volume))) {
            return this;
        }
        TreeMap<Long, CopyPointRecord> points = new TreeMap<>(copyPoints);
        points.replaceAll((_, point) -> point.dependsOn(volume) ? point.over() : point);
        return with(points);
    }

    public VolumeLayers with(SortedMap<Long, CopyPointRecord> others) {
        return withCopyPoints(Collections.unmodifiableSortedMap(others));
    }

    private SortedMap<Long, SnapshotRecord> with(SnapshotRecord snapshot) {
        return SortedMaps.with(snapshots, snapshot.layer(), snapshot);
    }
}
