package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.Recovery;
import java.util.List;

/**
 * The replicas on those devices of a node that a recovery has listed.
 *
 * @param node with its addresses, and the listed devices that it could open
 * @param key the fingerprint of its public key; empty if it has none
 */
public record Survey(NodeRecord node, String key, List<Replica> replicas) {

    public Survey {
        replicas = List.copyOf(replicas);
    }

    /**
     * What one device has of a placement group.
     *
     * @param epoch of the last entry of its log, 0 if there is none
     * @param sequence of that entry
     * @param isLearning whether it was catching up, so that it lacks blocks which its log names
     * @param groupCount of the pool when it was created or last split; 0 before the first split
     */
    public record Replica(
            PgId group,
            DeviceId device,
            long epoch,
            long sequence,
            long committed,
            boolean isLearning,
            List<Layer> layers,
            int groupCount) {
        public Replica {
            layers = List.copyOf(layers);
        }

        /** What this replica, or a child of it, is after a split. */
        public Replica as(PgId other, int count) {
            return new Replica(
                    other, device, epoch, sequence, committed, isLearning, layers, count);
        }

        /** Whether it has writes that the last recovery decided to give up. */
        public boolean isGivenUpBy(Recovery recovery) {
            PgId former = group;
            while (!recovery.positions().containsKey(former) && former.index() > 0) {
                former = former.parent(); // it was split after the recovery
            }
            Recovery.Position position = recovery.positions().get(former);
            return position != null && epoch < recovery.epoch() && isAheadOf(position);
        }

        /** Whether it has writes beyond a position that may have been acknowledged. */
        boolean isAheadOf(Recovery.Position position) {
            return epoch > position.epoch() || committed > position.sequence();
        }
    }

    /**
     * A layer of which a replica has chunks, and the highest index among them.
     *
     * @param lacksFragments whether it has encoded blocks that the listed devices cannot restore
     */
    public record Layer(VolumeId volume, long layer, long lastChunk, boolean lacksFragments) {}
}
