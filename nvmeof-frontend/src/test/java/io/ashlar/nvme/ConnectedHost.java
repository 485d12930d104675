package io.ashlar.nvme;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.nvme.HostQueue.Completion;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** An enabled controller with one I/O queue, on which a test can interleave commands. */
final class ConnectedHost implements AutoCloseable {
    static final byte[] NONE = {};

    final HostQueue admin;
    final HostQueue io;
    final int controllerId;

    /**
     * @param hostId every byte of the host identifier
     */
    ConnectedHost(InetSocketAddress portal, String subsystem, int hostId) throws IOException {
        admin = new HostQueue(portal, false, false);
        controllerId = connect(admin, 0, 0xFFFF, subsystem, hostId);
        assertThat(admin.configure(0x0046_0001).status()).isZero();
        io = new HostQueue(portal, false, false);
        connect(io, 1, controllerId, subsystem, hostId);
    }

    private static int connect(
            HostQueue queue, int queueId, int controllerId, String subsystem, int hostId)
            throws IOException {
        byte[] data = HostQueue.connectData(controllerId, subsystem, HostQueue.HOST + hostId);
        Arrays.fill(data, 0, 16, (byte) hostId);
        ByteBuffer entry = HostQueue.entry(0x7F, 0x01);
        entry.putShort(42, (short) queueId).putShort(44, (short) 127);
        Completion connected = queue.command(entry, data, 0);
        assertThat(connected.status()).isZero();
        return (int) connected.result() & 0xFFFF;
    }

    static ByteBuffer le(byte[] data) {
        return ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN);
    }

    static byte[] filled(int bytes, int value) {
        byte[] data = new byte[bytes];
        Arrays.fill(data, (byte) value);
        return data;
    }

    static ByteBuffer blocks(int opcode, int nsid, long first, int count) {
        return HostQueue.entry(opcode, nsid).putLong(40, first).putInt(48, count - 1);
    }

    /** Sends a command without waiting; data outside the capsule follows by {@link #transfer}. */
    void send(ByteBuffer entry, int id, int fuse, byte[] data, boolean isInCapsule)
            throws IOException {
        entry.put(1, (byte) (0x40 | fuse)).putShort(2, (short) id);
        entry.putInt(32, data.length).put(39, (byte) (isInCapsule ? 0x01 : 0x5A));
        io.send(HostQueue.header(0x04, 72).put(8, entry.array()), isInCapsule ? data : NONE);
    }

    /** The next PDU must be an R2T. */
    ByteBuffer awaitR2t() throws IOException {
        HostQueue.Pdu pdu = io.receive();
        assertThat(pdu.type()).isEqualTo(0x09);
        return pdu.header();
    }

    void transfer(ByteBuffer r2t, byte[] data) throws IOException {
        ByteBuffer header = HostQueue.header(0x06, 24).put(1, (byte) 0x04);
        header.putShort(8, r2t.getShort(8)).putShort(10, r2t.getShort(10));
        io.send(header.putInt(16, data.length), data);
    }

    /** The next PDU must complete this command with this status code. */
    void expect(int id, int code) throws IOException {
        HostQueue.Pdu pdu = io.receive();
        assertThat(pdu.type()).isEqualTo(0x05);
        assertThat(pdu.header().getShort(20)).isEqualTo((short) id);
        assertThat(pdu.header().getShort(22) >>> 1 & 0x7FF).isEqualTo(code);
    }

    @Override
    public void close() throws IOException {
        io.close();
        admin.close();
    }
}
