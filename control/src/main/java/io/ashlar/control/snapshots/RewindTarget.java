package io.ashlar.control.snapshots;

import io.ashlar.common.LayerSpan;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Finds the newest snapshot of the contents that a volume's hosts saw at a given time. That is not
 * always the newest snapshot taken by then: after a rollback, hosts saw an older snapshot, not the
 * rollback's safety snapshot.
 */
public final class RewindTarget {
    private RewindTarget() {}

    public static SnapshotRecord snapshot(VolumeRecord volume, Instant time) {
        SnapshotRecord newest =
                volume.layers().snapshots().values().stream()
                        .filter(snapshot -> snapshot.millis() <= time.toEpochMilli())
                        .max(
                                Comparator.comparingLong(SnapshotRecord::millis)
                                        .thenComparing(SnapshotRecord::layer))
                        .orElseThrow(() ->
                                ControlException.notFound(
                                        "volume '"
                                                + volume.name()
                                                + "' has no snapshot up to "
                                                + time.truncatedTo(ChronoUnit.SECONDS),
                                        "'ashlar snapshot list' shows those that it has"));
        List<LayerSpan> after = after(volume, newest);
        boolean isKept = newest.name().startsWith(SnapshotOperations.SAFETY_PREFIX);
        boolean wentOn = after.stream().anyMatch(span -> has(span, volume, newest.layer()));
        if (wentOn && !isKept) {
            return newest;
        }
        // A rollback starts the next layer on top of the layers of its target snapshot.
        if (!wentOn && after.getFirst().first() == newest.layer() + 1 && after.size() > 1) {
            SnapshotRecord again = volume.layers().snapshots().get(after.get(1).last());
            if (again != null && has(after.get(1), volume, again.layer())) {
                return again;
            }
        }
        throw ControlException.conflict(
                "cannot_tell",
                "volume '"
                        + volume.name()
                        + "' was rolled back or formatted after its snapshot "
                        + newest.name()
                        + ", so what hosts saw at "
                        + time.truncatedTo(ChronoUnit.SECONDS)
                        + " is unknown",
                "choose one of 'ashlar snapshot list "
                        + volume.name()
                        + "', and go back to it, for example with 'ashlar snapshot rollback "
                        + volume.name()
                        + "@"
                        + newest.name()
                        + "'");
    }

    /** The layers of the next snapshot, or the current ones if there is none; newest first. */
    private static List<LayerSpan> after(VolumeRecord volume, SnapshotRecord snapshot) {
        Map<Long, SnapshotRecord> later = volume.layers().snapshots().tailMap(snapshot.layer() + 1);
        return later.isEmpty()
                ? volume.layers().layers(volume.id())
                : later.values().iterator().next().layers(volume.id());
    }

    private static boolean has(LayerSpan span, VolumeRecord volume, long layer) {
        return span.volume().equals(volume.id()) && span.first() <= layer && layer <= span.last();
    }
}
