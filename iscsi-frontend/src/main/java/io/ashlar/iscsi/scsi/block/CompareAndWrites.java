package io.ashlar.iscsi.scsi.block;

import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ErrorMapping;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;

/**
 * COMPARE AND WRITE, SBC-3 section 5.2, for one logical block. The Data-Out buffer has the expected
 * contents, then the new ones. DPO is ignored, and the write is durable on completion regardless of
 * FUA.
 */
public final class CompareAndWrites {
    /** The maximum compare and write length of VPD page B0h, in logical blocks. */
    public static final int BLOCKS_MAX = 1;

    private CompareAndWrites() {}

    public static void run(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        byte[] cdb = task.cdb();
        long lba = Cdb.lba(cdb);
        int blocks = Cdb.u8(cdb, 13);
        Transfers.checkUnprotected(cdb);
        if (blocks > BLOCKS_MAX) {
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        unit.checkRange(lba, blocks);
        int bytes = unit.blockBytes();
        if (task.offeredBytes() != 2L * blocks * bytes) {
            // no partial comparison or write; this also catches 256 blocks, which encode as 0
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        if (blocks == 0) {
            task.good();
            return;
        }
        task.receive(
                2 * bytes,
                () -> {
                    Payload both = task.received();
                    submit(
                            task,
                            new IoRequest.CompareAndWrite(
                                    unit.volume().id(),
                                    lba * bytes,
                                    both.slice(0, bytes),
                                    both.slice(bytes, bytes)));
                });
    }

    private static void submit(ScsiTask task, IoRequest.CompareAndWrite request) {
        task.submit(
                request,
                result -> {
                    switch (result) {
                        case IoResult.Done _ -> task.good();
                        case IoResult.Miscompared(int offset) ->
                                task.check(Sense.MISCOMPARE.with(offset));
                        case IoResult.CopyPointTaken _ ->
                                task.check(Sense.INTERNAL); // not a result of this request
                        case IoResult.Failed(var error) ->
                                ErrorMapping.fail(task, error, task.hasOtherTasks());
                    }
                });
    }
}
