package io.ashlar.simulation;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.simulation.faults.FaultKind;
import io.ashlar.simulation.workload.SnapshotWorkload;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An operator who sets, changes and removes erasure codes, and the task that opens the hosts'
 * layers.
 */
final class CodeChanger {
    private static final long COLD_SECONDS = 1;
    private static final long GAP_NANOS_MAX = 1_500 * SimWorld.MILLI;
    private static final double CHANGE_CHANCE = 0.06;

    private final SimulatedCluster cluster;
    private final SimRandom random;
    private final List<Optional<ErasureCode>> codes = new ArrayList<>();
    private boolean isStopped;

    CodeChanger(SimulatedCluster cluster) {
        this.cluster = cluster;
        random = cluster.world().random().split();
        Set<FaultKind> faults = cluster.options().faults().kinds();
        // Bit rot on one node and a lost disk on another are two failures.
        boolean losesTwo =
                faults.contains(FaultKind.FLIP_BITS)
                        && (faults.contains(FaultKind.REPLACE_DISK)
                                || faults.contains(FaultKind.FAIL_DISK));
        for (ErasureCode code : ErasureCode.OFFERED) {
            if (code.width() <= cluster.nodes().size() && (code.parity() > 1 || !losesTwo)) {
                codes.add(Optional.of(code));
            }
        }
        codes.add(Optional.empty());
    }

    void start() {
        if (isStopped) {
            return;
        }
        for (Pool pool : cluster.newest().pools().values()) {
            if (random.chance(pool.coding().isActive() ? CHANGE_CHANCE : 1)) {
                var command =
                        new ClusterCommand.SetCoding(pool.id(), random.pick(codes), COLD_SECONDS);
                cluster.world().trace("%s: %s", command, cluster.submit(command));
            }
        }
        SnapshotWorkload.Access access = cluster.access();
        VolumeId volume = random.pick(cluster.volumes());
        if (access != null) {
            access.snapshots()
                    .change(
                            List.of(volume),
                            held ->
                                    new VolumeCommand.OpenLayer(
                                            volume, held.getOrDefault(volume, 0L)),
                            access.shard(),
                            outcome ->
                                    cluster.world().trace("%s opens a layer: %s", volume, outcome));
        }
        cluster.world().after(random.between(SimWorld.MILLI, GAP_NANOS_MAX), this::start);
    }

    void stop() {
        isStopped = true;
    }
}
