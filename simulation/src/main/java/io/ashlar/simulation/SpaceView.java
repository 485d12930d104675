package io.ashlar.simulation;

import io.ashlar.common.BlockRange;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.simulation.space.SmallDisks;
import io.ashlar.simulation.space.SpaceInvariant;
import io.ashlar.simulation.world.SimDisk;
import org.jspecify.annotations.Nullable;

/** A simulated cluster as {@link SpaceInvariant} sees it. */
record SpaceView(SimulatedCluster cluster) implements SpaceInvariant.Cluster {
    /** Call it before the nodes are created. */
    static SmallDisks smallDisks(SimulatedCluster cluster) {
        Options options = cluster.options();
        var invariant = new SpaceInvariant(new SpaceView(cluster));
        long bytes = options.load().volumes() * Founding.fullBytes(options);
        return new SmallDisks(cluster.world().seed(), bytes / Sizes.BLOCK_BYTES, invariant);
    }

    @Override
    public ControlState viewOf(NodeId node) {
        SimNode.Life life = cluster.simNode(node).life();
        return life == null ? cluster.newest() : life.metadata().state();
    }

    @Override
    public boolean serves(NodeId node, PgId pg) {
        SimNode.Life life = cluster.simNode(node).life();
        return life != null && life.program().holdsFullLease(pg);
    }

    @Override
    public boolean isEncoded(SimDisk disk, PgId pg, BlockRange range) {
        return !StripeInvariants.mapOf(disk, pg, range.chunk(), false).find(range).isEmpty();
    }

    @Override
    public @Nullable SimDisk disk(DeviceId id) {
        return cluster.disk(id);
    }
}
