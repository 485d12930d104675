package io.ashlar.replication;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.Space;
import io.ashlar.common.Clock;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.Striping;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ClusterSettings;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Member;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.metadata.state.PgConfig;
import io.ashlar.metadata.state.Pool;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.client.GroupClients;
import io.ashlar.replication.group.PlacementGroup;
import io.ashlar.replication.group.device.DevicePlacement;
import io.ashlar.replication.group.primary.RequestOrigin;
import io.ashlar.replication.group.shared.CopyBudget;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.shared.HandOvers;
import io.ashlar.replication.group.shared.HandOvers.ShutdownStage;
import io.ashlar.replication.group.shared.LearnShare;
import io.ashlar.replication.group.shared.ReconcileBudget;
import io.ashlar.replication.group.shared.ScrubBudget;
import io.ashlar.replication.group.shared.VolumeChanges;
import io.ashlar.replication.latency.LatencyMonitor;
import io.ashlar.replication.latency.Slowness;
import io.ashlar.replication.lease.Leases;
import io.ashlar.replication.lease.LinkWatch;
import io.ashlar.replication.split.SplitAll;
import io.ashlar.replication.split.SplitDevice;
import io.ashlar.replication.split.SplitOrder;
import io.ashlar.replication.wire.ForwardMessage.PrepareByReference;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.LeaseMessage;
import io.ashlar.replication.wire.ReconcileAfterSplit;
import io.ashlar.replication.wire.RequestMessage;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All placement groups of one process. It opens the groups that the view assigns to this node,
 * dispatches messages to their shards, maintains the leases, and routes owners' requests to any
 * group of the cluster.
 *
 * <p>The constructor registers with the transport. Start the transport next, then call {@link
 * #start}.
 */
public final class ReplicationNode implements BlockGroups {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationNode.class);

    /** Ticks between two publications of a group's status. */
    private static final int STATUS_TICKS = 10;

    /** Ticks between two checks of an idle group. */
    private static final int IDLE_TICKS = 20;

    /** Collects the splits of many replicas into one pass over the groups. */
    private static final long PLACE_AGAIN_NANOS = 5_000_000L;

    private static final class Slot {
        final PlacementGroup group;
        final Shard shard;
        volatile GroupStatus status;
        volatile Optional<ScrubStatus> scrub = Optional.empty();

        Slot(PlacementGroup group, Shard shard) {
            this.group = group;
            this.shard = shard;
            this.status = group.status();
        }
    }

    private record EarlyRequest(ProcessId from, ReconcileAfterSplit message) {}

    private record ConfigIndex(ControlState of, long index) {}

    /**
     * The other members of this process's groups, according to one shard's view.
     *
     * @param of the configurations from which this was computed
     * @param others their processes
     */
    private record MemberPeers(Object of, Set<ProcessId> others, long viewIndex) {}

    private final GroupEnvironment environment;

    /** Includes devices added since the start, and failed ones. */
    private final List<SplitDevice> devices = new CopyOnWriteArrayList<>();

    private final SplitOrder splitOrder = new SplitOrder(devices);

    /** The groups that were closed for a split, until they are open again. */
    private final Map<PgId, Slot> closed = new ConcurrentHashMap<>();

    /** Reconcile requests that have arrived before their group was opened after a split. */
    private final Map<PgId, EarlyRequest> earlyRequests = new ConcurrentHashMap<>();

    /** The shards on which {@link #placeAgain} has a task pending. */
    private final Set<Integer> placingAgain = ConcurrentHashMap.newKeySet();

    private final List<Shard> shards;
    private final Shard livenessShard;
    private final GroupClients clients;
    private final RequestAdmission admission;
    private final Leases leases;
    private final LinkWatch links;
    private final LatencyMonitor latencies;
    private final ReplicationCounters counters = new ReplicationCounters();

    /** Read by all threads; each shard adds its own groups and iterates over {@link #byShard}. */
    private final Map<PgId, Slot> slots = new ConcurrentHashMap<>();

    private final DevicePlacement placement;

    private final List<TreeMap<PgId, Slot>> byShard = new ArrayList<>();

    /** Groups that are being loaded, with their devices. Indexed by shard, like {@link #views}. */
    private final List<Map<PgId, ChunkDevice>> loading = new ArrayList<>();

    private final ControlState[] views;
    private final Executor loader;

    /** Each element is confined to its shard. */
    private final MemberPeers[] memberPeers;

    private final List<Runnable> watches = new ArrayList<>();
    private volatile @Nullable ConfigIndex newestConfig;
    private volatile boolean stopped;

    /**
     * @param ciphers of encrypted volumes
     * @param shards own the groups and the owners' outstanding requests; at least one
     * @param livenessShard sends heartbeats; must run nothing that could delay them
     * @param loader loads a group's log and state from its device. A task may block on a hung disk,
     *     and must not delay other tasks
     * @param fatal called with the reason when this process cannot continue safely; must terminate
     *     the process
     */
    public ReplicationNode(
            Clock clock,
            ReplicationSettings settings,
            ScrubSettings scrub,
            PgRules rules,
            PeerTransport transport,
            MetadataClient metadata,
            VolumeCiphers ciphers,
            List<ChunkDevice> devices,
            List<Shard> shards,
            Shard livenessShard,
            Executor loader,
            Consumer<String> fatal) {
        this.loader = loader;
        this.placement = new DevicePlacement(transport.self().node(), this::openBeside);
        devices.forEach(this::register);
        this.shards = List.copyOf(shards);
        this.livenessShard = livenessShard;
        this.leases = new Leases(transport.self(), clock, settings, rules);
        this.admission = new RequestAdmission(transport);
        this.clients = new GroupClients(shards, transport, metadata.state());
        this.links = new LinkWatch(transport.self().node(), clock, settings);
        this.latencies =
                new LatencyMonitor(
                        clock,
                        transport,
                        metadata,
                        Collections.unmodifiableList(this.devices),
                        this.shards,
                        livenessShard,
                        process -> !leases.isUnresponsive(process, settings.leaseNanos()));
        this.environment =
                new GroupEnvironment(
                        transport.self(),
                        clock,
                        settings,
                        rules,
                        transport,
                        metadata,
                        clients,
                        ciphers,
                        leases,
                        latencies::slowness,
                        counters,
                        new HandOvers(settings.handOversMax()),
                        new ScrubBudget(scrub),
                        budget(metadata.state().settings()),
                        new LearnShare(transport.self().node(), settings.learnBytesInFlight()),
                        new ReconcileBudget(settings.reconcileBytes()),
                        new VolumeChanges.Cache(),
                        clock.nanos(),
                        fatal);
        this.views = new ControlState[shards.size()];
        Arrays.fill(views, metadata.state());
        this.memberPeers = new MemberPeers[shards.size()];
        for (int i = 0; i < shards.size(); i++) {
            byShard.add(new TreeMap<>());
            loading.add(new TreeMap<>());
            memberPeers[i] = new MemberPeers(this, Set.of(), 0);
        }
        transport.register(Lane.DATA, new GroupFamily());
        transport.register(Lane.DATA, new RequestFamily());
        transport.register(Lane.LIVENESS, new LeaseFamily());
    }

    private void register(ChunkDevice disk) {
        SplitDevice device = new SplitDevice(disk);
        device.resumeDeletions(loader);
        placement.add(device);
        devices.add(device);
    }

    private static CopyBudget budget(ClusterSettings settings) {
        return new CopyBudget(settings.copyBytesPerSecondMin(), settings.copyBytesPerSecondMax());
    }

    /** Starts watching the view, serving requests and sending heartbeats. */
    public void start() {
        for (int i = 0; i < shards.size(); i++) {
            int number = i;
            Shard shard = shards.get(i);
            watches.add(environment.metadata().watch(shard, state -> onView(number, state)));
            shard.schedule(environment.settings().tickNanos(), () -> onTick(number, 1));
        }
        watches.addAll(clients.watch(environment.metadata()));
        livenessShard.execute(this::sendHeartbeats);
    }

    /** Stops timers and watches, without waiting for requests in flight. */
    public void stop() {
        stopped = true;
        watches.forEach(Runnable::run);
    }

    public ReplicationCounters counters() {
        return counters;
    }

    /** The status of each local group, up to half a second old. */
    public List<GroupStatus> groups() {
        TreeMap<PgId, GroupStatus> statuses = new TreeMap<>();
        slots.forEach((pg, slot) -> statuses.put(pg, slot.status));
        return List.copyOf(statuses.values());
    }

    /**
     * The scrub status of the groups of which this process is primary; as fresh as {@link #groups}.
     */
    public List<ScrubStatus> scrubs() {
        TreeMap<PgId, ScrubStatus> statuses = new TreeMap<>();
        slots.forEach((pg, slot) -> slot.scrub.ifPresent(status -> statuses.put(pg, status)));
        return List.copyOf(statuses.values());
    }

    /**
     * Sets where a new primary finds a group's earlier scrubs. Call it before {@link #start}.
     *
     * @param source must not block
     */
    public void useScrubHistory(Function<PgId, Optional<ScrubHistory>> source) {
        environment.scrub().useHistory(source);
    }

    /** The catch-up traffic of this process, and its rate limit. */
    public CopyBudget copies() {
        return environment.copies();
    }

    /** The device that holds the local replica of a group, if there is one. */
    public Optional<ChunkDevice> deviceOf(PgId pg) {
        Slot slot = slots.get(pg);
        return slot == null ? Optional.empty() : Optional.of(slot.group.device());
    }

    /** The working devices as the groups see them, each with its own chunks after a split. */
    public List<ChunkDevice> devices() {
        return List.copyOf(devices.stream().filter(device -> device.failure().isEmpty()).toList());
    }

    /** Whether a working device is deleting a replica chunk by chunk, which takes a while. */
    public boolean isDeletingReplicas() {
        return devices.stream().anyMatch(each -> each.failure().isEmpty() && each.isDeleting());
    }

    /**
     * Moves the local replica of a group to another of this node's devices. It stays in sync
     * meanwhile.
     *
     * @param done called exactly once, on any thread
     */
    public void moveReplica(PgId pg, DeviceId to, Consumer<MoveOutcome> done) {
        Runnable refuse = () -> done.accept(new MoveOutcome.NotMoved("no such replica or device"));
        device(to)
                .ifPresentOrElse(
                        target -> withGroup(pg, group -> group.moveTo(target, done), refuse),
                        refuse);
    }

    /** Ends the move of a group's replica as soon as that is safe. It may still succeed. */
    public void cancelMove(PgId pg, String reason) {
        withGroup(pg, group -> group.cancelMove(reason), () -> {});
    }

    /** The group itself, for the simulation's invariants; use it only on its shard. */
    public Optional<PlacementGroup> group(PgId pg) {
        Slot slot = slots.get(pg);
        return slot == null ? Optional.empty() : Optional.of(slot.group);
    }

    /** Whether a process has answered a heartbeat within twice the grace period. */
    public boolean isReachable(ProcessId process) {
        return isReachable(process, 2 * environment.settings().graceNanos());
    }

    /** The same within a given time. */
    public boolean isReachable(ProcessId process, long withinNanos) {
        return process.equals(environment.self()) || !leases.isUnresponsive(process, withinNanos);
    }

    /** The broken links, and the slow links and nodes, known to this node. */
    public Links links() {
        return latencies.slowness().addTo(links.links());
    }

    /** The detector of slow components, which its caller starts. */
    public LatencyMonitor latencies() {
        return latencies;
    }

    /** Advances the graceful shutdown. The view shows how far other nodes have taken over. */
    public void leave(ShutdownStage next) {
        environment.handOvers().leave(next);
        livenessShard.execute(this::sendHeartbeat);
    }

    /** Whether a process has announced its graceful shutdown. */
    public boolean isLeaving(ProcessId process) {
        return leases.isLeaving(process);
    }

    /**
     * Whether this process reaches too few voters to make failure decisions, or to count as alive.
     */
    public boolean isIsolated() {
        return environment.isIsolated();
    }

    /**
     * The last reported free space of the cluster's fullest device, in percent; 0 if a device
     * accepts no writes. Groups are spread over all devices, so writes fail once any device is
     * full.
     */
    public int freePercent() {
        return Math.min(ownFreePercent(), leases.freePercent());
    }

    /** Whether hosts' requests are queueing, so that background work should yield. */
    public boolean areHostsWaiting() {
        return environment.copies().yields();
    }

    @Override
    public Shard.Cancellable submit(PgRequest request, Shard shard, Consumer<PgReply> done) {
        Slot slot = slots.get(request.pg());
        if (request instanceof PgRequest.Read read
                && slot != null
                && slot.status.role() == GroupStatus.Role.BACKUP) {
            LocalRead localRead = new LocalRead(read, clients, shard, done);
            slot.shard.execute(() -> slot.group.readLocally(read, localRead::onAnswer));
            return localRead;
        }
        return clients.submit(request, shard, done);
    }

    // ---- the view

    private void onView(int number, ControlState state) {
        TreeMap<PgId, Slot> mine = byShard.get(number);
        views[number] = state;
        if (number == 0) {
            NodeRecord self = state.nodes().get(environment.self().node());
            environment
                    .copies()
                    .limit(
                            state.settings().copyBytesPerSecondMin(),
                            state.settings().copyBytesPerSecondMax(),
                            self == null ? 1 : self.deviceBytes().size());
            environment.ciphers().retain(state.volumes().keySet());
        }
        for (Slot slot : List.copyOf(mine.values())) {
            if (slot.group.isSplitIn(state)) {
                close(number, slot);
            }
        }
        boolean mayPlace = includesRegistration(state);
        placeLocalGroups(number);
        for (PgId pg : placement.groups()) {
            if (state.isPoolDeleted(pg.pool())
                    && mayPlace
                    && shardNumber(pg) == number
                    && !mine.containsKey(pg)) {
                place(number, pg, null, state, 0); // so that it is deleted
            }
        }
        for (Slot slot : List.copyOf(mine.values())) {
            moveFromFailedDevice(number, slot, state);
        }
        for (Slot slot : mine.values()) {
            slot.group.onView(state);
        }
        memberPeers[number] = memberPeersOf(memberPeers[number], state);
    }

    /** Closes a group whose pool was split. It is opened again once its replica has been split. */
    private void close(int number, Slot slot) {
        PgId pg = slot.group.id();
        slot.group.closeForSplit(views[number]);
        byShard.get(number).remove(pg);
        slots.remove(pg);
        closed.put(pg, slot);
    }

    private void placeLocalGroups(int number) {
        ControlState state = views[number];
        if (!includesRegistration(state)) {
            return;
        }
        for (PgConfig config : state.placementGroups().values()) {
            PgId pg = config.id();
            if (shardNumber(pg) == number
                    && !byShard.get(number).containsKey(pg)
                    && (isLocal(config) || closed.containsKey(pg))) {
                Slot former = closed.get(pg);
                place(
                        number,
                        pg,
                        ownMember(config),
                        state,
                        former == null ? 0 : former.group.epoch());
            }
        }
    }

    /** Opens the groups that have waited for a split, on all shards. */
    private void placeAgain() {
        for (int i = 0; i < shards.size(); i++) {
            int number = i;
            if (placingAgain.add(number)) {
                shards.get(number)
                        .schedule(
                                PLACE_AGAIN_NANOS,
                                () -> {
                                    placingAgain.remove(number);
                                    placeLocalGroups(number);
                                });
            }
        }
    }

    private MemberPeers memberPeersOf(MemberPeers former, ControlState state) {
        if (former.of == state.placementGroups()) {
            return new MemberPeers(former.of, former.others, state.index());
        }
        Set<ProcessId> others = new HashSet<>();
        for (PgConfig config : state.placementGroups().values()) {
            if (config.isMember(environment.self())) {
                config.members().values().forEach(member -> others.add(member.process()));
            }
        }
        others.remove(environment.self());
        return new MemberPeers(state.placementGroups(), others, state.index());
    }

    /**
     * Whether a state includes this process's registration. It is then newer than any membership of
     * a previous process of this node, and names the right devices. An older view may still place
     * the group on another device.
     */
    private boolean includesRegistration(ControlState state) {
        NodeRecord node = state.nodes().get(environment.self().node());
        return !environment.rules().has(Rule.PLACE_REGISTERED)
                || (node != null && node.incarnation() == environment.self().incarnation());
    }

    private @Nullable Member ownMember(PgConfig config) {
        return config.members().get(environment.self().node());
    }

    /**
     * Loads a group from a working device, unless it is already being loaded.
     *
     * @param member this node's membership, if any
     */
    private void place(
            int number, PgId pg, @Nullable Member member, ControlState state, long promised) {
        ChunkDevice former = loading.get(number).get(pg);
        if (former != null && former.failure().isEmpty()) {
            return;
        }
        Pool pool = state.pools().get(pg.pool());
        Striping ordered =
                pool != null && environment.rules().has(Rule.SPLIT_BEFORE_CHILD)
                        ? pool.striping()
                        : null;
        if (ordered != null && !splitOrder.mayOpen(pg, ordered)) {
            return;
        }
        SplitDevice device;
        // All shards get a new view at once, and would choose the same device.
        synchronized (this) {
            device = chooseDevice(pg, member, state).orElse(null);
            if (device == null || (ordered != null && !splitOrder.beginOpening(pg, ordered))) {
                return;
            }
            placement.noteStored(pg, device);
        }
        loading.get(number).put(pg, device);
        Runnable load = () -> load(number, pg, device, state, promised);
        if (pool == null || device.failure().isPresent()) {
            loader.execute(load);
        } else {
            loader.execute(() -> open(number, pg, device, pool.striping(), load));
        }
    }

    /** Splits the replica if its pool has been split since it was stored, and then loads it. */
    private void open(int number, PgId pg, SplitDevice device, Striping striping, Runnable load) {
        List<SplitDevice> others =
                environment.rules().has(Rule.SPLIT_STALE_REPLICAS) ? devices : List.of();
        new SplitAll(pg, striping, loader, placement::noteStored)
                .open(
                        device,
                        others,
                        isOpen -> {
                            if (isOpen) {
                                load.run();
                            } else {
                                shards.get(number)
                                        .execute(() -> onLoaded(number, pg, device, null));
                            }
                        });
    }

    private void load(int number, PgId pg, SplitDevice device, ControlState state, long promised) {
        Shard shard = shards.get(number);
        PlacementGroup group = null;
        try {
            group = new PlacementGroup(pg, environment, shard, placement, device, state, promised);
        } catch (DeviceException e) {
            // The error has marked the device as failed, so the next view update chooses another.
            LOG.error("{} cannot be read from {}: {}", pg, device.id(), e.toString());
        } catch (RuntimeException bug) {
            shard.execute(() -> {
                throw bug;
            });
            return;
        }
        PlacementGroup loaded = group;
        shard.execute(() -> onLoaded(number, pg, device, loaded));
    }

    /**
     * @param group null if it could not be opened
     */
    private void onLoaded(int number, PgId pg, SplitDevice device, @Nullable PlacementGroup group) {
        if (!loading.get(number).remove(pg, device)) {
            return; // another device was chosen meanwhile
        }
        if (group == null || group.isSplitIn(views[number])) {
            placeAgain();
            return;
        }
        Slot slot = new Slot(group, shards.get(number));
        byShard.get(number).put(pg, slot);
        slots.put(pg, slot);
        closed.remove(pg);
        group.onView(views[number]);
        if (splitOrder.onOpened(pg, group.groupCount())) {
            placeAgain();
        }
        EarlyRequest early = earlyRequests.remove(pg);
        if (early != null) {
            onReconcileAfterSplit(early.from, early.message);
        }
    }

    /** Keeps a request for a group that is not open yet, so that the split pauses I/O briefly. */
    private void onReconcileAfterSplit(ProcessId from, ReconcileAfterSplit message) {
        Slot slot = slots.get(message.pg());
        if (slot == null || slot.group.groupCount() < message.groupCount()) {
            earlyRequests.put(message.pg(), new EarlyRequest(from, message));
        } else {
            slot.group.onMessage(from, message);
        }
    }

    /**
     * Restarts a group on another local device after its device has failed. It waits until the
     * control state no longer names the failed device, so that no acknowledgement from that device
     * can be attributed to the new one.
     */
    private void moveFromFailedDevice(int number, Slot slot, ControlState state) {
        PgConfig config = state.placementGroups().get(slot.group.id());
        NodeRecord node = state.nodes().get(environment.self().node());
        if (!slot.group.hasLostItsDevice()
                || config == null
                || !isLocal(config)
                || ownMember(config) != null
                || node == null
                || node.devices().contains(slot.group.device().id())) {
            return;
        }
        place(number, config.id(), null, state, slot.group.epoch());
    }

    /** Adds a device at run time. */
    public void addDevice(ChunkDevice device) {
        register(device);
        for (int i = 0; i < shards.size(); i++) {
            int number = i;
            shards.get(i).execute(() -> onView(number, environment.metadata().state()));
        }
    }

    private Shard shardOf(PgId pg) {
        return shards.get(shardNumber(pg));
    }

    /** Runs a task on a group's shard, with the instance that is open by then. */
    private void withGroup(PgId pg, Consumer<PlacementGroup> task, Runnable ifClosed) {
        shardOf(pg)
                .execute(() -> {
                    Slot slot = slots.get(pg);
                    if (slot == null) {
                        ifClosed.run();
                    } else {
                        task.accept(slot.group);
                    }
                });
    }

    private int shardNumber(PgId pg) {
        return Math.floorMod(pg.index() + pg.pool(), shards.size());
    }

    private boolean isLocal(PgConfig config) {
        NodeId self = environment.self().node();
        return config.members().containsKey(self)
                || config.targets().contains(self)
                || placement.groups().contains(config.id());
    }

    /** A group that was closed for a split stays on its device, if that works. */
    private Optional<SplitDevice> chooseDevice(
            PgId pg, @Nullable Member member, ControlState state) {
        Slot former = closed.get(pg);
        if (former != null && former.group.device().failure().isEmpty()) {
            return device(former.group.device().id());
        }
        if (former != null && !former.group.isQuiet()) {
            placeAgain(); // the next device may be one that it still writes to
            return Optional.empty();
        }
        Optional<SplitDevice> chosen =
                placement.choose(pg, member, state).flatMap(device -> device(device.id()));
        if (chosen.isEmpty() && !slots.containsKey(pg) && (member != null || former != null)) {
            return devices.stream().findFirst(); // so that it resigns
        }
        return chosen;
    }

    private Optional<SplitDevice> device(DeviceId id) {
        return devices.stream().filter(device -> device.id().equals(id)).findFirst();
    }

    /** Completes at once: the device has no replica from before a split, and deletes none. */
    private boolean openBeside(PgId pg, ChunkDevice other, Striping striping) {
        Optional<SplitDevice> device = device(other.id()).filter(each -> !each.isDeleting());
        device.ifPresent(each -> each.open(pg, striping, loader, _ -> {}));
        return device.isPresent();
    }

    private void onTick(int number, int count) {
        if (stopped) {
            return;
        }
        environment.copies().onTick(environment.clock().nanos());
        boolean maySkipIdle =
                count % IDLE_TICKS != 0
                        && !environment.handOvers().isAt(ShutdownStage.ANNOUNCED)
                        && isHealthy(memberPeers[number]);
        for (Slot slot : byShard.get(number).values()) {
            if ((!maySkipIdle || !slot.group.isIdle()) && !isKeptOut(slot)) {
                slot.group.onTick();
            }
            if (count % STATUS_TICKS == 0) {
                slot.status = slot.group.status();
                slot.scrub = slot.group.scrubStatus();
            }
        }
        if (count % STATUS_TICKS == 0) {
            forgetDeletedGroups(byShard.get(number));
        }
        shards.get(number)
                .schedule(environment.settings().tickNanos(), () -> onTick(number, count + 1));
    }

    /** Whether a local replica is too slow to join. Its ticks would only send join requests. */
    private boolean isKeptOut(Slot slot) {
        return slot.group.device().failure().isEmpty()
                && isKeptOut(slot.group.id(), environment.self().node(), slot.group.device().id());
    }

    private boolean isKeptOut(PgId pg, NodeId node, DeviceId device) {
        Slowness slowness = latencies.slowness();
        return !slowness.isEmpty()
                && slowness.excludes(
                        environment.metadata().state(), pg, node, device, leases::isLeaving);
    }

    /** Whether no device has failed, and all other members have answered recent heartbeats. */
    private boolean isHealthy(MemberPeers memberPeersOf) {
        for (ChunkDevice device : devices) {
            if (device.failure().isPresent()) {
                return false;
            }
        }
        return leases.areFresh(memberPeersOf.others, memberPeersOf.viewIndex);
    }

    private void forgetDeletedGroups(TreeMap<PgId, Slot> mine) {
        mine.values()
                .removeIf(slot -> {
                    boolean isOver = slot.group.isDeleted();
                    if (isOver) {
                        placement.forget(slot.group.id());
                        slots.remove(slot.group.id());
                        closed.remove(slot.group.id());
                        earlyRequests.remove(slot.group.id());
                        splitOrder.forget(slot.group.id());
                    }
                    return isOver;
                });
    }

    // ---- leases

    private void sendHeartbeats() {
        if (stopped) {
            return;
        }
        sendHeartbeat();
        livenessShard.schedule(environment.settings().heartbeatNanos(), this::sendHeartbeats);
    }

    private void sendHeartbeat() {
        Set<NodeId> nodes = environment.metadata().state().nodes().keySet();
        LeaseMessage.Heartbeat heartbeat =
                new LeaseMessage.Heartbeat(
                        environment.clock().nanos(),
                        environment.isIsolated(),
                        environment.handOvers().isAt(ShutdownStage.ANNOUNCED),
                        environment.handOvers().isAt(ShutdownStage.LEAVING_GROUPS),
                        links.update(nodes));
        for (NodeId node : nodes) {
            if (!node.equals(environment.self().node())) {
                environment.transport().send(Lane.LIVENESS, node, heartbeat);
            }
        }
    }

    private long newestConfigIndex() {
        ControlState state = environment.metadata().state();
        ConfigIndex known = newestConfig;
        if (known == null || known.of != state) {
            long index = 0;
            for (PgConfig config : state.placementGroups().values()) {
                index = Math.max(index, config.index());
            }
            known = new ConfigIndex(state, index);
            newestConfig = known;
        }
        return known.index;
    }

    /** The free space of the fullest local device; 0 if one accepts no writes. */
    private int ownFreePercent() {
        int least = 100;
        for (ChunkDevice device : devices) {
            if (device.failure().isEmpty()) {
                Space space = device.space();
                int percent = Math.clamp((long) space.freePercent(), 1, 100);
                least = Math.min(least, space.writable() ? percent : 0);
            }
        }
        return least;
    }

    private final class LeaseFamily implements MessageFamily {
        @Override
        public int firstType() {
            return LeaseMessage.FIRST_TYPE;
        }

        @Override
        public int lastType() {
            return LeaseMessage.LAST_TYPE;
        }

        @Override
        public PeerMessage decode(int type, ByteBuf body) {
            return LeaseMessage.decode(type, body);
        }

        @Override
        public void receive(ProcessId from, PeerMessage message) {
            switch ((LeaseMessage) message) {
                case LeaseMessage.Heartbeat heartbeat -> {
                    links.onHeartbeat(from.node(), heartbeat.unreachable());
                    leases.onHeartbeat(from, heartbeat, newestConfigIndex(), ownFreePercent())
                            .ifPresent(answer ->
                                    environment
                                            .transport()
                                            .send(Lane.LIVENESS, from.node(), answer));
                }
                case LeaseMessage.HeartbeatReply answer -> {
                    leases.onAnswer(from, answer);
                    latencies.onHeartbeatReply(from, answer);
                }
            }
        }

        @Override
        public void connected(ProcessId peer) {}

        @Override
        public void disconnected(ProcessId peer) {}
    }

    // ---- messages of groups and owners

    private final class GroupFamily implements MessageFamily {
        @Override
        public int firstType() {
            return GroupMessage.FIRST_TYPE;
        }

        @Override
        public int lastType() {
            return GroupMessage.LAST_TYPE;
        }

        @Override
        public PeerMessage decode(int type, ByteBuf body) {
            return GroupMessage.decode(type, body);
        }

        @Override
        public void receive(ProcessId from, PeerMessage message) {
            GroupMessage groupMessage =
                    message instanceof PrepareByReference reference
                            ? resolve(reference)
                            : (GroupMessage) message;
            if (groupMessage instanceof GroupMessage.Join join
                    && isKeptOut(join.pg(), from.node(), join.device())) {
                return;
            }
            if (groupMessage instanceof ReconcileAfterSplit request) {
                shardOf(request.pg()).execute(() -> onReconcileAfterSplit(from, request));
            } else {
                withGroup(
                        groupMessage.pg(), group -> group.onMessage(from, groupMessage), () -> {});
            }
        }

        /**
         * Expands a reference to a Prepare; returns the reference itself if its request is gone.
         */
        private GroupMessage resolve(PrepareByReference reference) {
            return reference.incarnation() == environment.self().incarnation()
                            && clients.outstanding(reference.requestId())
                                    instanceof PgRequest.Write write
                            && reference.matches(write)
                    ? reference.with(write)
                    : reference;
        }

        @Override
        public void connected(ProcessId peer) {
            for (int i = 0; i < shards.size(); i++) {
                TreeMap<PgId, Slot> mine = byShard.get(i);
                shards.get(i)
                        .execute(() -> mine.values().forEach(slot -> slot.group.onConnected(peer)));
            }
        }

        @Override
        public void disconnected(ProcessId peer) {}
    }

    private final class RequestFamily implements MessageFamily {
        @Override
        public int firstType() {
            return RequestMessage.FIRST_TYPE;
        }

        @Override
        public int lastType() {
            return RequestMessage.LAST_TYPE;
        }

        @Override
        public PeerMessage decode(int type, ByteBuf body) {
            return RequestMessage.decode(type, body);
        }

        @Override
        public void receive(ProcessId from, PeerMessage message) {
            switch ((RequestMessage) message) {
                case RequestMessage.GroupRequest request -> onRequest(from, request);
                case RequestMessage.GroupResponse response -> clients.onResponse(from, response);
            }
        }

        private void onRequest(ProcessId from, RequestMessage.GroupRequest request) {
            Consumer<Optional<PgReply>> answer =
                    reply ->
                            environment
                                    .transport()
                                    .send(
                                            Lane.DATA,
                                            from.node(),
                                            new RequestMessage.GroupResponse(
                                                    from.incarnation(),
                                                    request.requestId(),
                                                    request.attempt(),
                                                    reply));
            admission.submit(
                    from.node(),
                    request.request(),
                    answer,
                    admitted -> dispatch(from, request, admitted));
        }

        private void dispatch(
                ProcessId from,
                RequestMessage.GroupRequest request,
                Consumer<Optional<PgReply>> answer) {
            RequestOrigin origin = new RequestOrigin(from, request.requestId());
            withGroup(
                    request.request().pg(),
                    group ->
                            group.onRequest(
                                    request.primaryEpoch(), request.request(), origin, answer),
                    () -> answer.accept(Optional.empty()));
        }

        @Override
        public void connected(ProcessId peer) {
            clients.onConnected(peer);
        }

        @Override
        public void disconnected(ProcessId peer) {}
    }
}
