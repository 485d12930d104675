package io.ashlar.common.load;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The host's end of one NVMe/TCP connection, without digests. Not thread-safe. */
final class NvmeQueue implements AutoCloseable {
    static final int RESPONSE = 0x05;
    static final int C2H_DATA = 0x07;
    static final int R2T = 0x09;

    private static final int IC_REQUEST = 0x00;
    private static final int IC_RESPONSE = 0x01;
    private static final int CAPSULE = 0x04;
    private static final int H2C_DATA = 0x06;
    private static final int LAST_PDU = 0x04;

    private static final int COMMON_BYTES = 8;
    private static final int DATA_HEADER_BYTES = 24;
    private static final int ENTRY_BYTES = 64;
    private static final int INITIALIZE_BYTES = 128;

    /** The most in-capsule data that every admin queue, and every queue of Ashlar, accepts. */
    private static final int CAPSULE_BYTES_MAX = 8192;

    private static final int USES_SGL = 0x40;
    private static final int SGL_IN_CAPSULE = 0x01;
    private static final int SGL_TRANSPORT = 0x5A;

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final OutputStream out;
    private final ByteBuffer header = buffer(INITIALIZE_BYTES);
    private final int dataBytesMax;

    /** Connects and initializes the connection. */
    NvmeQueue(InetSocketAddress portal) throws IOException {
        try {
            socket.connect(portal, Initiator.TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(Initiator.TIMEOUT_MILLIS);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
            out = new BufferedOutputStream(socket.getOutputStream(), 1 << 16);
            out.write(pdu(IC_REQUEST, INITIALIZE_BYTES, 0).array());
            out.flush();
            if (receive().get(0) != IC_RESPONSE) {
                throw new IOException("the target refused the NVMe/TCP connection");
            }
            dataBytesMax = header.getInt(12);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** A submission queue entry. */
    static ByteBuffer entry(int opcode) {
        return buffer(ENTRY_BYTES).put(0, (byte) opcode).put(1, (byte) USES_SGL);
    }

    static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static ByteBuffer pdu(int type, int headerBytes, int dataBytes) {
        return buffer(headerBytes)
                .put(0, (byte) type)
                .put(2, (byte) headerBytes)
                .put(3, (byte) (dataBytes > 0 ? headerBytes : 0))
                .putInt(4, headerBytes + dataBytes);
    }

    /**
     * Sends a command. Its data goes into the capsule if it fits, and otherwise awaits an R2T.
     *
     * @param data to write; empty for a read
     * @param bytes of the transfer
     */
    void submit(ByteBuffer entry, int id, byte[] data, int bytes) throws IOException {
        int inCapsule = data.length > 0 && bytes <= CAPSULE_BYTES_MAX ? bytes : 0;
        entry.putShort(2, (short) id).putInt(32, bytes);
        entry.put(39, (byte) (inCapsule > 0 ? SGL_IN_CAPSULE : SGL_TRANSPORT));
        ByteBuffer capsule = pdu(CAPSULE, COMMON_BYTES + ENTRY_BYTES, inCapsule);
        out.write(capsule.put(COMMON_BYTES, entry.array()).array());
        out.write(data, 0, inCapsule);
    }

    /** Sends the part of a command's data that an R2T asks for. */
    void transfer(ByteBuffer r2t, byte[] data) throws IOException {
        int end = r2t.getInt(12) + r2t.getInt(16);
        for (int at = r2t.getInt(12); at < end; ) {
            int bytes = Math.min(end - at, dataBytesMax);
            ByteBuffer pdu = pdu(H2C_DATA, DATA_HEADER_BYTES, bytes);
            pdu.put(1, (byte) (at + bytes == end ? LAST_PDU : 0));
            pdu.putInt(8, r2t.getInt(8)).putInt(12, at).putInt(16, bytes);
            out.write(pdu.array());
            out.write(data, at, bytes);
            at += bytes;
        }
    }

    void flush() throws IOException {
        out.flush();
    }

    /** Reads a PDU and discards its data. The returned header is valid until the next call. */
    ByteBuffer receive() throws IOException {
        in.readFully(header.array(), 0, COMMON_BYTES);
        int headerBytes = header.get(2) & 0xFF;
        if (headerBytes < COMMON_BYTES || headerBytes > header.capacity()) {
            throw new IOException("the target sent a header of " + headerBytes + " bytes");
        }
        in.readFully(header.array(), COMMON_BYTES, headerBytes - COMMON_BYTES);
        in.skipNBytes(header.getInt(4) - (long) headerBytes);
        return header;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
