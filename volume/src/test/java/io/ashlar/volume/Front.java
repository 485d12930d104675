package io.ashlar.volume;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.Nexus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/** A front end with one association and one connection, driven by hand. */
final class Front {
    /** A command and what became of it. */
    static final class Sent {
        long number;
        IoResult result;

        boolean isAnswered() {
            return result != null;
        }

        IoError error() {
            return ((IoResult.Failed) result).error();
        }

        byte[] data() {
            return ((IoResult.Done) result).data().toByteArray();
        }
    }

    final FakeWorld world;
    final FakeWorld.FakeNode node;
    final FakeWorld.FakeShard shard;
    final Deque<Runnable> pings = new ArrayDeque<>();
    final List<String> events = new ArrayList<>();

    int pinged;

    /** Whether the host answers pings at once. */
    boolean isAnswering = true;

    /** Over NVMe: whether the host asks for asynchronous events, which serve as pings. */
    boolean hasEvents;

    /** How long it takes to answer one. */
    long pingNanos;

    /** Whether its host knows of pings. */
    private final boolean answersPings;

    Association association;
    HostConnection connection;

    Front(FakeWorld world, int node, String host) {
        this(world, node, host, 1);
    }

    Front(FakeWorld world, int node, String host, int session) {
        this(world, node, host, host + ",i,0x" + session);
    }

    Front(FakeWorld world, int node, String host, String initiatorPort) {
        this(world, node, host, initiatorPort, true);
    }

    private Front(
            FakeWorld world, int node, String host, String initiatorPort, boolean answersPings) {
        this.answersPings = answersPings;
        this.world = world;
        this.node = world.node(node);
        this.shard = this.node.frontShard;
        AssociationId id = new AssociationId(host, initiatorPort, this.node.self.node());
        this.node
                .volumes
                .service()
                .associate(
                        id,
                        this::onEvent,
                        shard,
                        given -> {
                            association = given;
                            connection =
                                    given.openConnection(
                                            answersPings
                                                    ? new ConnectionProof.Pings(this::ping)
                                                    : new ConnectionProof.OutOfBand(
                                                            () -> hasEvents,
                                                            this::ping,
                                                            this::look));
                            events.add("associated");
                        });
    }

    /** One that is logged in. */
    static Front login(FakeWorld world, int node, String host) {
        Front front = new Front(world, node, host);
        world.runUntil(() -> front.association != null);
        return front;
    }

    /** The same over NVMe, where there are no pings. */
    static Front connect(FakeWorld world, int node, String host) {
        return connect(world, node, host, node);
    }

    static Front connect(FakeWorld world, int node, String host, int controller) {
        Front front = new Front(world, node, host, host + ",0x" + controller, false);
        world.runUntil(() -> front.association != null);
        return front;
    }

    /** A controller of the NVMe host with this host identifier. */
    static Front connect(FakeWorld world, int node, String host, String hostId, int controller) {
        Front front = new Front(world, node, host, Nexus.controllerPort(hostId, controller), false);
        world.runUntil(() -> front.association != null);
        return front;
    }

    /** What is sent is read at once, so nothing ever lies unread. */
    private void look() {
        connection.received(0, true);
    }

    private void ping(Runnable answered) {
        pinged++;
        if (isAnswering) {
            shard.schedule(pingNanos, answered);
        } else {
            pings.add(answered);
        }
    }

    void answerPings() {
        isAnswering = true;
        while (!pings.isEmpty()) {
            shard.execute(pings.poll());
        }
    }

    /** Runs something on the front end's shard. */
    void on(Runnable task) {
        shard.execute(task);
    }

    /** Reads a command from the socket, whose queue is empty after it, and submits it. */
    Sent send(IoRequest request) {
        Sent sent = new Sent();
        on(() -> {
            connection.received(48, true);
            submit(sent, request, connection.stamp());
        });
        return sent;
    }

    /** The same, with a stamp that was taken before. */
    Sent send(IoRequest request, long stamp) {
        Sent sent = new Sent();
        on(() -> submit(sent, request, stamp));
        return sent;
    }

    private void submit(Sent sent, IoRequest request, long stamp) {
        sent.number = connection.submit(request, stamp, result -> sent.result = result);
    }

    /** Repeats until it is not FENCED; how many attempts it took stands in the events. */
    Sent sendUntilTaken(IoRequest request) {
        for (int attempt = 1; ; attempt++) {
            Sent sent = send(request);
            world.runUntil(sent::isAnswered);
            if (!(sent.result instanceof IoResult.Failed(IoError error))
                    || error != IoError.FENCED) {
                events.add("attempts " + attempt);
                return sent;
            }
        }
    }

    Sent await(Sent sent) {
        world.runUntil(sent::isAnswered);
        return sent;
    }

    /** The stamp that a command would have that is read now. */
    long stamp() {
        long[] stamp = {-1};
        on(() -> stamp[0] = connection.stamp());
        world.runUntil(() -> stamp[0] >= 0);
        return stamp[0];
    }

    static IoRequest.Write write(VolumeId volume, long offset, int bytes, int value) {
        byte[] data = new byte[bytes];
        Arrays.fill(data, (byte) value);
        return new IoRequest.Write(volume, offset, Payload.of(data), false);
    }

    static IoRequest.Read read(VolumeId volume, long offset, int bytes) {
        return new IoRequest.Read(volume, offset, bytes);
    }

    private void onEvent(AssociationEvent event) {
        events.add(
                switch (event) {
                    case AssociationEvent.VolumeReset(var volume, var reset) ->
                            "reset " + volume + " " + reset;
                    case AssociationEvent.PathsChanged(var volume) -> "paths " + volume;
                    case AssociationEvent.VolumesChanged() -> "volumes";
                    case AssociationEvent.CapacityChanged(var volume) -> "capacity " + volume;
                    case AssociationEvent.SpaceLow() -> "room is scarce";
                    case AssociationEvent.TotalCapacityChanged() -> "room";
                    case AssociationEvent.OwnerChoiceChanged(var volume) ->
                            "owner choice " + volume;
                    case AssociationEvent.ReservationsChanged(_, var kind) ->
                            "reservations " + kind;
                    case AssociationEvent.CachingChanged(var volume) -> "caching " + volume;
                    case AssociationEvent.ProtectionChanged(var volume) -> "protection " + volume;
                    case AssociationEvent.MustClose(var reason) -> "must close: " + reason;
                });
    }
}
