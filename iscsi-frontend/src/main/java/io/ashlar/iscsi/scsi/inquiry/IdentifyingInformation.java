package io.ashlar.iscsi.scsi.inquiry;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * REPORT IDENTIFYING INFORMATION and REPORT TIMESTAMP, SPC-4 sections 6.32 and 6.38. Hosts can set
 * neither: the administrator names volumes, and nodes have their own clocks.
 */
public final class IdentifyingInformation {
    private static final int INFORMATION_TYPE_AT = 10;

    /** Information types, SPC-4 section 5.6, shifted left by one bit as in the CDB. */
    private static final int BINARY = 0x00;

    private static final int TEXT = 0x04;
    private static final int SUPPORTED = 0xFE;

    /** The maximum length of each type. */
    private static final int BINARY_BYTES_MAX = 64;

    private static final int TEXT_BYTES_MAX = 256;
    private static final int HEADER_BYTES = 4;

    /** TIMESTAMP ORIGIN: by methods outside the standards. */
    private static final int BY_OTHERS = 3;

    private IdentifyingInformation() {}

    /**
     * The text information is the volume's name. The other type is host-assigned, and so is empty.
     */
    public static void identify(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] information =
                switch (Cdb.u8(task.cdb(), INFORMATION_TYPE_AT)) {
                    case BINARY -> new byte[0];
                    case TEXT -> text(unit.volume().name());
                    case SUPPORTED -> supported();
                    default -> null;
                };
        if (information == null) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
            return;
        }
        byte[] data = new byte[HEADER_BYTES + information.length];
        Cdb.put16(data, 2, information.length);
        System.arraycopy(information, 0, data, HEADER_BYTES, information.length);
        task.respond(data, Cdb.u32(task.cdb(), 6));
    }

    /** Null-terminated UTF-8. Volume names are far below the length limit. */
    private static byte[] text(String name) {
        byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
        return Arrays.copyOf(utf8, utf8.length + 1);
    }

    private static byte[] supported() {
        byte[] types = new byte[8];
        types[0] = BINARY;
        Cdb.put16(types, 2, BINARY_BYTES_MAX);
        types[4] = TEXT;
        Cdb.put16(types, 6, TEXT_BYTES_MAX);
        return types;
    }

    public static void timestamp(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] data = new byte[12];
        Cdb.put16(data, 0, data.length - 2);
        data[2] = BY_OTHERS;
        long millis = nexus.clock().millis();
        Cdb.put16(data, 4, (int) (millis >> 32));
        Cdb.put32(data, 6, millis);
        task.respond(data, Cdb.u32(task.cdb(), 6));
    }
}
