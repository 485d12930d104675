package io.ashlar.metadata.command;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.MappingBook;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.state.SnapshotRecord;
import io.ashlar.metadata.state.VolumeRecord;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Snapshots that are mapped to hosts. Each has a view: a clone named {@code VOLUME@SNAPSHOT} that
 * is only ever mapped read-only, so the data path treats it like any volume. The API deletes a view
 * after its last unmap, not this class, because only an existing volume has an owner that can
 * confirm the fence.
 */
final class SnapshotViews {
    private SnapshotViews() {}

    static Result map(Step step, Command.MapSnapshot command) {
        Command.MapWithMode wanted = command.mapping();
        var source = new MappingBook.Source(wanted.volume(), command.layer());
        ControlState state = step.state();
        VolumeId view =
                state.mappingBook().snapshotViews().entrySet().stream()
                        .filter(each -> each.getValue().equals(source))
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse(null);
        if (view == null) {
            Result cloned =
                    ControlStateMachine.apply(
                            state,
                            step.index(),
                            new Command.CloneVolume(
                                    unusedName(state),
                                    source.volume(),
                                    source.layer(),
                                    command.owner(),
                                    -1));
            if (!(cloned.outcome() instanceof Outcome.Applied(_, long id))) {
                return cloned;
            }
            view = new VolumeId(id);
            var views = new TreeMap<>(state.mappingBook().snapshotViews());
            views.put(view, source);
            state =
                    named(
                            cloned.state()
                                    .withMappingBook(
                                            cloned.state().mappingBook().withSnapshotViews(views)),
                            view,
                            source);
        }
        Result mapped =
                MappingRules.map(
                        new Step(state, step.index()),
                        new Command.MapWithMode(
                                wanted.target(),
                                view,
                                wanted.lun(),
                                wanted.mode(),
                                wanted.avoidsFreedLuns()));
        return mapped.outcome() instanceof Outcome.Rejected rejected
                ? step.rejected(rejected.reason(), rejected.message())
                : mapped;
    }

    /** A clone cannot be created under a view's name. */
    private static String unusedName(ControlState state) {
        for (long number = state.nextVolumeId(); ; number++) {
            if (state.volumeNamed("view-" + number).isEmpty()) {
                return "view-" + number;
            }
        }
    }

    /** Forgets deleted views, and renames those whose volume or snapshot was renamed. */
    static ControlState tidied(ControlState before, ControlState after) {
        var views = new TreeMap<>(after.mappingBook().snapshotViews());
        ControlState next =
                views.keySet().retainAll(after.volumes().keySet())
                        ? after.withMappingBook(after.mappingBook().withSnapshotViews(views))
                        : after;
        for (var view : views.entrySet()) {
            if (!Objects.equals(nameOf(before, view.getValue()), nameOf(after, view.getValue()))) {
                next = named(next, view.getKey(), view.getValue());
            }
        }
        return next;
    }

    private static ControlState named(
            ControlState state, VolumeId view, MappingBook.Source source) {
        String name = nameOf(state, source);
        return name == null
                ? state
                : state.withVolume(VolumeRules.present(state, view).named(name));
    }

    /** Null if the snapshot or its volume is deleted. */
    private static @Nullable String nameOf(ControlState state, MappingBook.Source source) {
        VolumeRecord volume = state.volumes().get(source.volume());
        SnapshotRecord snapshot =
                volume == null ? null : volume.layers().snapshots().get(source.layer());
        return volume == null || snapshot == null || volume.isTrashed()
                ? null
                : volume.name() + MappingBook.VIEW_SEPARATOR + snapshot.name();
    }

    /**
     * Refuses a state in which a view has lost its snapshot, or is used like a volume of its own.
     */
    static @Nullable Result refusal(Step step, ControlState after) {
        SortedMap<VolumeId, MappingBook.Source> views = after.mappingBook().snapshotViews();
        if (views.isEmpty()) {
            return null;
        }
        Set<VolumeId> misused = usedAsVolumes(after);
        for (var each : views.entrySet()) {
            VolumeRecord view = VolumeRules.present(after, each.getKey());
            VolumeRecord former = step.state().volumes().getOrDefault(view.id(), view);
            String name = nameOf(after, each.getValue());
            if (name == null) {
                return step.rejected(
                        Reason.IN_USE, "snapshot " + former.name() + " is mapped" + remedy(former));
            }
            if (misused.contains(view.id())
                    || !view.name().equals(name)
                    || view.bytes() != former.bytes()
                    || view.isTrashed()
                    || !view.layers().snapshots().isEmpty()) {
                return step.rejected(
                        Reason.INVALID,
                        former.name()
                                + " is a mapped snapshot, which can only be read and unmapped; clone the snapshot to get a volume");
            }
        }
        return null;
    }

    /** The end of a refusal to delete a view's snapshot or volume. */
    static String remedy(VolumeRecord view) {
        return "; unmap it first, or unmap it everywhere with 'ashlar volume delete "
                + view.name()
                + " --now'";
    }

    /** The volumes that are written, copied or read by another volume. */
    private static Set<VolumeId> usedAsVolumes(ControlState state) {
        Set<VolumeId> used = new HashSet<>(state.imports().running().keySet());
        MappingRules.forEachMapping(
                state,
                (volume, target) -> {
                    if (!state.mappingBook().modeOf(volume, target).isReadOnly()) {
                        used.add(volume);
                    }
                });
        state.schedules().values().forEach(schedule -> used.addAll(schedule.volumes()));
        state.jobs().open().forEach(job -> ProjectView.volumeOf(job.kind()).ifPresent(used::add));
        for (VolumeRecord volume : state.volumes().values()) {
            volume.layers().below().stream()
                    .map(LayerSpan::volume)
                    .filter(other -> !other.equals(volume.id()))
                    .forEach(used::add);
        }
        return used;
    }
}
