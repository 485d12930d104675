package io.ashlar.replication.group.shared;

import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.JobRecord;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.state.VolumeRecord;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The changes between two views that can leave garbage in a group.
 *
 * @param departed volumes that were deleted, or whose move to another pool has ended
 * @param isIncomplete whether there may be more of them than are listed
 * @param relayered volumes whose layers have changed, other than by a new snapshot
 */
public record VolumeChanges(
        List<VolumeId> departed, boolean isIncomplete, List<VolumeId> relayered) {
    private static final VolumeChanges NONE = new VolumeChanges(List.of(), false, List.of());

    /** More new ids than this are not checked one by one; a recovery skips a million. */
    private static final int NEW_IDS_MAX = 4_096;

    /** Compares each pair of views once per shard, instead of once per group. Thread-safe. */
    public static final class Cache {
        private record Last(ControlState former, ControlState newer, VolumeChanges changes) {}

        private final Map<Shard, Last> byShard = new ConcurrentHashMap<>();

        @SuppressWarnings("ReferenceEquality") // the groups of a shard share their views
        public VolumeChanges between(Shard shard, ControlState former, ControlState newer) {
            if (former.volumes() == newer.volumes() && former.jobs() == newer.jobs()) {
                return NONE;
            }
            Last last = byShard.get(shard);
            if (last == null || last.former != former || last.newer != newer) {
                last = new Last(former, newer, of(former, newer));
                byShard.put(shard, last);
            }
            return last.changes;
        }
    }

    static VolumeChanges of(ControlState former, ControlState newer) {
        List<VolumeId> departed = new ArrayList<>();
        List<VolumeId> relayered = new ArrayList<>();
        // Ids are never reused, so new volumes follow all former ones.
        Iterator<VolumeRecord> remaining = newer.volumes().values().iterator();
        VolumeRecord now = remaining.hasNext() ? remaining.next() : null;
        for (VolumeRecord before : former.volumes().values()) {
            if (now == null || !now.id().equals(before.id())) {
                departed.add(before.id());
                continue;
            }
            if (now.pool() != before.pool()) {
                departed.add(now.id());
            }
            if (!before.layers().equals(now.layers())
                    && !now.layers().areOnlyFrozenSince(before.layers())) {
                relayered.add(now.id());
            }
            now = remaining.hasNext() ? remaining.next() : null;
        }
        boolean isIncomplete = newer.nextVolumeId() - former.nextVolumeId() > NEW_IDS_MAX;
        for (long id = former.nextVolumeId(); !isIncomplete && id < newer.nextVolumeId(); id++) {
            if (!newer.volumes().containsKey(new VolumeId(id))) {
                departed.add(new VolumeId(id));
            }
        }
        for (JobRecord job : former.jobs().open().toList()) {
            if (job.kind() instanceof JobKind.MovePool move
                    && PoolMoves.isInProgress(former, move)
                    && !PoolMoves.inProgress(newer).contains(job.id())) {
                departed.add(move.volume());
            }
        }
        return new VolumeChanges(departed, isIncomplete, relayered);
    }
}
