package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.control.core.LocalRecovery;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/** Requests about state exports, the steps of a recovery, and the volumes that it holds. */
public record RecoveryOperations(ControlAccess control, LocalRaft raft, LocalRecovery local) {

    /** A recovery can undo locks and revocations, so no token may take part in it. */
    public byte[] takeStep(Schemas.RecoveryStep step, Caller caller) {
        if (!caller.token().isEmpty() && !caller.isNode()) {
            throw ControlException.forbidden(
                    "only a node may send this", "run 'ashlar recovery start' as root on a node");
        }
        return local.take(step);
    }

    /** Works without a leader, when it is needed most. */
    public Schemas.Backup backup() {
        boolean isCurrent = control.isInTouch();
        ControlState state = isCurrent ? control.current() : control.newest();
        if (!state.isFounded()) {
            throw ControlException.outOfTouch(
                    "this node has not loaded the control state yet",
                    "start a majority of the voters, or copy a state export from 'control-state' on a data disk");
        }
        long now = control.env().millis();
        byte[] file = RecoveryFiles.encode(new StateExport(state, now, raft.term()));
        return new Schemas.Backup(
                state.clusterId(),
                state.index(),
                Timestamps.of(now),
                isCurrent,
                Base64.getEncoder().encodeToString(file));
    }

    public Schemas.RecoveryStatus show() {
        return view(control.current());
    }

    public Schemas.RecoveryStatus release(Schemas.ReleaseVolumes request) {
        List<String> names = request.volumes() == null ? List.of() : request.volumes();
        boolean all = Boolean.TRUE.equals(request.all());
        if (all != names.isEmpty()) {
            throw ControlException.invalid(
                    "a release needs either 'volumes' or 'all'", "give one of them");
        }
        ControlState state = control.current();
        List<VolumeRecord> volumes =
                all
                        ? state.recovery().heldVolumes(state)
                        : names.stream().map(name -> Lookup.volume(state, name)).toList();
        control.submit(
                new ClusterCommand.ReleaseVolumes(volumes.stream().map(VolumeRecord::id).toList()));
        return view(control.newest());
    }

    public Schemas.RecoveryStatus finish() {
        control.submit(new ClusterCommand.FinishRecovery());
        return view(control.newest());
    }

    private static Schemas.RecoveryStatus view(ControlState state) {
        Recovery recovery = state.recovery();
        boolean isRecovered = recovery.generation() > 0;
        return new Schemas.RecoveryStatus(
                isRecovered ? Timestamps.of(recovery.generation()) : null,
                isRecovered ? Timestamps.of(recovery.stateMillis()) : null,
                recovery.isOpen(),
                recovery.heldVolumes(state).stream().map(each -> view(recovery, each)).toList());
    }

    private static Schemas.HeldVolume view(Recovery recovery, VolumeRecord volume) {
        return new Schemas.HeldVolume(
                volume.name(),
                recovery.held().getOrDefault(volume.id(), Set.of()).stream()
                        .sorted()
                        .map(hold -> new Schemas.HoldReason(hold.name(), hold.text()))
                        .toList());
    }
}
