package io.ashlar.nvme.command;

import io.ashlar.common.InitiatorName;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Connect, base specification section 6.3: the command's own fields and its data.
 *
 * @param format of the request; only 0 is known
 * @param queueId 0 is the admin queue
 * @param queueEntries SQSIZE, counted from 1 here
 * @param hasFlowControl whether the host wants SQHD in completions
 * @param keepAliveMillis KATO; 0 for none
 * @param hostId 16 bytes in hexadecimal
 * @param controllerId {@link #ANY_CONTROLLER} for the admin queue
 * @param subsystem NQN of the subsystem
 * @param host NQN of the host
 */
public record ConnectRequest(
        int format,
        int queueId,
        int queueEntries,
        boolean hasFlowControl,
        long keepAliveMillis,
        String hostId,
        int controllerId,
        String subsystem,
        String host) {
    /** Length of its data, in bytes. */
    public static final int DATA_BYTES = 1024;

    /** The controller is to be chosen by the subsystem. */
    public static final int ANY_CONTROLLER = 0xFFFF;

    // Parameter offsets, as reported in a failed Connect response.
    public static final int QUEUE_ID = 42;
    public static final int QUEUE_SIZE = 44;
    public static final int HOST_ID = 0;
    public static final int CONTROLLER_ID = 16;
    public static final int SUBSYSTEM = 256;
    public static final int HOST = 512;

    private static final int NQN_FIELD_BYTES = 256;
    private static final int NO_FLOW_CONTROL = 0x04;

    /** An invalid parameter. */
    public static final class InvalidException extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final int offset;

        InvalidException(int offset, String message) {
            super(message);
            this.offset = offset;
        }

        /** The parameter's offset in the data. */
        public int offset() {
            return offset;
        }
    }

    /**
     * @param data {@value #DATA_BYTES} bytes
     * @throws InvalidException if an NQN is invalid
     */
    public static ConnectRequest decode(SubmissionEntry entry, byte[] data) {
        ByteBuf in = Unpooled.wrappedBuffer(data);
        return new ConnectRequest(
                entry.dword10() & 0xFFFF,
                entry.dword10() >>> 16,
                (entry.dword11() & 0xFFFF) + 1,
                (entry.dword11() >>> 16 & NO_FLOW_CONTROL) == 0,
                Integer.toUnsignedLong(entry.dword12()),
                HexFormat.of().formatHex(data, HOST_ID, HOST_ID + 16),
                in.getUnsignedShortLE(CONTROLLER_ID),
                name(data, SUBSYSTEM),
                name(data, HOST));
    }

    private static String name(byte[] data, int at) {
        int length = 0;
        while (length < NQN_FIELD_BYTES && data[at + length] != 0) {
            length++;
        }
        byte[] bytes = Arrays.copyOfRange(data, at, at + length);
        try {
            String name =
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            if (InitiatorName.isNqn(name)) {
                return name;
            }
        } catch (CharacterCodingException e) {
            // invalid UTF-8 is reported below
        }
        throw new InvalidException(at, "no NVMe qualified name of at most 223 bytes");
    }
}
