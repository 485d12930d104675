package io.ashlar.node.api.cluster;

import io.ashlar.api.RecoverySchemas;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.state.StateBackup;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.access.TokenHandlers;
import io.ashlar.node.api.local.LocalNode;
import io.ashlar.node.api.volumes.VolumeHandlers;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/** Requests about backups of the control state, and about volumes held by a recovery. */
public final class RecoveryHandlers {
    private final ControlAccess control;
    private final LocalNode local;

    public RecoveryHandlers(ControlAccess control, LocalNode local) {
        this.control = control;
        this.local = local;
    }

    public void addRoutes(Routes routes) {
        routes.get("/v1/recovery", (r, p) -> ApiResponse.ok(show()));
        routes.get("/v1/recovery/backup", (r, p) -> backup());
        routes.add(
                "POST",
                "/v1/recovery/release",
                (r, p) -> ApiResponse.ok(release(r.body(RecoverySchemas.ReleaseVolumes.class))));
        routes.add("POST", "/v1/recovery/finish", (r, p) -> ApiResponse.ok(finish()));
    }

    /** Works without a leader, when it is needed most. */
    ApiResponse backup() {
        boolean isCurrent = control.isInTouch();
        ControlState state = isCurrent ? control.current() : control.newest();
        if (!state.isFounded()) {
            throw ApiException.outOfTouch(
                    "this node has not loaded the control state yet",
                    "start a majority of the voters, or copy a backup from 'control-state' on a data disk");
        }
        long now = System.currentTimeMillis();
        byte[] file = RecoveryFiles.encode(new StateBackup(state, now, local.term()));
        return ApiResponse.secret(
                200,
                new RecoverySchemas.Backup(
                        state.clusterId(),
                        state.index(),
                        TokenHandlers.time(now),
                        isCurrent,
                        Base64.getEncoder().encodeToString(file)));
    }

    RecoverySchemas.RecoveryStatus show() {
        return view(control.current());
    }

    RecoverySchemas.RecoveryStatus release(RecoverySchemas.ReleaseVolumes request) {
        List<String> names = request.volumes() == null ? List.of() : request.volumes();
        boolean all = Boolean.TRUE.equals(request.all());
        if (all != names.isEmpty()) {
            throw ApiException.invalid(
                    "a release needs either 'volumes' or 'all'", "give one of them");
        }
        ControlState state = control.current();
        List<VolumeRecord> volumes =
                all
                        ? state.recovery().heldVolumes(state)
                        : names.stream().map(name -> VolumeHandlers.named(state, name)).toList();
        control.submit(new Command.ReleaseVolumes(volumes.stream().map(VolumeRecord::id).toList()));
        return view(control.newest());
    }

    RecoverySchemas.RecoveryStatus finish() {
        control.submit(new Command.FinishRecovery());
        return view(control.newest());
    }

    private static RecoverySchemas.RecoveryStatus view(ControlState state) {
        Recovery recovery = state.recovery();
        boolean isRecovered = recovery.generation() > 0;
        return new RecoverySchemas.RecoveryStatus(
                isRecovered ? TokenHandlers.time(recovery.generation()) : null,
                isRecovered ? TokenHandlers.time(recovery.stateMillis()) : null,
                recovery.isOpen(),
                recovery.heldVolumes(state).stream()
                        .map(volume ->
                                new RecoverySchemas.HeldVolume(
                                        volume.name(),
                                        recovery.held().getOrDefault(volume.id(), Set.of()).stream()
                                                .sorted()
                                                .map(hold ->
                                                        new RecoverySchemas.HoldReason(
                                                                hold.name(), hold.text()))
                                                .toList()))
                        .toList());
    }
}
