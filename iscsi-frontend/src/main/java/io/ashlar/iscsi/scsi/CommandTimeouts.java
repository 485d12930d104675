package io.ashlar.iscsi.scsi;

import io.ashlar.iscsi.scsi.CommandTable.Command;
import io.ashlar.iscsi.scsi.task.Cdb;
import java.util.Set;

/**
 * Command durations for the command timeouts descriptor of REPORT SUPPORTED OPERATION CODES, SPC-4
 * section 6.35.4. A host with a shorter timeout may abort a command during a node failover. The
 * recommended timeouts exceed the lifetime of any delayed command, since an owner accepts none
 * older than 8 s (docs/dev/protocol.md, "Tickets").
 */
enum CommandTimeouts {
    /** Answered by the ingress, with at most one read of the control state. */
    LOCAL(1, 10),
    /** Needs the volume's owner and placement groups, which may have to be replaced first. */
    CLUSTER(5, 30),
    /** Reads or writes more data than a host transfers with one command. */
    LONG(15, 60);

    /** Bytes of the descriptor, its length field included. */
    static final int DESCRIPTOR_BYTES = 12;

    private static final int SERVICE_ACTION_IN_16 = 0x9E;
    private static final int READ_CAPACITY_16 = 0x10;
    private static final int EXTENDED_COPY = 0x83;

    /** TEST UNIT READY, REPORT LUNS, and the commands that describe the unit. */
    private static final Set<Integer> LOCAL_OPCODES =
            Set.of(
                    0x00, 0x03, 0x12, 0x1A, 0x1B, 0x1C, 0x1E, 0x25, 0x34, 0x37, 0x4D, 0x5A, 0x84,
                    0x90, 0xA0, 0xA3, 0xB7);

    /** FORMAT UNIT, which waits for all other hosts' commands, WRITE SAME and UNMAP. */
    private static final Set<Integer> LONG_OPCODES = Set.of(0x04, 0x41, 0x42, 0x93);

    private final int nominalSeconds;
    private final int recommendedSeconds;

    CommandTimeouts(int nominalSeconds, int recommendedSeconds) {
        this.nominalSeconds = nominalSeconds;
        this.recommendedSeconds = recommendedSeconds;
    }

    static CommandTimeouts of(Command command) {
        int opcode = command.opcode();
        if (opcode == SERVICE_ACTION_IN_16) {
            // GET LBA STATUS reads the blocks that it reports
            return command.action() == READ_CAPACITY_16 ? LOCAL : LONG;
        }
        if (LOCAL_OPCODES.contains(opcode)) {
            return LOCAL;
        }
        return opcode == EXTENDED_COPY || LONG_OPCODES.contains(opcode) ? LONG : CLUSTER;
    }

    /** Nominal processing time-out and recommended time-out, in seconds. */
    byte[] descriptor() {
        byte[] descriptor = new byte[DESCRIPTOR_BYTES];
        Cdb.put16(descriptor, 0, DESCRIPTOR_BYTES - 2);
        Cdb.put32(descriptor, 4, nominalSeconds);
        Cdb.put32(descriptor, 8, recommendedSeconds);
        return descriptor;
    }
}
