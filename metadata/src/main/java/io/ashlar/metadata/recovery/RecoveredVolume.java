package io.ashlar.metadata.recovery;

import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.recovery.VolumeChunks.Location;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import io.ashlar.metadata.volumes.rules.VolumeRules;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * A volume's record, adjusted to the chunks that exist (docs/dev/protocol.md, "Recovered volumes").
 *
 * @param holds what the chunks show and the state does not explain
 */
record RecoveredVolume(VolumeRecord volume, Set<Hold> holds) {
    /** Layer numbers that are skipped: nodes that were not surveyed may have used them. */
    static final long LAYER_GAP = 1 << 20;

    /** Maximum number of unknown layers that get a snapshot. */
    private static final int SNAPSHOTS_MAX = 16;

    private static final int LOGICAL_BLOCK_BYTES = 512;

    /**
     * @param mayBeOld whether the cluster may have run for long after the state was saved
     * @param millis the time of the recovery
     */
    static RecoveredVolume of(
            ControlState state,
            VolumeRecord saved,
            SortedMap<Location, VolumeChunks> chunks,
            boolean mayBeOld,
            long millis) {
        Set<Hold> holds = EnumSet.noneOf(Hold.class);
        VolumeRecord volume = locate(state, saved, chunks, mayBeOld, holds);
        VolumeChunks own = chunks.getOrDefault(Location.of(volume), new VolumeChunks());
        long chunkCount = own.chunkCount(saved.layer());
        if (chunkCount > volume.chunkCount()) {
            volume = volume.withBytes(chunkCount * volume.chunkBytes());
            holds.add(Hold.GROWN);
        }
        VolumeLayers layers = volume.layers();
        NavigableSet<Long> unknown = own.layers().tailSet(saved.layer(), false);
        if (!unknown.isEmpty()) {
            holds.add(Hold.NEWER_LAYERS);
            TreeSet<Long> frozen =
                    new TreeSet<>(unknown.descendingSet().stream().limit(SNAPSHOTS_MAX).toList());
            frozen.add(saved.layer());
            for (long layer : frozen) {
                layers = withSnapshot(layers, layer, volume.bytes(), millis);
            }
        }
        long highest =
                chunks.values().stream().mapToLong(each -> each.layers().last()).max().orElse(0);
        return new RecoveredVolume(
                volume.withLayers(
                        layers.withNewest(Math.max(highest, layers.newest()) + LAYER_GAP)),
                holds);
    }

    /**
     * Follows moves between pools that have completed: the former location is empty then. But so is
     * that of a clone that was never written, which stays if a recent state shows no last round.
     */
    private static VolumeRecord locate(
            ControlState state,
            VolumeRecord volume,
            SortedMap<Location, VolumeChunks> chunks,
            boolean mayBeOld,
            Set<Hold> holds) {
        boolean isUnmovedClone =
                !mayBeOld && !volume.layers().below().isEmpty() && !PoolMoves.isHeld(state, volume);
        VolumeRecord located = volume;
        for (Map.Entry<Location, VolumeChunks> entry : chunks.entrySet()) {
            Pool pool = state.pools().get(entry.getKey().pool());
            VolumeChunks there = entry.getValue();
            if (pool == null) {
                holds.add(Hold.IN_UNKNOWN_POOL);
            } else if (!chunks.containsKey(Location.of(located))
                    && isUnmovedClone
                    && there.layers().last() < volume.layer()) {
                holds.add(Hold.MOVING);
            } else if (!chunks.containsKey(Location.of(located))) {
                long first = Math.min(there.layers().first(), volume.layer());
                if (!volume.layers().snapshots().isEmpty()) {
                    first = Math.min(first, volume.layers().snapshots().firstKey());
                }
                located = volume.movedTo(pool.id(), entry.getKey().base(), first, state.index());
                holds.add(Hold.MOVED);
            } else if (!entry.getKey().equals(Location.of(located))
                    && there.layers().last() >= volume.layer()) {
                // A move that the state knows copies only layers that the state knows as frozen.
                holds.add(Hold.MOVING);
            }
        }
        return located;
    }

    private static VolumeLayers withSnapshot(
            VolumeLayers layers, long layer, long bytes, long millis) {
        String name = "recovered-" + layer;
        boolean fits =
                layers.snapshots().size() < Limits.SNAPSHOTS_PER_VOLUME_MAX
                        && layers.snapshotNamed(name).isEmpty();
        return fits ? layers.withNewest(layer).frozen(name, bytes, millis) : layers;
    }

    /** A volume of which only chunks exist; empty if they are in no pool that the state knows. */
    static Optional<RecoveredVolume> ofUnknown(
            ControlState state,
            VolumeId id,
            SortedMap<Location, VolumeChunks> chunks,
            ProcessId owner) {
        return chunks.entrySet().stream()
                .filter(entry -> state.pools().containsKey(entry.getKey().pool()))
                .max(Comparator.comparingLong(entry -> entry.getValue().chunkCount(0)))
                .map(entry -> {
                    Pool pool = Objects.requireNonNull(state.pools().get(entry.getKey().pool()));
                    VolumeChunks own = entry.getValue();
                    String name = "recovered-" + id.value();
                    while (state.volumeNamed(name).isPresent()) {
                        name += "-1";
                    }
                    VolumeRecord volume =
                            new VolumeRecord(
                                    id,
                                    name,
                                    pool.id(),
                                    Math.min(
                                            own.chunkCount(0) * Sizes.CHUNK_BYTES_DEFAULT,
                                            Limits.VOLUME_BYTES_MAX),
                                    Sizes.CHUNK_BYTES_DEFAULT,
                                    LOGICAL_BLOCK_BYTES,
                                    entry.getKey().base(),
                                    VolumeLayers.FIRST.withNewest(own.layers().last() + LAYER_GAP),
                                    VolumeRules.identity(state.clusterId(), id),
                                    owner,
                                    1,
                                    state.index(),
                                    null,
                                    false,
                                    -1,
                                    ReservationTable.EMPTY,
                                    VolumeTraits.NONE,
                                    Optional.empty());
                    return new RecoveredVolume(
                            volume,
                            chunks.size() == 1
                                    ? Set.of(Hold.UNKNOWN)
                                    : Set.of(Hold.UNKNOWN, Hold.MOVING));
                });
    }
}
