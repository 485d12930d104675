package io.ashlar.simulation.control;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.rules.FenceRules;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What the runs of up to two clusters share: their world, the object store and the clients'
 * threads.
 */
abstract class TwoSiteRun {
    final SimWorld world;
    final SimRandom random;
    final SimObjects objects;
    final WriteHistory history;
    final SimScheduler clients;
    final List<Site> sites = new ArrayList<>();
    boolean isLinkUp = true;

    /** Ends the workloads. */
    boolean isOver;

    private final long phaseNanosMax;

    TwoSiteRun(long seed, boolean isTraced, long phaseNanosMax) {
        this.phaseNanosMax = phaseNanosMax;
        world = new SimWorld(seed, isTraced);
        random = world.random().split();
        objects = new SimObjects(random.split());
        history = new WriteHistory(random.split());
        var id = new ProcessId(new NodeId(1_000), 1);
        clients = new SimScheduler(new SimProcess(world, id, new UUID(0, 0), 0));
    }

    /** Empty unless the run is traced. */
    public List<String> trace() {
        return world.traceLines();
    }

    /** Random conditions for the next site, which has no workload of its own. */
    Options nextOptions(int nodes, ControlFlaw flaw) {
        Options drawn = Options.random(2 * world.seed() + sites.size());
        return drawn.on(nodes, 3, 2, 2).under(Options.Load.idle()).with(drawn.log().withFlaw(flaw));
    }

    /** The program of the next site, whose peer is the other site. */
    ControlProgram nextProgram(int wallClockSpeed, @Nullable ControlMutant mutant) {
        return nextProgram(wallClockSpeed, mutant, FenceRules.ALL);
    }

    ControlProgram nextProgram(
            int wallClockSpeed, @Nullable ControlMutant mutant, FenceRules fences) {
        int other = 1 - sites.size();
        return new ControlProgram(
                world.seed(),
                wallClockSpeed,
                objects,
                scheduler ->
                        (_, _, token) ->
                                new SimPeerClient(
                                        scheduler, sites.get(other), () -> isLinkUp, token),
                mutant,
                fences);
    }

    Site add(String name, Options options, ControlProgram program) {
        var cluster = new SimulatedCluster(world, sites.size() + 1, options, program);
        sites.add(new Site(name, cluster, program));
        return sites.getLast();
    }

    void phase(String name, Runnable work) {
        world.trace("--- %s", name);
        if (!world.runUntil(start(name, work)::isDone, phaseNanosMax)) {
            throw new Violation("liveness", name + " did not end");
        }
    }

    /** Starts a workload, and returns what waits for its end. */
    Runnable repeat(long pauseNanosMax, Runnable step) {
        return start(
                        "a workload",
                        () -> {
                            while (!isOver) {
                                step.run();
                                clients.pause(random.between(0, pauseNanosMax));
                            }
                        })
                ::join;
    }

    /** A failure of the work ends the run. */
    private CompletableFuture<Boolean> start(String name, Runnable work) {
        var done = new CompletableFuture<Boolean>();
        clients.start(
                name,
                () -> {
                    work.run();
                    done.complete(true);
                });
        return done;
    }
}
