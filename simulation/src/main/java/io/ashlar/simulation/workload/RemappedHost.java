package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.simulation.world.SimNetwork;
import java.util.function.LongConsumer;

/** Reads and writes a volume whether it is mapped or not. {@link Remapper} checks the results. */
public final class RemappedHost extends RovingHost {
    private final Remapper remapper;

    public RemappedHost(
            SimNetwork network,
            NodeId id,
            SimulatedHost.Targets targets,
            VolumeId volume,
            Remapper remapper) {
        super(network, id, targets, volume);
        this.remapper = remapper;
    }

    @Override
    void act() {}

    @Override
    void onPathGivenUp() {}

    @Override
    Runnable writing(long value) {
        Remapper.Sent sent = remapper.now();
        return () -> remapper.onWritten(id, value, sent);
    }

    @Override
    LongConsumer reading() {
        Remapper.Sent sent = remapper.now();
        return value -> remapper.onRead(id, value, sent);
    }
}
