package io.ashlar.metadata.command;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ImportRecord;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.MappingBook;
import io.ashlar.metadata.state.Names;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.state.SnapshotRecord;
import io.ashlar.metadata.state.VolumeLayers;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.metadata.state.VolumeTotals.Sum;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Commands about snapshots and clones (docs/protocol.md, "Layers" and "Barriers"). What changes the
 * layers of a volume is conditional on its access epoch, since its owner holds writes meanwhile.
 */
final class SnapshotRules {
    /** Maximum names listed in a message. */
    private static final int NAMED_MAX = 3;

    private SnapshotRules() {}

    /** Freezes all of the volumes, or none. */
    static Result take(Step step, Command.TakeSnapshots command) {
        ControlState state = step.state();
        if (!Names.isName(command.name())) {
            return step.rejected(
                    Reason.INVALID,
                    "snapshot " + Names.quoted(command.name()) + ": " + Names.NAME_RULE);
        }
        Set<VolumeId> seen = new HashSet<>();
        if (command.volumes().isEmpty()) {
            return step.rejected(Reason.INVALID, "a snapshot of no volume; name at least one");
        }
        for (Command.TakeSnapshots.Part part : command.volumes()) {
            VolumeRecord volume = state.volumes().get(part.volume());
            if (volume == null) {
                return VolumeRules.notFound(step, part.volume());
            }
            if (!seen.add(part.volume())) {
                return step.rejected(
                        Reason.INVALID,
                        "volume " + volume.name() + " is named twice; name it once");
            }
            if (volume.accessEpoch() != part.expectedAccessEpoch()) {
                return VolumeRules.staleEpoch(step, volume, part.expectedAccessEpoch());
            }
            Result refusal = ImportRules.importInProgress(step, volume);
            if (refusal == null) {
                refusal = refusal(step, volume, command.name(), command.volumes().size());
            }
            if (refusal != null) {
                return refusal;
            }
        }
        for (Command.TakeSnapshots.Part part : command.volumes()) {
            VolumeRecord volume = VolumeRules.present(state, part.volume());
            state =
                    state.withVolume(
                            volume.with(
                                    volume.layers()
                                            .frozen(
                                                    command.name(),
                                                    volume.bytes(),
                                                    command.millis())));
        }
        return step.applied(state);
    }

    /**
     * Why the volume cannot have one more snapshot of that name; null if it can.
     *
     * @param more snapshots that the cluster gets by the command
     */
    static @Nullable Result refusal(Step step, VolumeRecord volume, String name, int more) {
        if (volume.layers().snapshotNamed(name).isPresent()) {
            return step.rejected(
                    Reason.EXISTS,
                    "volume "
                            + volume.name()
                            + " has a snapshot "
                            + name
                            + " already; choose another name");
        }
        if (volume.layers().snapshots().size() >= Limits.SNAPSHOTS_PER_VOLUME_MAX) {
            return step.rejected(
                    Reason.INVALID,
                    "volume "
                            + volume.name()
                            + " has "
                            + Limits.SNAPSHOTS_PER_VOLUME_MAX
                            + " snapshots already; delete some");
        }
        long all = step.state().volumeTable().total(Sum.SNAPSHOTS);
        return all + more <= Limits.SNAPSHOTS_MAX
                ? null
                : step.rejected(
                        Reason.INVALID,
                        "the cluster has "
                                + all
                                + " snapshots already, and may have "
                                + Limits.SNAPSHOTS_MAX
                                + "; delete some");
    }

    static Result change(Step step, Command.ChangeSnapshot command) {
        VolumeRecord volume = step.state().volumes().get(command.volume());
        if (volume == null) {
            return VolumeRules.notFound(step, command.volume());
        }
        SnapshotRecord snapshot = volume.layers().snapshots().get(command.layer());
        if (snapshot == null) {
            return notFound(step, volume);
        }
        String name = command.name().orElse(snapshot.name());
        if (!Names.isName(name)) {
            return step.rejected(
                    Reason.INVALID, "snapshot " + Names.quoted(name) + ": " + Names.NAME_RULE);
        }
        Optional<SnapshotRecord> namesake = volume.layers().snapshotNamed(name);
        if (namesake.isPresent() && namesake.get().layer() != snapshot.layer()) {
            return step.rejected(
                    Reason.EXISTS,
                    "volume "
                            + volume.name()
                            + " has another snapshot "
                            + name
                            + "; choose another name");
        }
        SnapshotRecord changed =
                snapshot.with(name, command.isProtected().orElse(snapshot.isProtected()));
        return step.applied(step.state().withVolume(volume.with(volume.layers().changed(changed))));
    }

    /**
     * The data is reclaimed asynchronously: primaries trim the blocks that are no longer
     * referenced.
     */
    static Result delete(Step step, Command.DeleteSnapshot command) {
        return delete(step, command.volume(), command.layer(), false);
    }

    static Result deferDeletion(Step step, Command.DeferSnapshotDeletion command) {
        return delete(step, command.volume(), command.layer(), true);
    }

    private static Result delete(Step step, VolumeId id, long layer, boolean allowsClones) {
        VolumeRecord volume = step.state().volumes().get(id);
        if (volume == null) {
            return VolumeRules.notFound(step, id);
        }
        SnapshotRecord snapshot = volume.layers().snapshots().get(layer);
        if (snapshot == null) {
            return notFound(step, volume);
        }
        String start = "snapshot " + snapshot.name() + " of volume " + volume.name() + " ";
        if (snapshot.isProtected()) {
            return step.rejected(Reason.IN_USE, start + "is protected; unprotect it first");
        }
        ImportRecord running = step.state().imports().running().get(volume.id());
        if (running != null && running.base() == snapshot.layer()) {
            return step.rejected(
                    Reason.IN_USE, start + "is the base of an import; finish that, or cancel it");
        }
        if (PoolMoves.needs(step.state(), volume.id(), snapshot.layer())) {
            return step.rejected(
                    Reason.IN_USE,
                    start + "is being copied to another pool; try again when the next one is");
        }
        VolumeRecord clone = allowsClones ? null : cloneOf(step.state(), id, layer);
        if (clone != null) {
            return step.rejected(
                    Reason.IN_USE,
                    start
                            + "has a dependent clone, volume "
                            + clone.name()
                            + remedy(clone, volume.id(), snapshot.layer()));
        }
        return step.applied(
                step.state()
                        .withVolume(volume.with(volume.layers().without(snapshot)))
                        .withImports(
                                step.state().imports().without(volume.id(), snapshot.layer())));
    }

    /** Why a volume cannot be deleted with its data; null if it can. */
    static @Nullable Result stillNeeded(Step step, VolumeRecord volume) {
        int snapshots = volume.layers().snapshots().size();
        if (snapshots > 0 && !volume.isInTrash()) {
            return step.rejected(
                    Reason.IN_USE,
                    "volume "
                            + volume.name()
                            + " has "
                            + snapshots
                            + " snapshots; delete them first");
        }
        return shown(step, volume);
    }

    /** Why a volume cannot be removed: it has clones or protected snapshots; otherwise null. */
    static @Nullable Result shown(Step step, VolumeRecord volume) {
        List<String> kept = volume.layers().protectedSnapshots();
        if (!kept.isEmpty()) {
            int more = kept.size() - NAMED_MAX;
            return step.rejected(
                    Reason.IN_USE,
                    "volume "
                            + volume.name()
                            + " has protected snapshots: "
                            + String.join(", ", kept.subList(0, Math.min(kept.size(), NAMED_MAX)))
                            + (more > 0 ? " and " + more + " more" : "")
                            + (volume.isTrashed()
                                    ? "; restore it, and unprotect them first"
                                    : "; unprotect them first")
                            + " with 'ashlar snapshot unprotect'");
        }
        VolumeRecord clone = cloneOf(step.state(), volume.id(), 0);
        return clone == null
                ? null
                : step.rejected(
                        Reason.IN_USE,
                        "volume "
                                + volume.name()
                                + " has a dependent clone, volume "
                                + clone.name()
                                + remedy(clone, volume.id(), 0));
    }

    /**
     * The remedy for a dependent clone.
     *
     * @param layer as in {@link ControlState#clonesOf}
     */
    private static String remedy(VolumeRecord clone, VolumeId volume, long layer) {
        if (clone.name().indexOf(MappingBook.VIEW_SEPARATOR) >= 0) {
            return ", through which it is mapped" + SnapshotViews.remedy(clone);
        }
        if (clone.isDeleted()) {
            return ", which is deleted but still has snapshots or clones; delete those first";
        }
        if (clone.isTrashed()) {
            return ", which is in the trash; purge it first";
        }
        if (!ControlState.dependsOn(clone.layers().below(), volume, layer)) {
            // The clone was flattened, but has snapshots from before that.
            return clone.layers().snapshots().values().stream()
                    .filter(snapshot -> ControlState.dependsOn(snapshot.below(), volume, layer))
                    .findFirst()
                    .map(snapshot ->
                            "'s snapshot "
                                    + snapshot.name()
                                    + "; delete that first with 'ashlar snapshot delete "
                                    + clone.name()
                                    + "@"
                                    + snapshot.name()
                                    + "'")
                    .orElse("; delete that one first");
        }
        return "; delete that one first, or flatten it with 'ashlar volume flatten "
                + clone.name()
                + "'";
    }

    private static @Nullable VolumeRecord cloneOf(ControlState state, VolumeId volume, long layer) {
        List<VolumeRecord> clones = state.clonesOf(volume, layer);
        return clones.isEmpty() ? null : clones.getFirst();
    }

    static Result rollBack(Step step, Command.RollBack command) {
        VolumeRecord volume = step.state().volumes().get(command.volume());
        if (volume == null) {
            return VolumeRules.notFound(step, command.volume());
        }
        if (volume.accessEpoch() != command.expectedAccessEpoch()) {
            return VolumeRules.staleEpoch(step, volume, command.expectedAccessEpoch());
        }
        SnapshotRecord to = volume.layers().snapshots().get(command.layer());
        if (to == null) {
            return notFound(step, volume);
        }
        if (!Names.isName(command.safetyName())) {
            return step.rejected(
                    Reason.INVALID,
                    "snapshot " + Names.quoted(command.safetyName()) + ": " + Names.NAME_RULE);
        }
        Result refusal = ImportRules.importInProgress(step, volume);
        if (refusal == null) {
            refusal = refusal(step, volume, command.safetyName(), 1);
        }
        if (refusal == null) {
            refusal = tooDeep(step, volume.name(), to.layers(volume.id()));
        }
        if (refusal != null) {
            return refusal;
        }
        VolumeLayers kept =
                volume.layers().frozen(command.safetyName(), volume.bytes(), command.millis());
        return rolledBack(step, volume.with(kept), to);
    }

    static Result revert(Step step, Command.Revert command) {
        VolumeRecord volume = step.state().volumes().get(command.volume());
        if (volume == null || volume.isTrashed()) {
            return VolumeRules.notFound(step, command.volume());
        }
        if (volume.accessEpoch() != command.expectedAccessEpoch()) {
            return VolumeRules.staleEpoch(step, volume, command.expectedAccessEpoch());
        }
        SnapshotRecord to = volume.layers().snapshots().get(command.layer());
        if (to == null) {
            return notFound(step, volume);
        }
        Result refusal = ImportRules.importInProgress(step, volume);
        if (refusal == null) {
            refusal = tooDeep(step, volume.name(), to.layers(volume.id()));
        }
        return refusal != null
                ? refusal
                : rolledBack(step, volume.with(volume.layers().opened()), to);
    }

    /**
     * @param volume with an empty newest layer
     */
    private static Result rolledBack(Step step, VolumeRecord volume, SnapshotRecord to) {
        // Grow to the snapshot's size: it would be truncated otherwise, and the hidden part would
        // reappear later.
        VolumeRecord whole = volume.withBytes(Math.max(volume.bytes(), to.bytes()));
        return step.applied(
                step.state().withVolume(whole.with(volume.layers().rolledBack(volume.id(), to))));
    }

    static Result format(Step step, Command.FormatVolume command) {
        VolumeRecord volume = step.state().volumes().get(command.volume());
        if (volume == null) {
            return VolumeRules.notFound(step, command.volume());
        }
        if (volume.accessEpoch() != command.expectedAccessEpoch()) {
            return VolumeRules.staleEpoch(step, volume, command.expectedAccessEpoch());
        }
        if (volume.layer() != command.expectedLayer()) {
            return step.rejected(
                    Reason.STALE,
                    "volume "
                            + volume.name()
                            + " is at layer "
                            + volume.layer()
                            + ", not "
                            + command.expectedLayer()
                            + " any more; check it and try again");
        }
        Result refusal = ImportRules.importInProgress(step, volume);
        return refusal != null
                ? refusal
                : step.applied(step.state().withVolume(volume.with(volume.layers().formatted())));
    }

    static @Nullable Result tooDeep(Step step, String name, List<LayerSpan> below) {
        return below.size() <= Limits.SPANS_MAX
                ? null
                : step.rejected(
                        Reason.INVALID,
                        "volume "
                                + name
                                + " would depend on a chain of "
                                + below.size()
                                + (step.state().versions().active() < 2
                                        ? " others; copy the data instead"
                                        : " others; delete snapshots that rollbacks have kept, or"
                                                + " flatten the source, and try again in a minute"));
    }

    static Result notFound(Step step, VolumeRecord volume) {
        return step.rejected(
                Reason.NOT_FOUND,
                "volume "
                        + volume.name()
                        + " has no such snapshot; it was deleted, or the name is mistyped");
    }
}
