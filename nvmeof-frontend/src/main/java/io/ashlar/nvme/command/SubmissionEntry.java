package io.ashlar.nvme.command;

import io.netty.buffer.ByteBuf;

/**
 * Submission queue entry: a command, base specification section 3.3.3.1.
 *
 * @param opcode what to do
 * @param fuse 0 unless it is one of two fused commands
 * @param commandId unique among the queue's commands that are not completed
 * @param namespaceId NSID; of a Fabrics command its lowest byte is the command's type
 * @param sglAddress of the data's descriptor; an offset if the data is in the capsule
 * @param sglLength how much data there is, in bytes
 * @param sglKey the remote key of a keyed descriptor, otherwise 0
 * @param sglType type and subtype of the descriptor
 * @param dword10 CDW10, and so on
 */
public record SubmissionEntry(
        int opcode,
        int fuse,
        int commandId,
        int namespaceId,
        long sglAddress,
        long sglLength,
        int sglKey,
        int sglType,
        int dword10,
        int dword11,
        int dword12,
        int dword13,
        int dword14,
        int dword15) {
    public static final int BYTES = 64;

    /** Descriptor of data in the capsule. */
    public static final int SGL_IN_CAPSULE = 0x01;

    /** Descriptor of data that the transport moves. */
    public static final int SGL_TRANSPORT = 0x5A;

    /** Descriptor of host memory, for RDMA. */
    public static final int SGL_KEYED = 0x40;

    /** The same, with a key that the response should invalidate. */
    public static final int SGL_KEYED_INVALIDATE = 0x4F;

    private static final int OPCODE = 0;
    private static final int FLAGS = 1;
    private static final int FUSE_MASK = 0x03;
    private static final int COMMAND_ID = 2;
    private static final int NSID = 4;
    private static final int SGL_ADDRESS = 24;
    private static final int SGL_LENGTH = 32;
    private static final int SGL_KEY = 35;
    private static final int SGL_TYPE = 39;
    private static final int CDW10 = 40;

    public static SubmissionEntry decode(ByteBuf in, int at) {
        int type = in.getUnsignedByte(at + SGL_TYPE);
        return new SubmissionEntry(
                in.getUnsignedByte(at + OPCODE),
                in.getUnsignedByte(at + FLAGS) & FUSE_MASK,
                in.getUnsignedShortLE(at + COMMAND_ID),
                in.getIntLE(at + NSID),
                in.getLongLE(at + SGL_ADDRESS),
                isKeyed(type)
                        ? in.getUnsignedMediumLE(at + SGL_LENGTH)
                        : in.getUnsignedIntLE(at + SGL_LENGTH),
                isKeyed(type) ? in.getIntLE(at + SGL_KEY) : 0,
                type,
                in.getIntLE(at + CDW10),
                in.getIntLE(at + CDW10 + 4),
                in.getIntLE(at + CDW10 + 8),
                in.getIntLE(at + CDW10 + 12),
                in.getIntLE(at + CDW10 + 16),
                in.getIntLE(at + CDW10 + 20));
    }

    private static boolean isKeyed(int type) {
        return type == SGL_KEYED || type == SGL_KEYED_INVALIDATE;
    }

    public boolean isKeyed() {
        return isKeyed(sglType);
    }

    /** CDW10 and CDW11: where reads, writes and the like begin. */
    public long firstBlock() {
        return Integer.toUnsignedLong(dword10) | (long) dword11 << 32;
    }

    /** The number of blocks; CDW12 holds it zero-based. */
    public int blocks() {
        return (dword12 & 0xFFFF) + 1;
    }

    /** The type of a Fabrics command. */
    public int fabricsType() {
        return namespaceId & 0xFF;
    }
}
