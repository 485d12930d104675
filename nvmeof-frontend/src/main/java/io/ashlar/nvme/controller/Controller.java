package io.ashlar.nvme.controller;

import io.ashlar.common.Shard;
import io.ashlar.common.data.Payload;
import io.ashlar.common.queue.FanOut;
import io.ashlar.nvme.command.ConnectRequest;
import io.ashlar.nvme.command.DiscoveryLog;
import io.ashlar.nvme.command.IdentifyController;
import io.ashlar.nvme.command.TransportType;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.Portal;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * State shared by a host's admin queue and its I/O queues. It is created when the admin queue
 * connects and ends when that closes; an I/O queue may close earlier. A discovery controller has
 * neither I/O queues nor an association. Owned by the shard of its admin queue, but I/O queues run
 * on their connections' shards. They use only its identity, {@link #onCommand}, {@link #onLost},
 * {@link #remove}, and the methods of its parts that are marked as thread-safe.
 */
final class Controller {
    /** Idle timeout of a discovery controller without keep-alives. */
    private static final int DISCOVERY_SECONDS_MAX = 120;

    private static final long MILLIS_PER_SECOND = 1000;

    private final TargetContext target;
    private final ConnectRequest request;
    private final boolean isDiscovery;
    private final Shard shard;
    private final Registers registers;
    private final Namespaces namespaces;
    private final AsyncEvents events = new AsyncEvents();
    private final ReservationNotices reservationNotices = new ReservationNotices(events);
    private final IoCounters counters = new IoCounters();
    private final Features features = new Features(this);
    private final SortedMap<Integer, QueueSlot> queues = new TreeMap<>();
    private @Nullable Association association;

    /** The id of {@link #association}, for other threads. */
    private volatile @Nullable AssociationId associationId;

    private int id;
    private long keepAliveMillis;
    private int queuesMax;

    /** Seconds since its host sent a command. */
    private final AtomicInteger idleSeconds = new AtomicInteger();

    private List<DiscoveryLog.Port> portals;
    private long generation = 1;
    private boolean hasEnded;

    /**
     * @param request the admin queue's Connect
     */
    Controller(TargetContext target, ConnectRequest request, Shard shard) {
        this.target = target;
        this.request = request;
        this.isDiscovery = request.subsystem().equals(TargetContext.DISCOVERY);
        this.shard = shard;
        this.registers = new Registers(this, target.limits().queueEntriesMax());
        this.namespaces = new Namespaces(target.volumes(), request.host());
        this.keepAliveMillis = request.keepAliveMillis();
        this.queuesMax = target.limits().queuesMax();
        this.portals = isDiscovery ? currentPortals() : List.of();
    }

    /** Assigns the controller id and, for an I/O controller, the association. */
    void begin(int controllerId, @Nullable Association established) {
        id = controllerId;
        association = established;
        associationId = established == null ? null : established.id();
        // Changes are reported from now on; those since the Connect arrived were not.
        namespaces.reload();
    }

    TargetContext target() {
        return target;
    }

    Shard shard() {
        return shard;
    }

    int id() {
        return id;
    }

    boolean isDiscovery() {
        return isDiscovery;
    }

    String host() {
        return request.host();
    }

    String hostId() {
        return request.hostId();
    }

    /** Whether a Connect names this controller's host and subsystem. */
    boolean isOf(ConnectRequest other) {
        return !hasEnded
                && request.host().equals(other.host())
                && request.hostId().equals(other.hostId())
                && request.subsystem().equals(other.subsystem());
    }

    Association association() {
        return java.util.Objects.requireNonNull(association, "a controller for I/O");
    }

    /** Null for discovery, and until its host has authenticated. Any thread. */
    @Nullable AssociationId associationId() {
        return associationId;
    }

    Registers registers() {
        return registers;
    }

    boolean isEnabled() {
        return registers.isEnabled();
    }

    Namespaces namespaces() {
        return namespaces;
    }

    AsyncEvents events() {
        return events;
    }

    Features features() {
        return features;
    }

    IoCounters counters() {
        return counters;
    }

    ReservationNotices reservationNotices() {
        return reservationNotices;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    // ---- queues

    @Nullable QueueSlot slot(int queueId) {
        return queues.get(queueId);
    }

    /** Gives a queue id to a connection on the given shard. */
    QueueSlot add(int queueId, Shard home) {
        QueueSlot slot = new QueueSlot(queueId, home);
        queues.put(queueId, slot);
        return slot;
    }

    /** Frees a queue id. Any thread. */
    void remove(QueueSlot slot) {
        shard.runOrExecute(() -> queues.remove(slot.id(), slot));
    }

    boolean hasIoQueues() {
        return queues.keySet().stream().anyMatch(queueId -> queueId > 0);
    }

    int queuesMax() {
        return queuesMax;
    }

    /** Returns how many of the requested I/O queues the host gets. */
    int allowQueues(int wanted) {
        queuesMax = Math.min(wanted, target.limits().queuesMax());
        return queuesMax;
    }

    /**
     * Handles the loss of a queue's connection. The queue id is freed once its commands can no
     * longer take effect.
     */
    void onLost(Queue queue) {
        if (queue.isAdmin()) {
            end("admin queue is gone");
        } else {
            queue.end(() -> remove(queue.slot()));
        }
    }

    /**
     * Ends all I/O queues.
     *
     * @param done runs when none of their commands can take effect any more
     */
    void endIoQueues(String reason, Runnable done) {
        FanOut.forAll(
                queues.tailMap(1).values(),
                (slot, one) ->
                        slot.end(
                                reason,
                                () -> {
                                    remove(slot);
                                    shard.runOrExecute(one);
                                }),
                done);
    }

    // ---- termination

    /**
     * Closes all queues. The host's new controllers wait until this one's commands can no longer
     * take effect.
     */
    void end(String reason) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        Association whole = association;
        if (whole != null) {
            target.controllers().onEnding(host());
        }
        target.controllers().leave(this);
        List<QueueSlot> all = List.copyOf(queues.values());
        queues.clear();
        all.forEach(slot -> slot.end(reason, () -> {}));
        if (whole != null) {
            Runnable fenced = () -> target.controllers().onFenced(host());
            if (registers.isShutDown()) {
                whole.logOut(fenced);
            } else {
                whole.close(fenced);
            }
        }
    }

    // ---- time

    void onCommand() {
        // Read first, so that busy queues do not contend for the cache line.
        if (idleSeconds.get() != 0) {
            idleSeconds.set(0);
        }
    }

    long keepAliveMillis() {
        return keepAliveMillis;
    }

    void keepAlive(long millis) {
        keepAliveMillis = millis;
    }

    /**
     * A second has passed. Any command counts as a keep-alive, so a host may be idle for twice its
     * timeout (base specification section 3.9.2).
     */
    void onTick() {
        int seconds = idleSeconds.incrementAndGet();
        events.onTick();
        if (seconds == 1 && association != null) {
            association.onHeard();
        }
        long silentMillis = seconds * MILLIS_PER_SECOND;
        if (keepAliveMillis > 0 && silentMillis > 2 * keepAliveMillis + MILLIS_PER_SECOND) {
            end("no command for " + seconds + " s, keep-alive time-out " + keepAliveMillis + " ms");
        } else if (isDiscovery && keepAliveMillis == 0 && seconds > DISCOVERY_SECONDS_MAX) {
            end("discovery took more than " + DISCOVERY_SECONDS_MAX + " s");
        } else if (isDiscovery) {
            refreshPortals();
        }
    }

    private void refreshPortals() {
        List<DiscoveryLog.Port> now = currentPortals();
        if (!now.equals(portals)) {
            portals = now;
            generation++;
            events.raise(AsyncEvents.Kind.DISCOVERY);
        }
    }

    /** A host that asks over TCP may have no RDMA, and would fail to connect to such portals. */
    private List<DiscoveryLog.Port> currentPortals() {
        List<DiscoveryLog.Port> all = new ArrayList<>();
        if (target.transport() == TransportType.RDMA && !needsTls()) {
            addPortals(all, TransportType.RDMA, HostProtocol.NVME_RDMA);
        }
        addPortals(all, TransportType.TCP, HostProtocol.NVME);
        return all;
    }

    private void addPortals(
            List<DiscoveryLog.Port> all, TransportType transport, HostProtocol protocol) {
        for (Portal each : target.volumes().portals(protocol)) {
            all.add(
                    new DiscoveryLog.Port(
                            transport, each.node().value(), each.address(), each.port()));
        }
    }

    private boolean needsTls() {
        return target.volumes().nvmeKeys(host()).tls().isPresent();
    }

    // ---- events and logs

    void onEvent(AssociationEvent event) {
        switch (event) {
            case AssociationEvent.VolumesChanged _,
                    AssociationEvent.CapacityChanged _,
                    AssociationEvent.ProtectionChanged _,
                    AssociationEvent.CachingChanged _ -> {
                if (namespaces.refresh()) {
                    events.raise(AsyncEvents.Kind.NAMESPACES);
                }
            }
            case AssociationEvent.PathsChanged _ -> events.raise(AsyncEvents.Kind.ANA);
            case AssociationEvent.ReservationsChanged(var volume, var kind) ->
                    reservationNotices.add(volume, kind);
            case AssociationEvent.MustClose(var reason) -> end(reason);
            // NVMe has no event for these; hosts see them in command statuses, if at all
            case AssociationEvent.VolumeReset _,
                    AssociationEvent.SpaceLow _,
                    AssociationEvent.TotalCapacityChanged _,
                    AssociationEvent.OwnerChoiceChanged _ -> {}
        }
    }

    void onLogRead(int page) {
        events.onLogRead(page);
    }

    Payload describe() {
        return new IdentifyController(
                        target.volumes().clusterId().toString().replace("-", "").substring(0, 20),
                        target.revision(),
                        id,
                        request.subsystem(),
                        isDiscovery,
                        target.limits().queueEntriesMax(),
                        target.limits().capsuleBytesMax(),
                        target.transport())
                .encode();
    }

    DiscoveryLog discoveryLog() {
        refreshPortals();
        return new DiscoveryLog(generation, target.subsystem(), portals, needsTls());
    }
}
