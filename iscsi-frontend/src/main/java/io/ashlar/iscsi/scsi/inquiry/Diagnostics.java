package io.ashlar.iscsi.scsi.inquiry;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ErrorMapping;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;

/**
 * SEND DIAGNOSTIC, SPC-4 section 6.42, with the default self-test and the short one, which are the
 * same here: they read the first block through the volume's owner, like a host read. RECEIVE
 * DIAGNOSTIC RESULTS, section 6.28, supports only the page that lists the supported pages.
 */
public final class Diagnostics {
    private static final int CODE_MASK = 0xE0;
    private static final int FOREGROUND_SHORT = 0xA0;
    private static final int SELF_TEST = 0x04;

    private static final int PAGE_FORMAT = 0x10;
    private static final int PAGE_CODE_VALID = 0x01;

    /** Supported Diagnostic Pages, section 7.2.4, which lists only itself. */
    private static final byte[] SUPPORTED = {0, 0, 0, 1, 0};

    /** The size of the request for that page: its header. */
    private static final int PAGE_BYTES = 4;

    private Diagnostics() {}

    public static void send(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        int code = cdb[1] & CODE_MASK;
        boolean isDefault = (cdb[1] & SELF_TEST) != 0;
        boolean isKnown = code == 0 || (code == FOREGROUND_SHORT && !isDefault);
        int length = Cdb.u16(cdb, 3);
        if (length != 0 && code == 0 && !isDefault && (cdb[1] & PAGE_FORMAT) != 0) {
            task.receiveList(
                    PAGE_BYTES, Math.min(length, PAGE_BYTES), page -> onPage(task, page, length));
        } else if (!isKnown || length != 0) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
        } else if (code == 0 && !isDefault) {
            task.good(); // no test requested
        } else {
            int bytes = unit.blockBytes();
            task.reserve(
                    bytes,
                    () ->
                            task.submit(
                                    new IoRequest.Read(unit.volume().id(), 0, bytes),
                                    result -> onRead(task, result)));
        }
    }

    /** The host fetches the page afterwards. */
    private static void onPage(ScsiTask task, byte[] page, int length) {
        if (length != PAGE_BYTES) {
            task.check(Sense.PARAMETER_LIST_LENGTH);
        } else if (Cdb.u32(page, 0) != 0) {
            task.check(Sense.INVALID_FIELD_IN_LIST);
        } else {
            task.good();
        }
    }

    /**
     * Without a page code, returns the page of the last SEND DIAGNOSTIC, which can only be this
     * one.
     */
    public static void receive(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        if ((cdb[1] & PAGE_CODE_VALID) != 0 && cdb[2] != 0) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
        } else {
            task.respond(SUPPORTED, Cdb.u16(cdb, 3));
        }
    }

    private static void onRead(ScsiTask task, IoResult result) {
        switch (result) {
            case IoResult.Done _, IoResult.Miscompared _, IoResult.CopyPointTaken _ -> task.good();
            case IoResult.Failed(IoError error) -> {
                if (error == IoError.UNRECOVERED_READ || error == IoError.INTERNAL) {
                    task.check(Sense.SELF_TEST_FAILED);
                } else {
                    ErrorMapping.fail(task, error, task.hasOtherTasks());
                }
            }
        }
    }
}
