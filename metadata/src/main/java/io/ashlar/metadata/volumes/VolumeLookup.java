package io.ashlar.metadata.volumes;

import io.ashlar.common.VolumeId;
import java.util.SortedMap;

/** The control state's volumes, for the records of other features. */
public interface VolumeLookup {
    SortedMap<VolumeId, VolumeRecord> volumes();

    /** Whether an import, a restore or a mirror writes the volume, so that schedules skip it. */
    boolean isIncomplete(VolumeId volume);
}
