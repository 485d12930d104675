package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.Completion;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.ByteRange;
import io.ashlar.volume.CopyPoint;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.List;

/**
 * POPULATE TOKEN, SBC-4 section 5.12: creates a token for the current contents of some ranges. The
 * host fetches it with RECEIVE ROD TOKEN INFORMATION.
 *
 * <pre>
 * POPULATE TOKEN DATA LENGTH, 2; IMMED and RTV, 1; reserved, 1; INACTIVITY TIMEOUT, 4;
 * ROD TYPE, 4; reserved, 2; BLOCK DEVICE RANGE DESCRIPTOR LENGTH, 2; descriptors
 * </pre>
 */
public final class PopulateTokens {
    public static final int ACTION = 0x10;
    private static final int RANGES = 14;
    private static final int HEADER_BYTES = 16;
    private static final int DATA_LENGTH_MIN = 0x1E;

    private static final int TYPE_VALID = 0x02;

    private PopulateTokens() {}

    public static void populate(CopyNexus nexus, LogicalUnit unit, ScsiTask task) {
        TokenCommands.receive(task, HEADER_BYTES, list -> onList(nexus, unit, task, list));
    }

    private static void onList(CopyNexus nexus, LogicalUnit unit, ScsiTask task, byte[] list)
            throws Refusal {
        long type = (list[2] & TYPE_VALID) != 0 ? Cdb.u32(list, 8) : RodToken.POINT_IN_TIME;
        if (Cdb.u16(list, 0) < DATA_LENGTH_MIN
                || Cdb.u32(list, 4) > CopyPoint.LIFETIME_SECONDS
                || !RodToken.isPointInTime(type)) {
            throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
        }
        List<ByteRange> ranges = TokenRanges.parse(list, RANGES, unit);
        CopyOperation copy = TokenCommands.begin(nexus, unit, task, ACTION, list);
        if (ranges.isEmpty()) {
            copy.end(Completion.GOOD); // no token for an empty list
            return;
        }
        copy.submit(
                new IoRequest.TakeCopyPoint(unit.volume().id(), ranges),
                result -> onKept(nexus, copy, type, ranges, result));
    }

    private static void onKept(
            CopyNexus nexus,
            CopyOperation copy,
            long type,
            List<ByteRange> ranges,
            IoResult result) {
        if (!(result instanceof IoResult.CopyPointTaken(CopyPoint point))) {
            copy.end(Completion.check(Sense.INTERNAL));
            return;
        }
        copy.give(
                RodToken.make(
                        type,
                        nexus.volumes().clusterId(),
                        copy.unit(),
                        point,
                        ranges,
                        nexus.nonces().next(RodToken.NONCE_BYTES)));
        copy.copied(ranges.stream().mapToLong(ByteRange::bytes).sum());
        copy.end(Completion.GOOD);
    }
}
