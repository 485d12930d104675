package io.ashlar.metadata.state;

import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.NodeRecord;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What a stopped node has on its disks: the input of a recovery.
 *
 * @param node with its addresses and working devices
 * @param key the fingerprint of its public key; empty if it has none
 * @param log the state at the end of its Raft log, with the term of the last entry. The last
 *     entries may not have been committed
 * @param export the newest one on its data disks
 * @param isExportOutdated whether the node could not write the exports after that one
 */
public record Survey(
        UUID cluster,
        NodeRecord node,
        String key,
        Optional<StateExport> log,
        Optional<StateExport> export,
        boolean isExportOutdated,
        List<Replica> replicas) {
    public Survey {
        replicas = List.copyOf(replicas);
    }

    public Survey withReplicas(List<Replica> others) {
        return new Survey(cluster, node, key, log, export, isExportOutdated, others);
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

        /** A replica in a pool that has never been split. */
        public Replica(
                PgId group,
                DeviceId device,
                long epoch,
                long sequence,
                long committed,
                boolean isLearning,
                List<Layer> layers) {
            this(group, device, epoch, sequence, committed, isLearning, layers, 0);
        }

        /** What this replica, or a child of it, is after a split. */
        public Replica as(PgId other, int count) {
            return new Replica(
                    other, device, epoch, sequence, committed, isLearning, layers, count);
        }
    }

    /** A layer of which a replica has chunks, and the highest index among them. */
    public record Layer(VolumeId volume, long layer, long lastChunk) {}
}
