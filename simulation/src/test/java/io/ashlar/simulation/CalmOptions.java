package io.ashlar.simulation;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;

import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimNetwork;

/** A cluster without latency spikes or lost commands, for tests that script their faults. */
public final class CalmOptions {
    private CalmOptions() {}

    public static Options of(long seed, Options.Cluster shape) {
        return Options.random(seed)
                .on(shape)
                .withEndWithPowerCut(false)
                .with(new SimNetwork.Settings(MILLI / 30, MILLI, 0, MILLI, 7, true))
                .with(
                        new SimDisk.Settings(
                                MILLI / 100,
                                MILLI / 5,
                                MILLI / 10,
                                MILLI,
                                0,
                                MILLI,
                                SimDisk.Flaw.NONE))
                .with(
                        new SimControlLog.Settings(
                                MILLI, 10 * MILLI, 0, SECOND, 0, 3 * MILLI, ControlFlaw.NONE));
    }
}
