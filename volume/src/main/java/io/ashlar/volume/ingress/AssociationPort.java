package io.ashlar.volume.ingress;

import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.common.StageTimes.Span;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.AccessKind;
import io.ashlar.common.reservation.LegacyReservation;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.common.trace.SlowLog;
import io.ashlar.common.trace.Steps;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.CopyPoint;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.HostConnections;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.Reset;
import io.ashlar.volume.ingress.context.IngressContext;
import io.ashlar.volume.rules.ReservationChecks;
import io.ashlar.volume.statistics.VolumeTotals;
import io.ashlar.volume.views.ReportedSession;
import io.ashlar.volume.wire.ToOwner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The side of an association that runs on the front end's shards. Its methods that are not public
 * may be called on the shard of any of its connections.
 */
final class AssociationPort implements Association {
    /** Log2 of the number of connections that an association may open in its lifetime. */
    private static final int CONNECTION_BITS = 20;

    /** The retry delay for a rejected settle request. No command waits for it. */
    private static final long SETTLE_RETRY_NANOS = 1_000_000_000L;

    /** No command has this number. */
    static final long NO_COMMAND = 0;

    private final Ingresses ingresses;
    private final IngressContext context;
    private final Shard shard;
    private final AssociationId id;
    private final long number;

    /** One per ingress. */
    private final List<AssociationState> states = new ArrayList<>();

    /** The open connections, on all shards. */
    private final List<ConnectionPort> connections = new CopyOnWriteArrayList<>();

    private final ShardConnections own;
    private final Comparisons comparisons;

    /** Null for an import, which has no view. */
    private final @Nullable ReportedSession reported;

    private final AtomicLong commandCount = new AtomicLong();
    private final AtomicLong connectionCount = new AtomicLong();
    private volatile boolean isClosed;

    AssociationPort(
            Ingresses ingresses,
            AssociationId id,
            long number,
            Consumer<AssociationEvent> listener,
            Shard shard) {
        this.ingresses = ingresses;
        this.context = ingresses.context();
        this.shard = shard;
        this.id = id;
        this.number = number;
        for (int i = 0; i < ingresses.all().size(); i++) {
            states.add(new AssociationState(id, number, listener, shard, this));
        }
        this.own = new ShardConnections(this, shard);
        this.comparisons = new Comparisons(id.host(), context.post().self(), number);
        this.reported =
                ImportRecord.isImport(id.host()) ? null : new ReportedSession(id, this::ping);
    }

    @Nullable ReportedSession reported() {
        return reported;
    }

    private void ping() {
        for (ConnectionPort connection : connections) {
            if (connection.answersAllPings()) {
                connection.shard().execute(() -> connection.ping(() -> {}));
            }
        }
    }

    /** Returns the association's state in the given ingress. */
    AssociationState state(Ingress ingress) {
        return states.get(ingress.context().share().number());
    }

    /** Runs a request on the ingress of a volume. */
    void onIngressOf(VolumeId volume, BiConsumer<Ingress, AssociationState> request) {
        Ingress ingress = ingresses.of(volume);
        ingress.context().shard().execute(() -> request.accept(ingress, state(ingress)));
    }

    /** A request to each ingress, which runs {@code done} on completion. */
    interface Request {
        void run(Ingress ingress, AssociationState association, Runnable done);
    }

    void onAllIngresses(Request request, Runnable done) {
        onAllIngresses(request, shard, done);
    }

    /**
     * Runs a request on all ingresses.
     *
     * @param done runs on {@code caller} when all have completed it
     */
    void onAllIngresses(Request request, Shard caller, Runnable done) {
        int[] open = {states.size()};
        Runnable answered =
                () ->
                        caller.execute(() -> {
                            if (--open[0] == 0) {
                                done.run();
                            }
                        });
        for (Ingress ingress : ingresses.all()) {
            ingress.context().shard().execute(() -> request.run(ingress, state(ingress), answered));
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    long nextCommand() {
        return commandCount.incrementAndGet();
    }

    /** Returns a connection number that is unique in this process. */
    private long nextConnection() {
        return (number << CONNECTION_BITS) | connectionCount.incrementAndGet();
    }

    static long associationOf(long connection) {
        return connection >> CONNECTION_BITS;
    }

    Comparisons comparisons() {
        return comparisons;
    }

    void onAnswered(PendingCommand command, IoResult result) {
        comparisons.onAnswered(command, result);
        long now = context.clock().nanos();
        long nanos = now - command.receivedNanos;
        SlowLog<Steps.AtIngress> log = context.counters().slowCommands;
        if (log.isSlow(command.hostDataNanos + nanos, now)) {
            log.add(
                    command.step(context.post().self(), result),
                    command.hostDataNanos + nanos,
                    now);
        }
        boolean isRead = command.request instanceof IoRequest.Read;
        if (result instanceof IoResult.Done
                && (isRead || command.request instanceof IoRequest.Write)) {

            context.counters().stages.add(command.volume(), isRead, Span.INGRESS, nanos);
        }
        for (ConnectionPort connection : connections) {
            if (connection.shard().isCurrent()) {
                connection.onPause();
            }
        }
    }

    /**
     * Clears the compare mark of a command whose response the host has received. Retries until the
     * association closes, since a fenced connection, an owner move or a reset can fail the request.
     */
    void settle(IoRequest.Settle settle) {
        if (isClosed) {
            return;
        }
        ConnectionPort connection = connections.stream().findFirst().orElse(null);
        if (connection == null) {
            settleLater(settle);
            return;
        }
        Consumer<IoResult> done =
                result -> {
                    if (comparisons.isUnsettled(settle, result)) {
                        settleLater(settle);
                    }
                };
        connection.shard().runOrExecute(() -> connection.submit(settle, connection.stamp(), done));
    }

    private void settleLater(IoRequest.Settle settle) {
        shard.schedule(SETTLE_RETRY_NANOS, () -> settle(settle));
    }

    void onConnectionClosed(ConnectionPort connection) {
        connections.remove(connection);
    }

    /**
     * Samples the tickets between socket reads. The sample predates the next read, which keeps an
     * idle connection's stamp as fresh as possible.
     */
    void onPause() {
        for (ConnectionPort connection : connections) {
            connection.shard().runOrExecute(connection::onPause);
        }
    }

    @Override
    public AssociationId id() {
        return id;
    }

    @Override
    public HostConnections on(Shard other) {
        return new ShardConnections(this, other);
    }

    @Override
    public HostConnection openConnection(ConnectionProof proof) {
        return own.openConnection(proof);
    }

    /** Called on the connection's shard. */
    ConnectionPort open(ShardConnections home, ConnectionProof proof) {
        ConnectionPort connection = new ConnectionPort(ingresses, home, nextConnection(), proof);
        connections.add(connection);
        for (Ingress ingress : ingresses.all()) {
            ConnectionState state = connection.state(ingress);
            ingress.context().shard().execute(() -> ingress.onConnection(state));
        }
        return connection;
    }

    @Override
    public void abort(long command, Runnable done) {
        own.abort(command, done);
    }

    @Override
    public void abortUnsubmitted(VolumeId volume, Runnable done) {
        assert shard.isCurrent();
        comparisons.onAborted();
        onIngressOf(
                volume,
                (ingress, state) ->
                        ingress.abortUnsubmitted(state, volume, () -> shard.execute(done)));
    }

    @Override
    public void reset(VolumeId volume, Reset reset, Runnable done) {
        end(volume, ToOwner.Scope.of(reset), done);
    }

    @Override
    public void clear(VolumeId volume, Runnable done) {
        end(volume, ToOwner.Scope.CLEAR, done);
    }

    private void end(VolumeId volume, ToOwner.Scope scope, Runnable done) {
        assert shard.isCurrent();
        comparisons.onAborted();
        onIngressOf(
                volume,
                (ingress, state) ->
                        ingress.endAll(state, volume, scope, () -> shard.execute(done)));
    }

    @Override
    public void resetNexus(Collection<VolumeId> volumes, Runnable done) {
        assert shard.isCurrent();
        comparisons.onAborted();
        List<VolumeId> all = List.copyOf(volumes);
        onAllIngresses((ingress, state, reset) -> ingress.resetNexus(state, all, reset), done);
    }

    @Override
    public boolean isPermitted(VolumeId volume, AccessKind kind) {
        ControlState view = context.metadata().state();
        VolumeRecord record = view.volumes().get(volume);
        return record == null || ReservationChecks.permit(view, record, nexus(), legacy(), kind);
    }

    @Override
    public void reservations(VolumeId volume, Consumer<Optional<ReservationTable>> done) {
        MetadataClient metadata = context.metadata();
        metadata.readBarrier(
                shard,
                index -> {
                    VolumeRecord found = metadata.state().volumes().get(volume);
                    done.accept(
                            index < 0 || found == null
                                    ? Optional.empty()
                                    : Optional.of(found.reservations()));
                });
    }

    @Override
    public void copyPoint(VolumeId volume, long number, Consumer<Optional<CopyPoint>> done) {
        ingresses.of(volume).copyPoints().find(volume, number, shard, done);
    }

    @Override
    public void totals(VolumeId volume, Consumer<VolumeTotals> done) {
        assert shard.isCurrent();
        onIngressOf(
                volume,
                (ingress, _) ->
                        ingress.count(volume, sum -> shard.execute(() -> done.accept(sum))));
    }

    @Override
    public void move(VolumeId volume, NodeId target, Consumer<MoveResult> done) {
        assert shard.isCurrent();
        onIngressOf(
                volume,
                (ingress, _) ->
                        ingress.move(
                                volume,
                                target,
                                result -> shard.execute(() -> done.accept(result))));
    }

    private Nexus nexus() {
        return Nexus.of(id.initiatorPort(), context.post().self().node().value());
    }

    private LegacyReservation legacy() {
        return new LegacyReservation(context.post().self(), number);
    }

    /** Adds this association's identity to an SPC-2 reservation request. */
    IoRequest filledIn(IoRequest request) {
        if (!(request instanceof IoRequest.ChangeReservations(var volume, var change))) {
            return request;
        }
        return switch (change) {
            case ReservationChange.LegacyReserve(var nexus, _) ->
                    new IoRequest.ChangeReservations(
                            volume, new ReservationChange.LegacyReserve(nexus, legacy()));
            case ReservationChange.LegacyRelease(var nexus, _) ->
                    new IoRequest.ChangeReservations(
                            volume, new ReservationChange.LegacyRelease(nexus, legacy()));
            default -> request;
        };
    }

    @Override
    public void use(VolumeId volume, Consumer<Optional<IoError>> done) {
        onIngressOf(
                volume,
                (ingress, state) ->
                        ingress.use(
                                state,
                                volume,
                                error ->
                                        shard.execute(
                                                () -> done.accept(Optional.ofNullable(error)))));
    }

    @Override
    public void onUnknownUnit(long address) {
        if (reported != null) {
            reported.onUnknownUnit(address);
        }
    }

    @Override
    public void onProbe() {
        if (reported != null) {
            reported.onProbe();
        }
    }

    @Override
    public void onHeard() {
        if (reported != null) {
            reported.onHeard();
        }
    }

    @Override
    public void close(Runnable done) {
        end(() -> {
            if (reported != null) {
                ingresses.reporter().onLost(reported);
            }
            done.run();
        });
    }

    @Override
    public void logOut(Runnable done) {
        end(() -> {
            if (reported == null) {
                done.run();
            } else {
                ingresses.reporter().onLoggedOut(reported, () -> shard.execute(done));
            }
        });
    }

    private void end(Runnable done) {
        assert shard.isCurrent();
        isClosed = true;
        // A command that another shard submits meanwhile is refused or aborted by its ingress.
        connections.forEach(connection -> connection.shard().runOrExecute(connection::end));
        connections.clear();
        onAllIngresses(Ingress::close, done);
    }
}
