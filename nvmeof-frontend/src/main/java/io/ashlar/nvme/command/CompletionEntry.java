package io.ashlar.nvme.command;

import io.netty.buffer.ByteBuf;

/**
 * Completion queue entry, base specification section 3.3.3.2. Over Fabrics there are neither queue
 * identifier nor phase tag.
 *
 * @param result command-specific dwords 0 and 1 @param head SQHD, the submission queue head
 * @param commandId the command
 * @param status a {@link Status} constant
 */
public record CompletionEntry(long result, int head, int commandId, int status) {
    public static final int BYTES = 16;

    /** SQHD when flow control is disabled. */
    public static final int NO_HEAD = 0xFFFF;

    private static final int SQHD = 8;
    private static final int COMMAND_ID = 12;
    private static final int STATUS = 14;

    /** The destination must be zeroed. */
    public void encode(ByteBuf out, int at) {
        out.setLongLE(at, result).setShortLE(at + SQHD, head);
        out.setShortLE(at + COMMAND_ID, commandId).setShortLE(at + STATUS, status << 1);
    }
}
