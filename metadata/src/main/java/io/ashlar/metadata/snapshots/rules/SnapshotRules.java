package io.ashlar.metadata.snapshots.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.rules.HostRules;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.rules.LabelRules;
import io.ashlar.metadata.volumes.rules.LayerChecks;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Commands about snapshots and clones (docs/dev/protocol.md, "Layers" and "Barriers"). What changes
 * the layers of a volume is conditional on its access epoch, since its owner holds writes
 * meanwhile.
 */
public final class SnapshotRules {

    private SnapshotRules() {}

    public static Result apply(Step step, SnapshotCommand command) {
        return switch (command) {
            case SnapshotCommand.CreateForEveryHost(var volume) ->
                    HostRules.mapCreatedToEvery(step, step.nested(volume));
            case SnapshotCommand.TakeSnapshots c -> take(step, c);
            case SnapshotCommand.ChangeSnapshot c -> change(step, c);
            case SnapshotCommand.DeleteSnapshot c -> delete(step, c);
            case SnapshotCommand.TakeCopyPoint c -> CopyPointRules.take(step, c);
            case SnapshotCommand.EndCopyPoint c -> CopyPointRules.end(step, c);
            case SnapshotCommand.RollBack c -> rollBack(step, c);
            case SnapshotCommand.FormatVolume c -> format(step, c);
            case SnapshotCommand.Revert c -> revert(step, c);
            case SnapshotCommand.DeferSnapshotDeletion c -> deferDeletion(step, c);
            case SnapshotCommand.CloneVolume c -> CloneRules.clone(step, c);
            case SnapshotCommand.CreateClone c -> CloneRules.clone(step, c);
            case SnapshotCommand.LabelSnapshot c -> LabelRules.label(step, c);
            case SnapshotCommand.CreateLabeled c -> LabelRules.create(step, c);
            case SnapshotCommand.SetSchedule c -> ScheduleRules.set(step, c);
            case SnapshotCommand.AmendSchedule c -> ScheduleRules.amend(step, c);
            case SnapshotCommand.DeleteSchedule c -> ScheduleRules.delete(step, c);
            case SnapshotCommand.NoteSchedule c -> ScheduleRules.note(step, c);
            case SnapshotCommand.MapSnapshot c -> SnapshotViews.map(step, c);
        };
    }

    /** Freezes all of the volumes, or none. */
    static Result take(Step step, SnapshotCommand.TakeSnapshots command) {
        ControlState state = step.state();
        LayerChecks.checkSnapshotName(command.name());
        Set<VolumeId> seen = new HashSet<>();
        if (command.volumes().isEmpty()) {
            throw Rejection.invalid("a snapshot of no volume; name at least one");
        }
        for (SnapshotCommand.TakeSnapshots.Part part : command.volumes()) {
            VolumeRecord volume = step.volume(part.volume());
            if (!seen.add(part.volume())) {
                throw Rejection.invalid(
                        "volume " + volume.name() + " is named twice; name it once");
            }
            Refusals.requireEpoch(volume, part.expectedAccessEpoch());
            Refusals.requireNoImport(step, volume);
            LayerChecks.checkNewSnapshot(step, volume, command.name(), command.volumes().size());
        }
        for (SnapshotCommand.TakeSnapshots.Part part : command.volumes()) {
            VolumeRecord volume = state.volume(part.volume());
            state =
                    state.withVolume(
                            volume.withLayers(
                                    volume.layers()
                                            .frozen(
                                                    command.name(),
                                                    volume.bytes(),
                                                    command.millis())));
        }
        return step.applied(state);
    }

    static Result change(Step step, SnapshotCommand.ChangeSnapshot command) {
        VolumeRecord volume = step.volume(command.volume());
        SnapshotRecord snapshot = LayerChecks.snapshot(volume, command.layer());
        String name = command.name().orElse(snapshot.name());
        LayerChecks.checkSnapshotName(name);
        Optional<SnapshotRecord> namesake = volume.layers().snapshotNamed(name);
        if (namesake.isPresent() && namesake.get().layer() != snapshot.layer()) {
            throw Rejection.exists(
                    "volume "
                            + volume.name()
                            + " has another snapshot "
                            + name
                            + "; choose another name");
        }
        SnapshotRecord changed =
                snapshot.with(name, command.isProtected().orElse(snapshot.isProtected()));
        return step.applied(volume.withLayers(volume.layers().changed(changed)));
    }

    /**
     * The data is reclaimed asynchronously: primaries trim the blocks that are no longer
     * referenced.
     */
    static Result delete(Step step, SnapshotCommand.DeleteSnapshot command) {
        return delete(step, command.volume(), command.layer(), false);
    }

    public static Result deferDeletion(Step step, SnapshotCommand.DeferSnapshotDeletion command) {
        return delete(step, command.volume(), command.layer(), true);
    }

    private static Result delete(Step step, VolumeId id, long layer, boolean allowsClones) {
        VolumeRecord volume = step.volume(id);
        SnapshotRecord snapshot = LayerChecks.snapshot(volume, layer);
        String start = "snapshot " + snapshot.name() + " of volume " + volume.name() + " ";
        if (snapshot.isProtected()) {
            throw Rejection.inUse(start + "is protected; unprotect it first");
        }
        ImportRecord running = step.state().imports().running().get(volume.id());
        if (running != null && running.base() == snapshot.layer()) {
            throw Rejection.inUse(start + "is the base of an import; finish that, or cancel it");
        }
        if (PoolMoves.needs(step.state(), volume.id(), snapshot.layer())) {
            throw Rejection.inUse(
                    start + "is being copied to another pool; try again when the next one is");
        }
        VolumeRecord clone = allowsClones ? null : LayerChecks.cloneOf(step.state(), id, layer);
        if (clone != null) {
            throw Rejection.inUse(
                    start
                            + "has a dependent clone, volume "
                            + clone.name()
                            + LayerChecks.remedy(clone, volume.id(), snapshot.layer()));
        }
        return step.applied(
                step.state()
                        .withVolume(volume.withLayers(volume.layers().without(snapshot)))
                        .withImports(
                                step.state().imports().without(volume.id(), snapshot.layer())));
    }

    static Result rollBack(Step step, SnapshotCommand.RollBack command) {
        VolumeRecord volume = step.volume(command.volume(), command.expectedAccessEpoch());
        SnapshotRecord to = LayerChecks.snapshot(volume, command.layer());
        LayerChecks.checkSnapshotName(command.safetyName());
        Refusals.requireNoImport(step, volume);
        LayerChecks.checkNewSnapshot(step, volume, command.safetyName(), 1);
        LayerChecks.checkDepth(step, volume.name(), to.layers(volume.id()));
        VolumeLayers kept =
                volume.layers().frozen(command.safetyName(), volume.bytes(), command.millis());
        return rolledBack(step, volume.withLayers(kept), to);
    }

    static Result revert(Step step, SnapshotCommand.Revert command) {
        VolumeRecord volume = step.liveVolume(command.volume(), command.expectedAccessEpoch());
        SnapshotRecord to = LayerChecks.snapshot(volume, command.layer());
        Refusals.requireNoImport(step, volume);
        LayerChecks.checkDepth(step, volume.name(), to.layers(volume.id()));
        return rolledBack(step, volume.withLayers(volume.layers().opened()), to);
    }

    /**
     * @param volume with an empty newest layer
     */
    private static Result rolledBack(Step step, VolumeRecord volume, SnapshotRecord to) {
        // Grow to the snapshot's size: it would be truncated otherwise, and the hidden part would
        // reappear later.
        VolumeRecord whole = volume.withBytes(Math.max(volume.bytes(), to.bytes()));
        return step.applied(whole.withLayers(volume.layers().rolledBack(volume.id(), to)));
    }

    static Result format(Step step, SnapshotCommand.FormatVolume command) {
        VolumeRecord volume = step.volume(command.volume(), command.expectedAccessEpoch());
        if (volume.layer() != command.expectedLayer()) {
            throw Rejection.stale(
                    "volume "
                            + volume.name()
                            + " is at layer "
                            + volume.layer()
                            + ", not "
                            + command.expectedLayer()
                            + " any more; check it and try again");
        }
        Refusals.requireNoImport(step, volume);
        return step.applied(volume.withLayers(volume.layers().formatted()));
    }
}
