package io.ashlar.simulation.control;

import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** A host that sends one command at a time, through any node of a site. Its methods block. */
final class BlockClient {
    private static final long POLL_NANOS = 500 * SimWorld.MILLI;

    private record Path(SimShard shard, CompletableFuture<HostConnection> connection) {}

    private final String name;
    private final SimScheduler scheduler;
    private final Map<SimProcess, Path> paths = new HashMap<>();

    BlockClient(String name, SimScheduler scheduler) {
        this.name = name;
        this.scheduler = scheduler;
    }

    /** Waits for the result as long as the node's process lives. */
    IoResult submit(ControlProgram.Node node, IoRequest request) {
        SimProcess process = node.local().process();
        Path path = paths.computeIfAbsent(process, _ -> connect(node.local()));
        var result = new CompletableFuture<IoResult>();
        var _ =
                path.connection.thenAcceptAsync(
                        connection -> {
                            connection.received(0, true);
                            connection.submit(request, connection.stamp(), result::complete);
                        },
                        path.shard::execute);
        while (process.isAlive()) {
            try {
                return scheduler.get(result, POLL_NANOS);
            } catch (TimeoutException _) {
                // The process may have died.
            } catch (InterruptedException | ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
        return new IoResult.Failed(IoError.UNREACHABLE);
    }

    private Path connect(SimLocalNode node) {
        var path = new Path(node.process().shard(name), new CompletableFuture<>());
        path.shard.execute(() ->
                node.volumes()
                        .associate(
                                new AssociationId(name, name, node.process().id().node()),
                                event -> {
                                    if (event instanceof AssociationEvent.MustClose) {
                                        paths.remove(node.process(), path);
                                    }
                                },
                                path.shard,
                                made ->
                                        path.connection.complete(
                                                made.openConnection(
                                                        new ConnectionProof.Pings(
                                                                path.shard::execute)))));
        return path;
    }
}
