package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;

/**
 * Commands Supported and Effects log page, base specification section 5.16.1.6: an entry for each
 * opcode of the admin queue, then of I/O queues.
 */
public final class EffectsLog {
    private static final int BYTES = 4096;
    private static final int OPCODES = 256;
    private static final int IO_COMMANDS = 4 * OPCODES;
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

    private EffectsLog() {}

    public static Payload encode() {
        Structure data = new Structure(BYTES);
        for (int opcode : ADMIN) {
            data.u32(4 * opcode, SUPPORTED);
        }
        for (int opcode = 0; opcode < OPCODES; opcode++) {
            if (Opcodes.isOfIo(opcode)) {
                int effects = Opcodes.changesContents(opcode) ? CHANGES_CONTENTS : 0;
                data.u32(IO_COMMANDS + 4 * opcode, SUPPORTED | effects);
            }
        }
        return data.done();
    }
}
