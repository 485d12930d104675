package io.ashlar.volume.ingress;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.queue.FanOut;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.BlockGroups;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.IoError;
import io.ashlar.volume.LoopShare;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.VolumeSettings;
import io.ashlar.volume.ingress.context.IngressContext;
import io.ashlar.volume.ingress.context.Numbers;
import io.ashlar.volume.ingress.context.Servings;
import io.ashlar.volume.ingress.management.CopyPoints;
import io.ashlar.volume.ingress.management.LayerChanges;
import io.ashlar.volume.ingress.management.MoveRequests;
import io.ashlar.volume.ingress.management.PoolMover;
import io.ashlar.volume.ingress.management.TotalsQueries;
import io.ashlar.volume.ingress.order.TicketBook;
import io.ashlar.volume.ingress.order.WriteRange;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.rules.Visibility;
import io.ashlar.volume.statistics.VolumeCounters;
import io.ashlar.volume.statistics.VolumeTotals;
import io.ashlar.volume.views.ViewReporter;
import io.ashlar.volume.wire.Post;
import io.ashlar.volume.wire.ToIngress;
import io.ashlar.volume.wire.ToOwner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts host commands for the volumes of one loop. Owned by that loop; {@link AssociationPort}
 * and {@link ConnectionPort} are its counterparts on the front ends' shards.
 */
public final class Ingress {
    private final IngressContext context;
    private final Controls controls;
    private final Servings servings;
    private final UseGate uses;
    private final Commands commands;
    private final MoveRequests moves;
    private final LayerChanges layerChanges;
    private final CopyPoints copyPoints;
    private final PoolMover poolMover;
    private final TotalsQueries counts;
    private final SortedMap<Long, AssociationState> associations = new TreeMap<>();
    private final SortedMap<AssociationId, AssociationState> byId = new TreeMap<>();
    private final EndedSessions endedSessions;
    private final ResetNotices resets = new ResetNotices();
    private long pausedNanos;

    /**
     * @param share the volumes that this ingress serves
     * @param load shared by all ingresses of this node
     * @param groups access to the groups of the whole cluster, for reading copy sources
     * @param nonces generates the keys of copy points
     * @param keys the cluster keys, which encrypt those keys
     */
    public Ingress(
            Clock clock,
            Shard shard,
            LoopShare share,
            TicketBook tickets,
            NodeLoad load,
            ViewReporter reporter,
            Post post,
            MetadataClient metadata,
            VolumeSettings settings,
            FenceRules rules,
            VolumeCounters counters,
            BlockGroups groups,
            Nonces nonces,
            Supplier<ClusterKeys> keys) {
        this.context =
                new IngressContext(
                        clock,
                        shard,
                        share,
                        new Numbers(share),
                        tickets,
                        post,
                        metadata,
                        settings,
                        rules,
                        counters);
        this.controls = new Controls(context);
        this.servings = new Servings(post.self());
        this.layerChanges = new LayerChanges(context);
        this.copyPoints = new CopyPoints(metadata, layerChanges, nonces, keys);
        this.poolMover = new PoolMover(context, layerChanges, copyPoints);
        this.uses = new UseGate(context, reporter);
        this.commands =
                new Commands(
                        context,
                        controls,
                        servings,
                        copyPoints,
                        new CopyReads(context, groups),
                        load,
                        uses,
                        this::afterEventsDelivered);
        this.moves = new MoveRequests(context, servings);
        this.counts = new TotalsQueries(context);
        this.endedSessions = new EndedSessions(context, associations::containsKey);
        this.pausedNanos = clock.nanos();
    }

    IngressContext context() {
        return context;
    }

    CopyPoints copyPoints() {
        return copyPoints;
    }

    // ---- from the front end

    /**
     * Registers a new association.
     *
     * @param done runs once no command of the association that it replaces can take effect
     */
    void enter(AssociationState fresh, Runnable done) {
        AssociationState former = byId.put(fresh.id, fresh);
        associations.put(fresh.number, fresh);
        commands.gate().onOpened(fresh);
        if (former == null || !context.rules().has(Rule.LOGIN_FENCES)) {
            done.run();
            return;
        }
        if (context.share().isFirst()) {
            former.deliver(new AssociationEvent.MustClose("replaced by a new login"));
        }
        close(former, done);
    }

    void onConnection(ConnectionState connection) {
        connection.association.connections.put(connection.number, connection);
    }

    void submit(PendingCommand command) {
        commands.submit(command);
    }

    void use(AssociationState association, VolumeId volume, Consumer<@Nullable IoError> done) {
        uses.await(association, volume, ViewReport.Access.CAPACITY, done);
    }

    /** The node has reported uses of volumes. */
    public void onReported() {
        uses.review();
    }

    void abort(PendingCommand command, Runnable done) {
        if (command.isConcluded && command.error == null) {
            done.run(); // already executed; its response is sent before this one
            return;
        }
        // Even if it was rejected here, the host may have sent it on another path before.
        command.isEnding = true;
        requestAbort(
                command.association(),
                command.volume(),
                command.writeRange,
                command.number,
                () -> {
                    commands.end(command);
                    done.run();
                });
    }

    /**
     * Aborts a command that never reached this ingress, by waiting for the host's commands on other
     * paths.
     */
    void abortUnsubmitted(AssociationState association, VolumeId volume, Runnable done) {
        requestAbort(
                association, volume, WriteRange.whole(volume), AssociationPort.NO_COMMAND, done);
    }

    private void requestAbort(
            AssociationState association,
            VolumeId volume,
            @Nullable WriteRange range,
            long command,
            Runnable done) {
        Runnable ask = () -> ask(volume, ToOwner.Scope.ABORT, association, command, done);
        commands.gate().beforeAbort(association, range, ask);
    }

    /** A reset of the volume, or CLEAR TASK SET. */
    void endAll(AssociationState association, VolumeId volume, ToOwner.Scope scope, Runnable done) {
        ask(volume, scope, association, 0, done);
    }

    /** I_T NEXUS RESET: the association's unadmitted commands will never be admitted. */
    void resetNexus(AssociationState association, Collection<VolumeId> volumes, Runnable done) {
        SortedSet<VolumeId> all = new TreeSet<>();
        volumes.stream().filter(context.share()::has).forEach(all::add);
        association.commands.values().forEach(command -> all.add(command.volume()));
        endAll(association, _ -> true, all, ToOwner.Scope.NEXUS, 0, done);
    }

    void closeConnection(ConnectionState connection, Runnable done) {
        connection.association.connections.remove(connection.number);
        endAll(
                connection.association,
                command -> command.connection == connection,
                new TreeSet<>(),
                ToOwner.Scope.CONNECTION,
                connection.number,
                done);
    }

    /** Closes an association. {@code done} also runs if it is already closing. */
    void close(AssociationState association, Runnable done) {
        if (association.isClosed) {
            done.run();
            return;
        }
        association.closeWaiters.add(done);
        if (association.isClosing) {
            return;
        }
        association.isClosing = true;
        endAll(
                association,
                _ -> true,
                new TreeSet<>(),
                ToOwner.Scope.ASSOCIATION,
                0,
                () -> onClosed(association));
    }

    private void onClosed(AssociationState association) {
        association.isClosed = true;
        associations.remove(association.number);
        commands.gate().onClosed(association);
        byId.remove(association.id, association);
        endedSessions.releaseReservations();
        association.closeWaiters.forEach(Runnable::run);
        association.closeWaiters.clear();
    }

    /**
     * Aborts the matching commands. The request goes to the owners of the given volumes and of all
     * volumes with outstanding commands; this association has nothing in flight elsewhere.
     */
    private void endAll(
            AssociationState association,
            Predicate<PendingCommand> filter,
            SortedSet<VolumeId> volumes,
            ToOwner.Scope scope,
            long subject,
            Runnable done) {
        List<PendingCommand> ending = new ArrayList<>();
        for (PendingCommand command : association.commands.values()) {
            if (filter.test(command)) {
                command.isEnding = true;
                ending.add(command);
                volumes.add(command.volume());
            }
        }
        if (volumes.isEmpty()) {
            done.run();
            return;
        }
        SortedSet<VolumeId> open = new TreeSet<>(volumes);
        for (VolumeId volume : volumes) {
            ask(
                    volume,
                    scope,
                    association,
                    subject,
                    () -> {
                        open.remove(volume);
                        for (PendingCommand command : ending) {
                            if (command.volume().equals(volume)) {
                                commands.end(command);
                            }
                        }
                        if (open.isEmpty()) {
                            done.run();
                        }
                    });
        }
    }

    private void ask(
            VolumeId volume,
            ToOwner.Scope scope,
            AssociationState association,
            long subject,
            Runnable done) {
        controls.request(volume, scope, association.id.host(), association.number, subject, done);
    }

    /** The host has completed a round trip. */
    void onProven(ConnectionState connection, RoundTrip trip) {
        connection.proven = connection.proven.orLater(trip);
        commands.gate().review();
        ControlState view = context.metadata().state();
        for (var entry : List.copyOf(connection.pingsAwaited.entrySet())) {
            VolumeId volume = entry.getKey();
            if (entry.getValue() > trip.arrival()) {
                continue;
            }
            connection.pingsAwaited.remove(volume);
            VolumeRecord record = view.volumes().get(volume);
            if (record != null) {
                context.post()
                        .send(
                                record.owner().node(),
                                new ToOwner.Pong(
                                        volume,
                                        connection.association.id.host(),
                                        connection.number,
                                        record.owner().incarnation(),
                                        trip.tick(record.owner())));
            }
        }
    }

    /** Changes the layers of volumes while their owners hold; see {@link LayerChanges#change}. */
    public void changeLayers(
            List<VolumeId> volumes,
            Function<SortedMap<VolumeId, Long>, Command> command,
            Consumer<Outcome> done) {
        layerChanges.change(volumes, command, done);
    }

    /** See {@link io.ashlar.volume.VolumeMoves#move}. */
    public void move(VolumeId volume, NodeId target, Consumer<MoveResult> done) {
        moves.move(volume, target, done);
    }

    /** See {@link io.ashlar.volume.HostFencing#fenceUnmapped}. */
    public void fenceUnmapped(VolumeId volume, Duration timeout, Consumer<Boolean> done) {
        controls.fenceUnmapped(volume, timeout, done);
    }

    void count(VolumeId volume, Consumer<VolumeTotals> done) {
        counts.collect(volume, done);
    }

    // ---- from owners

    public void onMessage(ProcessId from, ToIngress message) {
        switch (message) {
            case ToIngress.PartDone done -> commands.onDone(from, done);
            case ToIngress.PartFailed failed -> commands.onFailed(from, failed);
            case ToIngress.PartRefused refused -> {
                context.tickets().onTicket(from, refused.tick());
                if (refused.serving()) {
                    servings.onServing(
                            refused.volume(), from, refused.accessEpoch(), refused.tick());
                }
                commands.onRefused(from, refused);
            }
            case ToIngress.PartMoved moved -> commands.onMoved(from, moved);
            case ToIngress.MoveAnswer answer -> moves.onAnswer(from, answer);
            case ToIngress.BarrierAnswer answer -> layerChanges.onAnswer(from, answer);
            case ToIngress.Counted answer -> counts.onAnswer(from, answer);
            case ToIngress.ControlDone done -> {
                if (done.incarnation() == context.post().self().incarnation()) {
                    controls.onDone(from, done);
                }
            }
            case ToIngress.Ping ping -> {
                context.tickets().onTicket(from, ping.tick());
                if (ping.incarnation() == context.post().self().incarnation()) {
                    onPing(ping);
                }
            }
            case ToIngress.Serving serving -> {
                context.tickets().onTicket(from, serving.tick());
                servings.onServing(serving.volume(), from, serving.accessEpoch(), serving.tick());
                commands.releaseHeld();
                controls.resend();
                moves.completeServed();
            }
            case ToIngress.VolumeReset reset -> onReset(from, reset);
            case ToIngress.RepliesLost() -> {
                controls.onStreamLost(from);
                commands.onStreamLost(from);
                controls.resend();
            }
        }
    }

    private void onPing(ToIngress.Ping ping) {
        // The connection number contains the association number.
        AssociationState association =
                associations.get(AssociationPort.associationOf(ping.connection()));
        ConnectionState connection =
                association == null ? null : association.connections.get(ping.connection());
        if (connection != null && association != null) {
            connection.pingsAwaited.put(ping.volume(), context.tickets().arrivals());
            connection.port.shard().execute(() -> connection.port.ping(() -> {}));
        }
    }

    /**
     * Notifies hosts of a reset, and then confirms to the owner. A duplicate notifies no host, but
     * takes the same path so that its confirmation cannot overtake the first.
     */
    private void onReset(ProcessId from, ToIngress.VolumeReset reset) {
        context.tickets().onResetTicket(from, reset.tick());
        boolean isNew = resets.isNew(reset);
        ControlState view = context.metadata().state();
        VolumeRecord volume = view.volumes().get(reset.volume());
        List<AssociationState> concerned = new ArrayList<>();
        if (volume != null) {
            for (AssociationState association : associations.values()) {
                // Refresh the stamps, so that commands read from now on count as newer than the
                // reset.
                association.shard.execute(association.port::onPause);
                boolean isItself =
                        association.number == reset.association()
                                && reset.ingress().equals(context.post().self().node());
                if (!isItself
                        && !association.isClosing
                        && Visibility.isVisible(view, association.id.host(), volume)) {
                    concerned.add(association);
                }
            }
        }
        ToOwner told =
                new ToOwner.ResetConfirmed(reset.volume(), reset.accessEpoch(), reset.number());
        FanOut.forAll(
                concerned,
                (association, delivered) ->
                        association.shard.execute(() -> {
                            if (isNew) {
                                association.listener.accept(
                                        new AssociationEvent.VolumeReset(
                                                reset.volume(), reset.reset()));
                            }
                            context.shard().execute(delivered);
                        }),
                () -> context.post().send(from.node(), told));
    }

    // ---- from the transport and the control plane

    public void onConnected(ProcessId peer) {
        servings.onConnected(peer);
        controls.onStreamLost(peer);
        commands.onStreamLost(peer);
        controls.resend();
        commands.releaseHeld();
    }

    public void onDisconnected(ProcessId peer) {
        servings.onDisconnected(peer);
        controls.onStreamLost(peer);
    }

    public void onView(ControlState view) {
        servings.onView(view);
        resets.onView(view);
        commands.onView(view);
        uses.review();
        controls.resend();
        moves.completeServed();
        poolMover.advance(view);
    }

    public void onTimer() {
        controls.onTimer();
        commands.onTimer();
        uses.review();
        poolMover.advance(context.metadata().state());
        long now = context.clock().nanos();
        if (now - pausedNanos >= context.settings().ticketInterval().toNanos() / 2) {
            pausedNanos = now;
            endedSessions.releaseReservations();
            if (context.share().isFirst()) {
                for (AssociationState association : associations.values()) {
                    association.shard.execute(association.port::onPause);
                }
            }
        }
    }

    /**
     * Runs a task once every association's shard has delivered its queued events. A host that gets
     * a response afterwards may immediately check the result through another session.
     */
    private void afterEventsDelivered(Runnable then) {
        FanOut.forAll(
                associations.values(),
                (association, told) ->
                        association.shard.execute(() -> context.shard().execute(told)),
                then);
    }

    /** Calls the visitor for each open association. */
    public void forEachAssociation(AssociationVisitor visitor) {
        for (AssociationState association : List.copyOf(associations.values())) {
            visitor.visit(association.id, association::deliver);
        }
    }

    public interface AssociationVisitor {
        /**
         * @param events delivers an event to the association, on its shard
         */
        void visit(AssociationId id, Consumer<AssociationEvent> events);
    }
}
