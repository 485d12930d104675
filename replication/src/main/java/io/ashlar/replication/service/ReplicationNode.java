package io.ashlar.replication.service;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Sides;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.Connectivity;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.GroupStatus;
import io.ashlar.replication.LocalRead;
import io.ashlar.replication.MoveOutcome;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.RequestAdmission;
import io.ashlar.replication.ScrubHistory;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.UsageCounts;
import io.ashlar.replication.VolumeCiphers;
import io.ashlar.replication.client.GroupClients;
import io.ashlar.replication.faults.FaultDetectors;
import io.ashlar.replication.faults.LatencyMonitor;
import io.ashlar.replication.group.PlacementGroup;
import io.ashlar.replication.group.shared.ChangeBudget;
import io.ashlar.replication.group.shared.CodingServices;
import io.ashlar.replication.group.shared.CopyBudget;
import io.ashlar.replication.group.shared.DiskBudget;
import io.ashlar.replication.group.shared.FragmentClient;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.shared.HandOvers;
import io.ashlar.replication.group.shared.HandOvers.ShutdownStage;
import io.ashlar.replication.group.shared.JoinDelay;
import io.ashlar.replication.group.shared.LearnShare;
import io.ashlar.replication.group.shared.ReconcileBudget;
import io.ashlar.replication.group.shared.Turns;
import io.ashlar.replication.group.shared.UsageLedger;
import io.ashlar.replication.group.shared.VolumeChanges;
import io.ashlar.replication.lease.Leases;
import io.ashlar.replication.local.LocalDevices;
import io.ashlar.replication.local.LocalGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The replication layer of one process. It wires the {@link LocalGroups} and the message families
 * to the transport, and routes owners' requests to any group of the cluster.
 *
 * <p>The constructor registers with the transport. Start the transport next, then call {@link
 * #start}.
 */
public final class ReplicationNode implements BlockGroups, Connectivity {

    private static final int FILLS_PER_SOURCE_MAX = 4;

    private static final int HEARTBEATS_TO_SILENCE = 3;

    private final GroupEnvironment environment;
    private final LocalDevices devices;
    private final LocalGroups groups;
    private final FragmentFamily fragments;
    private final Shard firstShard;
    private final Shard livenessShard;
    private final GroupClients clients;
    private final RequestAdmission admission;
    private final Leases leases;

    private final FaultDetectors faults;

    private final LeaseFamily heartbeats;

    private final ReplicationCounters counters = new ReplicationCounters();
    private final Map<DeviceId, DiskBudget> disks = new ConcurrentHashMap<>();
    private final List<Runnable> watches = new ArrayList<>();

    private volatile Function<PgId, Optional<ScrubHistory>> scrubHistories = _ -> Optional.empty();

    /**
     * @param ciphers of encrypted volumes
     * @param shards own the groups and the owners' outstanding requests; at least one
     * @param livenessShard sends heartbeats; must run nothing that could delay them
     * @param loader loads a group's log and state from its device, and computes parity. A task may
     *     block on a hung disk, and must not delay other tasks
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
            ExternalImages images,
            List<ChunkDevice> devices,
            List<Shard> shards,
            Shard livenessShard,
            Executor loader,
            Consumer<String> fatal) {
        NodeId self = transport.self().node();
        this.devices = new LocalDevices(self, rules, loader, id -> isSlowOrHung(self, id));
        devices.forEach(this.devices::add);
        this.firstShard = shards.getFirst();
        this.livenessShard = livenessShard;
        this.leases = new Leases(transport.self(), clock, metadata::timers, rules);

        this.admission = new RequestAdmission(transport);
        this.clients = new GroupClients(shards, transport, metadata.state());

        this.faults =
                new FaultDetectors(
                        clock,
                        settings,
                        rules,
                        transport,
                        metadata,
                        leases,
                        this.devices.all(),
                        List.copyOf(shards),
                        livenessShard);
        CopyBudget copies = budget(metadata.state().settings());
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
                        faults,
                        counters,
                        new HandOvers(settings.handOversMax()),
                        new JoinDelay(),
                        scrub,
                        pg -> scrubHistories.apply(pg),
                        copies,
                        new LearnShare(self, settings.learnBytesInFlight()),
                        new ReconcileBudget(settings.reconcileBytes()),
                        new VolumeChanges.Cache(),
                        new UsageLedger(clock),
                        device ->
                                disks.computeIfAbsent(
                                        device, _ -> new DiskBudget(clock, copies, scrub)),
                        new ChangeBudget(settings.changedRangesMax()),
                        new Turns<>(FILLS_PER_SOURCE_MAX),
                        images,
                        codingServices(transport, metadata, loader),
                        this::freePercent,
                        clock.nanos(),
                        fatal);
        this.groups = new LocalGroups(environment, this.devices, shards);
        transport.register(Lane.DATA, new GroupFamily(environment, groups, clients));
        transport.register(Lane.DATA, new RequestFamily(environment, groups, clients, admission));
        this.fragments = new FragmentFamily(environment, this.devices, groups, firstShard);
        transport.register(Lane.DATA, fragments);
        this.heartbeats = new LeaseFamily(environment, this.devices, groups, livenessShard);
        transport.register(Lane.LIVENESS, heartbeats);
    }

    private CodingServices codingServices(
            PeerTransport transport, MetadataClient metadata, Executor loader) {
        var client =
                new FragmentClient(
                        transport,
                        metadata,
                        process -> isReachable(process, metadata.timers().leaseNanos()),
                        faults::slowness);
        return CodingServices.of(client, loader, transport.budgetBytes());
    }

    private static CopyBudget budget(ClusterSettings settings) {
        return new CopyBudget(settings.copyBytesPerSecondMin(), settings.copyBytesPerSecondMax());
    }

    /** Starts watching the view, serving requests and sending heartbeats. */
    public void start() {
        watches.add(environment.metadata().watch(firstShard, this::onView));
        watches.addAll(groups.start());
        watches.add(fragments::stop);
        watches.add(faults.start());
        watches.addAll(clients.watch(environment.metadata()));
        environment
                .metadata()
                .useHeartbeats(node ->
                        faults.isSilent(
                                node,
                                HEARTBEATS_TO_SILENCE * environment.timers().heartbeatNanos()));
        heartbeats.start();
    }

    /** Stops timers and watches, without waiting for requests in flight. */
    public void stop() {
        heartbeats.stop();
        watches.forEach(Runnable::run);
    }

    public JoinDelay joinDelay() {
        return environment.joinDelay();
    }

    public UsageCounts usageCounts() {
        return environment.usage();
    }

    public ReplicationCounters counters() {
        return counters;
    }

    /** The status of each local group, up to half a second old. */
    public List<GroupStatus> groups() {
        return groups.statuses();
    }

    /**
     * The scrub status of the groups of which this process is primary; as fresh as {@link #groups}.
     */
    public List<ScrubStatus> scrubs() {
        return groups.scrubs();
    }

    /**
     * The stripes of the groups of which this process is primary, by pool; as fresh as {@link
     * #groups}.
     */
    public SortedMap<Integer, EncodedSpace> encodedSpace() {
        return groups.encodedSpace();
    }

    /**
     * Sets where a new primary finds a group's earlier scrubs. Call it before {@link #start}.
     *
     * @param source must not block
     */
    public void useScrubHistory(Function<PgId, Optional<ScrubHistory>> source) {
        scrubHistories = source;
    }

    /** The catch-up traffic of this process, and its rate limit. */
    public CopyBudget copies() {
        return environment.copies();
    }

    /** The device that holds the local replica of a group, if there is one. */
    public Optional<ChunkDevice> deviceOf(PgId pg) {
        return groups.group(pg).map(PlacementGroup::device);
    }

    /**
     * The replicas on a device that are out of sync, and may still be needed. One whose deletion
     * has begun does not count while its group is whole, since a hung device never completes that.
     */
    public int replicasOutOfSync(DeviceId device, ControlState state) {
        NodeId self = environment.self().node();
        Set<PgId> emptied =
                groups().stream()
                        .filter(status -> status.lastSequence() == 0)
                        .map(GroupStatus::pg)
                        .collect(Collectors.toSet());
        return (int)
                state.placementGroups().values().stream()
                        .filter(group -> !group.members().containsKey(self))
                        .filter(group -> mayBeNeeded(group, state) || !emptied.contains(group.id()))
                        .filter(group -> devices.mayHave(device, group.id()))
                        .count();
    }

    private boolean mayBeNeeded(PgConfig group, ControlState state) {
        Pool pool = state.pools().get(group.id().pool());
        return group.targets().contains(environment.self().node())
                || (pool != null && !group.isWhole(pool));
    }

    /** The working devices as the groups see them, each with its own chunks after a split. */
    public List<ChunkDevice> devices() {
        return devices.working();
    }

    private boolean isSlowOrHung(NodeId self, DeviceId device) {
        return faults().slowness().avoids(self, device);
    }

    /** Places new replicas on other devices than these, if possible. */
    public void avoidDevices(Predicate<DeviceId> isFailing) {
        devices.avoid(isFailing);
    }

    /** Whether a selected, working device is deleting a replica chunk by chunk. */
    public boolean isDeletingReplicas(Predicate<DeviceId> isSelected) {
        return devices.isDeletingReplicas(isSelected);
    }

    /** Adds a device at run time. */
    public void addDevice(ChunkDevice device) {
        devices.add(device);
        groups.onDeviceAdded();
    }

    /**
     * Moves the local replica of a group to another of this node's devices. It stays in sync
     * meanwhile.
     *
     * @param done called exactly once, on any thread
     */
    public void moveReplica(PgId pg, DeviceId to, Consumer<MoveOutcome> done) {
        Runnable refuse = () -> done.accept(new MoveOutcome.NotMoved("no such replica or device"));
        devices.device(to)
                .ifPresentOrElse(
                        target -> groups.withGroup(pg, group -> group.moveTo(target, done), refuse),
                        refuse);
    }

    /** Ends the move of a group's replica as soon as that is safe. It may still succeed. */
    public void cancelMove(PgId pg, String reason) {
        groups.withGroup(pg, group -> group.cancelMove(reason), () -> {});
    }

    /** Checks the groups of the current shard. The simulation calls it after each task. */
    public void checkInvariants() {
        groups.checkInvariants();
    }

    /** The group itself, for the simulation's invariants; use it only on its shard. */
    public Optional<PlacementGroup> group(PgId pg) {
        return groups.group(pg);
    }

    /** Whether a process has answered a heartbeat within twice the standard grace period. */
    public boolean isReachable(ProcessId process) {
        return faults.isReachable(process);
    }

    /** The same within a given time. */
    public boolean isReachable(ProcessId process, long withinNanos) {
        return faults.isReachable(process, withinNanos);
    }

    public FaultDetectors faults() {
        return faults;
    }

    /** The broken links, and the slow links and nodes, known to this node. */
    public Links links() {
        return faults.links();
    }

    /** The nodes whose heartbeats arrive here while their data does not. */
    public SortedMap<NodeId, PeerTransport.Reception> brokenDataLanes() {
        return faults.dataLinks().brokenInbound();
    }

    /** Which side continues if the link between two sites or two servers fails. */
    public Sides sides() {
        return faults.tieBreak().sides();
    }

    /** The detector of slow components, which its caller starts. */
    public LatencyMonitor latencies() {
        return faults.latencies();
    }

    /** Advances the graceful shutdown. The view shows how far other nodes have taken over. */
    public void leave(ShutdownStage next) {
        environment.handOvers().leave(next);
        livenessShard.execute(heartbeats::sendHeartbeat);
    }

    /**
     * Takes no more fragments, and seals the devices, so that the next process need not verify
     * them.
     *
     * @param done runs on any thread, unless a device hangs
     */
    public void sealFragments(Runnable done) {
        fragments.seal(done);
    }

    /** Whether a process has announced its graceful shutdown. */
    public boolean isLeaving(ProcessId process) {
        return leases.isLeaving(process);
    }

    @Override
    public boolean isIsolated() {
        return faults.isIsolated();
    }

    @Override
    public boolean staysIsolated(ProcessId process) {
        return process.equals(environment.self())
                ? heartbeats.staysIsolated()
                : leases.hasReleased(process);
    }

    /**
     * The last reported free space of the cluster's fullest device, in percent; 0 if a device
     * accepts no writes. Groups are spread over all devices, so writes fail once any device is
     * full.
     */
    public int freePercent() {
        return Math.min(devices.freePercent(), leases.freePercent());
    }

    /** Whether hosts' requests are queueing, so that background work should yield. */
    public boolean areHostsWaiting() {
        return environment.copies().yields();
    }

    @Override
    public Shard.Cancellable submit(PgRequest request, Shard shard, Consumer<PgReply> done) {
        if (request instanceof PgRequest.Read read && groups.isSecondary(request.pg())) {
            LocalRead localRead = new LocalRead(read, clients, shard, done);
            groups.withGroup(
                    request.pg(),
                    group -> group.readLocally(read, localRead::onAnswer),
                    () -> localRead.onAnswer(Optional.empty()));
            return localRead;
        }
        return clients.submit(request, shard, done);
    }

    private void onView(ControlState state) {
        NodeRecord self = state.nodes().get(environment.self().node());
        environment
                .copies()
                .limit(
                        state.settings().copyBytesPerSecondMin(),
                        state.settings().copyBytesPerSecondMax(),
                        self == null ? 1 : self.deviceBytes().size());
        admission.retainPools(state.pools().keySet());
        environment.ciphers().retain(state.volumes().keySet());
        environment.counters().stages.trim(state.volumes().keySet());
        leases.forgetEnded(process -> !state.isRegistered(process));
        fragments.onView(state);
    }
}
