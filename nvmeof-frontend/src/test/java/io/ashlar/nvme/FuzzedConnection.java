package io.ashlar.nvme;

import io.ashlar.common.Shard;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.nvme.pdu.C2hDataPdu;
import io.ashlar.nvme.pdu.C2hTermReqPdu;
import io.ashlar.nvme.pdu.CapsuleRespPdu;
import io.ashlar.nvme.pdu.ControllerPdu;
import io.ashlar.nvme.pdu.IcRespPdu;
import io.ashlar.nvme.pdu.PduEncoder;
import io.ashlar.nvme.pdu.R2tPdu;
import io.ashlar.nvme.tcp.Effects;
import io.ashlar.nvme.tcp.TcpConnection;
import io.ashlar.testsupport.Claim;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** The socket of one connection of {@link ConnectionFuzz}: frames PDUs, and checks the answers. */
final class FuzzedConnection implements Effects {
    static final int CREDIT_BYTES = 1 << 20;
    private static final int WRITABLE_BYTES = 64 << 10;

    /** The credit, one command that always fits, and small answers. */
    private static final int UNREAD_BYTES_MAX = 3 << 20;

    private record Outstanding(int id, long bytes, boolean isFirstOfFused) {}

    final TcpConnection machine;
    private final PduEncoder encoder = new PduEncoder();
    private final List<Outstanding> outstanding = new ArrayList<>();
    private final ArrayDeque<R2tPdu> transfers = new ArrayDeque<>();
    private boolean headerDigest;
    private boolean dataDigest;
    private boolean isClosed;
    private boolean isPaused;
    private boolean isHostReading = true;
    private long unreadBytes;
    private int lastStatus = -1;
    private long lastResult;

    /** After raw bytes nobody knows which commands the target has seen. */
    private boolean knowsCommands = true;

    FuzzedConnection(TargetContext target, Shard shard) {
        machine = new TcpConnection(target, "192.0.2.9", false, shard, this);
    }

    // ---- from the host

    void raw(byte[] bytes) {
        knowsCommands = false;
        deliver(Unpooled.wrappedBuffer(bytes));
    }

    private void deliver(ByteBuf bytes) {
        if (!isClosed) {
            machine.onRead(bytes, true);
        }
    }

    void initialize(boolean withDigests) {
        ByteBuffer request = HostQueue.header(0x00, 128).putInt(4, 128);
        deliver(Unpooled.wrappedBuffer(request.put(11, (byte) (withDigests ? 3 : 0)).array()));
    }

    void capsule(ByteBuffer entry, byte[] data, boolean isDamaged) {
        outstanding.add(
                new Outstanding(
                        entry.getShort(2) & 0xFFFF,
                        Integer.toUnsignedLong(entry.getInt(32)),
                        (entry.get(1) & 3) == 1));
        pdu(HostQueue.header(0x04, 72).put(8, entry.array()), data, isDamaged);
    }

    /**
     * Answers the oldest R2T.
     *
     * @param bytesMax the rest stays to be sent
     * @param shift added to the correct offset
     * @return whether there was one
     */
    boolean transfer(int bytesMax, int shift, boolean isDamaged) {
        R2tPdu asked = transfers.poll();
        if (asked == null) {
            return false;
        }
        int bytes = Math.min(bytesMax, asked.length());
        if (bytes < asked.length()) {
            transfers.addFirst(
                    new R2tPdu(
                            asked.commandId(),
                            asked.transferTag(),
                            asked.offset() + bytes,
                            asked.length() - bytes));
        }
        ByteBuffer header = HostQueue.header(0x06, 24);
        header.putShort(8, (short) asked.commandId()).putShort(10, (short) asked.transferTag());
        header.putInt(12, asked.offset() + shift).putInt(16, bytes);
        pdu(header, new byte[bytes], isDamaged);
        return true;
    }

    private void pdu(ByteBuffer header, byte[] data, boolean isDamaged) {
        int begin = header.capacity() + (headerDigest ? 4 : 0);
        boolean hasDataDigest = dataDigest && data.length > 0;
        header.put(1, (byte) ((headerDigest ? 1 : 0) | (hasDataDigest ? 2 : 0)));
        header.put(3, (byte) (data.length > 0 ? begin : 0));
        header.putInt(4, begin + data.length + (hasDataDigest ? 4 : 0));
        ByteBuf out = Unpooled.buffer(header.getInt(4)).writeBytes(header.array());
        if (headerDigest) {
            out.writeIntLE(Crc32c.of(header.array(), 0, header.capacity()));
        }
        out.writeBytes(data);
        if (hasDataDigest) {
            out.writeIntLE(Crc32c.of(data, 0, data.length) + (isDamaged ? 1 : 0));
        }
        deliver(out);
    }

    /** Whether the host takes answers from its socket. */
    void setHostReading(boolean reads) {
        isHostReading = reads;
        if (reads) {
            unreadBytes = 0;
            machine.queue().onWritable();
        }
    }

    /** The result of the last command, which must have succeeded. */
    long result() {
        Claim.that(lastStatus == 0, "a correct command has status " + lastStatus);
        return lastResult;
    }

    /** Fails if an open connection hangs. Only a fused command may wait for its partner. */
    void checkAllAnswered() {
        if (knowsCommands && !isClosed) {
            Claim.that(!isPaused, "the socket is not read");
            Claim.that(
                    outstanding.stream().allMatch(Outstanding::isFirstOfFused),
                    "no answer to " + outstanding);
        }
    }

    // ---- from the target

    @Override
    public void send(ControllerPdu pdu, Payload data) {
        if (isClosed) {
            return;
        }
        int bytesMax = PduEncoder.bytesMax(data.length());
        ByteBuf out = Unpooled.buffer(bytesMax, bytesMax);
        encoder.encode(pdu, data, out);
        Claim.that(out.getIntLE(4) == out.writerIndex(), "PLEN is not the PDU's length");
        unreadBytes += isHostReading ? 0 : out.writerIndex();
        Claim.within(unreadBytes, 0, UNREAD_BYTES_MAX, "bytes kept for a host that does not read");
        switch (pdu) {
            case CapsuleRespPdu(var entry) -> {
                lastStatus = entry.status();
                lastResult = entry.result();
                complete(entry.commandId(), entry.status() == 0x4003);
            }
            case C2hDataPdu(int id, int length, boolean success) -> {
                Claim.that(length == data.length(), "DATAL is not the data's length");
                checkTransfer(id, length);
                if (success) {
                    complete(id, false);
                }
            }
            case R2tPdu asked -> {
                checkTransfer(asked.commandId(), asked.length());
                transfers.add(asked);
            }
            case C2hTermReqPdu _ -> Claim.within(data.length(), 8, 152, "bytes of the header");
            case IcRespPdu _ -> {}
        }
    }

    private void checkTransfer(int id, int bytes) {
        Claim.within(bytes, 1, CREDIT_BYTES, "length of a transfer");
        Claim.that(
                !knowsCommands
                        || outstanding.stream().anyMatch(c -> c.id == id && c.bytes >= bytes),
                "a transfer for which no command has room");
    }

    /** A conflict of ids concerns the newest command with that id. */
    private void complete(int id, boolean isIdConflict) {
        List<Outstanding> order = isIdConflict ? outstanding.reversed() : outstanding;
        for (int i = 0; i < order.size(); i++) {
            if (order.get(i).id == id) {
                order.remove(i);
                return;
            }
        }
        Claim.that(!knowsCommands, "a completion of a command that is not outstanding");
    }

    @Override
    public void configure(boolean withHeaderDigest, boolean withDataDigest, int hostAlignment) {
        headerDigest = withHeaderDigest;
        dataDigest = withDataDigest;
        encoder.configure(withHeaderDigest, withDataDigest, hostAlignment);
    }

    @Override
    public void close() {
        isClosed = true;
    }

    @Override
    public void pauseReading(boolean pauses) {
        isPaused = pauses;
    }

    @Override
    public boolean isWritable() {
        return unreadBytes < WRITABLE_BYTES;
    }

    @Override
    public void readNow() {
        deliver(Unpooled.EMPTY_BUFFER);
    }
}
