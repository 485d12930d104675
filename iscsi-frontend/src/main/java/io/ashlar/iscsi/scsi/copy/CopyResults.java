package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;

/**
 * RECEIVE COPY STATUS (LID4), RECEIVE ROD TOKEN INFORMATION and COPY OPERATION ABORT, SPC-4
 * sections 6.24, 6.26 and 6.3: report a copy operation's status, or abort it.
 *
 * <pre>
 * AVAILABLE DATA, 4; service action, 1; COPY OPERATION STATUS, 1; OPERATION COUNTER, 2;
 * ESTIMATED STATUS UPDATE DELAY, 4; completion status, 1; length of the sense data field, 1;
 * sense data length, 1; TRANSFER COUNT UNITS, 1; TRANSFER COUNT, 8; SEGMENTS PROCESSED, 2;
 * reserved, 6; sense data; then of tokens: length, 4; for each: reserved, 2; ROD TOKEN, 512
 * </pre>
 */
public final class CopyResults {
    private static final int HEADER_BYTES = 32;
    private static final int IN_BYTES = 0x00;
    private static final int IN_BLOCKS = 0xF1;
    private static final long NO_DELAY = 0xFFFF_FFFEL;
    private static final long DELAY_MILLIS = 100;
    private static final long ABORT_LOOK_NANOS = 5_000_000;

    private CopyResults() {}

    public static void status(CopyNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        CopyOperation copy = nexus.copies().get((int) Cdb.u32(task.cdb(), 2));
        task.respond(describe(copy, unit, 0), Cdb.u32(task.cdb(), 10));
    }

    public static void tokenInformation(CopyNexus nexus, LogicalUnit unit, ScsiTask task)
            throws Refusal {
        CopyOperation copy = nexus.copies().get((int) Cdb.u32(task.cdb(), 2));

        byte[] token = copy.token();
        int descriptor = token.length == 0 ? 0 : 2 + token.length;
        byte[] data = describe(copy, unit, 4 + descriptor);
        if (descriptor > 0) {
            Cdb.put32(data, data.length - descriptor - 4, descriptor);
            System.arraycopy(token, 0, data, data.length - token.length, token.length);
        }
        long allocation = Cdb.u32(task.cdb(), 10);
        if (allocation == 0 || allocation >= data.length) {
            copy.tokenTaken();
        }
        task.respond(data, allocation);
    }

    /**
     * @param more bytes that follow
     */
    private static byte[] describe(CopyOperation copy, LogicalUnit unit, int more) {
        Sense sense = copy.sense();
        byte[] told = sense == null ? new byte[0] : sense.encode(unit.hasDescriptorSense());
        int room = (told.length + 3) & ~3;
        byte[] data = new byte[HEADER_BYTES + room + more];
        Cdb.put32(data, 0, data.length - 4L);
        data[4] = (byte) copy.action();
        data[5] = (byte) copy.status();
        Cdb.put32(data, 8, copy.isInProgress() ? DELAY_MILLIS : NO_DELAY);
        data[12] = (byte) copy.completion();
        data[13] = (byte) room;
        data[14] = (byte) told.length;
        boolean isOfTokens = copy.action() != ExtendedCopies.ACTION;
        data[15] = (byte) (isOfTokens ? IN_BLOCKS : IN_BYTES);
        Cdb.put64(data, 16, isOfTokens ? copy.bytes() / copy.unit().blockBytes() : copy.bytes());
        Cdb.put16(data, 24, copy.segments());
        System.arraycopy(told, 0, data, HEADER_BYTES, told.length);
        return data;
    }

    /** Completes once the operation has no I/O in flight. */
    public static void abort(CopyNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        CopyOperation copy = nexus.copies().get((int) Cdb.u32(task.cdb(), 2));
        if (!copy.isInProgress()) {
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        copy.cancel();
        awaitEnd(copy, task);
    }

    private static void awaitEnd(CopyOperation copy, ScsiTask task) {
        if (copy.isInProgress()) {
            task.later(ABORT_LOOK_NANOS, () -> awaitEnd(copy, task));
        } else {
            task.good();
        }
    }
}
