package io.ashlar.replication.transport;

import io.ashlar.common.Check;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.replication.MessageFamily;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.PeerTransport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The transport between nodes. Every stream is a TCP connection; the messages of a data stream move
 * to UCX if both ends can use it, and back if that fails. Each lane has a port and connections of
 * its own. A peer's connections of a lane are served by one event loop, its home; peers are spread
 * over the loops. Families are called by a peer's home for what comes from it, and must not block
 * it; what this process sends to itself is handed to them at once, by whoever sends it.
 * Incarnations of one node must rise from process to process.
 *
 * <p>A stream that breaks is set up again after 25 to 500 ms. A peer that shows no sign of life for
 * 5 s, or lets 64 MiB wait, loses its stream.
 */
public final class TcpTransport implements PeerTransport, AutoCloseable {
    /** How large bodies of a type were lately; by type modulo its length, a guess and no more. */
    private static final int HINTS = 256;

    private static final int HINT_BYTES_MIN = 96;

    private final TransportSettings settings;
    private final List<EventLoopShard> dataLoops;
    private final EventLoopShard livenessLoop;
    private final InetSocketAddress dataAddress;
    private final InetSocketAddress livenessAddress;
    private final Map<Lane, List<MessageFamily>> registered = new EnumMap<>(Lane.class);
    private final int[] bodyBytesHint = new int[HINTS]; // racy on purpose: only ever a guess
    private Set<NodeId> peers = Set.of();
    private boolean isLivenessSuspended;
    private boolean closed;
    private Map<Lane, InetSocketAddress> addresses = Map.of();
    private volatile @Nullable Started started;

    /**
     * What there is from the start to the end.
     *
     * @param data a part for each of the loops
     */
    private record Started(
            Families dataFamilies,
            Families livenessFamilies,
            List<TransportLane> data,
            TransportLane liveness) {
        Families families(Lane lane) {
            return switch (lane) {
                case DATA -> dataFamilies;
                case LIVENESS -> livenessFamilies;
            };
        }

        List<TransportLane> all() {
            List<TransportLane> all = new ArrayList<>(data);
            all.add(liveness);
            return all;
        }
    }

    /**
     * A transport that stands still until {@link #start}.
     *
     * @param dataLoops serve the data lane, and may serve other things; whoever made them ends
     *     them, after this
     * @param livenessLoop serves the liveness lane, and nothing that could hold it up
     * @param dataAddress where the data lane listens; port 0 takes any
     * @param livenessAddress the same for the liveness lane
     * @param addresses where the other nodes listen
     * @param random for jitter; safe for use by several threads
     * @param onBug gets what a family throws, on the calling thread; in production {@link
     *     EventLoopShard#haltOnBug}
     * @param isLaden whether so much of what came in waits for the disks that peers are to wait;
     *     the data lane is read slowly then. Asked often, by several threads
     * @param tls empty if the cluster is open
     * @param ucx empty for TCP only; whoever opened it closes it, after this
     */
    public TcpTransport(
            ProcessId self,
            UUID cluster,
            List<EventLoopShard> dataLoops,
            EventLoopShard livenessLoop,
            InetSocketAddress dataAddress,
            InetSocketAddress livenessAddress,
            PeerAddresses addresses,
            RandomSource random,
            Consumer<Throwable> onBug,
            BooleanSupplier isLaden,
            Optional<TransportTls> tls,
            Optional<Ucx> ucx) {
        this(
                new TransportSettings(
                        self,
                        cluster,
                        addresses,
                        random,
                        onBug,
                        SendQueue.BYTES_MAX,
                        isLaden,
                        tls,
                        ucx),
                dataLoops,
                livenessLoop,
                dataAddress,
                livenessAddress);
    }

    TcpTransport(
            TransportSettings settings,
            List<EventLoopShard> dataLoops,
            EventLoopShard livenessLoop,
            InetSocketAddress dataAddress,
            InetSocketAddress livenessAddress) {
        this.settings = settings;
        this.dataLoops = List.copyOf(dataLoops);
        this.livenessLoop = livenessLoop;
        this.dataAddress = dataAddress;
        this.livenessAddress = livenessAddress;
        for (Lane lane : Lane.values()) {
            registered.put(lane, new ArrayList<>());
        }
    }

    @Override
    public ProcessId self() {
        return settings.self();
    }

    @Override
    public synchronized void register(Lane lane, MessageFamily family) {
        Check.argument(started == null && !closed, "a family must register before the start");
        Check.argument(
                family.firstType() >= PeerFrame.MESSAGE_TYPE_MIN
                        && family.firstType() <= family.lastType()
                        && family.lastType() <= PeerFrame.MESSAGE_TYPE_MAX,
                "types %s..%s are not in %s..%s",
                family.firstType(),
                family.lastType(),
                PeerFrame.MESSAGE_TYPE_MIN,
                PeerFrame.MESSAGE_TYPE_MAX);
        for (MessageFamily other : familiesOf(lane)) {
            Check.argument(
                    family.lastType() < other.firstType() || family.firstType() > other.lastType(),
                    "types %s..%s are taken by %s",
                    family.firstType(),
                    family.lastType(),
                    other);
        }
        familiesOf(lane).add(family);
    }

    private List<MessageFamily> familiesOf(Lane lane) {
        return registered.computeIfAbsent(lane, _ -> new ArrayList<>());
    }

    /**
     * Listens on both lanes, and begins to connect.
     *
     * @throws IllegalStateException if a port is in use or an address not this host's; the message
     *     says which, and what to do. Nothing is left behind then
     */
    public void start() {
        // All parts stand before any hears from a peer, whose message may lead to one on another
        // lane. Nothing waits for a loop under the lock: a family may call in here.
        Started parts;
        synchronized (this) {
            Check.argument(started == null && !closed, "a transport starts once");
            parts = parts();
            started = parts;
        }
        try {
            Map<Lane, InetSocketAddress> listening =
                    Map.of(
                            Lane.DATA, parts.data.getFirst().listen(dataAddress),
                            Lane.LIVENESS, parts.liveness.listen(livenessAddress));
            synchronized (this) {
                addresses = listening;
            }
        } catch (IllegalStateException e) {
            close();
            throw e;
        }
        parts.all().forEach(TransportLane::start);
        tellLanes();
    }

    private Started parts() {
        Families data = new Families(familiesOf(Lane.DATA), settings.onBug());
        Families liveness = new Families(familiesOf(Lane.LIVENESS), settings.onBug());
        List<TransportLane> parts = new ArrayList<>();
        for (EventLoopShard loop : dataLoops) {
            parts.add(
                    new TransportLane(
                            Lane.DATA, settings, data, loop, peer -> parts.get(homeOf(peer))));
        }
        List<TransportLane> only = new ArrayList<>(1);
        only.add(
                new TransportLane(
                        Lane.LIVENESS, settings, liveness, livenessLoop, _ -> only.getFirst()));
        return new Started(data, liveness, List.copyOf(parts), only.getFirst());
    }

    /** Which of the data loops serves a peer. Ids are mostly dense: so each has as many. */
    private int homeOf(NodeId peer) {
        int place = peer.value() > self().node().value() ? peer.value() - 1 : peer.value();
        return place % dataLoops.size();
    }

    /** Where a lane listens. */
    public synchronized InetSocketAddress address(Lane lane) {
        InetSocketAddress address = addresses.get(lane);
        if (address == null) {
            throw new IllegalStateException("not started");
        }
        return address;
    }

    /** What the outgoing data streams that stand are carried by, in order of node. Any thread. */
    public List<LinkStatus> links() {
        Started parts = started;
        return parts == null
                ? List.of()
                : parts.data.stream()
                        .flatMap(TransportLane::links)
                        .sorted(Comparator.comparing(LinkStatus::to))
                        .toList();
    }

    /**
     * The nodes to keep streams to, in place of those given before; this one itself does not
     * matter. Streams to others end. Any thread, before or after the start.
     */
    public synchronized void peers(Collection<NodeId> nodes) {
        peers = Set.copyOf(nodes);
        tellLanes();
    }

    /**
     * Closes or reopens this process's outgoing liveness streams. While they are closed it sends no
     * beacons, answers or tickets, so its peers take over its roles. Any thread.
     */
    public synchronized void suspendLiveness(boolean isSuspended) {
        isLivenessSuspended = isSuspended;
        tellLanes();
    }

    private synchronized void tellLanes() {
        Started parts = started;
        if (parts != null && !addresses.isEmpty() && !closed) {
            parts.data.forEach(lane -> lane.peers(peers));
            parts.liveness.peers(isLivenessSuspended ? Set.of() : peers);
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>The message is encoded before this returns.
     *
     * @throws IllegalArgumentException if its body is over {@link #BODY_BYTES_MAX}
     */
    @Override
    public boolean send(Lane lane, NodeId to, PeerMessage message) {
        Started parts = started;
        if (parts == null) {
            return false;
        }
        if (to.equals(self().node())) {
            parts.families(lane).deliverToSelf(self(), message);
            return true;
        }
        OutgoingStream stream = stream(parts, lane, to);
        if (stream == null || !stream.isStanding()) {
            return false;
        }
        ByteBuf frame = encode(message);
        try {
            return stream.send(frame);
        } finally {
            frame.release();
        }
    }

    @Override
    public void sendToAll(Lane lane, Collection<NodeId> to, PeerMessage message) {
        Started parts = started;
        if (parts == null) {
            return;
        }
        ByteBuf frame = null;
        try {
            for (NodeId node : to) {
                if (node.equals(self().node())) {
                    parts.families(lane).deliverToSelf(self(), message);
                    continue;
                }
                OutgoingStream stream = stream(parts, lane, node);
                if (stream != null && stream.isStanding()) {
                    frame = frame == null ? encode(message) : frame;
                    stream.send(frame);
                }
            }
        } finally {
            if (frame != null) {
                frame.release();
            }
        }
    }

    private @Nullable OutgoingStream stream(Started parts, Lane lane, NodeId to) {
        return switch (lane) {
            case DATA -> parts.data.get(homeOf(to)).stream(to);
            case LIVENESS -> parts.liveness.stream(to);
        };
    }

    /** On the calling thread, so that the loops have less to do. */
    private ByteBuf encode(PeerMessage message) {
        int hintAt = message.type() & (HINTS - 1);
        ByteBuf frame =
                PeerFrame.ofMessage(
                        ByteBufAllocator.DEFAULT,
                        message,
                        Math.max(bodyBytesHint[hintAt], HINT_BYTES_MIN));
        bodyBytesHint[hintAt] = frame.readableBytes() - PeerFrame.HEADER_BYTES;
        return frame;
    }

    /** Ends all streams; nothing is sent any more. Not to be called on one of the loops. */
    @Override
    public void close() {
        Started parts;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            parts = started;
            started = null;
        }
        if (parts != null) {
            parts.all().forEach(TransportLane::close);
        }
    }
}
