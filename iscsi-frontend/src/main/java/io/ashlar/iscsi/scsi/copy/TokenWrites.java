package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.ByteRange;
import java.util.Arrays;
import java.util.List;

/**
 * WRITE USING TOKEN, SBC-4 section 5.59: the array writes the data behind a ROD token.
 *
 * <pre>
 * WRITE USING TOKEN DATA LENGTH, 2; IMMED and DEL_TKN, 1; reserved, 5; OFFSET INTO ROD, 8;
 * ROD TOKEN, 512; reserved, 6; BLOCK DEVICE RANGE DESCRIPTOR LENGTH, 2; descriptors
 * </pre>
 */
public final class TokenWrites {
    public static final int ACTION = 0x11;
    private static final int OFFSET = 8;
    private static final int TOKEN = 16;
    private static final int RANGES = 534;
    private static final int HEADER_BYTES = 536;
    private static final int DATA_LENGTH_MIN = 0x226;
    private static final int IMMEDIATE = 0x01;

    /** The size of a list with one descriptor more than the limit. */
    private static final int LIST_BYTES_MAX =
            HEADER_BYTES + (TokenRanges.RANGES_MAX + 1) * TokenRanges.DESCRIPTOR_BYTES;

    private TokenWrites() {}

    public static void write(CopyNexus nexus, LogicalUnit unit, ScsiTask task) {
        long length = Cdb.u32(task.cdb(), 10);
        if (length == 0) {
            task.good();
        } else if (length < HEADER_BYTES) {
            task.check(Sense.PARAMETER_LIST_LENGTH);
        } else {
            task.receive((int) Math.min(length, LIST_BYTES_MAX), () -> onList(nexus, unit, task));
        }
    }

    private static void onList(CopyNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] list = task.received().toByteArray();
        if (list.length < HEADER_BYTES) {
            task.check(Sense.PARAMETER_LIST_LENGTH);
            return;
        }
        int dataLength = Cdb.u16(list, 0);
        if (dataLength < DATA_LENGTH_MIN || dataLength != Cdb.u16(list, RANGES) + RANGES) {
            task.check(Sense.INVALID_FIELD_IN_LIST);
            return;
        }
        List<ByteRange> to;
        try {
            to = TokenRanges.parse(list, RANGES, unit);
        } catch (Refusal refusal) {
            task.check(refusal.sense());
            return;
        }
        byte[] token = Arrays.copyOfRange(list, TOKEN, TOKEN + RodToken.BYTES);
        long offset = Cdb.i64(list, OFFSET);
        RodToken.find(
                token,
                nexus.volumes().clusterId(),
                task,
                rod -> begin(nexus, unit, task, list, to, rod, offset));
    }

    private static void begin(
            CopyNexus nexus,
            LogicalUnit unit,
            ScsiTask task,
            byte[] list,
            List<ByteRange> to,
            Rod rod,
            long offset) {
        if (offset < 0 || offset >= (rod.bytes() + unit.blockBytes() - 1) / unit.blockBytes()) {
            task.check(Sense.INVALID_FIELD_IN_LIST);
            return;
        }
        int listId = (int) Cdb.u32(task.cdb(), 6);
        Sense refusal = nexus.copies().refusal(listId);
        if (refusal != null) {
            task.check(refusal);
            return;
        }
        CopyOperation copy = new CopyOperation(task, ACTION, unit);
        nexus.copies().add(listId, copy);
        if ((list[2] & IMMEDIATE) != 0) {
            copy.continueInBackground();
        }
        new RodCopy(copy, rod, offset * unit.blockBytes(), to).start();
    }
}
