package io.ashlar.benchmarks.ladder;

import static io.ashlar.common.Sizes.BLOCK_BYTES;

import io.ashlar.common.Check;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * As much of an iSCSI target (RFC 7143) as {@code iscsi-load.c} needs for requests of one block.
 * Reads come from this node's own replica.
 */
final class IscsiHost extends Connection {
    private static final int HEADER_BYTES = 48;
    private static final int WINDOW = 256;
    private static final byte[] NO_DATA = {};
    private static final byte[] KEYS = "ImmediateData=Yes\0".getBytes(StandardCharsets.US_ASCII);

    private static final int COMMAND = 0x01;
    private static final int LOGIN = 0x03;
    private static final int LOGOUT = 0x06;
    private static final int RESPONSE = 0x21;
    private static final int LOGIN_RESPONSE = 0x23;
    private static final int DATA_IN = 0x25;
    private static final int LOGOUT_RESPONSE = 0x26;
    private static final int FINAL = 0x80;
    private static final int WITH_STATUS = 0x81;

    private static final int READ_16 = 0x88;
    private static final int WRITE_16 = 0x8a;
    private static final int READ_CAPACITY_16 = 0x9e;

    private static final int DATA_LENGTH = 5;
    private static final int TASK_TAG = 16;
    private static final int CMD_SN = 24;
    private static final int CDB = 32;

    private final LadderNode node;
    private int statSn;
    private int expCmdSn;

    IscsiHost(Channel channel, LadderNode node) {
        super(channel);
        this.node = node;
    }

    @Override
    boolean receive(ByteBuf in) {
        if (in.readableBytes() < HEADER_BYTES) {
            return false;
        }
        int at = in.readerIndex();
        int dataBytes = padded(in.getUnsignedMedium(at + DATA_LENGTH));
        if (in.readableBytes() < HEADER_BYTES + dataBytes) {
            return false;
        }
        in.skipBytes(HEADER_BYTES);
        int tag = in.getInt(at + TASK_TAG);
        switch (in.getByte(at) & 0x3f) {
            case COMMAND -> onCommand(in, at, tag, dataBytes);
            case LOGIN -> send(LOGIN_RESPONSE, in.getByte(at + 1), tag, KEYS);
            case LOGOUT -> send(LOGOUT_RESPONSE, FINAL, tag, NO_DATA);
            default -> throw new IllegalStateException("opcode " + in.getByte(at));
        }
        in.skipBytes(dataBytes);
        return true;
    }

    private void onCommand(ByteBuf in, int at, int tag, int dataBytes) {
        Check.invariant(in.getInt(at + CMD_SN) == expCmdSn++, "a command is out of order");
        int operation = in.getUnsignedByte(at + CDB);
        if (operation == READ_CAPACITY_16) {
            ByteBuffer capacity =
                    ByteBuffer.allocate(32).putLong(node.blocks() - 1).putInt(BLOCK_BYTES);
            send(DATA_IN, WITH_STATUS, tag, capacity.array());
            return;
        }
        int block = (int) Objects.checkIndex(in.getLong(at + CDB + 2), node.blocks());
        Check.invariant(in.getInt(at + CDB + 10) == 1, "only requests of one block");
        if (operation == WRITE_16 && dataBytes == BLOCK_BYTES) {
            node.write(block, in, () -> send(RESPONSE, FINAL, tag, NO_DATA));
        } else {
            Check.invariant(operation == READ_16, "operation %s", operation);
            node.read(block, data -> send(DATA_IN, WITH_STATUS, tag, data));
        }
    }

    /** All of these PDUs have the same layout, and zeros mean success. */
    private void send(int opcode, int flags, int tag, byte[] data) {
        ByteBuf out = out();
        out.writeByte(opcode).writeByte(flags).writeShort(0).writeInt(data.length).writeLong(0);
        out.writeInt(tag).writeInt(0).writeInt(statSn++).writeInt(expCmdSn);
        out.writeInt(expCmdSn + WINDOW - 1).writeInt(0).writeLong(0);
        out.writeBytes(data).writeZero(padded(data.length) - data.length);
    }

    private static int padded(int bytes) {
        return (bytes + 3) & ~3;
    }
}
