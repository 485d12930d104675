package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;

/** What POPULATE TOKEN and WRITE USING TOKEN have in common. */
final class TokenCommands {
    private static final int IMMEDIATE = 0x01;

    /** The descriptors that are received: one more than the limit. */
    private static final int RANGES_BYTES_MAX =
            (TokenRanges.RANGES_MAX + 1) * TokenRanges.DESCRIPTOR_BYTES;

    private TokenCommands() {}

    /** Receives a list whose range descriptors follow a header of this size. */
    static void receive(ScsiTask task, int headerBytes, ScsiTask.ListHandler next) {
        long length = Cdb.u32(task.cdb(), 10);
        if (length == 0) {
            task.good();
        } else if (length < headerBytes) {
            task.check(Sense.PARAMETER_LIST_LENGTH);
        } else {
            task.receiveList(
                    headerBytes, (int) Math.min(length, headerBytes + RANGES_BYTES_MAX), next);
        }
    }

    /** Starts the command's operation, in the background if its list has IMMED. */
    static CopyOperation begin(
            CopyNexus nexus, LogicalUnit unit, ScsiTask task, int action, byte[] list)
            throws Refusal {
        CopyOperation copy = new CopyOperation(task, action, unit);
        nexus.copies().add((int) Cdb.u32(task.cdb(), 6), copy);
        if ((list[2] & IMMEDIATE) != 0) {
            copy.continueInBackground();
        }
        return copy;
    }
}
