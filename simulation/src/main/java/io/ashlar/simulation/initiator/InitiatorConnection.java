package io.ashlar.simulation.initiator;

import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.InitiatorPdu;
import io.ashlar.iscsi.pdu.NopOutPdu;
import io.ashlar.iscsi.pdu.TargetPdu;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimWorld;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** One connection of an initiator's session, with its ExpStatSN. */
final class InitiatorConnection implements TargetEnd.Host {
    /** DataSegmentLength in every header, RFC 7143 section 11.2.1.6. */
    private static final int DATA_SEGMENT_LENGTH = 5;

    /** Events for the session. */
    interface Listener {
        void onPdu(InitiatorConnection connection, TargetPdu pdu, byte[] data);

        void onClosed(InitiatorConnection connection);
    }

    final int cid;
    private final SimWorld world;
    private final SimRandom random;
    private final SimProcess process;
    private final HostWire toNode;
    private final TargetEnd far;
    private final Listener listener;
    private int expStatSn;
    private boolean abandoned;

    /**
     * @param shard which serves all connections of the session at the node
     */
    InitiatorConnection(
            HostLink link, SimShard shard, TargetContext target, int cid, Listener listener) {
        this.process = link.process();
        this.world = process.world();
        this.random = link.random();
        this.cid = cid;
        this.listener = listener;
        this.toNode = link.toNode();
        this.far = new TargetEnd(target, link, shard, this);
    }

    int expStatSn() {
        return expStatSn;
    }

    boolean isAbandoned() {
        return abandoned;
    }

    /** Initializes StatSN from the login response. */
    void begin(int statSn) {
        expStatSn = statSn + 1;
    }

    /**
     * A status must have the next StatSN; any other PDU carries that number without consuming it.
     */
    void onStatSn(int statSn, boolean isUsedUp) {
        if (statSn != expStatSn) {
            throw new Violation("S1", "StatSN " + statSn + " where " + expStatSn + " must come");
        }
        if (isUsedUp) {
            expStatSn++;
        }
    }

    void post(InitiatorPdu pdu, byte[] data) {
        ByteBuf out = Unpooled.buffer();
        pdu.encode(out);
        out.setMedium(DATA_SEGMENT_LENGTH, data.length);
        out.writeBytes(data).writeZero(-data.length & 3);
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes);
        world.trace("host -> %s: %s", process, pdu);
        toNode.send(() -> far.arrive(bytes));
    }

    /** Sends a NOP-Out: a ping, or the reply to the target's. */
    void ping(int initiatorTaskTag, int targetTransferTag, int cmdSn) {
        post(
                new NopOutPdu(true, 0, initiatorTaskTag, targetTransferTag, cmdSn, expStatSn),
                new byte[0]);
    }

    /** Stops listening. The target notices eventually, if the link is up. */
    void abandon() {
        abandoned = true;
        world.after(random.skewed(SimWorld.MILLI, 10 * SimWorld.SECOND), far::lose);
    }

    @Override
    public void onPdu(byte[] bytes) {
        if (!abandoned) {
            ByteBuf header = Unpooled.wrappedBuffer(bytes, 0, Bhs.BYTES);
            byte[] data = new byte[header.getUnsignedMedium(DATA_SEGMENT_LENGTH)];
            System.arraycopy(bytes, Bhs.BYTES, data, 0, data.length);
            listener.onPdu(this, TargetPdu.decode(header), data);
        }
    }

    @Override
    public void onClosed() {
        if (!abandoned) {
            listener.onClosed(this);
        }
    }
}
