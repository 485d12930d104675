package io.ashlar.volume.rules;

import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.HashSet;
import java.util.Set;

/** Recognizes the last of two servers. */
public final class LoneServer {
    private LoneServer() {}

    /**
     * Whether this node owns a volume and has the only in-sync replicas of its pool, as the last of
     * two servers has. It then serves without a majority, and no other node could.
     */
    public static boolean servesAlone(ControlState view, ProcessId self) {
        Set<Integer> pools = new HashSet<>();
        for (VolumeRecord volume : view.volumes().values()) {
            if (volume.owner().equals(self)) {
                pools.add(volume.pool());
            }
        }
        for (PgConfig group : view.placementGroups().values()) {
            if (group.members().size() > 1 || !group.isMember(self)) {
                pools.remove(group.id().pool());
            }
        }
        return !pools.isEmpty();
    }
}
