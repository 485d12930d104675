package io.ashlar.common.load;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * A minimal iSCSI initiator (RFC 7143) for load generation: one session with one connection, no
 * CHAP and no digests. It negotiates the same parameters as a kernel initiator. Not thread-safe.
 */
public final class IscsiInitiator extends Initiator {
    /** An ISID of the random type; two more bytes distinguish processes. */
    private static final int ISID = 0x8041_5348;

    private static final int BHS_BYTES = 48;
    private static final int FINAL = 0x80;
    private static final int IMMEDIATE = 0x40;
    private static final int FLAT_ADDRESSING = 0x4000;

    private static final int NOP_OUT = 0x00;
    private static final int SCSI_COMMAND = 0x01;
    private static final int LOGIN_REQUEST = 0x03;
    private static final int DATA_OUT = 0x05;
    private static final int NOP_IN = 0x20;
    private static final int SCSI_RESPONSE = 0x21;
    private static final int LOGIN_RESPONSE = 0x23;
    private static final int DATA_IN = 0x25;
    private static final int R2T = 0x31;

    private static final int GOOD = 0x00;
    private static final int CHECK_CONDITION = 0x02;
    private static final int BUSY = 0x08;
    private static final int TASK_SET_FULL = 0x28;
    private static final int UNIT_ATTENTION = 6;

    private static final int READ_16 = 0x88;
    private static final int WRITE_16 = 0x8A;

    private static final int SEGMENT_BYTES = 256 << 10;
    private static final Map<String, String> OFFERS =
            Map.ofEntries(
                    Map.entry("HeaderDigest", "None"),
                    Map.entry("DataDigest", "None"),
                    Map.entry("InitialR2T", "Yes"),
                    Map.entry("ImmediateData", "Yes"),
                    Map.entry("MaxRecvDataSegmentLength", Integer.toString(SEGMENT_BYTES)),
                    Map.entry("MaxBurstLength", Integer.toString(BYTES_MAX)),
                    Map.entry("FirstBurstLength", Integer.toString(SEGMENT_BYTES)),
                    Map.entry("MaxConnections", "1"),
                    Map.entry("MaxOutstandingR2T", "1"),
                    Map.entry("DataPDUInOrder", "Yes"),
                    Map.entry("DataSequenceInOrder", "Yes"),
                    Map.entry("DefaultTime2Wait", "2"),
                    Map.entry("DefaultTime2Retain", "0"),
                    Map.entry("ErrorRecoveryLevel", "0"));

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final OutputStream out;
    private final short lun;
    private final int blockBytes;

    /** The basic header that was read last, and the one that is being written. */
    private final ByteBuffer header = ByteBuffer.allocate(BHS_BYTES);

    private final ByteBuffer outgoing = ByteBuffer.allocate(BHS_BYTES);
    private byte[] data = new byte[SEGMENT_BYTES];
    private int dataBytes;

    private int sendSegmentBytes = 8192;
    private int immediateBytes;
    private int cmdSn = 1;
    private int maxCmdSn = 1;
    private int expStatSn;

    /**
     * Connects and logs in.
     *
     * @param name this initiator's
     * @param lun at most 16,383
     * @param blockBytes a logical block of the volume
     */
    public IscsiInitiator(
            InetSocketAddress portal, String name, String target, int lun, int blockBytes)
            throws IOException {
        this.lun = (short) (lun < 256 ? lun : FLAT_ADDRESSING | lun);
        this.blockBytes = blockBytes;
        try {
            socket.connect(portal, TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
            out = new BufferedOutputStream(socket.getOutputStream(), 1 << 16);
            logIn(name, target);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private void logIn(String name, String target) throws IOException {
        Map<String, String> identity =
                Map.of(
                        "InitiatorName",
                        name,
                        "TargetName",
                        target,
                        "SessionType",
                        "Normal",
                        "AuthMethod",
                        "None");
        logIn(0, 1, identity);
        Map<String, String> answers = logIn(1, 3, OFFERS);
        sendSegmentBytes = number(answers, "MaxRecvDataSegmentLength", sendSegmentBytes);
        immediateBytes =
                answers.getOrDefault("ImmediateData", "Yes").equals("Yes")
                        ? Math.min(
                                sendSegmentBytes,
                                number(answers, "FirstBurstLength", SEGMENT_BYTES))
                        : 0;
    }

    private static int number(Map<String, String> answers, String key, int otherwise) {
        String answer = answers.get(key);
        return answer == null ? otherwise : Integer.decode(answer);
    }

    /** Runs one login stage, and returns the target's keys. */
    private Map<String, String> logIn(int stage, int next, Map<String, String> keys)
            throws IOException {
        StringBuilder text = new StringBuilder();
        keys.forEach((key, value) -> text.append(key).append('=').append(value).append('\0'));
        byte[] request = text.toString().getBytes(StandardCharsets.US_ASCII);
        begin(LOGIN_REQUEST | IMMEDIATE, FINAL | stage << 2 | next);
        outgoing.putInt(8, ISID).putShort(12, (short) ProcessHandle.current().pid());
        outgoing.putInt(24, cmdSn);
        send(request, 0, request.length);
        out.flush();
        receive();
        if (header.get(0) != LOGIN_RESPONSE || header.getShort(36) != 0) {
            throw new IOException(
                    String.format(
                            Locale.ROOT,
                            "the login was refused, status %04x",
                            header.getShort(36) & 0xFFFF));
        }
        if ((header.get(1) & FINAL) == 0) {
            throw new IOException("the target requires authentication");
        }
        Map<String, String> answers = new HashMap<>();
        String answer = new String(data, 0, dataBytes, StandardCharsets.US_ASCII);
        for (String pair : answer.split("\0", -1)) {
            String[] parts = pair.split("=", 2);
            if (parts.length == 2) {
                answers.put(parts[0], parts[1]);
            }
        }
        return answers;
    }

    @Override
    boolean maySend() {
        return cmdSn - maxCmdSn <= 0;
    }

    @Override
    void command(int tag, Task task) throws IOException {
        begin(SCSI_COMMAND, FINAL | (task.isWrite() ? 0x20 : 0x40) | 1);
        outgoing.putInt(16, tag).putInt(20, task.bytes()).putInt(24, cmdSn++);
        outgoing.put(32, (byte) (task.isWrite() ? WRITE_16 : READ_16));
        outgoing.putLong(34, task.offset() / blockBytes).putInt(42, task.bytes() / blockBytes);
        send(payload, 0, task.isWrite() ? Math.min(task.bytes(), immediateBytes) : 0);
    }

    @Override
    void flush() throws IOException {
        out.flush();
    }

    @Override
    int answer(Task[] tasks) throws IOException {
        receive();
        int tag = header.getInt(16);
        switch (header.get(0)) {
            case NOP_IN -> {
                if (header.getInt(20) != NONE) {
                    int transferTag = header.getInt(20);
                    begin(NOP_OUT | IMMEDIATE, FINAL);
                    outgoing.putInt(16, NONE).putInt(20, transferTag).putInt(24, cmdSn);
                    send(data, 0, dataBytes);
                    out.flush();
                }
                return NONE;
            }
            case R2T -> {
                sendData(tag, header.getInt(20), header.getInt(40), header.getInt(44));
                return NONE;
            }
            case DATA_IN -> {
                boolean hasStatus = (header.get(1) & 1) != 0;
                return hasStatus && isDone(tag, tasks) ? tag : NONE;
            }
            case SCSI_RESPONSE -> {
                return isDone(tag, tasks) ? tag : NONE;
            }
            default ->
                    throw new IOException(
                            String.format(
                                    Locale.ROOT, "the target sent opcode %02x", header.get(0)));
        }
    }

    /** Retries a command that got BUSY, TASK SET FULL or a unit attention. */
    private boolean isDone(int tag, Task[] tasks) throws IOException {
        int status = header.get(3) & 0xFF;
        int senseKey = status == CHECK_CONDITION && dataBytes > 4 ? data[4] & 0x0F : 0;
        if (status == GOOD) {
            return true;
        }
        boolean mayRepeat =
                tasks[tag].mayRepeat()
                        && (status == BUSY
                                || status == TASK_SET_FULL
                                || senseKey == UNIT_ATTENTION);
        if (!mayRepeat) {
            throw new IOException(
                    String.format(
                            Locale.ROOT,
                            "a command ended with SCSI status %02xh, sense key %xh",
                            status,
                            senseKey));
        }
        command(tag, tasks[tag]);
        return false;
    }

    private void sendData(int tag, int transferTag, int offset, int bytes) throws IOException {
        int dataSn = 0;
        for (int sent = 0; sent < bytes; ) {
            int now = Math.min(bytes - sent, sendSegmentBytes);
            begin(DATA_OUT, sent + now == bytes ? FINAL : 0);
            outgoing.putInt(16, tag).putInt(20, transferTag).putInt(36, dataSn++);
            outgoing.putInt(40, offset + sent);
            send(payload, offset + sent, now);
            sent += now;
        }
    }

    private void begin(int opcode, int flags) {
        Arrays.fill(outgoing.array(), (byte) 0);
        outgoing.put(0, (byte) opcode).put(1, (byte) flags).putShort(8, lun);
    }

    private void send(byte[] from, int offset, int bytes) throws IOException {
        outgoing.putInt(4, bytes).putInt(28, expStatSn);
        out.write(outgoing.array());
        out.write(from, offset, bytes);
        for (int padding = -bytes & 3; padding > 0; padding--) {
            out.write(0);
        }
    }

    private void receive() throws IOException {
        in.readFully(header.array());
        dataBytes = header.getInt(4) & 0xFFFFFF;
        if (dataBytes > data.length) {
            throw new IOException("the target sent a segment of " + dataBytes + " bytes");
        }
        in.skipNBytes(4L * header.get(4));
        in.readFully(data, 0, dataBytes);
        in.skipNBytes(-dataBytes & 3);
        boolean hasStatSn =
                switch (header.get(0)) {
                    case R2T -> false;
                    case DATA_IN -> (header.get(1) & 1) != 0;
                    case NOP_IN -> header.getInt(16) != NONE;
                    default -> true;
                };
        if (hasStatSn) {
            expStatSn = header.getInt(24) + 1;
        }
        maxCmdSn = header.getInt(32) - maxCmdSn > 0 ? header.getInt(32) : maxCmdSn;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
