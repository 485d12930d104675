package io.ashlar.nvme;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.bouncycastle.tls.TlsClient;
import org.bouncycastle.tls.TlsClientProtocol;

/**
 * A host's end of one NVMe/TCP connection, one command at a time, written from the specification
 * alone: it shares no code with the target.
 */
final class HostQueue implements AutoCloseable {
    static final String HOST =
            "nqn.2014-08.org.nvmexpress:uuid:00112233-4455-6677-8899-aabbccddeeff";
    private static final int CAPSULE_BYTES_MAX = 8192;
    private static final int TIMEOUT_MILLIS = 10_000;

    /** What came for a command. */
    record Completion(int status, long result, byte[] data) {
        /** Status code type and code, without "do not retry". */
        int code() {
            return status & 0x7FF;
        }
    }

    /** A PDU from the controller. */
    record Pdu(int type, int flags, ByteBuffer header, byte[] data) {}

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final OutputStream output;
    private final boolean headerDigest;
    private final boolean dataDigest;
    private final int transferBytesMax;
    private int commandId;

    HostQueue(InetSocketAddress address, boolean headerDigest, boolean dataDigest)
            throws IOException {
        this(address, headerDigest, dataDigest, null);
    }

    /**
     * @param tls null for none
     */
    HostQueue(InetSocketAddress address, boolean headerDigest, boolean dataDigest, TlsClient tls)
            throws IOException {
        socket.connect(address, TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        if (tls == null) {
            in = new DataInputStream(socket.getInputStream());
            output = socket.getOutputStream();
        } else {
            var session = new TlsClientProtocol(socket.getInputStream(), socket.getOutputStream());
            session.connect(tls);
            in = new DataInputStream(session.getInputStream());
            output = session.getOutputStream();
        }
        this.headerDigest = headerDigest;
        this.dataDigest = dataDigest;
        ByteBuffer request = header(0x00, 128);
        request.put(11, (byte) ((headerDigest ? 1 : 0) | (dataDigest ? 2 : 0)));
        request.putInt(4, 128);
        send(request.array());
        byte[] answer = new byte[128];
        in.readFully(answer);
        transferBytesMax = ByteBuffer.wrap(answer).order(ByteOrder.LITTLE_ENDIAN).getInt(12);
    }

    static ByteBuffer header(int type, int bytes) {
        ByteBuffer header = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
        return header.put(0, (byte) type).put(2, (byte) bytes);
    }

    void send(byte[] bytes) throws IOException {
        output.write(bytes);
    }

    private static byte[] crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return ByteBuffer.allocate(4)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt((int) crc.getValue())
                .array();
    }

    /** Sends header and data with the digests that were agreed on. */
    void send(ByteBuffer header, byte[] data) throws IOException {
        int hlen = header.capacity();
        int begin = hlen + (headerDigest ? 4 : 0);
        boolean hasDataDigest = dataDigest && data.length > 0;
        header.put(1, (byte) (header.get(1) | (headerDigest ? 1 : 0) | (hasDataDigest ? 2 : 0)));
        header.put(3, (byte) (data.length > 0 ? begin : 0));
        header.putInt(4, begin + data.length + (hasDataDigest ? 4 : 0));
        ByteBuffer all = ByteBuffer.allocate(header.getInt(4));
        all.put(header.array());
        if (headerDigest) {
            all.put(crc(header.array()));
        }
        all.put(data);
        if (hasDataDigest) {
            all.put(crc(data));
        }
        send(all.array());
    }

    Pdu receive() throws IOException {
        byte[] common = new byte[8];
        in.readFully(common);
        ByteBuffer start = ByteBuffer.wrap(common).order(ByteOrder.LITTLE_ENDIAN);
        int flags = start.get(1);
        byte[] header = Arrays.copyOf(common, start.get(2) & 0xFF);
        in.readFully(header, 8, header.length - 8);
        int at = header.length;
        if ((flags & 1) != 0) {
            byte[] digest = new byte[4];
            in.readFully(digest);
            if (!Arrays.equals(digest, crc(header))) {
                throw new IOException("header digest is wrong");
            }
            at += 4;
        }
        int length = start.getInt(4);
        int offset = start.get(3) & 0xFF;
        byte[] data = {};
        if (length > at) {
            in.skipNBytes(Math.max(0, offset - at));
            at = Math.max(at, offset);
            data = new byte[length - at - ((flags & 2) != 0 ? 4 : 0)];
            in.readFully(data);
            if ((flags & 2) != 0) {
                byte[] digest = new byte[4];
                in.readFully(digest);
                if (!Arrays.equals(digest, crc(data))) {
                    throw new IOException("data digest is wrong");
                }
            }
        }
        return new Pdu(
                common[0], flags, ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN), data);
    }

    /** For an answer that comes only after one of the target's timeouts. */
    Pdu receivePatiently() throws IOException {
        socket.setSoTimeout(6 * TIMEOUT_MILLIS);
        return receive();
    }

    /** Whether the controller has closed the connection. */
    boolean isClosed() throws IOException {
        try {
            return in.read() < 0;
        } catch (EOFException e) {
            return true;
        }
    }

    /** A command without data, to be filled in from index 0 on. */
    static ByteBuffer entry(int opcode, int nsid) {
        ByteBuffer entry = ByteBuffer.allocate(64).order(ByteOrder.LITTLE_ENDIAN);
        return entry.put(0, (byte) opcode).putInt(4, nsid);
    }

    /** Sends a command and does not wait; gives its id. */
    int submit(ByteBuffer entry, byte[] out, int inBytes) throws IOException {
        boolean isInCapsule = out.length > 0 && out.length <= CAPSULE_BYTES_MAX;
        entry.put(1, (byte) 0x40).putShort(2, (short) ++commandId);
        entry.putInt(32, Math.max(out.length, inBytes)).put(39, (byte) (isInCapsule ? 0x01 : 0x5A));
        ByteBuffer capsule = header(0x04, 72);
        capsule.put(8, entry.array());
        send(capsule, isInCapsule ? out : new byte[0]);
        return commandId;
    }

    /** Does a command to its end. */
    Completion command(ByteBuffer entry, byte[] out, int inBytes) throws IOException {
        int id = submit(entry, out, inBytes);
        byte[] data = {};
        while (true) {
            Pdu pdu = receive();
            switch (pdu.type()) {
                case 0x05 -> {
                    if (pdu.header().getShort(20) != id) {
                        throw new IOException("answer to another command");
                    }
                    int status = (pdu.header().getShort(22) & 0xFFFF) >>> 1;
                    return new Completion(status, pdu.header().getLong(8), data);
                }
                case 0x07 -> {
                    data = pdu.data();
                    if ((pdu.flags() & 0x08) != 0) {
                        return new Completion(0, 0, data);
                    }
                }
                case 0x09 -> transfer(pdu.header(), out);
                default -> throw new IOException("PDU of type " + pdu.type());
            }
        }
    }

    private void transfer(ByteBuffer request, byte[] out) throws IOException {
        int offset = request.getInt(12);
        int end = offset + request.getInt(16);
        while (offset < end) {
            int bytes = Math.min(end - offset, transferBytesMax);
            ByteBuffer header = header(0x06, 24);
            header.put(1, (byte) (offset + bytes == end ? 0x04 : 0));
            header.putShort(8, request.getShort(8)).putShort(10, request.getShort(10));
            header.putInt(12, offset).putInt(16, bytes);
            send(header, Arrays.copyOfRange(out, offset, offset + bytes));
            offset += bytes;
        }
    }

    // ---- Fabrics

    static byte[] connectData(int controllerId, String subsystem, String host) {
        ByteBuffer data = ByteBuffer.allocate(1024).order(ByteOrder.LITTLE_ENDIAN);
        data.putLong(0, 0x1122_3344).putLong(8, 0x5566_7788).putShort(16, (short) controllerId);
        data.put(256, subsystem.getBytes(StandardCharsets.UTF_8));
        data.put(512, host.getBytes(StandardCharsets.UTF_8));
        return data.array();
    }

    Completion connect(int queueId, int controllerId, String subsystem, String host)
            throws IOException {
        ByteBuffer entry = entry(0x7F, 0x01);
        entry.putShort(42, (short) queueId).putShort(44, (short) 31).putInt(48, 15_000);
        return command(entry, connectData(controllerId, subsystem, host), 0);
    }

    /** Writes CC. */
    Completion configure(int value) throws IOException {
        return command(entry(0x7F, 0x00).putInt(44, 0x14).putInt(48, value), new byte[0], 0);
    }

    /** Reads a property. */
    Completion property(int offset, boolean isLong) throws IOException {
        ByteBuffer entry = entry(0x7F, 0x04).put(40, (byte) (isLong ? 1 : 0)).putInt(44, offset);
        return command(entry, new byte[0], 0);
    }

    Completion identify(int what, int nsid) throws IOException {
        return command(entry(0x06, nsid).putInt(40, what), new byte[0], 4096);
    }

    Completion log(int page, int bytes) throws IOException {
        int words = bytes / 4 - 1;
        return command(entry(0x02, -1).putInt(40, page | words << 16), new byte[0], bytes);
    }

    // ---- I/O

    private static ByteBuffer io(int opcode, int nsid, long block, int blocks) {
        return entry(opcode, nsid).putLong(40, block).putInt(48, blocks - 1);
    }

    Completion read(int nsid, long block, int blocks, int bytes) throws IOException {
        return command(io(0x02, nsid, block, blocks), new byte[0], bytes);
    }

    Completion write(int nsid, long block, int blocks, byte[] data) throws IOException {
        return command(io(0x01, nsid, block, blocks), data, 0);
    }

    Completion compare(int nsid, long block, int blocks, byte[] data) throws IOException {
        return command(io(0x05, nsid, block, blocks), data, 0);
    }

    Completion writeZeroes(int nsid, long block, int blocks) throws IOException {
        return command(io(0x08, nsid, block, blocks), new byte[0], 0);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
