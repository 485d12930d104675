package io.ashlar.simulation;

import io.ashlar.common.BlockRange;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimDisk;
import java.util.List;

/**
 * Checks the end of a {@code JobKind.Flatten}: on every member, the volume's own layers must read
 * the same as all its layers did before.
 */
final class LayerInvariants {
    private final SimulatedCluster cluster;
    private ControlState former;

    LayerInvariants(SimulatedCluster cluster, ControlState first) {
        this.cluster = cluster;
        this.former = first;
    }

    void onState(ControlState state) {
        for (VolumeRecord now : state.volumes().values()) {
            VolumeRecord before = former.volumes().get(now.id());
            if (before != null
                    && !before.layers().below().isEmpty()
                    && now.layers().below().isEmpty()
                    && before.layers().since() == now.layers().since()
                    && before.pool() == now.pool()) {
                check(state, before, now);
            }
        }
        former = state;
    }

    private void check(ControlState state, VolumeRecord before, VolumeRecord now) {
        Pool pool = state.pools().get(now.pool());
        for (long index = 0; pool != null && index < now.chunkCount(); index++) {
            PgId pg = now.placementGroup(index, pool);
            PgConfig config = state.placementGroups().get(pg);
            int blocks = now.chunkBytes() / Sizes.BLOCK_BYTES;
            for (int block = 0; config != null && block < blocks; block++) {
                BlockRange range = new BlockRange(now.chunk(index), block, 1);
                config.members().values().forEach(member -> check(pg, member, before, now, range));
            }
        }
    }

    private void check(
            PgId pg, Member member, VolumeRecord before, VolumeRecord now, BlockRange range) {
        SimDisk disk = cluster.disk(member.device());
        List<LayerSpan> all = before.layers().layers(now.id());
        if (disk == null || disk.hasFailed() || disk.isLost(pg, all, range)) {
            return;
        }
        Payload shown = cluster.stripes().read(disk, pg, all, range, true);
        if (!shown.equals(
                cluster.stripes().read(disk, pg, now.layers().layers(now.id()), range, true))) {
            throw new Violation(
                    "layers",
                    member.process()
                            + " shows something else at "
                            + range
                            + " since that rests on nothing any more");
        }
    }
}
