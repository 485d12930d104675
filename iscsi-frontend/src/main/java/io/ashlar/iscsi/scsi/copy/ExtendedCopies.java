package io.ashlar.iscsi.scsi.copy;

import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.scsi.copy.CopyList.Extent;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.Completion;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.iscsi.scsi.task.TimeLimit;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.Iterator;

/**
 * EXTENDED COPY (LID1), RECEIVE COPY STATUS and RECEIVE COPY OPERATING PARAMETERS, SPC-4 sections
 * 6.4 and 6.17 to 6.19. The array copies the data without transferring it to the host. A copy runs
 * as the host's reads and writes on the command's path. Owners admit them with the command's stamp,
 * so none takes effect after the host has switched paths, and reservations apply to both units.
 *
 * <p>The command completes only when everything is copied, so it is aborted like any other. If it
 * takes too long it fails, and hosts fall back to copying the data themselves.
 */
public final class ExtendedCopies {
    /** Data of one step, bytes. */
    private static final int STEP_BYTES = 1024 * 1024;

    /** The longest list that is parsed. A valid one is shorter. */
    private static final int LIST_BYTES_MAX = 64 * 1024;

    static final int ACTION = 0x00;

    private static final int STATUS_BYTES = 12;
    private static final int IN_PROGRESS = 0;
    private static final int DONE = 1;
    private static final int ENDED_WITH_ERRORS = 2;

    /** Excluding the descriptor type codes that follow. */
    private static final int PARAMETERS_BYTES = 44;

    private static final int HELD_DATA_DISCARDED = 0x80;
    private static final int IN_KIBIBYTES = 1;
    private static final int SUPPORTS_NO_LIST_ID = 1;

    /** Log2 of the copy granularity, in bytes. */
    static final int GRANULARITY = 9;

    private ExtendedCopies() {}

    public static void copy(CopyNexus nexus, LogicalUnit unit, ScsiTask task) {
        long length = Cdb.u32(task.cdb(), 10);
        if (length == 0) {
            task.good();
        } else if (length < CopyList.HEADER_BYTES || length > LIST_BYTES_MAX) {
            task.check(Sense.PARAMETER_LIST_LENGTH);
        } else {
            task.receiveList(
                    (int) length,
                    (int) length,
                    list -> onList(nexus, unit, task, CopyList.parse(list, nexus.units())));
        }
    }

    private static void onList(CopyNexus nexus, LogicalUnit unit, ScsiTask task, CopyList list) {
        if (list.isWritable()) {
            start(nexus, unit, task, list);
            return;
        }
        // Owners would reject a protected unit only segment by segment. This node's view may be
        // stale, so refresh it.
        task.reservations(
                unit.volume().id(),
                _ -> {
                    nexus.refresh();
                    if (list.isWritable()) {
                        start(nexus, unit, task, list);
                    } else {
                        task.check(Sense.WRITE_PROTECTED);
                    }
                });
    }

    private static void start(CopyNexus nexus, LogicalUnit unit, ScsiTask task, CopyList list) {
        CopyOperation copy = new CopyOperation(task, ACTION, unit);
        if (list.listId() >= 0) {
            try {
                nexus.copies().add(list.listId(), copy);
            } catch (Refusal refusal) {
                task.check(refusal.sense());
                return;
            }
        }
        if (list.extents().isEmpty()) {
            copy.end(Completion.GOOD);
            return;
        }
        TimeLimit time = TimeLimit.of(task);
        task.reserve(STEP_BYTES, () -> next(copy, time, list.extents().iterator()));
    }

    private static void next(CopyOperation copy, TimeLimit time, Iterator<Extent> extents) {
        if (!extents.hasNext()) {
            copy.end(Completion.GOOD);
            return;
        }
        Extent extent = extents.next();
        step(
                copy,
                time,
                extent,
                0,
                () -> {
                    copy.copied(extent.bytes());
                    copy.segmentDone();
                    next(copy, time, extents);
                });
    }

    private static void step(
            CopyOperation copy, TimeLimit time, Extent extent, long done, Runnable then) {
        if (done == extent.bytes()) {
            then.run();
            return;
        }
        if (time.isOver()) {
            copy.end(Completion.check(Sense.COPY_UNDERRUN));
            return;
        }
        int bytes = (int) Math.min(STEP_BYTES, extent.bytes() - done);
        copy.submit(
                new IoRequest.Read(extent.from().volume().id(), extent.fromByte() + done, bytes),
                read ->
                        copy.submit(
                                write(extent, extent.toByte() + done, data(read)),
                                _ -> step(copy, time, extent, done + bytes, then)));
    }

    private static Payload data(IoResult read) {
        return read instanceof IoResult.Done(Payload data) ? data : Payload.EMPTY;
    }

    /** Zero data is deallocated at the destination. */
    private static IoRequest write(Extent extent, long toByte, Payload data) {
        return data.isZero()
                ? new IoRequest.Zero(extent.to().volume().id(), toByte, data.length(), true)
                : new IoRequest.Write(extent.to().volume().id(), toByte, data, false);
    }

    /** RECEIVE COPY STATUS (LID1), SPC-4 section 6.17. */
    public static void status(CopyNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        int listId = Cdb.u8(task.cdb(), 2);
        CopyOperation copy = nexus.copies().get(listId);

        if (!copy.isInProgress()) {
            nexus.copies().forget(listId);
        }
        byte[] data = new byte[STATUS_BYTES];
        Cdb.put32(data, 0, STATUS_BYTES - 4);
        data[4] = (byte) (HELD_DATA_DISCARDED | status(copy));
        Cdb.put16(data, 5, copy.segments());
        data[7] = IN_KIBIBYTES;
        Cdb.put32(data, 8, copy.bytes() >> 10);
        task.respond(data, Cdb.u32(task.cdb(), 10));
    }

    /** COPY COMMAND STATUS, SPC-4 table 254. */
    private static int status(CopyOperation copy) {
        return copy.isInProgress() ? IN_PROGRESS : copy.isGood() ? DONE : ENDED_WITH_ERRORS;
    }

    /** RECEIVE COPY OPERATING PARAMETERS, SPC-4 section 6.19. */
    public static void parameters(CopyNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] kinds = {CopyList.BLOCKS_TO_BLOCKS, (byte) CopyList.BY_DESIGNATOR};
        byte[] data = new byte[PARAMETERS_BYTES + kinds.length];
        Cdb.put32(data, 0, data.length - 4L);
        data[4] = SUPPORTS_NO_LIST_ID;
        Cdb.put16(data, 8, CopyList.DEVICES_MAX);
        Cdb.put16(data, 10, CopyList.SEGMENTS_MAX);
        Cdb.put32(data, 12, CopyList.DESCRIPTOR_BYTES_MAX);
        Cdb.put32(data, 16, CopyList.BYTES_MAX);
        Cdb.put16(data, 34, CopyLog.KEPT_MAX);
        data[36] = CopyLog.KEPT_MAX;
        data[37] = GRANULARITY;
        data[43] = (byte) kinds.length;
        System.arraycopy(kinds, 0, data, PARAMETERS_BYTES, kinds.length);
        task.respond(data, Cdb.u32(task.cdb(), 10));
    }
}
