package io.ashlar.systemtests.nvme;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;

/** One connection of a host, without digests. Completions are not matched to commands. */
final class NvmeQueue implements AutoCloseable {
    private static final int INITIALIZE_BYTES = 128;
    private static final int COMMON_HEADER_BYTES = 8;
    private static final int CAPSULE_HEADER_BYTES = 72;
    private static final int CAPSULE = 0x04;
    private static final int RESPONSE = 0x05;
    private static final int DATA_TO_HOST = 0x07;

    /**
     * @param status status code type and status code; 0 is success
     */
    record Completion(int status, long result, byte[] data) {}

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private int commandId;

    /**
     * @param timeout for the connection, and for each answer
     */
    NvmeQueue(InetSocketAddress address, Duration timeout) throws IOException {
        try {
            socket.connect(address, (int) timeout.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            socket.setTcpNoDelay(true);
            in = new DataInputStream(socket.getInputStream());
            ByteBuffer request = buffer(INITIALIZE_BYTES);
            send(request.put(2, (byte) INITIALIZE_BYTES).putInt(4, INITIALIZE_BYTES).array());
            in.skipNBytes(INITIALIZE_BYTES);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    void disableTimeout() throws IOException {
        socket.setSoTimeout(0);
    }

    static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** A submission queue entry, to be filled in. */
    static ByteBuffer entry(int opcode, int namespace) {
        return buffer(64).put(0, (byte) opcode).putInt(4, namespace);
    }

    /** The bytes of a command with its data in the capsule. */
    byte[] capsule(ByteBuffer entry, byte[] out, int inBytes) {
        entry.put(1, (byte) 0x40).putShort(2, (short) ++commandId);
        entry.putInt(32, Math.max(out.length, inBytes));
        entry.put(39, (byte) (out.length > 0 ? 0x01 : 0x5A));
        ByteBuffer pdu = buffer(CAPSULE_HEADER_BYTES + out.length);
        pdu.put((byte) CAPSULE).put((byte) 0).put((byte) CAPSULE_HEADER_BYTES);
        pdu.put((byte) (out.length > 0 ? CAPSULE_HEADER_BYTES : 0)).putInt(pdu.capacity());
        return pdu.put(entry.array()).put(out).array();
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    Completion execute(ByteBuffer entry, byte[] out, int inBytes) throws IOException {
        send(capsule(entry, out, inBytes));
        return completion();
    }

    Completion completion() throws IOException {
        byte[] data = {};
        while (true) {
            ByteBuffer common = buffer(COMMON_HEADER_BYTES);
            in.readFully(common.array());
            ByteBuffer pdu = buffer(common.getInt(4)).put(common.array());
            in.readFully(pdu.array(), COMMON_HEADER_BYTES, pdu.remaining());
            if (pdu.get(0) == RESPONSE) {
                return new Completion((pdu.getShort(22) >>> 1) & 0x7FF, pdu.getLong(8), data);
            }
            if (pdu.get(0) != DATA_TO_HOST) {
                throw new IOException("unexpected PDU of type " + pdu.get(0));
            }
            data = new byte[pdu.getInt(16)];
            pdu.get(pdu.get(3), data);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
