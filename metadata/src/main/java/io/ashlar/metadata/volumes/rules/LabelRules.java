package io.ashlar.metadata.volumes.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Commands about the labels of volumes and snapshots. */
public final class LabelRules {
    private LabelRules() {}

    public static Result label(Step step, VolumeCommand.LabelVolume command) {
        VolumeRecord volume = step.volume(command.volume());
        var labels = changed(volume.traits().labels(), command.labels(), command.removed());
        Rejection.requireValid(
                "volume " + volume.name() + ": ",
                problem(command.labels(), labels.size(), Limits.LABELS_PER_VOLUME_MAX));
        return step.applied(volume.withTraits(volume.traits().withLabels(labels)));
    }

    public static Result label(Step step, SnapshotCommand.LabelSnapshot command) {
        VolumeRecord volume = step.volume(command.volume());
        SnapshotRecord snapshot = LayerChecks.snapshot(volume, command.layer());
        var labels = changed(snapshot.labels(), command.labels(), command.removed());
        Rejection.requireValid(
                "snapshot " + snapshot.name() + ": ",
                problem(command.labels(), labels.size(), Limits.LABELS_PER_SNAPSHOT_MAX));
        return step.applied(
                volume.withLayers(volume.layers().changed(snapshot.withLabels(labels))));
    }

    /** Applies the creation and the labels, or neither. */
    public static Result create(Step step, SnapshotCommand.CreateLabeled command) {
        Result created = step.nested(command.creation());
        if (!(command.creation() instanceof SnapshotCommand.TakeSnapshots take)) {
            return labelCreated(step, created, command.labels());
        }
        ControlState state = created.state();
        for (SnapshotCommand.TakeSnapshots.Part part : take.volumes()) {
            long layer = step.state().volume(part.volume()).layer();
            Result labeled =
                    label(
                            step.on(state),
                            new SnapshotCommand.LabelSnapshot(
                                    part.volume(),
                                    layer,
                                    command.labels(),
                                    Collections.emptySortedSet()));
            state = labeled.state();
        }
        return created.with(state);
    }

    /** Labels a volume that was just created, or undoes its creation. */
    public static Result labelCreated(Step step, Result created, SortedMap<String, String> labels) {
        Result labeled =
                label(
                        step.on(created.state()),
                        new VolumeCommand.LabelVolume(
                                new VolumeId(created.value()),
                                labels,
                                Collections.emptySortedSet()));
        return created.with(labeled.state());
    }

    private static SortedMap<String, String> changed(
            SortedMap<String, String> present, SortedMap<String, String> set, Set<String> removed) {
        TreeMap<String, String> labels = new TreeMap<>(present);
        labels.keySet().removeAll(removed);
        labels.putAll(set);
        return labels;
    }

    private static @Nullable String problem(SortedMap<String, String> set, int count, int max) {
        for (var label : set.entrySet()) {
            if (!Names.isName(label.getKey()) || !Names.isWord(label.getValue(), Limits.NAME_MAX)) {
                return "label "
                        + Names.quoted(label.getKey())
                        + "="
                        + Names.quoted(label.getValue())
                        + " is not allowed; for the key "
                        + Names.NAME_RULE
                        + ", for the value up to "
                        + Limits.NAME_MAX
                        + " printable ASCII characters without spaces";
            }
        }
        return count > max ? count + " labels; use up to " + max : null;
    }
}
