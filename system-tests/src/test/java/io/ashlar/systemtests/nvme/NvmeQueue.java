package io.ashlar.systemtests.nvme;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;

/** One connection of a host, without digests. Completions are not matched to commands. */
final class NvmeQueue implements AutoCloseable {
    private static final int INITIALIZE_BYTES = 128;
    private static final int COMMON_HEADER_BYTES = 8;
    private static final int CAPSULE_HEADER_BYTES = 72;
    private static final int CAPSULE = 0x04;
    private static final int RESPONSE = 0x05;
    private static final int DATA_TO_TARGET = 0x06;
    private static final int DATA_TO_HOST = 0x07;
    private static final int LAST_PDU = 0x04;
    private static final int DATA_HEADER_BYTES = 24;
    private static final int SEGMENT_BYTES = 64 * 1024;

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

    /** Sets the timeout for each answer; zero for none. */
    void setTimeout(Duration timeout) throws IOException {
        socket.setSoTimeout((int) timeout.toMillis());
    }

    static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** A submission queue entry, to be filled in. */
    static ByteBuffer entry(int opcode, int namespace) {
        return buffer(64).put(0, (byte) opcode).putInt(4, namespace);
    }

    /** The bytes of a command with its data in the capsule. */
    synchronized byte[] capsule(ByteBuffer entry, byte[] out, int inBytes) {
        entry.put(1, (byte) 0x40).putShort(2, (short) ++commandId);
        entry.putInt(32, Math.max(out.length, inBytes));
        entry.put(39, (byte) (out.length > 0 ? 0x01 : 0x5A));
        ByteBuffer pdu = buffer(CAPSULE_HEADER_BYTES + out.length);
        pdu.put((byte) CAPSULE).put((byte) 0).put((byte) CAPSULE_HEADER_BYTES);
        pdu.put((byte) (out.length > 0 ? CAPSULE_HEADER_BYTES : 0)).putInt(pdu.capacity());
        return pdu.put(entry.array()).put(out).array();
    }

    synchronized void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    Completion execute(ByteBuffer entry, byte[] out, int inBytes) throws IOException {
        send(capsule(entry, out, inBytes));
        return completion();
    }

    /**
     * Sends a write whose data the target requests.
     *
     * @param sentBytes after which it stops; if that is not all, it returns null
     */
    Completion transfer(ByteBuffer entry, byte[] out, int sentBytes) throws IOException {
        send(capsule(entry, new byte[0], out.length));
        while (true) {
            ByteBuffer request = receive();
            if (request.get(0) == RESPONSE) {
                return decode(request, new byte[0]);
            }
            int end = request.getInt(12) + request.getInt(16);
            for (int at = request.getInt(12); at < end; at += SEGMENT_BYTES) {
                if (at >= sentBytes) {
                    return null;
                }
                int bytes = Math.min(SEGMENT_BYTES, end - at);
                ByteBuffer pdu = buffer(DATA_HEADER_BYTES + bytes);
                pdu.put((byte) DATA_TO_TARGET).put((byte) (at + bytes == end ? LAST_PDU : 0));
                pdu.put((byte) DATA_HEADER_BYTES)
                        .put((byte) DATA_HEADER_BYTES)
                        .putInt(pdu.capacity());
                pdu.putInt(request.getInt(8)).putInt(at).putInt(bytes).putInt(0);
                send(pdu.put(out, at, bytes).array());
            }
        }
    }

    private ByteBuffer receive() throws IOException {
        ByteBuffer common = buffer(COMMON_HEADER_BYTES);
        in.readFully(common.array());
        ByteBuffer pdu = buffer(common.getInt(4)).put(common.array());
        in.readFully(pdu.array(), COMMON_HEADER_BYTES, pdu.remaining());
        return pdu;
    }

    private static Completion decode(ByteBuffer response, byte[] data) {
        return new Completion((response.getShort(22) >>> 1) & 0x7FF, response.getLong(8), data);
    }

    Completion completion() throws IOException {
        byte[] data = {};
        while (true) {
            ByteBuffer pdu = receive();
            if (pdu.get(0) == RESPONSE) {
                return decode(pdu, data);
            }
            if (pdu.get(0) != DATA_TO_HOST) {
                throw new IOException("unexpected PDU of type " + pdu.get(0));
            }
            data = Arrays.copyOf(data, pdu.getInt(12) + pdu.getInt(16));
            pdu.get(pdu.get(3), data, pdu.getInt(12), pdu.getInt(16));
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
