package io.ashlar.metadata.state;

import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The last recovery from a lost majority (docs/dev/protocol.md, "Generations").
 *
 * @param generation the time of the recovery in milliseconds since 1970, and higher than that of
 *     any recovery before; 0 if there was none
 * @param stateMillis when the state that it started from was saved
 * @param epoch that it gave every placement group
 * @param unknownPoolsFrom the first pool id that the saved state had not assigned
 * @param unknownPoolsTo the first pool id after the recovery
 * @param positions how far each group's log reached on the replica that was kept
 * @param isOpen whether the disks may have data that the state does not describe; nothing is freed
 *     then, until an administrator finishes the recovery
 * @param held volumes that hosts do not see, with the reasons
 * @param former the recovery before it, if format version 5 or an older one has recorded that
 */
@RecordBuilder
public record Recovery(
        long generation,
        long stateMillis,
        long epoch,
        int unknownPoolsFrom,
        int unknownPoolsTo,
        SortedMap<PgId, Position> positions,
        boolean isOpen,
        SortedMap<VolumeId, Set<Hold>> held,
        Optional<Recovery> former)
        implements RecoveryBuilder.With {
    /** The longest chain of former recoveries. */
    public static final int HISTORY_MAX = 8;

    public static final Recovery NONE =
            new Recovery(
                    0,
                    0,
                    0,
                    0,
                    0,
                    Collections.emptySortedMap(),
                    false,
                    Collections.emptySortedMap(),
                    Optional.empty());

    public Recovery {
        positions = Collections.unmodifiableSortedMap(new TreeMap<>(positions));
        held = Collections.unmodifiableSortedMap(new TreeMap<>(held));
    }

    /**
     * The end of a group's history.
     *
     * @param epoch the last one at which the kept replica is known to have been a member
     * @param sequence of its last entry
     */
    public record Position(long epoch, long sequence) {}

    public boolean holds(VolumeId volume) {
        return held.containsKey(volume);
    }

    public boolean isRestored(VolumeId volume) {
        return held.getOrDefault(volume, Set.of()).contains(Hold.RESTORED);
    }

    /** The held volumes that have not been deleted since. */
    public List<VolumeRecord> heldVolumes(ControlState state) {
        return state.volumes().values().stream()
                .filter(volume -> holds(volume.id()) && !volume.isTrashed())
                .toList();
    }

    /**
     * Holds volumes that restored disks have left incomplete. Nothing is freed until that is
     * finished.
     */
    public Recovery holdingRestored(Collection<VolumeId> volumes) {
        TreeMap<VolumeId, Set<Hold>> all = new TreeMap<>(held);
        for (VolumeId volume : volumes) {
            Set<Hold> reasons = EnumSet.of(Hold.RESTORED);
            reasons.addAll(all.getOrDefault(volume, Set.of()));
            all.put(volume, Collections.unmodifiableSet(reasons));
        }
        return with().isOpen(true).held(all).build();
    }

    public Recovery releasing(Collection<VolumeId> volumes) {
        TreeMap<VolumeId, Set<Hold>> left = new TreeMap<>(held);
        volumes.forEach(left::remove);
        return withHeld(left);
    }

    public Recovery finished() {
        return with().isOpen(false).held(Collections.emptySortedMap()).build();
    }
}
