package io.ashlar.control.volumes;

import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.volumes.VolumeRecord;
import org.jspecify.annotations.Nullable;

/**
 * The {@code anyHost} and {@code lun} fields of a create or clone request.
 *
 * @param fixed the requested LUN, or -1
 * @param isAutomatic whether the state machine picks the LUN, so that parallel requests never clash
 */
public record AnyHostLun(int fixed, boolean isAutomatic) {
    /**
     * @param anyHost defaults to true if there is a LUN
     */
    public static AnyHostLun of(@Nullable Boolean anyHost, @Nullable Integer lun) {
        if (lun == null) {
            return new AnyHostLun(-1, Boolean.TRUE.equals(anyHost));
        }
        if (Boolean.FALSE.equals(anyHost)) {
            throw ControlException.invalid(
                    "'lun' without 'anyHost'",
                    "set anyHost, or map the volume to hosts one by one");
        }
        if (lun < 0 || lun > Limits.LUN_MAX) {
            throw ControlException.invalid("LUN " + lun, "give a LUN in 0 to " + Limits.LUN_MAX);
        }
        return new AnyHostLun(lun, false);
    }

    /** Whether an existing volume has the requested mapping to every host, if any. */
    public boolean isMetBy(VolumeRecord volume) {
        return isAutomatic ? volume.anyHostLun() >= 0 : fixed < 0 || fixed == volume.anyHostLun();
    }
}
