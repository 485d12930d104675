package io.ashlar.simulation.initiator;

import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.pdu.PduEncoder;
import io.ashlar.iscsi.pdu.R2tPdu;
import io.ashlar.iscsi.pdu.TargetPdu;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.iscsi.session.ConnectionMachine;
import io.ashlar.iscsi.session.ConnectionMachine.Event;
import io.ashlar.iscsi.session.Effects;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimWorld;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * A node's end of a simulated iSCSI connection: the production state machine, with a receive queue
 * in place of its socket. The queue is read at a random pace, in pieces that ignore PDU boundaries.
 */
final class TargetEnd implements Effects {
    /** The host's callbacks, in order of arrival. */
    interface Host {
        void onPdu(byte[] bytes);

        void onClosed();
    }

    private static final double STALL_CHANCE = 0.01;
    private static final int UNSENT_BYTES_MAX = 32 * 1024;

    private final SimNetwork network;
    private final SimProcess process;
    private final SimRandom random;
    private final SimShard shard;
    private final HostWire toHost;
    private final Host host;
    private final PduEncoder encoder = new PduEncoder();
    private final ArrayDeque<ByteBuf> received = new ArrayDeque<>();
    private final ConnectionMachine machine;
    private final Optional<DataOutMisrouter> misrouter;
    private int unsentBytes;
    private long readAtNanos;
    private boolean closed;

    /**
     * @param shard shared by all connections of a session
     */
    TargetEnd(TargetContext target, HostLink link, SimShard shard, Host host) {
        this.network = link.network();
        this.process = link.process();
        this.random = link.random();
        this.shard = shard;
        this.toHost = link.toHost();
        this.host = host;
        this.machine = new ConnectionMachine(target, link.host().toString(), shard, this);
        this.misrouter =
                target.rules().has(SessionRules.Rule.TASK_TAG)
                        ? Optional.empty()
                        : Optional.of(new DataOutMisrouter());
        scheduleTick();
    }

    private void scheduleTick() {
        shard.schedule(
                SimWorld.SECOND,
                () -> {
                    if (!closed) {
                        machine.step(new Event.Tick());
                        scheduleTick();
                    }
                });
    }

    // ---- from the wire

    void arrive(byte[] bytes) {
        misrouter.ifPresent(mutant -> mutant.retag(bytes));
        received.add(Unpooled.wrappedBuffer(bytes));
        readSoon();
    }

    /** Drops the transport; the process notices asynchronously. */
    void lose() {
        process.after(
                0,
                () ->
                        shard.execute(() -> {
                            if (!closed) {
                                closed = true;
                                machine.step(new Event.TransportLost("lost"));
                            }
                        }));
    }

    /** Schedules a read. Occasionally the read is delayed, or the event loop stalls. */
    private void readSoon() {
        SimWorld world = process.world();
        long wait = random.skewed(SimWorld.MICRO, SimWorld.MILLI);
        if (random.chance(STALL_CHANCE) && !network.areHostsPrompt()) {
            long stall = random.skewed(SimWorld.MILLI, 4 * SimWorld.SECOND);
            if (random.chance(0.5)) {
                shard.stall(stall);
            } else {
                wait = stall;
            }
        }
        readAtNanos = Math.max(readAtNanos, world.nowNanos() + wait);
        process.after(readAtNanos - world.nowNanos(), () -> shard.execute(this::read));
    }

    private void read() {
        if (closed || received.isEmpty()) {
            return;
        }
        int left = random.pick(List.of(100, 4_096, 128 * 1024));
        ByteBuf in = Unpooled.buffer();
        while (left > 0 && !received.isEmpty()) {
            ByteBuf first = received.getFirst();
            int bytes = Math.min(left, first.readableBytes());
            in.writeBytes(first, bytes);
            left -= bytes;
            if (!first.isReadable()) {
                received.removeFirst();
            }
        }
        machine.onRead(in, received.isEmpty());
        if (!received.isEmpty()) {
            readSoon();
        }
    }

    // ---- effects

    @Override
    public void send(TargetPdu pdu, Payload data) {
        if (closed) {
            return;
        }
        if (pdu instanceof R2tPdu r2t) {
            misrouter.ifPresent(mutant -> mutant.onR2t(r2t));
        }
        ByteBuf out = Unpooled.buffer(PduEncoder.bytesMax(data.length()));
        encoder.encode(pdu, data, out);
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes);
        unsentBytes += bytes.length;
        process.world().trace("%s -> host: %s", process, pdu);
        process.emit(() ->
                toHost.send(() -> {
                    host.onPdu(bytes);
                    process.after(0, () -> shard.execute(() -> onLeft(bytes.length)));
                }));
    }

    private void onLeft(int bytes) {
        boolean wasFull = !isWritable();
        unsentBytes -= bytes;
        if (wasFull && isWritable() && !closed) {
            machine.step(new Event.Writable());
        }
    }

    @Override
    public void configure(boolean headerDigest, boolean dataDigest, int receiveBytesMax) {
        encoder.configure(headerDigest, dataDigest);
        machine.configureDecoder(headerDigest, dataDigest, receiveBytesMax);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            process.emit(() -> toHost.send(host::onClosed));
        }
    }

    @Override
    public boolean isWritable() {
        return unsentBytes < UNSENT_BYTES_MAX;
    }
}
