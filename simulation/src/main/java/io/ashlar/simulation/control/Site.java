package io.ashlar.simulation.control;

import io.ashlar.backup.store.StorageException;
import io.ashlar.control.Operations;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.mirrors.PeerClient;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** One cluster of a run, as its clients reach it. Its methods block. */
final class Site {
    private static final long TIMEOUT_NANOS = 20 * SimWorld.SECOND;
    private static final long LATENCY_NANOS_MAX = 20 * SimWorld.MILLI;
    private static final long RETRY_NANOS = 300 * SimWorld.MILLI;

    private final String name;
    private final SimulatedCluster cluster;
    private final ControlProgram program;
    private final SimRandom random;

    Site(String name, SimulatedCluster cluster, ControlProgram program) {
        this.name = name;
        this.cluster = cluster;
        this.program = program;
        this.random = cluster.world().random().split();
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    /** The newest state, which perhaps no node has seen yet. */
    ControlState state() {
        return cluster.newest();
    }

    ControlProgram.Node anyNode() {
        return random.pick(program.nodes());
    }

    /**
     * Sends a request to a random node.
     *
     * @throws ControlException if it fails or times out; it may take effect even later
     */
    <T> T call(SimScheduler caller, Function<Operations, T> request) {
        ControlProgram.Node node = anyNode();
        caller.pause(random.skewed(SimWorld.MILLI, LATENCY_NANOS_MAX));
        try {
            if (node.local().process().isAlive()) {
                return caller.get(
                        node.scheduler().submit(() -> request.apply(node.operations())),
                        TIMEOUT_NANOS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException _) {
            // Reported below.
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case ControlException refusal -> refusal;
                case StorageException failure ->
                        ControlException.unavailable(
                                "repository", String.valueOf(failure.getMessage()), "try again");
                case null, default -> new IllegalStateException("an internal error", e);
            };
        }
        throw ControlException.unavailable(
                PeerClient.UNREACHABLE, "site " + name + " does not answer", "try again");
    }

    /** Like {@link #call}, but empty after a failure. */
    <T> Optional<T> attempt(SimScheduler caller, String what, Function<Operations, T> request) {
        try {
            T result = call(caller, request);
            cluster.world().trace("site %s: %s", name, what);
            return Optional.of(result);
        } catch (ControlException e) {
            cluster.world().trace("site %s: %s: %s", name, what, e.failure().message());
            return Optional.empty();
        }
    }

    /** Repeats a request until the state shows its effect. */
    void ensure(
            SimScheduler caller,
            String what,
            Predicate<ControlState> isDone,
            Consumer<Operations> request) {
        while (!isDone.test(state())) {
            attempt(
                    caller,
                    what,
                    operations -> {
                        request.accept(operations);
                        return true;
                    });
            caller.pause(RETRY_NANOS);
        }
    }

    @Override
    public String toString() {
        return "site " + name;
    }
}
