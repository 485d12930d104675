package io.ashlar.simulation.recovery;

import static io.ashlar.simulation.world.SimWorld.MILLI;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimWorld;
import java.util.Optional;

/** The Raft log and the network of one generation. Two generations exchange no messages. */
record Generation(long id, SimNetwork network, SimControlLog log) {

    static Generation begin(SimWorld world, ControlState first) {
        var network = new SimNetwork(world, new SimNetwork.Settings(1, MILLI, 0, MILLI, 7, true));
        var settings = new SimControlLog.Settings(1, MILLI, 0, MILLI, 0, MILLI, ControlFlaw.NONE);
        return new Generation(
                first.recovery().generation(),
                network,
                new SimControlLog(world, network, settings, first));
    }

    ControlState state() {
        return log.newest();
    }

    Optional<NodeId> leader() {
        return Optional.ofNullable(log.leader());
    }
}
