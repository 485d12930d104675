package io.ashlar.volume.service;

import io.ashlar.common.Check;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.NvmeKeys;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ControllerRanges;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.Connectivity;
import io.ashlar.replication.MessageFamily;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.Certificates;
import io.ashlar.volume.FenceCertificate;
import io.ashlar.volume.HostFencing;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.LoopShare;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.PathState;
import io.ashlar.volume.Portal;
import io.ashlar.volume.SpaceEstimate;
import io.ashlar.volume.VolumeInfo;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.VolumeSettings;
import io.ashlar.volume.VolumeSnapshots;
import io.ashlar.volume.ingress.Ingress;
import io.ashlar.volume.ingress.Ingresses;
import io.ashlar.volume.ingress.NodeLoad;
import io.ashlar.volume.ingress.order.TicketBook;
import io.ashlar.volume.owner.Owner;
import io.ashlar.volume.owner.ownership.IssuedTicks;
import io.ashlar.volume.owner.parts.OwnedBytes;
import io.ashlar.volume.owner.qos.LatencyControl;
import io.ashlar.volume.owner.qos.PoolQuotas;
import io.ashlar.volume.owner.qos.PoolShares;
import io.ashlar.volume.paths.ChangeWatch;
import io.ashlar.volume.paths.Liveness;
import io.ashlar.volume.paths.OwnershipSupervisor;
import io.ashlar.volume.paths.Paths;
import io.ashlar.volume.paths.Readiness;
import io.ashlar.volume.paths.SpaceWatch;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.rules.Visibility;
import io.ashlar.volume.statistics.IoSample;
import io.ashlar.volume.statistics.VolumeCounters;
import io.ashlar.volume.statistics.VolumeStatistics;
import io.ashlar.volume.views.ViewReporter;
import io.ashlar.volume.wire.PoolDemand;
import io.ashlar.volume.wire.PoolLoad;
import io.ashlar.volume.wire.Post;
import io.ashlar.volume.wire.Ticket;
import io.ashlar.volume.wire.ToIngress;
import io.ashlar.volume.wire.ToOwner;
import io.ashlar.volume.wire.Transfer;
import io.ashlar.volume.wire.VolumeMessages;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's volume service: the owner of some volumes, and an ingress for all (docs/dev/protocol.md,
 * "Rules of volumes"). It has no threads of its own. Each volume is served by one of the given
 * loops ({@link VolumeLoop}), and node-wide tasks run on the first. Front ends are called on their
 * own shards.
 *
 * <p>Startup order: construct, which registers the message families; start the transport; then call
 * {@link #start}.
 */
public final class VolumeNode {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeNode.class);

    /** Under the fast timers, the light ticks between two full ones, except during a failover. */
    private static final int LIGHT_TICKS = 2;

    private final ProcessId self;
    private final Clock clock;
    private final RandomSource random;

    /** The first loop. */
    private final Shard shard;

    private final List<VolumeLoop> loops = new ArrayList<>();
    private final PeerTransport transport;
    private final MetadataClient metadata;
    private final Supplier<ClusterKeys> keys;
    private final BooleanSupplier isIsolated;
    private final IntSupplier freePercent;
    private final VolumeSettings settings;
    private final IssuedTicks ticks;
    private final TicketBook tickets;
    private final PoolShares shares;
    private final LatencyControl latencies;
    private final Ingresses ingresses;
    private final Liveness liveness;
    private final ViewReporter reporter;
    private final Readiness readiness;
    private final SpaceWatch spaceWatch;
    private final OwnershipSupervisor supervisor;
    private final VolumeService service = new Service();
    private final VolumeMoves moves = new Moves();
    private final VolumeSnapshots snapshots = new Snapshots();
    private final VolumeCounters counters = new VolumeCounters();
    private final VolumeStatistics statistics = new VolumeStatistics();
    private final Certificates certificates = new Certificates();
    private long tickNanos;
    private int lightTicks;
    private volatile boolean isStopped;

    /** Cancels each loop's view watch. Added by that loop. */
    private final List<Runnable> watches = new CopyOnWriteArrayList<>();

    /**
     * @param self this process, as registered
     * @param random for timer jitter
     * @param nonces generates the keys of copy points
     * @param shards the loops that serve volumes; at least one
     * @param transport not started yet
     * @param groups access to the groups of the whole cluster
     * @param keys the cluster keys, which encrypt host secrets and copy point keys
     * @param links the broken links between nodes
     * @param freePercent see {@link SpaceEstimate#freePercent}
     * @param rules always {@link FenceRules#ALL} in production
     */
    public VolumeNode(
            ProcessId self,
            Clock clock,
            RandomSource random,
            Nonces nonces,
            List<Shard> shards,
            PeerTransport transport,
            BlockGroups groups,
            MetadataClient metadata,
            Supplier<ClusterKeys> keys,
            Connectivity connectivity,
            Supplier<Links> links,
            IntSupplier freePercent,
            VolumeSettings settings,
            FenceRules rules) {
        Check.argument(self.equals(transport.self()), "%s is not %s", self, transport.self());
        this.self = self;
        this.clock = clock;
        this.random = random;
        this.shard = shards.getFirst();
        this.transport = transport;
        this.metadata = metadata;
        this.keys = keys;
        this.isIsolated = () -> connectivity.isIsolated() && rules.has(Rule.DEAF_IS_SILENT);
        Supplier<Links> known = () -> rules.has(Rule.LINKED_OWNERS) ? links.get() : Links.INTACT;
        this.freePercent = freePercent;
        this.settings = settings;
        long ageMaxNanos = settings.ageMax().toNanos();
        this.ticks = new IssuedTicks(clock, ageMaxNanos);
        this.tickets = new TicketBook(clock, ageMaxNanos);
        this.liveness = new Liveness(self, clock, settings.pathSilenceMax().toNanos());
        this.reporter =
                new ViewReporter(self, clock, shard, metadata, liveness::alive, this::onReported);
        PoolQuotas quotas = new PoolQuotas();
        this.shares = new PoolShares(clock, quotas, settings.ticketInterval().toNanos());
        this.latencies = new LatencyControl(clock, quotas, settings.ticketInterval().toNanos());
        OwnedBytes ownedBytes = new OwnedBytes(settings.ownedBytesMax(), transport);
        NodeLoad load = new NodeLoad(settings);
        var shared = new Shared(quotas, ownedBytes, load, groups, nonces, known, rules);
        for (int i = 0; i < shards.size(); i++) {
            loops.add(newLoop(shards.get(i), new LoopShare(i, shards.size()), shared));
        }
        this.ingresses = new Ingresses(loops.stream().map(VolumeLoop::ingress).toList(), reporter);
        this.readiness =
                new Readiness(
                        self, shard, metadata, connectivity, rules, loops.getFirst().ingress());
        this.spaceWatch = new SpaceWatch(loops.getFirst().ingress(), settings.lowSpacePercent());
        this.supervisor =
                new OwnershipSupervisor(
                        clock,
                        shard,
                        metadata,
                        this.isIsolated,
                        process ->
                                connectivity.staysIsolated(process)
                                        && rules.has(Rule.DEAF_IS_SILENT),
                        known,
                        liveness,
                        settings);
        this.tickNanos = clock.nanos();
        transport.register(Lane.DATA, new DataFamily());
        transport.register(Lane.LIVENESS, new LivenessFamily());
    }

    /** What only the loops need. */
    private record Shared(
            PoolQuotas quotas,
            OwnedBytes ownedBytes,
            NodeLoad load,
            BlockGroups groups,
            Nonces nonces,
            Supplier<Links> known,
            FenceRules rules) {}

    /** Checks the volumes of the current shard. The simulation calls it after each task. */
    public void checkInvariants() {
        for (VolumeLoop loop : loops) {
            if (loop.shard().isCurrent()) {
                loop.owner().checkInvariants();
            }
        }
    }

    private VolumeLoop newLoop(Shard loop, LoopShare share, Shared shared) {
        Post post = new LocalPost();
        Owner owner =
                new Owner(
                        clock,
                        loop,
                        share,
                        ticks,
                        shared.quotas,
                        shared.ownedBytes,
                        post,
                        shared.groups,
                        metadata,
                        settings,
                        shared.rules,
                        process -> liveness.isHeard(process, settings.ownerSilenceMax().toNanos()),
                        shared.known,
                        counters,
                        statistics,
                        certificates,
                        () -> onView(share.number(), metadata.state()));
        Ingress ingress =
                new Ingress(
                        clock,
                        loop,
                        share,
                        tickets,
                        shared.load,
                        reporter,
                        post,
                        metadata,
                        settings,
                        shared.rules,
                        counters,
                        shared.groups,
                        shared.nonces,
                        keys);
        return new VolumeLoop(
                loop,
                share,
                owner,
                ingress,
                new ChangeWatch(self, share, ingress),
                liveness,
                metadata);
    }

    /** Returns the interface for front ends. Thread-safe, and ready after {@link #start}. */
    public VolumeService service() {
        return service;
    }

    public VolumeMoves moves() {
        return moves;
    }

    public VolumeSnapshots snapshots() {
        return snapshots;
    }

    public HostFencing fencing() {
        return (volume, timeout, executor, done) -> {
            VolumeLoop loop = loopOf(volume);
            Consumer<Boolean> reply = isFenced -> executor.execute(() -> done.accept(isFenced));
            loop.shard().execute(() -> loop.ingress().fenceUnmapped(volume, timeout, reply));
        };
    }

    /** Starts watching the view, sending tickets and serving. Called once, from any thread. */
    public void start() {
        for (VolumeLoop loop : loops) {
            int number = loop.share().number();
            loop.shard()
                    .execute(() ->
                            watches.add(
                                    metadata.watch(loop.shard(), view -> onView(number, view))));
        }
        shard.execute(this::onTimer);
    }

    /** Stops the timers and watches, for a graceful shutdown. May be called from any thread. */
    public void stop() {
        for (VolumeLoop loop : loops) {
            loop.shard()
                    .execute(() -> {
                        isStopped = true;
                        watches.forEach(Runnable::run);
                        watches.clear();
                    });
        }
    }

    /** Runs on the given loop. */
    private void onView(int loop, ControlState view) {
        if (isStopped) {
            return;
        }
        if (loop == 0) {
            shares.onSettings(view.qos());
            liveness.refresh(view);
            counters.trim(view.volumes().keySet());
        }
        loops.get(loop).onView(view);
    }

    private void onReported() {
        loops.forEach(loop -> loop.shard().execute(loop.ingress()::onReported));
    }

    private void onTimer() {
        if (isStopped) {
            return;
        }
        FailoverTimers timers = metadata.timers();
        long interval = settings.heartbeatNanos(timers);
        long delay = interval - random.nextInt((int) (interval / 8) + 1);
        long now = clock.nanos();
        shard.schedule(
                delay,
                () -> {
                    metadata.timerChoice().onDelay(clock.nanos() - now - delay);
                    onTimer();
                });
        if (timers == FailoverTimers.FAST
                && !liveness.hasNewlySilent(timers.silenceNanos())
                && lightTicks++ < LIGHT_TICKS) {
            onLightTick();
            return;
        }
        lightTicks = 0;
        if (now - tickNanos >= settings.ticketInterval().toNanos()) {
            tickNanos = now;
            ticks.advance();
        }
        Ticket ticket = new Ticket(ticks.current());
        ControlState view = metadata.state();
        List<PoolDemand> demands = shares.update();
        List<PoolLoad> loads = latencies.update(view);
        if (!isIsolated.getAsBoolean()) {
            sendToOthers(ticket, view);
            demands.forEach(demand -> sendToOthers(demand, view));
            loads.forEach(load -> sendToOthers(load, view));
        }
        tickets.onTicket(self, ticket.tick());
        liveness.refresh(view);
        loops.getFirst().onTimer();
        for (VolumeLoop loop : loops.subList(1, loops.size())) {
            loop.shard().execute(loop::onTimer);
        }
        readiness.onTimer();
        reporter.onTimer();
        supervisor.onTimer();
        spaceWatch.check(freePercent.getAsInt());
    }

    /** Does only what failure detection needs, and nothing for each volume. */
    private void onLightTick() {
        if (!isIsolated.getAsBoolean()) {
            sendToOthers(new Ticket(ticks.current()), metadata.state());
        }
        supervisor.onLightTick();
    }

    private void sendToOthers(PeerMessage message, ControlState view) {
        for (NodeId node : view.nodes().keySet()) {
            if (!node.equals(self.node())) {
                transport.send(Lane.LIVENESS, node, message);
            }
        }
    }

    /** Routes a message to its loop. Thread-safe. */
    private void dispatch(ProcessId from, PeerMessage message) {
        switch (message) {
            case ToOwner toOwner -> dispatch(toOwner.volume().value(), from, toOwner);
            case Transfer transfer -> dispatch(transfer.volume().value(), from, transfer);
            case ToIngress.RepliesLost lost ->
                    loops.forEach(loop -> dispatch(loop.share().number(), from, lost));
            case ToIngress toIngress -> dispatch(toIngress.subject(), from, toIngress);
            default -> shard.execute(() -> onNodeMessage(from, message));
        }
    }

    private void dispatch(long subject, ProcessId from, PeerMessage message) {
        VolumeLoop loop = loops.get(LoopShare.of(subject, loops.size()));
        loop.shard()
                .execute(() -> {
                    if (!isStopped) {
                        loop.onMessage(from, message);
                    }
                });
    }

    private void onNodeMessage(ProcessId from, PeerMessage message) {
        if (isStopped) {
            return;
        }
        switch (message) {
            case Ticket ticket -> {
                liveness.onHeard(from);
                tickets.onTicket(from, ticket.tick());
            }
            case PoolLoad load -> latencies.onLoad(from.node(), load);
            case PoolDemand demand -> shares.onDemand(from.node(), demand);
            default -> LOG.warn("{} sent a {} to volumes", from, message.getClass());
        }
    }

    private VolumeLoop loopOf(VolumeId volume) {
        return loops.get(LoopShare.of(volume.value(), loops.size()));
    }

    /** Sends this module's messages, to this node or others. */
    private final class LocalPost implements Post {
        @Override
        public ProcessId self() {
            return self;
        }

        @Override
        public boolean send(NodeId to, PeerMessage message) {
            if (to.equals(self.node())) {
                dispatch(self, message);
                return true;
            }
            return transport.send(Lane.DATA, to, message);
        }

        @Override
        public void broadcast(PeerMessage message) {
            send(self.node(), message);
            for (NodeId node : metadata.state().nodes().keySet()) {
                if (!node.equals(self.node())) {
                    send(node, message);
                }
            }
        }
    }

    private final class DataFamily implements MessageFamily {
        @Override
        public int firstType() {
            return VolumeMessages.DATA_FIRST;
        }

        @Override
        public int lastType() {
            return VolumeMessages.DATA_LAST;
        }

        @Override
        public PeerMessage decode(int type, ByteBuf body) {
            return VolumeMessages.decode(type, body);
        }

        @Override
        public void receive(ProcessId from, PeerMessage message) {
            dispatch(from, message);
        }

        @Override
        public void connected(ProcessId peer) {
            for (VolumeLoop loop : loops) {
                loop.shard().execute(() -> loop.onConnected(peer));
            }
        }

        @Override
        public void disconnected(ProcessId peer) {
            for (VolumeLoop loop : loops) {
                loop.shard().execute(() -> loop.ingress().onDisconnected(peer));
            }
        }
    }

    private final class LivenessFamily implements MessageFamily {
        @Override
        public int firstType() {
            return VolumeMessages.LIVENESS_FIRST;
        }

        @Override
        public int lastType() {
            return VolumeMessages.LIVENESS_LAST;
        }

        @Override
        public PeerMessage decode(int type, ByteBuf body) {
            return VolumeMessages.decode(type, body);
        }

        @Override
        public void receive(ProcessId from, PeerMessage message) {
            dispatch(from, message);
        }

        @Override
        public void connected(ProcessId peer) {}

        @Override
        public void disconnected(ProcessId peer) {}
    }

    private final class Moves implements VolumeMoves {
        @Override
        public void move(
                VolumeId volume, NodeId target, Executor executor, Consumer<MoveResult> done) {
            VolumeLoop loop = loopOf(volume);
            loop.shard()
                    .execute(() ->
                            loop.ingress()
                                    .move(
                                            volume,
                                            target,
                                            result -> executor.execute(() -> done.accept(result))));
        }

        @Override
        public List<FenceCertificate> certificates(VolumeId volume) {
            return certificates.of(volume);
        }

        @Override
        public VolumeCounters counters() {
            return counters;
        }

        @Override
        public SortedMap<VolumeId, IoSample> statistics() {
            return statistics.sample(metadata.state().volumes().keySet(), clock.nanos());
        }
    }

    private final class Snapshots implements VolumeSnapshots {
        @Override
        public void change(
                List<VolumeId> volumes,
                Function<SortedMap<VolumeId, Long>, Command> command,
                Executor executor,
                Consumer<Outcome> done) {
            VolumeLoop loop = volumes.isEmpty() ? loops.getFirst() : loopOf(volumes.getFirst());
            loop.shard()
                    .execute(() ->
                            loop.ingress()
                                    .changeLayers(
                                            volumes,
                                            command,
                                            outcome ->
                                                    executor.execute(() -> done.accept(outcome))));
        }
    }

    private final class Service implements VolumeService {
        @Override
        public boolean isReady() {
            return readiness.isReady();
        }

        @Override
        public boolean acceptsHosts() {
            return readiness.acceptsHosts();
        }

        @Override
        public UUID clusterId() {
            return metadata.state().clusterId();
        }

        @Override
        public NodeId localNode() {
            return self.node();
        }

        @Override
        public SpaceEstimate space(VolumeId volume) {
            ControlState view = metadata.state();
            VolumeRecord found = view.volumes().get(volume);
            Pool pool = found == null ? null : view.pools().get(found.pool());
            long bytes = 0;
            PoolLayout layout = pool == null ? PoolLayout.ANY : pool.layout();
            for (NodeRecord node : view.servers()) {
                for (long device : layout.forReplicas(node).deviceBytes().values()) {
                    bytes += device;
                }
            }
            return new SpaceEstimate(
                    pool == null ? 0 : bytes / pool.replicas(),
                    freePercent.getAsInt(),
                    settings.lowSpacePercent());
        }

        @Override
        public List<Portal> portals(HostProtocol protocol) {
            List<Portal> portals = new ArrayList<>();
            ControlState view = metadata.state();
            for (NodeRecord node : view.nodes().values()) {
                if (protocol != HostProtocol.ISCSI
                        && ControllerRanges.of(view, node.id()).isEmpty()) {
                    continue;
                }
                List<String> addresses =
                        switch (protocol) {
                            case ISCSI -> node.addresses().iscsiPortals();
                            case NVME -> node.addresses().nvmePortals();
                            case NVME_RDMA -> node.addresses().nvmeRdmaPortals();
                        };
                for (String address : addresses) {
                    portals.add(Portals.parse(node.id(), address));
                }
            }
            return List.copyOf(portals);
        }

        @Override
        public SortedMap<Integer, VolumeInfo> volumes(String host) {
            return Visibility.volumes(metadata.state(), host);
        }

        @Override
        public Optional<ChapSecrets> chap(String host) {
            ControlState view = metadata.state();
            HostRecord known = view.hosts().get(view.knownName(host));
            if (known == null) {
                return Optional.empty();
            }
            return known.hasSecrets() || known.nvme().isEmpty()
                    ? known.chap(keys.get())
                    : Optional.of(ChapSecrets.MISSING);
        }

        @Override
        public NvmeKeys nvmeKeys(String nqn) {
            ControlState view = metadata.state();
            HostRecord known = view.hosts().get(view.knownName(nqn));
            return known == null ? NvmeKeys.NONE : known.nvme().open(keys.get(), known.name());
        }

        @Override
        public OptionalInt controllerRange() {
            return ControllerRanges.of(metadata.state(), self.node());
        }

        @Override
        public SortedMap<NodeId, PathState> paths(VolumeId volume, String host) {
            ControlState view = metadata.state();
            VolumeRecord found = view.volumes().get(volume);
            return found == null
                    ? Collections.unmodifiableSortedMap(new TreeMap<>())
                    : Paths.of(
                            found,
                            Topology.siteOfHost(view, host),
                            view,
                            self,
                            liveness.alive(),
                            metadata.isInTouch());
        }

        @Override
        public void associate(
                AssociationId id,
                Consumer<AssociationEvent> listener,
                Shard associationShard,
                Consumer<Association> done) {
            Check.argument(
                    id.ingress().equals(self.node()), "%s is not connected to %s", id, self.node());
            shard.execute(() -> ingresses.associate(id, listener, associationShard, done));
        }
    }
}
