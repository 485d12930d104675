package io.ashlar.replication;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.Space;
import io.ashlar.common.Clock;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ClusterSettings;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Member;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.metadata.state.PgConfig;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.client.GroupClients;
import io.ashlar.replication.group.PlacementGroup;
import io.ashlar.replication.group.lead.RequestOrigin;
import io.ashlar.replication.group.shared.CopyBudget;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.shared.HandOvers;
import io.ashlar.replication.group.shared.HandOvers.Leave;
import io.ashlar.replication.group.shared.LearnShare;
import io.ashlar.replication.group.shared.ReconcileBudget;
import io.ashlar.replication.group.shared.ScrubBudget;
import io.ashlar.replication.lease.Leases;
import io.ashlar.replication.lease.LinkWatch;
import io.ashlar.replication.wire.ForwardMessage.PrepareByReference;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.LeaseMessage;
import io.ashlar.replication.wire.RequestMessage;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The placement groups of one process: it makes those that the view gives this node, hands each
 * what concerns it on its shard, keeps the leases, and is the owner's way to the groups of the
 * whole cluster. Register it with the transport by constructing it, start the transport, then
 * {@link #start}.
 */
public final class ReplicationNode implements BlockGroups {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationNode.class);

    /** Ticks between two publications of a group's status. */
    private static final int STATUS_TICKS = 10;

    /** Ticks between two looks at groups in which nothing happens. */
    private static final int REST_TICKS = 20;

    private static final class Slot {
        final PlacementGroup group;
        final Shard shard;
        final ChunkDevice device;
        volatile GroupStatus status;
        volatile Optional<ScrubStatus> scrub = Optional.empty();

        Slot(PlacementGroup group, Shard shard, ChunkDevice device) {
            this.group = group;
            this.shard = shard;
            this.device = device;
            this.status = group.status();
        }
    }

    private record ConfigIndex(ControlState of, long index) {}

    /**
     * On whom this process's groups count, as a shard's view has it.
     *
     * @param of the configurations that say so
     * @param others the processes of their members, but for this one
     */
    private record Company(Object of, Set<ProcessId> others, long viewIndex) {}

    private final GroupEnvironment environment;

    /** Those that were there at the start, and those added since; some may have failed. */
    private final List<ChunkDevice> devices = new CopyOnWriteArrayList<>();

    private final List<Shard> shards;
    private final Shard livenessShard;
    private final GroupClients clients;
    private final Leases leases;
    private final LinkWatch links;
    private final ReplicationCounters counters = new ReplicationCounters();

    /**
     * Looked up by all threads; each shard adds its own groups and iterates over {@link #byShard}.
     */
    private final Map<PgId, Slot> slots = new ConcurrentHashMap<>();

    /**
     * Groups of which this node had something when the devices were opened, and where, whether it
     * is still a part of them or not.
     */
    private final Map<PgId, List<ChunkDevice>> held = new ConcurrentHashMap<>();

    /** The device of each group, from when it is chosen on, which is before it has been read. */
    private final Map<PgId, ChunkDevice> places = new ConcurrentHashMap<>();

    private final List<TreeMap<PgId, Slot>> byShard = new ArrayList<>();

    /** Groups that are being read, with their devices; by shard, as are the views last seen. */
    private final List<Map<PgId, ChunkDevice>> loading = new ArrayList<>();

    private final ControlState[] views;
    private final Executor loader;

    /** Each is read and replaced by its shard. */
    private final Company[] companies;

    private final List<Runnable> watches = new ArrayList<>();
    private volatile @Nullable ConfigIndex newestConfig;
    private volatile boolean stopped;

    /**
     * @param ciphers of encrypted volumes
     * @param shards own the groups, and keep what owners have asked for; at least one
     * @param livenessShard sends beacons; nothing else that could delay it runs there
     * @param loader runs what reads a group's log and state from its device; that may take as long
     *     as a disk that hangs, and must hold up no other
     * @param fatal called when this process can no longer keep its promises, with the reason; it
     *     must end the process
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
        devices.forEach(this::take);
        this.loader = loader;
        this.shards = List.copyOf(shards);
        this.livenessShard = livenessShard;
        this.leases = new Leases(transport.self(), clock, settings, rules);
        this.clients = new GroupClients(shards, transport, metadata.state());
        this.links = new LinkWatch(transport.self().node(), clock, settings);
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
                        counters,
                        new HandOvers(settings.handOversMax()),
                        new ScrubBudget(scrub),
                        budget(metadata.state().settings()),
                        new LearnShare(transport.self().node(), settings.learnBytesInFlight()),
                        new ReconcileBudget(settings.reconcileBytes()),
                        clock.nanos(),
                        fatal);
        this.views = new ControlState[shards.size()];
        Arrays.fill(views, metadata.state());
        this.companies = new Company[shards.size()];
        for (int i = 0; i < shards.size(); i++) {
            byShard.add(new TreeMap<>());
            loading.add(new TreeMap<>());
            companies[i] = new Company(this, Set.of(), 0);
        }
        transport.register(Lane.DATA, new GroupFamily());
        transport.register(Lane.DATA, new RequestFamily());
        transport.register(Lane.LIVENESS, new LeaseFamily());
    }

    private void take(ChunkDevice device) {
        for (PgId pg : device.groups()) {
            held.computeIfAbsent(pg, _ -> new CopyOnWriteArrayList<>()).add(device);
        }
        devices.add(device);
    }

    private static CopyBudget budget(ClusterSettings settings) {
        return new CopyBudget(settings.copyBytesPerSecondMin(), settings.copyBytesPerSecondMax());
    }

    /** Begins to follow the view, to answer and to send beacons. */
    public void start() {
        for (int i = 0; i < shards.size(); i++) {
            int number = i;
            Shard shard = shards.get(i);
            watches.add(environment.metadata().watch(shard, state -> onView(number, state)));
            shard.schedule(environment.settings().tickNanos(), () -> onTick(number, 1));
        }
        watches.addAll(clients.watch(environment.metadata()));
        livenessShard.execute(this::sendBeacons);
    }

    /** Stops timers and watches. What is in flight is not waited for. */
    public void stop() {
        stopped = true;
        watches.forEach(Runnable::run);
    }

    public ReplicationCounters counters() {
        return counters;
    }

    /**
     * What this process is for each group that it has anything of, some hundred milliseconds old.
     */
    public List<GroupStatus> groups() {
        TreeMap<PgId, GroupStatus> statuses = new TreeMap<>();
        slots.forEach((pg, slot) -> statuses.put(pg, slot.status));
        return List.copyOf(statuses.values());
    }

    /** How the scrubs of the groups stand that this process leads, as old as {@link #groups}. */
    public List<ScrubStatus> scrubs() {
        TreeMap<PgId, ScrubStatus> statuses = new TreeMap<>();
        slots.forEach((pg, slot) -> slot.scrub.ifPresent(status -> statuses.put(pg, status)));
        return List.copyOf(statuses.values());
    }

    /** What this process copies to learners, and how fast it may. */
    public CopyBudget copies() {
        return environment.copies();
    }

    /** The device on which this node keeps a group, if it has anything of it. */
    public Optional<ChunkDevice> deviceOf(PgId pg) {
        Slot slot = slots.get(pg);
        return slot == null ? Optional.empty() : Optional.of(slot.device);
    }

    /** The group itself, for the simulation's invariants; touch it on its shard only. */
    public Optional<PlacementGroup> group(PgId pg) {
        Slot slot = slots.get(pg);
        return slot == null ? Optional.empty() : Optional.of(slot.group);
    }

    /** Whether a process has answered this one lately: not longer ago than twice the grace. */
    public boolean hears(ProcessId process) {
        return process.equals(environment.self())
                || !leases.isSilent(process, 2 * environment.settings().graceNanos());
    }

    /** Between which nodes links are broken, as far as this one knows. */
    public Links links() {
        return links.links();
    }

    /** This process is about to stop. The view shows how far others have taken over from it. */
    public void leave(Leave next) {
        environment.handOvers().leave(next);
        livenessShard.execute(this::sendBeacon);
    }

    /** Whether a process has said that it is about to stop. */
    public boolean isLeaving(ProcessId process) {
        return leases.isLeaving(process);
    }

    /** Whether this process hears too few to judge others, or to count as alive. */
    public boolean isDeaf() {
        return environment.isDeaf();
    }

    /**
     * How much is free of the fullest device of the cluster, in percent, some time ago; 0 if one
     * takes no writes. Groups lie on all devices, so writes are refused when the first is full.
     */
    public int freePercent() {
        return Math.min(ownFreePercent(), leases.freePercent());
    }

    /** Whether hosts want the time that work takes for which nobody waits. */
    public boolean hostsWait() {
        return environment.copies().yields();
    }

    @Override
    public Shard.Cancellable submit(PgRequest request, Shard shard, Consumer<PgReply> done) {
        Slot slot = slots.get(request.pg());
        if (request instanceof PgRequest.Read read
                && slot != null
                && slot.status.role() == GroupStatus.Role.BACKUP) {
            NearRead near = new NearRead(read, clients, shard, done);
            slot.shard.execute(() -> slot.group.readNear(read, near::onAnswer));
            return near;
        }
        return clients.submit(request, shard, done);
    }

    // ---- the view

    private void onView(int number, ControlState state) {
        TreeMap<PgId, Slot> mine = byShard.get(number);
        views[number] = state;
        if (number == 0) {
            environment
                    .copies()
                    .limit(
                            state.settings().copyBytesPerSecondMin(),
                            state.settings().copyBytesPerSecondMax());
            environment.ciphers().retain(state.volumes().keySet());
        }
        boolean mayPlace = showsRegistration(state);
        for (PgConfig config : state.placementGroups().values()) {
            if (mayPlace
                    && shardNumber(config.id()) == number
                    && !mine.containsKey(config.id())
                    && isOurs(config)) {
                place(number, config.id(), ownMember(config), state, 0);
            }
        }
        for (PgId pg : held.keySet()) {
            if (state.isPoolDeleted(pg.pool())
                    && mayPlace
                    && shardNumber(pg) == number
                    && !mine.containsKey(pg)) {
                place(number, pg, null, state, 0); // to be dropped
            }
        }
        for (Slot slot : List.copyOf(mine.values())) {
            moveFromFailedDevice(number, slot, state);
        }
        for (Slot slot : mine.values()) {
            slot.group.onView(state);
        }
        companies[number] = company(companies[number], state);
    }

    private Company company(Company former, ControlState state) {
        if (former.of == state.placementGroups()) {
            return new Company(former.of, former.others, state.index());
        }
        Set<ProcessId> others = new HashSet<>();
        for (PgConfig config : state.placementGroups().values()) {
            if (config.isMember(environment.self())) {
                config.members().values().forEach(member -> others.add(member.process()));
            }
        }
        others.remove(environment.self());
        return new Company(state.placementGroups(), others, state.index());
    }

    /**
     * Whether a state shows this very process: then it is newer than all of which a former process
     * of the node was a member, and names the devices that hold it. What a process sees before that
     * is the past, in which its node may have had the group on another device.
     */
    private boolean showsRegistration(ControlState state) {
        NodeRecord node = state.nodes().get(environment.self().node());
        return !environment.rules().has(Rule.PLACE_REGISTERED)
                || (node != null && node.incarnation() == environment.self().incarnation());
    }

    private @Nullable Member ownMember(PgConfig config) {
        return config.members().get(environment.self().node());
    }

    /**
     * Puts a group on a device, if there is one that works, unless that is under way.
     *
     * @param member this node, if it is one
     */
    private void place(
            int number, PgId pg, @Nullable Member member, ControlState state, long promised) {
        ChunkDevice former = loading.get(number).get(pg);
        if (former != null && former.failure().isEmpty()) {
            return;
        }
        ChunkDevice device = chooseDevice(pg, member).orElse(null);
        if (device != null) {
            loading.get(number).put(pg, device);
            places.put(pg, device);
            loader.execute(() -> load(number, pg, device, state, promised));
        }
    }

    private void load(int number, PgId pg, ChunkDevice device, ControlState state, long promised) {
        Shard shard = shards.get(number);
        PlacementGroup group = null;
        try {
            group = new PlacementGroup(pg, environment, shard, device, state, promised);
        } catch (DeviceException e) {
            // The device has failed by that, so the next look at the view chooses another.
            LOG.error("{} cannot be read from {}: {}", pg, device.id(), e.toString());
        } catch (RuntimeException bug) {
            shard.execute(() -> {
                throw bug;
            });
            return;
        }
        PlacementGroup loaded = group;
        if (shard.isCurrent()) {
            onLoaded(number, pg, device, loaded);
        } else {
            shard.execute(() -> {
                if (onLoaded(number, pg, device, loaded) && loaded != null) {
                    loaded.onView(views[number]);
                }
            });
        }
    }

    /** Whether the group is in its place now; not if another device was chosen meanwhile. */
    private boolean onLoaded(
            int number, PgId pg, ChunkDevice device, @Nullable PlacementGroup group) {
        if (!loading.get(number).remove(pg, device) || group == null) {
            return false;
        }
        Slot slot = new Slot(group, shards.get(number), device);
        byShard.get(number).put(pg, slot);
        slots.put(pg, slot);
        return true;
    }

    /**
     * A group whose device has failed begins anew on another one of this node, once the control
     * state names that device nowhere: nothing that was said of the group on the one can then be
     * taken for the other.
     */
    private void moveFromFailedDevice(int number, Slot slot, ControlState state) {
        PgConfig config = state.placementGroups().get(slot.group.id());
        NodeRecord node = state.nodes().get(environment.self().node());
        if (!slot.group.hasLostItsDevice()
                || config == null
                || !isOurs(config)
                || ownMember(config) != null
                || node == null
                || node.devices().contains(slot.device.id())) {
            return;
        }
        place(number, config.id(), null, state, slot.group.epoch());
    }

    /** Takes a device into use, beside the others. */
    public void addDevice(ChunkDevice device) {
        take(device);
        for (int i = 0; i < shards.size(); i++) {
            int number = i;
            shards.get(i).execute(() -> onView(number, environment.metadata().state()));
        }
    }

    private int shardNumber(PgId pg) {
        return Math.floorMod(pg.index() + pg.pool(), shards.size());
    }

    private boolean isOurs(PgConfig config) {
        NodeId self = environment.self().node();
        return config.members().containsKey(self)
                || config.targets().contains(self)
                || held.containsKey(config.id());
    }

    /**
     * The device that the configuration names, else the one that has the group, else one by its
     * number. One that has failed is as good as none.
     */
    private Optional<ChunkDevice> chooseDevice(PgId pg, @Nullable Member member) {
        List<ChunkDevice> working =
                devices.stream().filter(device -> device.failure().isEmpty()).toList();
        for (ChunkDevice device : working) {
            if (member != null && member.device().equals(device.id())) {
                return Optional.of(device);
            }
        }
        for (ChunkDevice device : working) {
            if (held.getOrDefault(pg, List.of()).contains(device)) {
                return Optional.of(device);
            }
        }
        return working.stream().min(Comparator.comparingDouble(this::fullnessWithOneMore));
    }

    /** Groups on a device for each byte that it can hold, if it gets one more. */
    private double fullnessWithOneMore(ChunkDevice device) {
        long groups = places.values().stream().filter(place -> place == device).count();
        return (groups + 1.0) / Math.max(1, device.space().sizeBytes());
    }

    private void onTick(int number, int count) {
        if (stopped) {
            return;
        }
        environment.copies().onTick(environment.clock().nanos());
        boolean mayRest =
                count % REST_TICKS != 0
                        && !environment.handOvers().isAt(Leave.ANNOUNCED)
                        && isAllWell(companies[number]);
        for (Slot slot : byShard.get(number).values()) {
            if (!mayRest || !slot.group.isAtRest()) {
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

    /** Whether no device has failed, and nobody on whom groups count is near to be silent. */
    private boolean isAllWell(Company company) {
        for (ChunkDevice device : devices) {
            if (device.failure().isPresent()) {
                return false;
            }
        }
        return leases.areFresh(company.others, company.viewIndex);
    }

    private void forgetDeletedGroups(TreeMap<PgId, Slot> mine) {
        mine.values()
                .removeIf(slot -> {
                    boolean isOver = slot.group.isOver();
                    if (isOver) {
                        held.remove(slot.group.id());
                        places.remove(slot.group.id());
                        slots.remove(slot.group.id());
                    }
                    return isOver;
                });
    }

    // ---- leases

    private void sendBeacons() {
        if (stopped) {
            return;
        }
        sendBeacon();
        livenessShard.schedule(environment.settings().beaconNanos(), this::sendBeacons);
    }

    private void sendBeacon() {
        Set<NodeId> nodes = environment.metadata().state().nodes().keySet();
        LeaseMessage.Beacon beacon =
                new LeaseMessage.Beacon(
                        environment.clock().nanos(),
                        environment.isDeaf(),
                        environment.handOvers().isAt(Leave.ANNOUNCED),
                        environment.handOvers().isAt(Leave.WANTS_OUT),
                        links.look(nodes));
        for (NodeId node : nodes) {
            if (!node.equals(environment.self().node())) {
                environment.transport().send(Lane.LIVENESS, node, beacon);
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

    /** Of the fullest device here; 0 if one takes no writes. */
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
                case LeaseMessage.Beacon beacon -> {
                    links.onBeacon(from.node(), beacon.unheard());
                    leases.onBeacon(from, beacon, newestConfigIndex(), ownFreePercent())
                            .ifPresent(answer ->
                                    environment
                                            .transport()
                                            .send(Lane.LIVENESS, from.node(), answer));
                }
                case LeaseMessage.BeaconAnswer answer -> leases.onAnswer(from, answer);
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
            Slot slot = slots.get(groupMessage.pg());
            if (slot != null) {
                slot.shard.execute(() -> slot.group.onMessage(from, groupMessage));
            }
        }

        /** The Prepare that a reference stands for; the reference itself if its request is gone. */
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
            Slot slot = slots.get(request.request().pg());
            if (slot == null) {
                answer.accept(Optional.empty());
            } else {
                RequestOrigin origin = new RequestOrigin(from, request.requestId());
                slot.shard.execute(() ->
                        slot.group.onRequest(
                                request.leadEpoch(), request.request(), origin, answer));
            }
        }

        @Override
        public void connected(ProcessId peer) {
            clients.onConnected(peer);
        }

        @Override
        public void disconnected(ProcessId peer) {}
    }
}
