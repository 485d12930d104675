package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.IoResult;
import java.util.function.Consumer;

/** Reads and writes a volume whether it is mapped or not. {@link Remapper} checks the results. */
public final class RemappedHost extends RovingHost {
    private final Remapper remapper;

    public RemappedHost(
            SimNetwork network,
            SimWorld world,
            NodeId id,
            SimulatedHost.Targets targets,
            VolumeId volume,
            Remapper remapper) {
        super(network, world, id, targets, volume);
        this.remapper = remapper;
    }

    @Override
    void act() {}

    @Override
    void onPathGivenUp() {}

    @Override
    Consumer<IoResult> writing(long value) {
        Remapper.Sent sent = remapper.now();
        return result -> {
            if (result instanceof IoResult.Done) {
                remapper.onWritten(id, value, sent);
            }
        };
    }

    @Override
    Consumer<IoResult> reading() {
        Remapper.Sent sent = remapper.now();
        return result -> {
            if (result instanceof IoResult.Done(Payload data)) {
                remapper.onRead(id, value(data), sent);
            }
        };
    }
}
