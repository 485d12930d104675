package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;

/**
 * Commands Supported and Effects log page, base specification section 5.16.1.6: an entry for each
 * opcode of the admin queue, then of I/O queues.
 */
public final class EffectsLog {
    private static final int BYTES = 4096;
    private static final int IO_COMMANDS = 1024;
    private static final int SUPPORTED = 1;
    private static final int CHANGES_CONTENTS = 1 << 1;

    private static final int[] ADMIN = {
        Opcodes.GET_LOG_PAGE,
        Opcodes.IDENTIFY,
        Opcodes.ABORT,
        Opcodes.SET_FEATURES,
        Opcodes.GET_FEATURES,
        Opcodes.ASYNCHRONOUS_EVENT_REQUEST,
        Opcodes.KEEP_ALIVE
    };

    private static final int[] READING = {
        Opcodes.FLUSH,
        Opcodes.READ,
        Opcodes.COMPARE,
        Opcodes.VERIFY,
        Opcodes.RESERVATION_REGISTER,
        Opcodes.RESERVATION_REPORT,
        Opcodes.RESERVATION_ACQUIRE,
        Opcodes.RESERVATION_RELEASE
    };

    private static final int[] WRITING = {
        Opcodes.WRITE, Opcodes.WRITE_ZEROES, Opcodes.DATASET_MANAGEMENT, Opcodes.COPY
    };

    private EffectsLog() {}

    public static Payload encode() {
        Structure data = new Structure(BYTES);
        for (int opcode : ADMIN) {
            data.u32(4 * opcode, SUPPORTED);
        }
        for (int opcode : READING) {
            data.u32(IO_COMMANDS + 4 * opcode, SUPPORTED);
        }
        for (int opcode : WRITING) {
            data.u32(IO_COMMANDS + 4 * opcode, SUPPORTED | CHANGES_CONTENTS);
        }
        return data.done();
    }
}
