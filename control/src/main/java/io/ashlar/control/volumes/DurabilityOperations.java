package io.ashlar.control.volumes;

import io.ashlar.api.Schemas;
import io.ashlar.control.core.Barriers;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;

/** Raises a volume's durability from replicated to sync (ADR 19). */
public record DurabilityOperations(
        ControlAccess control, VolumeOperations volumes, Barriers barriers) {

    /** Works online. On return, all acknowledged writes are on stable storage. */
    public Schemas.Volume set(String name, Schemas.VolumeSettings wanted) {
        String durability =
                ControlException.required(wanted.durability(), "durability", "give 'sync'");
        boolean isReplicated = VolumeOperations.isReplicated(durability);
        VolumeRecord volume = Lookup.volume(control.current(), name);
        if (isReplicated && volume.traits().durability() == Durability.SYNC) {
            throw ControlException.invalid(
                    "volume '"
                            + name
                            + "' has durability sync, and its hosts do not know that they would have"
                            + " to flush",
                    "create another volume with durability 'replicated', and copy the data");
        }
        if (!isReplicated && volume.traits().durability() == Durability.REPLICATED) {
            barriers.change(volume, epoch -> new VolumeCommand.HardenVolume(volume.id(), epoch));
        }
        return volumes.show(name);
    }
}
