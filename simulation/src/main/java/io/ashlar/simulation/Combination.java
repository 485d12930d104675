package io.ashlar.simulation;

import io.ashlar.common.version.FormatVersion;
import io.ashlar.simulation.faults.FaultKind;
import io.ashlar.simulation.initiator.HostStyle;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Draws a random subset of all features and faults, for {@link Scenario#COMBINED}. */
final class Combination {
    /** Long enough to detect a slow disk, and to replace it after the shortest away time. */
    private static final long SLOW_DISK_FAULT_NANOS = 40 * SimWorld.SECOND;

    private static final int RUNS_PER_ENCODING = 3;
    private static final int RUNS_PER_SMALL_DISKS = 5;

    private final SimRandom random;
    private final boolean encodes;
    private final boolean hasSmallDisks;

    /** How likely each feature is, so that some runs have few and some nearly all. */
    private final double share;

    private Combination(long seed) {
        this.random = new SimRandom(seed ^ 0x3C6EF372FE94F82BL);
        this.encodes = seed % RUNS_PER_ENCODING == 1;
        this.hasSmallDisks = seed % RUNS_PER_SMALL_DISKS == 0;
        this.share = random.pick(List.of(0.25, 0.5, 0.75));
    }

    static Options of(long seed) {
        return new Combination(seed).addTo(Options.random(seed));
    }

    /** One of the layouts of docs/layouts.md, for {@link Scenario#CHECKED_LAYOUTS}. */
    static Options inLayout(long seed) {
        return new Combination(seed).inLayout(Options.random(seed), (int) (seed % 3));
    }

    private Options inLayout(Options drawn, int layout) {
        Options.Cluster shape =
                switch (layout) {
                    case 0 -> Options.Cluster.twoServers(1 + random.nextInt(2), 2);
                    case 1 -> Options.Cluster.twoSites(2 + random.nextInt(2), 2);
                    default ->
                            Options.Cluster.classes(
                                    3 + random.nextInt(3), 2 + random.nextInt(2), 2);
                };
        Options.Load load = has() ? drawn.load().withSnapshots(true) : drawn.load();
        return drawn.on(shape)
                .under(has() ? load.withGrafts(true) : load)
                .with(
                        new Options.Operation(
                                FormatVersion.NEWEST.number(),
                                true,
                                false,
                                !shape.hasWitness(),
                                random.chance(0.4),
                                true));
    }

    private boolean has() {
        return random.chance(share);
    }

    private int previousFormat() {
        random.nextInt(5); // the recorded seeds depend on this draw
        return FormatVersion.PREVIOUS.number();
    }

    private Options addTo(Options drawn) {
        int firstFormat = has() ? previousFormat() : FormatVersion.NEWEST.number();
        boolean recovers = has();
        Set<FaultKind> kinds = faults(drawn.faults().kinds());
        if (firstFormat < FormatVersion.NEWEST.number()) {
            kinds.add(FaultKind.UPGRADE_NODE);
        }
        // Only the control loop adds replicas, and restarts the fills that a recovery has
        // cancelled.
        boolean hasControlLoop =
                has() || recovers || kinds.contains(FaultKind.CHANGE_REPLICAS) || encodes;

        Options options =
                drawn.on(drawn.cluster().withDevicesPerNode(1 + random.nextInt(3)))
                        .under(load(drawn.load(), recovers))
                        .with(drawn.faults().with(kinds))
                        .with(
                                new Options.Operation(
                                        firstFormat,
                                        hasControlLoop,
                                        recovers,
                                        encodes,
                                        hasSmallDisks,
                                        hasControlLoop));
        if (kinds.contains(FaultKind.SLOW_DISK)) {
            options = options.withFaultNanos(SLOW_DISK_FAULT_NANOS);
        }
        options = has() ? options.withCached(true) : options;
        options = has() ? options.withWatched(true) : options;
        return has() ? options.withLimited(true) : options;
    }

    /** Adds to the usual faults those that other scenarios have only on request. */
    private Set<FaultKind> faults(Set<FaultKind> usual) {
        Set<FaultKind> kinds = EnumSet.copyOf(usual);
        if (random.chance(0.5)) {
            // With fewer faults, more jobs and moves finish.
            kinds.removeIf(kind -> kind != FaultKind.MOVE_OWNER && random.chance(0.7));
        }
        for (FaultKind kind : FaultKind.onRequest()) {
            // Runs with a slow disk take several times as long.
            if (kind != FaultKind.UPGRADE_NODE
                    && kind != FaultKind.BREAK_LANE
                    && kind != FaultKind.CHANGE_TIMERS
                    && kind != FaultKind.RESTART_UNNOTICED
                    && has()
                    && (kind != FaultKind.SLOW_DISK || random.chance(0.3))) {
                kinds.add(kind);
            }
        }
        return kinds;
    }

    private Options.Load load(Options.Load drawn, boolean recovers) {
        Options.Load load = has() ? drawn.withChunksPerVolume(4) : drawn;
        // The simulated iSCSI initiator does not read the capacity, and its resets end a
        // protection.
        boolean hasIscsi = load.style() == HostStyle.ISCSI || load.neighbours() == HostStyle.ISCSI;
        load = has() && !hasIscsi ? load.growingTo(load.chunksPerVolume()) : load;
        load = has() ? load.withSnapshots(true) : load;
        load = has() ? load.withChangesPools(true) : load;
        load = has() ? load.withRivals(true) : load;
        load = has() && !hasIscsi ? load.withKeepers(true) : load;
        load = has() ? load.withRemaps(true) : load;
        if (random.chance(0.75)) {
            load = random.pick(List.of(load.withGrafts(true), load.restoring(), load.flattening()));
        }
        // Compare marks survive neither a move between pools nor a recovery.
        return load.changesPools() || recovers ? load.comparing(load.hosts(), 0) : load;
    }
}
