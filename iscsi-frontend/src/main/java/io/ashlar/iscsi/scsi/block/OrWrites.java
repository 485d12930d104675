package io.ashlar.iscsi.scsi.block;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoRequest;

/**
 * ORWRITE (16), SBC-3 section 5.16, with which hosts set bits in a shared bitmap. It atomically ORs
 * the Data-Out buffer into the contents, so it must be within one of the volume's atomic units: 1
 * MiB, unless chunks are smaller. DPO is ignored, and the write is durable on completion regardless
 * of FUA.
 */
public final class OrWrites {

    private OrWrites() {}

    public static void orWrite16(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        byte[] cdb = task.cdb();
        int bytes = Transfers.transferBytes(unit, cdb);
        Transfers.checkUnprotected(cdb);
        long start = Cdb.lba(cdb) * unit.blockBytes();
        int stretch = unit.volume().atomicBytes();
        if (bytes > stretch - start % stretch || task.offeredBytes() < bytes) {
            // must be atomic and complete
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        if (bytes == 0) {
            task.good();
            return;
        }
        task.receive(
                bytes,
                () ->
                        nexus.submit(
                                task,
                                new IoRequest.OrWrite(unit.volume().id(), start, task.received()),
                                _ -> task.good()));
    }
}
