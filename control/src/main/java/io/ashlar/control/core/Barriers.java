package io.ashlar.control.core;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.VolumeSnapshots;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Runs the commands that need a barrier: the volumes' owners drain and hold their I/O. */
public record Barriers(ControlAccess control, VolumeSnapshots snapshots) {
    /** Changes the volumes' layers while their owners hold I/O; returns the resulting state. */
    public ControlState change(
            List<VolumeRecord> of, Function<SortedMap<VolumeId, Long>, Command> command) {
        SortedMap<VolumeId, Long> accessEpochs = new TreeMap<>();
        of.forEach(volume -> accessEpochs.put(volume.id(), volume.accessEpoch()));
        if (ChangeRequest.isCurrentDryRun()) {
            control.submit(command.apply(accessEpochs));
            return control.newest();
        }
        control.checkProtection(List.of(command.apply(accessEpochs)));
        List<VolumeId> ids = of.stream().map(VolumeRecord::id).toList();
        return after(
                control.submitted((asked, done) ->
                        snapshots.change(ids, command.andThen(asked), Runnable::run, done)));
    }

    /** The same for one volume, whose access epoch the command is built from. */
    public ControlState change(VolumeRecord volume, LongFunction<Command> command) {
        return change(List.of(volume), atEpochOf(volume.id(), command));
    }

    /**
     * Like {@link #change}, but not as a step of the request: it is not audited, and a retry
     * repeats it.
     */
    public ControlState changeUnaudited(VolumeRecord volume, LongFunction<Command> command) {
        var held = atEpochOf(volume.id(), command);
        return after(
                control.submittedPlain(
                        done -> snapshots.change(List.of(volume.id()), held, Runnable::run, done)));
    }

    /** Builds a command from the access epoch at which a barrier holds the volume. */
    public static Function<SortedMap<VolumeId, Long>, Command> atEpochOf(
            VolumeId volume, LongFunction<Command> command) {
        return held -> command.apply(held.getOrDefault(volume, 0L));
    }

    private ControlState after(Outcome.Applied applied) {
        ControlState state = control.newest();
        return state.index() >= applied.index() ? state : control.current();
    }
}
