package io.ashlar.control.snapshots;

import io.ashlar.api.Schemas;
import io.ashlar.common.ProcessId;
import io.ashlar.control.core.Barriers;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Creation;
import io.ashlar.control.core.Labels;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.volumes.AnyHostLun;
import io.ashlar.control.volumes.VolumeOperations;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Requests that clone a snapshot, or a volume as it is now. */
public record CloneOperations(ControlAccess control, VolumeOperations volumes, Barriers barriers) {
    /**
     * @param layer the snapshot's, or 0 for the volume itself
     * @param origin the snapshot's id, or the volume's identity
     */
    private record Source(VolumeRecord volume, long layer, UUID origin) {}

    /**
     * A validated request.
     *
     * @param bytes 0 for the source's size
     */
    private record Wanted(String name, long bytes, AnyHostLun lun, Labels labels) {}

    /** Clones the volume as it is now. */
    public Creation.Result<Schemas.Volume> clone(String volume, Schemas.CloneVolume request) {
        return clone(volume, null, request);
    }

    public Creation.Result<Schemas.Volume> clone(
            String volume, @Nullable String snapshot, Schemas.CloneVolume request) {
        String name = ControlException.required(request.name(), "name", "name the new volume");
        boolean hasSize = request.size() != null || request.bytes() != null;
        Wanted wanted =
                new Wanted(
                        name,
                        hasSize ? VolumeOperations.bytes(request.size(), request.bytes()) : 0,
                        AnyHostLun.of(request.anyHost(), request.lun()),
                        Labels.ofNew(request.labels()));
        return Creation.run(
                request.existOk(),
                () -> existing(wanted, volume, snapshot),
                () -> create(wanted, volume, snapshot));
    }

    private static Source source(ControlState state, String volume, @Nullable String snapshot) {
        if (snapshot == null) {
            VolumeRecord live = Lookup.volume(state, volume);
            return new Source(live, 0, live.identity());
        }
        VolumeRecord of = Lookup.withSnapshots(state, volume);
        SnapshotRecord record = Lookup.snapshot(state, of, snapshot);
        return new Source(of, record.layer(), Lookup.snapshotId(state, of, record));
    }

    /** A source that is given by its id need not exist any more. */
    private Optional<Schemas.Volume> existing(
            Wanted wanted, String volume, @Nullable String snapshot) {
        ControlState state = control.current();
        VolumeRecord clone = state.volumeNamed(wanted.name()).orElse(null);
        if (clone == null) {
            return Optional.empty();
        }
        UUID origin =
                Lookup.idIn(snapshot == null ? volume : snapshot)
                        .orElseGet(() -> source(state, volume, snapshot).origin());
        new Creation()
                .compare("its source", clone.traits().origin().equals(Optional.of(origin)))
                .compare("size", wanted.bytes() == 0 || wanted.bytes() == clone.bytes())
                .compare("its LUN for every host", wanted.lun().isMetBy(clone))
                .compare("labels", wanted.labels().areIn(clone.traits().labels()))
                .requireMatch("volume " + wanted.name());
        return Optional.of(volumes.show(wanted.name()));
    }

    private Schemas.Volume create(Wanted wanted, String volume, @Nullable String snapshot) {
        ControlState state = control.current();
        Source source = source(state, volume, snapshot);
        var id = source.volume().id();
        ProcessId owner = volumes.owner(state, source.volume().pool());
        LongFunction<Command> command =
                accessEpoch ->
                        new SnapshotCommand.CreateClone(
                                wanted.name(),
                                id,
                                source.layer(),
                                accessEpoch,
                                source.origin(),
                                wanted.bytes(),
                                owner,
                                wanted.lun().fixed(),
                                wanted.lun().isAutomatic(),
                                wanted.labels().set());
        if (snapshot == null) {
            barriers.change(source.volume(), command);
        } else {
            control.submit(command.apply(0));
        }
        return volumes.show(wanted.name(), clone -> volumes.carryOver().ofClone(id, clone));
    }
}
