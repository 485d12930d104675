package io.ashlar.iscsi.scsi.block;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoRequest;

/** SYNCHRONIZE CACHE (10) and (16), SBC-3 sections 5.26 and 5.27. */
public final class Flushes {
    private Flushes() {}

    public static void sync10(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        flush(nexus, unit, task, Cdb.u32(task.cdb(), 2), Cdb.u16(task.cdb(), 7));
    }

    public static void sync16(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        flush(nexus, unit, task, Cdb.i64(task.cdb(), 2), Cdb.u32(task.cdb(), 10));
    }

    /**
     * Flushes the whole volume, whatever the range. The status waits even with IMMED: an earlier
     * GOOD would guarantee nothing, and a failure would need a deferred error.
     */
    private static void flush(
            ITNexus nexus, LogicalUnit unit, ScsiTask task, long lba, long blocks) {
        if (!unit.isInRange(lba, blocks)) {
            task.check(Sense.LBA_OUT_OF_RANGE);
            return;
        }
        nexus.submit(task, new IoRequest.Flush(unit.volume().id()), _ -> task.good());
    }
}
