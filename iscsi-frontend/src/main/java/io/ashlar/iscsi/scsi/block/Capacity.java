package io.ashlar.iscsi.scsi.block;

import io.ashlar.common.Sizes;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiTask;

/**
 * READ CAPACITY (10) and (16): SBC-3 sections 5.15 and 5.16. A host reads the capacity when it
 * creates a device, so that counts as a use of the volume.
 */
public final class Capacity {
    private static final int BYTES_10 = 8;
    private static final int BYTES_16 = 32;
    public static final int TRAITS_BYTES = 8;
    private static final long LBA_MAX_10 = 0xFFFF_FFFFL;

    /** Unmapped blocks exist (LBPME) and read as zeros (LBPRZ). */
    private static final int LBPME_LBPRZ = 0xC0;

    private Capacity() {}

    public static void read10(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] data = new byte[BYTES_10];
        Cdb.put32(data, 0, Math.min(unit.blocks() - 1, LBA_MAX_10));
        Cdb.put32(data, 4, unit.blockBytes());
        task.use(unit.volume().id(), () -> task.respond(data, BYTES_10));
    }

    public static void read16(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] data = new byte[BYTES_16];
        Cdb.put64(data, 0, unit.blocks() - 1);
        System.arraycopy(blockTraits(unit), 0, data, 8, TRAITS_BYTES);
        task.use(unit.volume().id(), () -> task.respond(data, Cdb.u32(task.cdb(), 10)));
    }

    /** Returns bytes 8 to 15 of READ CAPACITY (16): the block properties. */
    public static byte[] blockTraits(LogicalUnit unit) {
        byte[] data = new byte[TRAITS_BYTES];
        Cdb.put32(data, 0, unit.blockBytes());
        data[5] = (byte) Integer.numberOfTrailingZeros(Sizes.BLOCK_BYTES / unit.blockBytes());
        data[6] = (byte) LBPME_LBPRZ;
        return data;
    }
}
