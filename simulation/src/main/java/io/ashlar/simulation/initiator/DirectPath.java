package io.ashlar.simulation.initiator;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.HostConnections;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.PathState;
import io.ashlar.volume.Reset;
import io.ashlar.volume.VolumeService;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A path with a minimal front end: an ordered byte stream, a receive queue that drains at its own
 * pace, stamps and pings. When a host abandons it, what was sent stays in transit, as with iSCSI
 * initiators.
 */
public final class DirectPath implements HostPath {
    private static final int COMMAND_BYTES = 4096;

    /** Probability that the network delays a command, and everything after it. */
    private static final double DELAY_CHANCE = 0.004;

    /** Probability that an RDMA command has no data in its capsule. */
    private static final double KEYED_CHANCE = 0.3;

    /** The interval at which the NVMe front end polls idle sockets. */
    private static final long LOOK_NANOS = 2 * SimWorld.SECOND;

    /** Messages from the host. */
    private sealed interface Bytes {
        record Command(long tag, IoRequest request) implements Bytes {}

        /** The host has the answers of these commands. */
        record Confirm(List<Long> commands) implements Bytes {}

        record Abort(long tag) implements Bytes {}

        record Reset(VolumeId volume, long tag) implements Bytes {}

        /** A NOP-Out or keep-alive. */
        record AreYouThere() implements Bytes {}

        record Pong(Runnable answered) implements Bytes {}
    }

    private final HostStyle style;
    private final SimWorld world;
    private final SimRandom random;
    private final NodeId host;
    private final SimNetwork network;
    private final SimProcess process;
    private final VolumeService service;
    private final Listener listener;
    private final SimShard shard;

    /** The association's shard. As in NVMe's front end, it differs from an I/O queue's. */
    private final SimShard home;

    private final HostWire toNode;
    private final HostWire toHost;
    private final HostWire adminQueue;
    private final int port;
    private final ArrayDeque<Bytes> received = new ArrayDeque<>();
    private final Map<Long, Long> commandOfTag = new HashMap<>();

    /** The volume sizes reported to the host. */
    private final Map<VolumeId, Long> sizes = new HashMap<>();

    /** Commands whose responses the host has received but not acknowledged. */
    private List<Long> unconfirmed = new ArrayList<>();

    private long readAtNanos;
    private long heardAtNanos;
    private boolean abandoned;
    private boolean closedByTarget;
    private @Nullable Association association;
    private @Nullable HostConnections connections;
    private @Nullable HostConnection connection;

    /**
     * @param port distinguishes the host's paths to one node
     */
    public DirectPath(
            HostStyle style, int port, HostLink link, VolumeService service, Listener listener) {
        this.style = style;
        this.network = link.network();
        this.process = link.process();
        this.world = process.world();
        this.toNode = link.toNode();
        this.toHost = link.toHost();
        this.adminQueue = link.toNode();
        this.port = port;
        this.random = link.random();
        this.host = link.host();
        this.service = service;
        this.listener = listener;
        this.shard = process.shard("front-end of " + host);
        this.home = style.answersPings() ? shard : process.shard("admin queue of " + host);
        this.heardAtNanos = world.nowNanos();
    }

    @Override
    public SimProcess process() {
        return process;
    }

    // ---- the host's end

    @Override
    public void login() {
        toNode.send(() -> process.after(0, () -> shard.execute(this::onLogin)));
    }

    @Override
    public void send(long tag, IoRequest request) {
        if (!unconfirmed.isEmpty()) {
            post(new Bytes.Confirm(unconfirmed));
            unconfirmed = new ArrayList<>();
        }
        if (random.chance(DELAY_CHANCE)) {
            toNode.delay();
        }
        post(new Bytes.Command(tag, request));
    }

    @Override
    public void abort(long tag) {
        post(new Bytes.Abort(tag));
    }

    @Override
    public void reset(VolumeId volume, long tag) {
        post(new Bytes.Reset(volume, tag));
    }

    @Override
    public void askIfThere() {
        post(new Bytes.AreYouThere());
    }

    @Override
    public long heardAtNanos() {
        return heardAtNanos;
    }

    @Override
    public SortedMap<NodeId, PathState> paths(VolumeId volume) {
        return service.paths(volume, "");
    }

    @Override
    public long bytes(VolumeId volume) {
        return sizes.getOrDefault(volume, 0L);
    }

    @Override
    public void abandon() {
        abandoned = true;
        if (!style.answersPings()) {
            toNode.dropSendBuffer();
        }
        // The target notices eventually, if the link is up.
        world.after(
                random.skewed(SimWorld.MILLI, 10 * SimWorld.SECOND),
                () -> process.after(0, () -> shard.execute(this::close)));
    }

    private void post(Bytes bytes) {
        toNode.send(() -> {
            received.add(bytes);
            readSoon();
        });
    }

    /** The front end reads at its own pace, with occasional long stalls. */
    private long drawWait() {
        return random.chance(style.stallChance()) && !network.areHostsPrompt()
                ? random.skewed(SimWorld.MILLI, 4 * SimWorld.SECOND)
                : random.skewed(SimWorld.MICRO, SimWorld.MILLI);
    }

    private void readSoon() {
        readAtNanos = Math.max(readAtNanos, world.nowNanos() + drawWait());
        process.after(readAtNanos - world.nowNanos(), () -> shard.execute(this::read));
    }

    private void answer(Runnable atHost) {
        process.emit(() ->
                toHost.send(() -> {
                    if (!abandoned) {
                        heardAtNanos = world.nowNanos();
                        atHost.run();
                    }
                }));
    }

    // ---- the front end's side

    private void onLogin() {
        if (!service.acceptsHosts()) {
            shard.schedule(100 * SimWorld.MILLI, this::onLogin);
            return;
        }
        AssociationId id =
                new AssociationId(host.toString(), host + ",i,0x" + port, process.id().node());
        service.associate(
                id,
                this::onEvent,
                home,
                given -> {
                    HostConnections here = given.on(shard);
                    shard.runOrExecute(() -> onAssociated(given, here));
                });
    }

    private void onAssociated(Association given, HostConnections here) {
        association = given;
        connections = here;
        connection = here.openConnection(proof());
        if (!style.answersPings()) {
            lookAgainAndAgain();
        }
        tellSizes(() -> listener.onUp(this));
    }

    private ConnectionProof proof() {
        if (style.answersPings()) {
            return new ConnectionProof.Pings(this::ping);
        }
        return new ConnectionProof.OutOfBand(
                () -> style == HostStyle.NVME_WITH_EVENTS || style == HostStyle.NVME_RDMA,
                this::sendEvent,
                this::look);
    }

    /** An asynchronous event: the host's next request overtakes what is late on the I/O queue. */
    private void sendEvent(Runnable answered) {
        answer(() -> adminQueue.send(() -> process.after(0, () -> shard.execute(answered))));
    }

    private void lookAgainAndAgain() {
        if (!closedByTarget) {
            look();
            shard.schedule(LOOK_NANOS, this::lookAgainAndAgain);
        }
    }

    /** READ CAPACITY of all units. */
    private void tellSizes(Runnable then) {
        Map<VolumeId, Long> told = new HashMap<>();
        service.volumes(host.toString())
                .values()
                .forEach(volume -> told.put(volume.id(), volume.bytes()));
        answer(() -> {
            sizes.putAll(told);
            then.run();
        });
    }

    /** A NOP-In: the host's reply follows everything that it has sent. */
    private void ping(Runnable answered) {
        answer(() -> post(new Bytes.Pong(answered)));
    }

    /** Polls a completion queue, or reports that a receive queue is empty. */
    private void look() {
        HostConnection open = connection;
        if (style == HostStyle.NVME_RDMA) {
            read();
        } else if (open != null && received.isEmpty()) {
            open.received(0, true);
        }
    }

    private void read() {
        HostConnection open = connection;
        if (open == null || closedByTarget) {
            return;
        }
        if (style == HostStyle.NVME_RDMA) {
            poll(open);
        } else {
            Bytes bytes = received.poll();
            open.received(bytes == null ? 0 : COMMAND_BYTES, received.isEmpty());
            deliver(bytes, open.stamp());
        }
    }

    /** See docs/dev/protocol.md, "Completion queues". */
    private void poll(HostConnection open) {
        open.received(0, true);
        long stamp = open.stamp();
        while (!received.isEmpty()) {
            Bytes capsule = received.remove();
            Runnable deliver = () -> deliver(capsule, stamp);
            if (capsule instanceof Bytes.Command && random.chance(KEYED_CHANCE)) {
                // An RDMA READ, which a host that has abandoned the path does not answer.
                answer(() -> toNode.send(() -> process.after(0, () -> shard.execute(deliver))));
            } else if (capsule instanceof Bytes.Confirm) {
                // The front end handles a confirmation on arrival, before later commands.
                deliver.run();
            } else {
                shard.schedule(drawWait(), deliver);
            }
        }
    }

    private void deliver(@Nullable Bytes bytes, long stamp) {
        HostConnection open = connection;
        Association nexus = association;
        HostConnections here = connections;
        if (open == null || nexus == null || here == null || closedByTarget) {
            return;
        }
        switch (bytes) {
            case null -> {}
            case Bytes.Command(long tag, IoRequest request) -> {
                long command =
                        open.submit(
                                request,
                                stamp,
                                result -> {
                                    Long number = commandOfTag.remove(tag);
                                    answer(() -> {
                                        if (number != null) {
                                            unconfirmed.add(number);
                                        }
                                        listener.onResult(this, tag, result);
                                    });
                                });
                commandOfTag.put(tag, command);
            }
            case Bytes.Confirm(List<Long> commands) -> commands.forEach(open::delivered);
            case Bytes.Abort(long tag) -> {
                Long command = commandOfTag.get(tag);
                if (command == null) {
                    // The command has already completed.
                    answer(() -> listener.onAborted(this, tag));
                } else {
                    here.abort(command, () -> answer(() -> listener.onAborted(this, tag)));
                }
            }
            case Bytes.Reset(VolumeId volume, long tag) ->
                    home.runOrExecute(() ->
                            nexus.reset(
                                    volume,
                                    Reset.LOGICAL_UNIT,
                                    () -> answer(() -> listener.onReset(this, volume, tag))));
            case Bytes.AreYouThere() -> answer(() -> {});
            case Bytes.Pong(Runnable answered) -> answered.run();
        }
    }

    private void close() {
        HostConnection open = connection;
        Association nexus = association;
        if (open != null && nexus != null && !closedByTarget) {
            closedByTarget = true;
            open.closed();
            home.runOrExecute(() -> nexus.close(() -> {}));
        }
    }

    /** Events that a host sees as unit attentions; it reacts only to changes of paths and sizes. */
    private void onEvent(AssociationEvent event) {
        if (event instanceof AssociationEvent.PathsChanged) {
            answer(() -> listener.onPathsChanged(this));
        } else if (event instanceof AssociationEvent.CapacityChanged) {
            tellSizes(() -> {});
        }
    }
}
