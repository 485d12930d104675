package io.ashlar.metadata.snapshots.rules;

import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Secret;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTotals.Sum;

/** Commands about the snapshots behind tokens (ADR 15). */
public final class CopyPointRules {
    private CopyPointRules() {}

    /** The owner holds writes meanwhile, as for a snapshot. */
    public static Result take(Step step, SnapshotCommand.TakeCopyPoint command) {
        VolumeRecord volume = step.volume(command.volume(), command.expectedAccessEpoch());
        Refusals.requireNoImport(step, volume);
        if (command.key() instanceof CopyPointKey.Clear(Secret key)
                && key.length() != CopyPointRecord.KEY_BYTES) {
            throw Rejection.invalid("a key of " + key.length() + " bytes; make another");
        }
        if (volume.layers().copyPoints().size() >= Limits.COPY_POINTS_PER_VOLUME_MAX
                || step.state().volumeTable().total(Sum.COPY_POINTS) >= Limits.COPY_POINTS_MAX) {
            throw Rejection.invalid(
                    "volume "
                            + volume.name()
                            + ": too many token copies were started recently; copy with reads and writes, or wait a few minutes");
        }
        long layer = volume.layers().newest();
        VolumeLayers frozen = volume.layers().frozenForCopies(volume.bytes(), command.key());
        return step.applied(step.state().withVolume(volume.withLayers(frozen)), layer);
    }

    /** A copy point first becomes unreadable and is removed by a second command. Idempotent. */
    static Result end(Step step, SnapshotCommand.EndCopyPoint command) {
        VolumeRecord volume = step.volume(command.volume());
        CopyPointRecord point = volume.layers().copyPoints().get(command.layer());
        if (point == null || point.isOver() != command.isOver()) {
            throw Rejection.stale("it has ended already; nothing is left to do");
        }
        if (PoolMoves.needs(step.state(), volume.id(), command.layer())) {
            throw Rejection.inUse("it is being copied to another pool");
        }
        return step.applied(volume.withLayers(volume.layers().ended(command.layer())));
    }
}
