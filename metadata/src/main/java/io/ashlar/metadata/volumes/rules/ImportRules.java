package io.ashlar.metadata.volumes.rules;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.ImportBook;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.UUID;

/**
 * Commands about imports. An import writes to its own layer, so that it can be discarded. One
 * command begins it, and another exposes all of it or none. Both open a new layer while the
 * volume's owner holds, which signals the owner to resume.
 */
final class ImportRules {
    private ImportRules() {}

    static Result begin(Step step, VolumeCommand.BeginImport command) {
        VolumeRecord volume = step.liveVolume(command.volume(), command.expectedAccessEpoch());
        Refusals.requireNoImport(step, volume);
        if (command.base() != 0) {
            SnapshotRecord base = LayerChecks.snapshot(volume, command.base());
            // A cancelled import rolls back to the base.
            LayerChecks.checkDepth(step, volume.name(), base.layers(volume.id()));
        }
        ImportRecord record =
                new ImportRecord(command.stream(), command.base(), command.base() == 0, 0);
        return step.applied(
                step.state()
                        .withVolume(volume.withLayers(volume.layers().opened()))
                        .withImports(step.state().imports().with(volume.id(), record)));
    }

    static Result note(Step step, VolumeCommand.NoteImport command) {
        ImportRecord running = running(step, command.volume(), command.stream());
        boolean isBehind =
                running.isChecked() == command.isChecked()
                        ? command.position() < running.position()
                        : running.isChecked();
        if (isBehind || command.position() < 0) {
            return step.applied(step.state()); // another node has recorded more progress
        }
        ImportRecord next =
                new ImportRecord(
                        running.stream(), running.base(), command.isChecked(), command.position());
        return step.applied(
                step.state().withImports(step.state().imports().with(command.volume(), next)));
    }

    private static ImportRecord running(Step step, VolumeId volume, UUID stream) {
        ImportRecord running = step.state().imports().running().get(volume);
        if (running == null || !running.stream().equals(stream)) {
            throw over();
        }
        return running;
    }

    private static Rejection over() {
        return Rejection.notFound("this stream is not being imported; restart the import");
    }

    /** Exposes the imported data. */
    static Result finish(Step step, VolumeCommand.FinishImport command) {
        ControlState state = step.state();
        ImportRecord running = running(step, command.volume(), command.stream());
        VolumeRecord volume = Step.found(state.volumes().get(command.volume()), ImportRules::over);
        Refusals.requireEpoch(volume, command.expectedAccessEpoch());
        if (!running.isChecked()) {
            throw Rejection.invalid(
                    "volume "
                            + volume.name()
                            + " was not compared with the base; restart the import");
        }
        ImportBook ended = state.imports().ended(volume.id());
        if (command.snapshot().isEmpty()) {
            return step.applied(
                    state.withVolume(volume.withLayers(volume.layers().opened()))
                            .withImports(ended));
        }
        LayerChecks.checkSnapshotName(command.snapshot());
        LayerChecks.checkNewSnapshot(step, volume, command.snapshot(), 1);
        VolumeLayers frozen =
                volume.layers().frozen(command.snapshot(), volume.bytes(), command.millis());
        return step.applied(
                state.withVolume(volume.withLayers(frozen))
                        .withImports(
                                ended.withOrigin(volume.id(), volume.layer(), command.origin())));
    }

    /**
     * Restores the volume's previous contents, or deletes a volume that was created for the import.
     */
    static Result cancel(Step step, VolumeCommand.CancelImport command) {
        ControlState state = step.state();
        ImportRecord running = running(step, command.volume(), command.stream());
        VolumeRecord volume = Step.found(state.volumes().get(command.volume()), ImportRules::over);
        Refusals.requireEpoch(volume, command.expectedAccessEpoch());
        if (running.base() == 0) {
            return step.applied(
                    TrashRules.withoutMappings(state, volume).withoutVolume(volume.id()));
        }
        SnapshotRecord base = volume.layers().snapshots().get(running.base());
        VolumeLayers before =
                running.isChecked() && base != null
                        ? volume.layers().opened().onTopOf(shown(volume, base))
                        : volume.layers().opened(); // nothing was written
        return step.applied(
                state.withVolume(volume.withLayers(before))
                        .withImports(state.imports().ended(volume.id())));
    }

    /**
     * The spans of a volume whose contents equalled its base. If it was shrunk after the base was
     * taken, the spans keep those ends, even if the import has grown it.
     */
    private static List<LayerSpan> shown(VolumeRecord volume, SnapshotRecord base) {
        List<LayerSpan> now = volume.layers().layers(volume.id());
        return base.layers(volume.id()).stream()
                .map(span ->
                        now.stream()
                                .filter(span::overlaps)
                                .findFirst()
                                .map(same -> span.until(same.endChunk(), same.endBlock()))
                                .orElse(span))
                .toList();
    }
}
