package io.ashlar.iscsi.scsi.block;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiTask;

/**
 * READ DEFECT DATA (10) and (12), SBC-4 sections 5.22 and 5.23. The lists are always empty, since
 * corrupt blocks are repaired in place from another replica.
 */
public final class Defects {
    /** REQ_PLIST, REQ_GLIST and the format, which come back as PLISTV, GLISTV and the format. */
    private static final int WHAT_MASK = 0x1F;

    private static final int HEADER_BYTES_10 = 4;
    private static final int HEADER_BYTES_12 = 8;

    private Defects() {}

    public static void read10(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] data = new byte[HEADER_BYTES_10];
        data[1] = (byte) (task.cdb()[2] & WHAT_MASK);
        task.respond(data, Cdb.u16(task.cdb(), 7));
    }

    public static void read12(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] data = new byte[HEADER_BYTES_12];
        data[1] = (byte) (task.cdb()[1] & WHAT_MASK);
        task.respond(data, Cdb.u32(task.cdb(), 6));
    }
}
