package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.simulation.initiator.DirectPath;
import io.ashlar.simulation.initiator.HostLink;
import io.ashlar.simulation.initiator.HostPath;
import io.ashlar.simulation.initiator.HostStyle;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A host that uses one block of a volume through one path at a time. It switches paths every few
 * seconds and on a timeout, abandoning the commands on the former path.
 */
public abstract class RovingHost implements HostPath.Listener {
    private static final long PATIENCE_NANOS = 700 * SimWorld.MILLI;
    private static final int BLOCK_BYTES = 4096;
    private static final int OPEN_MAX = 8;

    final SimWorld world;
    final SimRandom random;
    final NodeId id;
    final VolumeId volume;
    private final SimNetwork network;
    private final SimulatedHost.Targets targets;
    private final Map<Long, Consumer<IoResult>> open = new HashMap<>();
    private long tags;
    private long values;
    private @Nullable HostPath path;
    private boolean isUp;
    private long upToNanos;
    private boolean working = true;

    RovingHost(SimNetwork network, NodeId id, SimulatedHost.Targets targets, VolumeId volume) {
        this.network = network;
        this.world = network.world();
        this.random = world.random().split();
        this.id = id;
        this.targets = targets;
        this.volume = volume;
    }

    public void start() {
        turn();
    }

    public void setWorking(boolean isWorking) {
        working = isWorking;
    }

    /** Lets the subclass send a command besides reads and writes. */
    abstract void act();

    /** The commands on the former path will get no response. */
    abstract void onPathGivenUp();

    /** Returns what to do if a write that is about to be sent succeeds. */
    abstract Runnable writing(long value);

    /** Returns the receiver of the value of a read that is about to be sent. */
    abstract LongConsumer reading();

    private void turn() {
        world.after(random.skewed(2 * SimWorld.MILLI, 60 * SimWorld.MILLI), this::turn);
        if (path == null || world.nowNanos() > upToNanos) {
            connect();
        }
        if (!isUp || !working) {
            return;
        }
        act();
        if (open.size() < OPEN_MAX) {
            if (random.chance(0.6)) {
                long value = (long) id.value() << 32 | ++values;
                Runnable written = writing(value);
                transfer(new IoRequest.Write(volume, 0, block(value), false), _ -> written.run());
            } else {
                LongConsumer read = reading();
                transfer(
                        new IoRequest.Read(volume, 0, BLOCK_BYTES),
                        data -> read.accept(value(data)));
            }
        }
    }

    private void transfer(IoRequest request, Consumer<Payload> onSuccess) {
        send(
                request,
                result -> {
                    if (result instanceof IoResult.Done(Payload data)) {
                        onSuccess.accept(data);
                    }
                });
    }

    private static Payload block(long value) {
        return Payload.of(ByteBuffer.allocate(BLOCK_BYTES).putLong(value).array());
    }

    /** Decodes the value in a block. */
    private static long value(Payload data) {
        return ByteBuffer.wrap(data.toByteArray()).getLong();
    }

    /** Switches to another path, abandoning the commands on the former. */
    private void connect() {
        HostPath former = path;
        if (former != null) {
            former.abandon();
        }
        open.clear();
        onPathGivenUp();
        isUp = false;
        path = null;
        upToNanos = world.nowNanos() + random.between(2 * SimWorld.SECOND, 6 * SimWorld.SECOND);
        SimulatedHost.Target target = targets.at(random.pick(targets.nodes()));
        if (target != null) {
            var link = new HostLink(network, random.split(), id, target.process());
            HostPath fresh =
                    new DirectPath(HostStyle.MULTIPATH, 1, link, target.iscsi().volumes(), this);
            path = fresh;
            fresh.login();
            expect(() -> fresh == path && !isUp);
        }
    }

    /** Abandons the path if the condition still holds after the timeout. */
    private void expect(java.util.function.BooleanSupplier isMissing) {
        world.after(
                PATIENCE_NANOS,
                () -> {
                    if (isMissing.getAsBoolean()) {
                        upToNanos = 0;
                    }
                });
    }

    /** Its nexus on the current path; null without one. */
    @Nullable Nexus nexus() {
        HostPath by = path;
        return by == null ? null : new Nexus(id + ",i,0x1", by.process().id().node().value());
    }

    /**
     * Sends a command on the current path, if there is one.
     *
     * @param answered not called if the path is abandoned first
     */
    void send(IoRequest request, Consumer<IoResult> answered) {
        HostPath by = path;
        long tag = ++tags;
        if (by != null) {
            open.put(tag, answered);
            by.send(tag, request);
            expect(() -> open.containsKey(tag));
        }
    }

    // ---- events

    @Override
    public void onUp(HostPath up) {
        if (up == path) {
            isUp = true;
        }
    }

    @Override
    public void onResult(HostPath from, long tag, IoResult result) {
        Consumer<IoResult> answered = from == path ? open.remove(tag) : null;
        if (answered != null) {
            answered.accept(result);
        }
    }

    @Override
    public void onLost(HostPath lost) {
        if (lost == path) {
            upToNanos = 0;
        }
    }

    @Override
    public void onAborted(HostPath from, long tag) {}

    @Override
    public void onReset(HostPath from, VolumeId reset, long tag) {}

    @Override
    public void onLoggedOut(HostPath from) {}

    @Override
    public void onPathsChanged(HostPath from) {}
}
