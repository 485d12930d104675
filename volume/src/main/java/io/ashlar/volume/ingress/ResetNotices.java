package io.ashlar.volume.ingress;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.volume.wire.ToIngress;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Deduplicates reset notices, since an owner resends its newest one on every new stream. Owned by
 * the volume shard.
 */
final class ResetNotices {
    /** The newest notice for each volume. */
    private final SortedMap<VolumeId, ToIngress.VolumeReset> delivered = new TreeMap<>();

    /** Records a notice, and returns whether it is new. */
    boolean isNew(ToIngress.VolumeReset reset) {
        ToIngress.VolumeReset newest = delivered.get(reset.volume());
        boolean isNew =
                newest == null
                        || reset.accessEpoch() > newest.accessEpoch()
                        || (reset.accessEpoch() == newest.accessEpoch()
                                && reset.number() > newest.number());
        if (isNew) {
            delivered.put(reset.volume(), reset);
        }
        return isNew;
    }

    void onView(ControlState view) {
        delivered.keySet().retainAll(view.volumes().keySet());
    }
}
