package io.ashlar.control.protection;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Backup;
import io.ashlar.common.VolumeId;
import io.ashlar.control.checks.BackupChecks;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.control.core.Timestamps;
import io.ashlar.control.mirrors.MirrorViews;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots, backups and mirrors from which a volume could be recovered. Being in a policy or a
 * mirror is not enough: a time is given only if that backup or point has the volume. Needs no
 * leader.
 */
public record ProtectionOperations(ControlAccess control) {

    public Schemas.Protection of(String name) {
        ControlState visible = control.newestKnown();
        VolumeRecord volume = Lookup.volume(visible, name);
        // A project's view has no policies, but its volumes are backed up by them.
        ControlState state = control.unfiltered();
        long now = control.env().millis();
        Mirror mirror = state.mirrors().byVolume().get(volume.id());
        List<SnapshotRecord> snapshots =
                volume.layers().snapshots().values().stream()
                        .filter(snapshot -> !isTemporary(snapshot, volume, mirror))
                        .toList();
        Optional<SnapshotRecord> last =
                snapshots.isEmpty() ? Optional.empty() : Optional.of(snapshots.getLast());
        return new Schemas.Protection(
                Timestamps.of(now),
                snapshots.size(),
                last.map(SnapshotRecord::name).orElse(null),
                last.map(snapshot -> Timestamps.of(snapshot.millis())).orElse(null),
                visible.schedules().values().stream()
                        .filter(schedule -> schedule.volumes().contains(volume.id()))
                        .map(SnapshotSchedule::name)
                        .toList(),
                state.backups().policies().values().stream()
                        .flatMap(policy -> backup(state, policy, volume.id(), now).stream())
                        .toList(),
                mirror == null ? null : mirror(mirror, volume.id(), now));
    }

    /** The cluster deletes these when the next backup or point is complete. */
    private static boolean isTemporary(
            SnapshotRecord snapshot, VolumeRecord volume, @Nullable Mirror mirror) {
        return snapshot.labels().containsKey(BackupPolicy.SNAPSHOT_LABEL)
                || (mirror != null
                        && snapshot.name().startsWith(MirrorPoint.PREFIX)
                        && mirror.points().stream()
                                .anyMatch(point -> snapshot.equals(point.snapshotOf(volume))));
    }

    private static Optional<Schemas.BackupProtection> backup(
            ControlState state, BackupPolicy policy, VolumeId id, long now) {
        BackupStatus status = policy.status();
        Optional<BackupRun> last = status.last().filter(run -> run.layers().containsKey(id));
        VolumeRecord volume = state.volumes().get(id);
        boolean isMember =
                policy.volumes().contains(id)
                        || (volume != null && policy.settings().selection().selects(volume));
        if (!isMember && last.isEmpty()) {
            return Optional.empty();
        }
        String summary;
        if (last.filter(run -> isDamaged(status, run)).isPresent()) {
            summary = "damaged";
        } else if (!policy.availableVolumes(state).contains(id)) {
            summary = "excluded";
        } else if (!status.error().isEmpty()) {
            summary = "failed";
        } else if (now > BackupChecks.deadlineMillis(policy)) {
            summary = "overdue";
        } else {
            summary = last.isPresent() ? "ok" : "waiting";
        }
        return Optional.of(
                new Schemas.BackupProtection(
                        hiddenFromProjects(policy.name()),
                        hiddenFromProjects(policy.settings().repository()),
                        summary,
                        last.map(run -> Timestamps.of(run.millis())).orElse(null)));
    }

    private static boolean isDamaged(BackupStatus status, BackupRun run) {
        return status.damagedRuns().contains(run.number())
                || status.ledger().lostBackups().contains(Backup.id(status.series(), run.number()))
                || !status.ledger().unreadable().isEmpty();
    }

    private static Schemas.MirrorProtection mirror(Mirror mirror, VolumeId id, long now) {
        Optional<MirrorPoint> point =
                mirror.recoveryPoint().filter(each -> each.layers().containsKey(id));
        String summary = MirrorViews.summary(mirror, now);
        return new Schemas.MirrorProtection(
                mirror.name(),
                hiddenFromProjects(mirror.peer()),
                mirror.role().label(),
                point.isEmpty() && summary.equals("ok") ? "copying" : summary,
                point.map(each -> Timestamps.of(each.millis())).orElse(null));
    }

    private static @Nullable String hiddenFromProjects(String name) {
        return ProjectContext.project().isEmpty() ? name : null;
    }
}
