package io.ashlar.simulation.promises;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.simulation.faults.FaultTarget;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A simulated cluster as the checks of this package use it. */
public interface Testbed extends FaultTarget {
    SimWorld world();

    ControlState newest();

    /** Of a random node that is up; null if none is. */
    CloneWorkload.@Nullable Tools tools();

    /** The node's process, unless it is down or paused. */
    Optional<SimProcess> runningOn(NodeId node);

    /** Stops a node's process after it has sealed its devices. */
    void stopGracefully(NodeId node);

    /** Kills a node's process, and restores its disks from earlier images. */
    void putBack(NodeId node, Map<SimDisk, SimDisk.Image> images);

    /** The stripe maps of a replica. */
    Map<ChunkId, StripeMap> mapsOn(SimDisk disk, PgId pg);

    /** The disk, if any node still has it and it works. */
    default Optional<SimDisk> workingDisk(DeviceId id) {
        return nodes().stream()
                .flatMap(node -> disksOf(node).stream())
                .filter(disk -> disk.id().equals(id) && !disk.hasFailed())
                .findFirst();
    }

    /** The disks of a group's members whose processes run. */
    default List<SimDisk> liveReplicas(PgConfig group) {
        return group.members().values().stream()
                .filter(member ->
                        runningOn(member.node())
                                .filter(process -> process.id().equals(member.process()))
                                .isPresent())
                .flatMap(member -> workingDisk(member.device()).stream())
                .toList();
    }

    /** Runs the world until a condition holds that is too expensive to check after every event. */
    default boolean await(BooleanSupplier condition, long budgetNanos) {
        long end = world().nowNanos() + budgetNanos;
        while (!condition.getAsBoolean()) {
            if (world().nowNanos() >= end) {
                return false;
            }
            world().runFor(100 * SimWorld.MILLI);
        }
        return true;
    }
}
