package io.ashlar.metadata.healing;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Expires the snapshots behind ROD tokens (ADR 15), regardless of which node took them. Time is
 * measured by this leader's monotonic clock from when it first saw them, so clock skew never
 * expires one early, and a leader change only extends it.
 */
final class CopyPointTimes {
    private record Key(VolumeId volume, long layer, boolean isOver) {}

    private Map<Key, Long> seenNanos = new HashMap<>();

    void restart() {
        seenNanos.clear();
    }

    /** Commands for at most {@code max} expired copy points. */
    List<Command> step(ControlState state, long nowNanos, int max) {
        Map<Key, Long> seen = new HashMap<>();
        List<Command> ends = new ArrayList<>();
        for (VolumeRecord volume : state.volumes().values()) {
            for (CopyPointRecord point : volume.layers().copyPoints().values()) {
                Key key = new Key(volume.id(), point.contents().layer(), point.isOver());
                long since = seenNanos.getOrDefault(key, nowNanos);
                seen.put(key, since);
                if (nowNanos - since >= CopyPointRecord.KEPT.toNanos()
                        && ends.size() < max
                        && !PoolMoves.needs(state, key.volume, key.layer)) {
                    ends.add(new SnapshotCommand.EndCopyPoint(key.volume, key.layer, key.isOver));
                }
            }
        }
        seenNanos = seen;
        return ends;
    }
}
