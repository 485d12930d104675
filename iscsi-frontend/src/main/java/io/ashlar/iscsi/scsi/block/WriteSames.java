package io.ashlar.iscsi.scsi.block;

import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.iscsi.scsi.task.TimeLimit;
import io.ashlar.volume.IoRequest;

/** WRITE SAME (10) and (16), SBC-3 sections 5.45 and 5.46. */
public final class WriteSames {
    /** The most bytes per command, which bounds the duration for a non-zero pattern. */
    private static final int BYTES_MAX = 32 * 1024 * 1024;

    /** The most that WRITE SAME (10) can specify. */
    private static final int BLOCKS_MAX = 0xFFFF;

    private static final int ANCHOR = 0x10;
    private static final int UNMAP = 0x08;

    /** NDOB. The command table rejects it for WRITE SAME (10). */
    private static final int NO_DATA_OUT = 0x01;

    /** The bytes per step for a non-zero pattern. */
    private static final int STEP_BYTES = 1024 * 1024;

    private WriteSames() {}

    /** Reported as MAXIMUM WRITE SAME LENGTH, in blocks. */
    public static int blocksMax(int blockBytes) {
        return Math.min(BLOCKS_MAX, BYTES_MAX / blockBytes);
    }

    public static void same(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        byte[] cdb = task.cdb();
        long lba = Cdb.lba(cdb);
        long blocks = Cdb.blocks(cdb);
        int flags = cdb[1];
        Transfers.checkUnprotected(cdb);
        if ((flags & ANCHOR) != 0) {
            // nothing can be anchored here: ANC_SUP is 0
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        unit.checkRange(lba, blocks);
        // a length of 0 would mean up to the end, which WSNZ in VPD page B0h rules out
        if (blocks == 0 || blocks > blocksMax(unit.blockBytes())) {
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        boolean unmap = (flags & UNMAP) != 0;
        long offset = lba * unit.blockBytes();
        long bytes = blocks * unit.blockBytes();
        if ((flags & NO_DATA_OUT) != 0) {
            zero(nexus, unit, task, offset, bytes, unmap);
            return;
        }
        if (task.offeredBytes() != unit.blockBytes()) {
            // The host must send exactly one block. On a protected unit, libiscsi's test suite
            // expects the protection error first.
            throw new Refusal(
                    unit.volume().isWriteProtected()
                            ? Sense.WRITE_PROTECTED
                            : Sense.INVALID_FIELD_IN_CDB);
        }
        task.receive(
                unit.blockBytes(),
                () -> {
                    Payload block = task.received();
                    if (block.isZero()) {
                        zero(nexus, unit, task, offset, bytes, unmap);
                        return;
                    }
                    // UNMAP with a non-zero pattern writes the pattern (5.46)
                    int step = (int) Math.min(bytes, STEP_BYTES);
                    TimeLimit time = TimeLimit.of(task);
                    repeat(nexus, unit, task, time, offset, bytes, block.repeated(step));
                });
    }

    private static void zero(
            ITNexus nexus,
            LogicalUnit unit,
            ScsiTask task,
            long offset,
            long bytes,
            boolean unmap) {
        nexus.submit(
                task,
                new IoRequest.Zero(unit.volume().id(), offset, bytes, unmap),
                _ -> task.good());
    }

    private static void repeat(
            ITNexus nexus,
            LogicalUnit unit,
            ScsiTask task,
            TimeLimit time,
            long offset,
            long left,
            Payload pattern) {
        if (left == 0) {
            task.good();
            return;
        }
        if (time.isOver()) {
            // report too many blocks, so that the host falls back to writing them itself
            task.check(Sense.INVALID_FIELD_IN_CDB);
            return;
        }
        int step = (int) Math.min(left, pattern.length());
        nexus.submit(
                task,
                new IoRequest.Write(unit.volume().id(), offset, pattern.slice(0, step), false),
                _ -> repeat(nexus, unit, task, time, offset + step, left - step, pattern));
    }
}
