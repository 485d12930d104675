package io.ashlar.metadata.snapshots.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.rules.MappingRules;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.rules.LayerChecks;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Snapshots that are mapped to hosts. Each has a view: a clone named {@code VOLUME@SNAPSHOT} that
 * is only ever mapped read-only, so the data path treats it like any volume. The API deletes a view
 * after its last unmap, not this class, because only an existing volume has an owner that can
 * confirm the fence.
 */
public final class SnapshotViews {
    private SnapshotViews() {}

    static Result map(Step step, SnapshotCommand.MapSnapshot command) {
        HostCommand.MapWithMode wanted = command.mapping();
        var source = new MappingBook.Source(wanted.volume(), command.layer());
        ControlState state = step.state();
        VolumeId view =
                state.mappingBook().viewsOf(source.volume()).stream()
                        .filter(each ->
                                source.equals(step.state().mappingBook().snapshotViews().get(each)))
                        .findFirst()
                        .orElse(null);
        if (view == null) {
            Result cloned =
                    step.nested(
                            new SnapshotCommand.CloneVolume(
                                    unusedName(state),
                                    source.volume(),
                                    source.layer(),
                                    command.owner(),
                                    -1));
            view = new VolumeId(cloned.value());
            MappingBook book = cloned.state().mappingBook().withSnapshotView(view, source);
            state = named(cloned.state().withMappingBook(book), view, source);
        }
        return MappingRules.map(
                step.on(state),
                new HostCommand.MapWithMode(
                        wanted.target(),
                        view,
                        wanted.lun(),
                        wanted.mode(),
                        wanted.avoidsFreedLuns()));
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
    public static ControlState tidied(StateChange change) {
        ControlState next = change.after();
        for (VolumeId id : change.volumes()) {
            if (!next.volumes().containsKey(id)
                    && next.mappingBook().snapshotViews().containsKey(id)) {
                next = next.withMappingBook(next.mappingBook().withSnapshotView(id, null));
            }
        }
        for (VolumeId id : change.volumes()) {
            for (VolumeId view : next.mappingBook().viewsOf(id)) {
                MappingBook.Source source =
                        Objects.requireNonNull(next.mappingBook().snapshotViews().get(view));
                if (!Objects.equals(nameOf(change.before(), source), nameOf(next, source))) {
                    next = named(next, view, source);
                }
            }
        }
        return next;
    }

    private static ControlState named(
            ControlState state, VolumeId view, MappingBook.Source source) {
        String name = nameOf(state, source);
        return name == null ? state : state.withVolume(state.volume(view).withName(name));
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
    public static void check(Step step, StateChange change, ControlState after) {
        SortedMap<VolumeId, MappingBook.Source> views = after.mappingBook().snapshotViews();
        if (views.isEmpty()) {
            return;
        }
        for (VolumeId id : affected(change)) {
            MappingBook.Source source = views.get(id);
            if (source == null) {
                continue;
            }
            VolumeRecord view = after.volume(id);
            VolumeRecord former = step.state().volumes().getOrDefault(view.id(), view);
            String name = nameOf(after, source);
            if (name == null) {
                throw Rejection.inUse(
                        "snapshot "
                                + former.name()
                                + " is mapped"
                                + LayerChecks.viewRemedy(former));
            }
            if (isUsedAsVolume(after, id)
                    || !view.name().equals(name)
                    || view.bytes() != former.bytes()
                    || view.isTrashed()
                    || !view.layers().snapshots().isEmpty()) {
                throw Rejection.invalid(
                        former.name()
                                + " is a mapped snapshot, which can only be read and unmapped; clone the snapshot to get a volume");
            }
        }
    }

    /** The volumes that the change may have begun to use, or whose snapshot it may have removed. */
    private static SortedSet<VolumeId> affected(StateChange change) {
        ControlState after = change.after();
        SortedSet<VolumeId> affected = new TreeSet<>(change.remapped());
        change.volumes().forEach(id -> affected.addAll(after.mappingBook().viewsOf(id)));
        change.presentVolumes()
                .forEach(volume ->
                        volume.layers().below().forEach(span -> affected.add(span.volume())));
        for (String name : change.schedules()) {
            SnapshotSchedule schedule = after.schedules().get(name);
            if (schedule != null) {
                affected.addAll(schedule.volumes());
            }
        }
        after.jobs()
                .all()
                .tailMap(change.before().jobs().nextId())
                .values()
                .forEach(job -> ProjectView.volumeOf(job.kind()).ifPresent(affected::add));
        return affected;
    }

    /** Whether it is written, copied, or read by another volume. */
    private static boolean isUsedAsVolume(ControlState state, VolumeId view) {
        return state.imports().running().containsKey(view)
                || MappingRules.targetsOf(state, view).stream()
                        .anyMatch(target -> !state.mappingBook().modeOf(view, target).isReadOnly())
                || state.schedules().values().stream()
                        .anyMatch(schedule -> schedule.volumes().contains(view))
                || state.jobs()
                        .hasOpen(kind -> ProjectView.volumeOf(kind).equals(Optional.of(view)))
                || state.clonesOf(view, 0).stream()
                        .anyMatch(clone -> ControlState.dependsOn(clone.layers().below(), view, 0));
    }
}
