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
    private static final int ACTION = 0x11;
    private static final int OFFSET = 8;
    private static final int TOKEN = 16;
    private static final int RANGES = 534;
    private static final int HEADER_BYTES = 536;
    private static final int DATA_LENGTH_MIN = 0x226;

    private TokenWrites() {}

    public static void write(CopyNexus nexus, LogicalUnit unit, ScsiTask task) {
        TokenCommands.receive(task, HEADER_BYTES, list -> onList(nexus, unit, task, list));
    }

    private static void onList(CopyNexus nexus, LogicalUnit unit, ScsiTask task, byte[] list)
            throws Refusal {
        int dataLength = Cdb.u16(list, 0);
        if (dataLength < DATA_LENGTH_MIN || dataLength != Cdb.u16(list, RANGES) + RANGES) {
            throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
        }
        List<ByteRange> to = TokenRanges.parse(list, RANGES, unit);
        byte[] token = Arrays.copyOfRange(list, TOKEN, TOKEN + RodToken.BYTES);
        long offset = Cdb.i64(list, OFFSET);
        RodToken.find(
                token,
                nexus.volumes().clusterId(),
                task,
                rod -> {
                    if (offset < 0
                            || offset
                                    >= (rod.bytes() + unit.blockBytes() - 1) / unit.blockBytes()) {
                        throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
                    }
                    CopyOperation copy = TokenCommands.begin(nexus, unit, task, ACTION, list);
                    new RodCopy(copy, rod, offset * unit.blockBytes(), to).start();
                });
    }
}
