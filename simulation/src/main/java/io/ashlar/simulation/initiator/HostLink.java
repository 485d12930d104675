package io.ashlar.simulation.initiator;

import io.ashlar.common.NodeId;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;

/** The network between a host and one process, with the random source of the host's paths. */
public record HostLink(SimNetwork network, SimRandom random, NodeId host, SimProcess process) {
    HostWire toNode() {
        return new HostWire(network, random, host, process.id().node());
    }

    HostWire toHost() {
        return new HostWire(network, random, process.id().node(), host);
    }
}
