package io.ashlar.iscsi.scsi.block;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.volume.IoRequest;

/** SYNCHRONIZE CACHE (10) and (16), SBC-3 sections 5.26 and 5.27. */
public final class Flushes {
    private Flushes() {}

    /**
     * Flushes the whole volume, whatever the range. The status waits even with IMMED: an earlier
     * GOOD would guarantee nothing, and a failure would need a deferred error.
     */
    public static void sync(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        unit.checkRange(Cdb.lba(task.cdb()), Cdb.blocks(task.cdb()));
        nexus.submit(task, new IoRequest.Flush(unit.volume().id()), _ -> task.good());
    }
}
