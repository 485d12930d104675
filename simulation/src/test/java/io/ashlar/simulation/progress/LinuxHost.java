package io.ashlar.simulation.progress;

import static io.ashlar.simulation.world.SimWorld.MICRO;
import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;

import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.workload.SimulatedHost;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.PathState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A model of Linux with the NVMe/TCP settings of docs/hosts.md. It leaves a path only when that is
 * closed, when a keep-alive is not answered, or when a command times out.
 */
final class LinuxHost {
    static final int CHUNK_BYTES = 64 * 1024;

    private static final long KEEP_ALIVE_INTERVAL = 2_500 * MILLI;
    private static final long KEEP_ALIVE_TIMEOUT = 5 * SECOND;
    private static final long COMMAND_TIMEOUT = 30 * SECOND;
    static final long RECONNECT_DELAY = 2 * SECOND;

    /** The longest time that the host takes to notice a silent node. */
    static final long KEEP_ALIVE_NANOS = KEEP_ALIVE_INTERVAL + KEEP_ALIVE_TIMEOUT;

    private static final long POLL_NANOS = 25 * MILLI;
    private static final long RETRY_NANOS = 10 * MILLI;
    private static final long WIRE_NANOS = 100 * MICRO;
    private static final long THINK_NANOS_MAX = 150 * MILLI;
    private static final int BLOCK_BYTES = 4096;
    private static final int WORKERS = 2;

    /** Linux retries these on the same path. Any other error reaches the application. */
    private static final Set<IoError> BUSY =
            EnumSet.of(IoError.FENCED, IoError.OVERLOADED, IoError.ABORTED);

    /** A command, from its first attempt to its answer. */
    final class Command {
        final long beganNanos = world.nowNanos();
        private final IoRequest request;
        private final Consumer<Payload> done;
        private final List<String> attempts = new ArrayList<>();
        private @Nullable Path path;
        private long sentNanos;
        private int attempt;

        /** Whether it has waited on a path whose node was silent. */
        boolean metSilence;

        private Command(IoRequest request, Consumer<Payload> done) {
            this.request = request;
            this.done = done;
        }

        private void note(Path on, String outcome) {
            if (attempts.size() < 8) {
                attempts.add(
                        "%s %s after %d ms"
                                .formatted(
                                        on.node, outcome, (world.nowNanos() - beganNanos) / MILLI));
            }
        }

        @Override
        public String toString() {
            return "%s of %s at %d ms, now on %s %s"
                    .formatted(
                            request.getClass().getSimpleName(),
                            name,
                            beganNanos / MILLI,
                            path == null ? "no path" : path.node,
                            attempts);
        }
    }

    private final class Path {
        final NodeId node;
        final SimulatedHost.Target target;
        final Shard shard;
        @Nullable Association association;
        @Nullable HostConnection connection;
        boolean isUp;
        long heardNanos = world.nowNanos();
        long askedNanos;

        Path(NodeId node, SimulatedHost.Target target) {
            this.node = node;
            this.target = target;
            this.shard = target.process().shard("front");
        }

        void toNode(Runnable task) {
            world.after(WIRE_NANOS, () -> shard.execute(task));
        }

        void toHost(Runnable task) {
            world.after(
                    WIRE_NANOS,
                    () -> {
                        if (equals(paths.get(node))) {
                            heardNanos = world.nowNanos();
                            task.run();
                        }
                    });
        }

        void onLogin() {
            if (!target.iscsi().volumes().acceptsHosts()) {
                toHost(() -> drop(this, "refused"));
                return;
            }
            target.iscsi()
                    .volumes()
                    .associate(
                            new AssociationId(name, name + ",i,0x1", node),
                            this::onEvent,
                            shard,
                            given -> {
                                association = given;
                                connection =
                                        given.openConnection(
                                                new ConnectionProof.Pings(
                                                        pong -> toHost(() -> toNode(pong))));
                                toHost(() -> isUp = true);
                            });
        }

        void onEvent(AssociationEvent event) {
            if (event instanceof AssociationEvent.MustClose) {
                close();
                toHost(() -> drop(this, "closed"));
            }
        }

        void close() {
            if (connection != null && association != null) {
                connection.closed();
                association.close(() -> {});
                connection = null;
            }
        }

        PathState state() {
            return target.iscsi()
                    .volumes()
                    .paths(volume, name)
                    .getOrDefault(node, PathState.UNAVAILABLE);
        }
    }

    private final String name;
    private final SimulatedCluster cluster;
    private final SimWorld world;
    private final SimRandom random;
    private final VolumeId volume;
    private final List<NodeId> portals;
    private final Set<NodeId> unpowered;
    private final Map<NodeId, Path> paths = new TreeMap<>();
    private final Map<NodeId, Long> reconnectNanos = new TreeMap<>();
    private final Set<Command> open = new LinkedHashSet<>();
    private final Map<Long, Long> written = new HashMap<>();
    private @Nullable Path current;
    private double writeShare = 0.5;
    private long writes;
    private int pathsLost;

    /**
     * @param unpowered the nodes whose kernel does not reset the connections of a dead process
     */
    LinuxHost(
            String name,
            SimulatedCluster cluster,
            VolumeId volume,
            List<NodeId> portals,
            Set<NodeId> unpowered) {
        this.name = name;
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = world.random().split();
        this.volume = volume;
        this.portals = portals;
        this.unpowered = unpowered;
    }

    /** Connects, and reads and writes from then on. Each worker has its own block of each chunk. */
    void start() {
        poll();
        for (int worker = 0; worker < WORKERS; worker++) {
            work(worker);
        }
    }

    void stopWriting() {
        writeShare = 0;
    }

    boolean hasOnePath() {
        return portals.size() == 1;
    }

    /** How many established paths it has lost. */
    int pathsLost() {
        return pathsLost;
    }

    List<Command> openCommands() {
        return List.copyOf(open);
    }

    private void poll() {
        long now = world.nowNanos();
        for (NodeId node : portals) {
            Path path = paths.get(node);
            if (path == null) {
                connect(node);
            } else if (!path.target.process().isAlive() && !unpowered.contains(node)) {
                drop(path, "reset");
            } else if (path.askedNanos > path.heardNanos) {
                if (now - path.askedNanos > KEEP_ALIVE_TIMEOUT) {
                    drop(path, "was silent");
                }
            } else if (now - path.heardNanos > KEEP_ALIVE_INTERVAL) {
                path.askedNanos = now;
                path.toNode(() -> path.toHost(() -> {}));
            }
        }
        for (Command command : openCommands()) {
            Path path = command.path;
            if (path != null) {
                command.metSilence |=
                        path.target.process().isPaused() || unpowered.contains(path.node);
                if (now - command.sentNanos > COMMAND_TIMEOUT) {
                    drop(path, "timed out");
                }
            }
        }
        world.after(POLL_NANOS, this::poll);
    }

    private void connect(NodeId node) {
        SimulatedHost.Target target = cluster.at(node);
        if (target != null
                && target.process().isRunning()
                && world.nowNanos() >= reconnectNanos.getOrDefault(node, 0L)) {
            Path path = new Path(node, target);
            paths.put(node, path);
            path.toNode(path::onLogin);
        }
    }

    private void drop(Path path, String reason) {
        paths.remove(path.node);
        pathsLost += path.isUp ? 1 : 0;
        reconnectNanos.put(path.node, world.nowNanos() + RECONNECT_DELAY);
        path.toNode(path::close);
        for (Command command : openCommands()) {
            if (path.equals(command.path)) {
                command.note(path, reason);
                send(command);
            }
        }
    }

    /** Each node reports the state of its own path. A silent node reports no change. */
    private @Nullable Path choose() {
        List<Path> usable =
                paths.values().stream()
                        .filter(path -> path.isUp && path.state() != PathState.UNAVAILABLE)
                        .toList();
        if (usable.isEmpty()) {
            return null;
        }
        Path former = current != null && usable.contains(current) ? current : null;
        if (former == null || former.state() != PathState.OPTIMIZED) {
            current =
                    usable.stream()
                            .filter(path ->
                                    path.target.process().isRunning()
                                            && path.state() == PathState.OPTIMIZED)
                            .findFirst()
                            .orElseGet(() -> former != null ? former : random.pick(usable));
        }
        return current;
    }

    private void send(Command command) {
        int attempt = ++command.attempt;
        Path path = choose();
        command.path = path;
        command.sentNanos = world.nowNanos();
        if (path == null) {
            world.after(POLL_NANOS, () -> send(command));
            return;
        }
        path.toNode(() -> {
            HostConnection connection = path.connection;
            if (connection != null) {
                connection.received(BLOCK_BYTES, true);
                connection.submit(
                        command.request,
                        connection.stamp(),
                        result ->
                                path.toHost(() -> {
                                    if (command.attempt == attempt) {
                                        onAnswer(command, path, result);
                                    }
                                }));
            }
        });
    }

    private void onAnswer(Command command, Path path, IoResult result) {
        command.path = null;
        if (result instanceof IoResult.Done(Payload data)) {
            open.remove(command);
            command.done.accept(data);
            return;
        }
        IoError error = ((IoResult.Failed) result).error();
        command.note(path, error.toString());
        if (!BUSY.contains(error) && (hasOnePath() || error != IoError.UNREACHABLE)) {
            throw new Violation("progress", "an I/O error: " + command);
        }
        world.after(RETRY_NANOS, () -> send(command));
    }

    private void work(int worker) {
        int chunks = (int) (cluster.newest().volumes().get(volume).bytes() / CHUNK_BYTES);
        long offset = (long) random.nextInt(chunks) * CHUNK_BYTES + (long) worker * BLOCK_BYTES;
        Runnable next = () -> world.after(random.between(0, THINK_NANOS_MAX), () -> work(worker));
        if (random.chance(writeShare)) {
            long value = ++writes;
            Payload block = Payload.of(ByteBuffer.allocate(BLOCK_BYTES).putLong(value).array());
            submit(
                    new IoRequest.Write(volume, offset, block, false),
                    _ -> {
                        written.put(offset, value);
                        next.run();
                    });
        } else {
            submit(
                    new IoRequest.Read(volume, offset, BLOCK_BYTES),
                    data -> {
                        long value = ByteBuffer.wrap(data.toByteArray()).getLong();
                        if (value != written.getOrDefault(offset, 0L)) {
                            throw new Violation(
                                    "R5", name + " read write " + value + " at " + offset);
                        }
                        next.run();
                    });
        }
    }

    private void submit(IoRequest request, Consumer<Payload> done) {
        Command command = new Command(request, done);
        open.add(command);
        send(command);
    }
}
