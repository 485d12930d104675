package io.ashlar.simulation;

import io.ashlar.simulation.promises.Disasters;
import io.ashlar.simulation.promises.TruthCheck;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One run from one seed: warm-up, faults, healing, convergence, an optional power failure, the
 * checks, and optional {@link Disasters}.
 */
public final class Simulation {
    private static final long CONVERGE_NANOS_MAX = 90 * SimWorld.SECOND;
    private static final long SCRUB_NANOS_MAX = 60 * SimWorld.SECOND;
    private static final long QUIESCE_NANOS_MAX = 30 * SimWorld.SECOND;

    private Simulation() {}

    /** A failed run, with its cause and how to replay it. */
    public static final class Failure extends AssertionError {
        Failure(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Runs a seed.
     *
     * @throws Failure whose cause is what went wrong
     */
    public static RunStatistics run(long seed, Options options, NodeProgram program) {
        SimulatedCluster cluster = new SimulatedCluster(seed, options, program, false);
        try {
            drive(cluster, options);
            return cluster.statistics();
        } catch (RuntimeException | Error failure) {
            throw new Failure("seed " + seed + ": " + failure, failure);
        }
    }

    /** The trace of a run; if it fails, the last line says so. */
    public static List<String> trace(long seed, Options options, NodeProgram program) {
        SimulatedCluster cluster = new SimulatedCluster(seed, options, program, true);
        try {
            drive(cluster, options);
        } catch (RuntimeException | Error failure) {
            cluster.world().trace("FAILED %s", failure);
        }
        return cluster.world().traceLines();
    }

    private static void drive(SimulatedCluster cluster, Options options) {
        Convergence convergence = cluster.convergence();
        // The checks use a separate random source, so they do not change the rest of the run.
        var random = new SimRandom(cluster.world().seed() ^ 0x5BE0CD19137E2179L);
        var truth = new TruthCheck(cluster, random);
        if (options.operation().checksPromises()) {
            truth.sample();
        }
        cluster.runWithFaults();
        cluster.healAllFaults();
        convergence.await(CONVERGE_NANOS_MAX);
        convergence.quiesce(QUIESCE_NANOS_MAX);
        convergence.await(CONVERGE_NANOS_MAX);
        cluster.world().runFor(SimWorld.SECOND);
        // Each layer is compared separately.
        convergence.scrubEverything(SCRUB_NANOS_MAX * (options.load().snapshots() ? 8 : 1));
        convergence.verifyEverything(CONVERGE_NANOS_MAX);
        if (cluster.world().seed() % 2 == 0) {
            convergence.reclaimEverything(CONVERGE_NANOS_MAX);
            convergence.verifyEverything(CONVERGE_NANOS_MAX);
        }
        if (options.endWithPowerCut()) {
            cluster.cutAllPower();
            convergence.await(CONVERGE_NANOS_MAX);
            convergence.verifyEverything(CONVERGE_NANOS_MAX);
        }
        if (options.operation().checksPromises()) {
            // The history has been checked. From here on, data may be lost.
            cluster.ledger().lastDone().clear();
            cluster.network().endSpikes();
            new Disasters(cluster, random, truth).run();
        }
    }
}
