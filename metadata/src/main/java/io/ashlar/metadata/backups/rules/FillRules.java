package io.ashlar.metadata.backups.rules;

import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupBook;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.jobs.rules.JobRules;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Volumes with an external base (docs/dev/protocol.md, "External bases"). */
public final class FillRules {
    private FillRules() {}

    /** Creates the volume, its base and its job, or nothing. */
    static Result create(Step step, BackupCommand.CreateWithBase command) {
        ExternalBase base = command.base();
        BackupBook book = step.state().backups();
        if (base instanceof ExternalBase.OfBackup backup
                && !book.repositories().containsKey(backup.repository())) {
            throw BackupRules.noRepository(backup.repository());
        }
        if (book.bases().size() >= Limits.EXTERNAL_BASES_MAX) {
            throw Rejection.invalid(
                    Limits.EXTERNAL_BASES_MAX
                            + " volumes are being restored or imported already; wait for their jobs");
        }

        Result created = step.nested(command.creation());
        VolumeId id = new VolumeId(step.state().nextVolumeId());
        VolumeRecord volume = created.state().volumes().get(id);
        if (volume == null
                || volume.layer() != ChunkId.FIRST_LAYER
                || base.bytes() < 1
                || base.bytes() > volume.bytes()) {
            throw Rejection.invalid(
                    "a new volume must hold its base of "
                            + base.bytes()
                            + " bytes; give a larger size");
        }
        // The first layer cannot tell a missing block from zeros.
        VolumeLayers layers = VolumeLayers.over(List.of());
        ControlState state =
                created.state()
                        .withVolume(volume.withLayers(layers))
                        .withBackups(book.withBase(id, base));
        Result started =
                JobRules.start(
                        step.on(state),
                        new JobCommand.StartJob(
                                new JobKind.Flatten(id, layers.since()), command.stamp()));
        return step.applied(started.state(), id.value());
    }

    /** Refuses what would freeze, hide or move the layers of a volume that still has its base. */
    public static void check(Step step, ControlState after) {
        if (after.backups().bases().isEmpty()) {
            return;
        }
        Set<VolumeId> moving =
                after.jobs()
                        .open()
                        .map(JobRecord::kind)
                        .filter(JobKind.MovePool.class::isInstance)
                        .flatMap(kind -> ProjectView.volumeOf(kind).stream())
                        .collect(Collectors.toSet());
        for (var base : after.backups().bases().entrySet()) {
            VolumeId id = base.getKey();
            VolumeRecord former = step.state().volumes().get(id);
            VolumeRecord now = after.volume(id);
            if (former != null
                    && (now.layer() != former.layer()
                            || now.bytes() < former.bytes()
                            || after.imports().running().containsKey(id)
                            || moving.contains(id))) {
                throw Rejection.inUse(
                        "volume "
                                + now.name()
                                + " is still being filled from its backup or image; wait for its job, which 'ashlar job list' shows");
            }
        }
    }
}
