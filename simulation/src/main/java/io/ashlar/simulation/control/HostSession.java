package io.ashlar.simulation.control;

import io.ashlar.common.VolumeId;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.VolumeInfo;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A host's session with one process, in place of a front end. Its methods block. */
final class HostSession {
    private static final long POLL_NANOS = 500 * SimWorld.MILLI;

    private record Open(Association association, HostConnection connection) {}

    private final SimScheduler scheduler;
    private final SimLocalNode node;
    private final String host;
    private final SimShard shard;
    private final CompletableFuture<Open> open = new CompletableFuture<>();
    private boolean isEnded;

    HostSession(SimScheduler scheduler, SimLocalNode node, String host, String port) {
        this.scheduler = scheduler;
        this.node = node;
        this.host = host;
        this.shard = node.process().shard(port);
        var id = new AssociationId(host, port, node.process().id().node());
        shard.execute(() -> node.volumes().associate(id, this::onEvent, shard, this::onOpened));
    }

    private void onOpened(Association association) {
        var pings =
                new ConnectionProof.Pings(answer -> {
                    association.onHeard();
                    shard.execute(answer);
                });
        open.complete(new Open(association, association.openConnection(pings)));
    }

    private void onEvent(AssociationEvent event) {
        if (event instanceof AssociationEvent.MustClose) {
            lose();
        }
    }

    boolean isUp() {
        return !isEnded && node.process().isAlive();
    }

    /** The host's volumes by LUN, in the node's view. */
    SortedMap<Integer, VolumeInfo> volumes() {
        return node.volumes().volumes(host);
    }

    /** Reads a volume's capacity; returns whether that has succeeded. */
    boolean use(VolumeId volume) {
        return Boolean.TRUE.equals(
                this.<Boolean>call((it, done) ->
                        it.association.use(volume, error -> done.accept(error.isEmpty()))));
    }

    /** Empty if the session ends first. */
    Optional<IoResult> submit(IoRequest request) {
        return Optional.ofNullable(
                this.<IoResult>call((it, done) -> {
                    it.connection.received(0, true);
                    it.connection.submit(request, it.connection.stamp(), done);
                }));
    }

    /** Sends a command to a LUN or namespace id that is not among its {@link #volumes}. */
    void addressUnknown(long address) {
        var _ = open.thenAccept(it -> it.association.onUnknownUnit(address));
    }

    /** Sends a TEST UNIT READY. */
    void probe() {
        var _ = open.thenAccept(it -> it.association.onProbe());
    }

    /** Ends it as a broken connection does. */
    void lose() {
        end((association, done) -> association.close(done));
    }

    void logOut() {
        CompletableFuture<Boolean> done = end(Association::logOut);
        await(done, false);
    }

    private CompletableFuture<Boolean> end(BiConsumer<Association, Runnable> way) {
        var done = new CompletableFuture<Boolean>();
        if (isEnded) {
            done.complete(true);
        } else {
            isEnded = true;
            var _ =
                    open.thenAcceptAsync(
                            it -> way.accept(it.association, () -> done.complete(true)),
                            shard::execute);
        }
        return done;
    }

    private <T> @Nullable T call(BiConsumer<Open, Consumer<T>> command) {
        var result = new CompletableFuture<T>();
        var _ =
                open.thenAcceptAsync(
                        it -> {
                            if (!isEnded) {
                                command.accept(it, result::complete);
                            }
                        },
                        shard::execute);
        return await(result, true);
    }

    private <T> @Nullable T await(CompletableFuture<T> result, boolean needsSession) {
        while (needsSession ? isUp() : node.process().isAlive()) {
            try {
                return scheduler.get(result, POLL_NANOS);
            } catch (TimeoutException _) {
                // The process may have died.
            } catch (InterruptedException | ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
        return null;
    }
}
