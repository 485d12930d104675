package io.ashlar.node.api.volumes;

import io.ashlar.api.VolumeSchemas;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.Durability;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.snapshots.SnapshotHandlers;
import java.util.List;

/** Raises a volume's durability from replicated to sync (ADR 19). */
public final class DurabilityHandler {
    private final ControlAccess control;
    private final VolumeHandlers volumes;
    private final SnapshotHandlers snapshots;

    public DurabilityHandler(
            ControlAccess control, VolumeHandlers volumes, SnapshotHandlers snapshots) {
        this.control = control;
        this.volumes = volumes;
        this.snapshots = snapshots;
    }

    public void addRoutes(Routes routes) {
        routes.add(
                "PUT",
                "/v1/volumes/{volume}/settings",
                (r, p) ->
                        ApiResponse.ok(
                                set(p.get("volume"), r.body(VolumeSchemas.VolumeSettings.class))));
    }

    /** Works online. On return, all acknowledged writes are on stable storage. */
    VolumeSchemas.Volume set(String name, VolumeSchemas.VolumeSettings wanted) {
        if (wanted.durability() == null) {
            throw ApiException.invalid("'durability' is missing", "give 'sync'");
        }
        boolean isReplicated = VolumeHandlers.isReplicated(wanted.durability());
        VolumeRecord volume = VolumeHandlers.named(control.current(), name);
        if (isReplicated && volume.traits().durability() == Durability.SYNC) {
            throw ApiException.invalid(
                    "volume '"
                            + name
                            + "' has durability sync, and its hosts do not know that they would have"
                            + " to flush",
                    "create another volume with durability 'replicated', and copy the data");
        }
        if (!isReplicated && volume.traits().durability() == Durability.REPLICATED) {
            snapshots.change(
                    List.of(volume),
                    held ->
                            new Command.HardenVolume(
                                    volume.id(), held.getOrDefault(volume.id(), 0L)));
        }
        return volumes.show(name);
    }
}
