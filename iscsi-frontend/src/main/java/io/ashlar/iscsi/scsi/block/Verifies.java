package io.ashlar.iscsi.scsi.block;

import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoRequest;
import java.util.Arrays;

/**
 * VERIFY and WRITE AND VERIFY (10, 12, 16), SBC-3 sections 5.29 to 5.31 and 5.38 to 5.40. Data that
 * is read back has already been verified against its checksum; BYTCHK compares it with the
 * initiator's data.
 */
public final class Verifies {

    private static final int BYTE_CHECK_MASK = 0x06;
    private static final int NO_COMPARE = 0x00;
    private static final int COMPARE_ALL = 0x02;
    private static final int RESERVED = 0x04;

    /** One block is compared with every block. */
    private static final int COMPARE_ONE = 0x06;

    /** Data read in one step of a long verification, bytes. */
    private static final int STEP_BYTES = 1024 * 1024;

    private Verifies() {}

    public static void verify(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        byte[] cdb = task.cdb();
        long lba = Cdb.lba(cdb);
        long blocks = Cdb.blocks(cdb);
        int check = cdb[1] & BYTE_CHECK_MASK;
        Transfers.checkUnprotected(cdb);
        if (check == RESERVED) {
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        unit.checkRange(lba, blocks);
        // otherwise at most one block is transferred, so the range may have any length
        int wanted = check == COMPARE_ALL ? Transfers.transferBytes(unit, cdb) : unit.blockBytes();
        if (blocks == 0) {
            task.good();
            return;
        }
        long from = lba * unit.blockBytes();
        long to = from + blocks * unit.blockBytes();
        if (check == NO_COMPARE) {
            task.reserve(
                    (int) Math.min(STEP_BYTES, to - from),
                    () -> compare(nexus, unit, task, from, to, Payload.EMPTY, 0));
            return;
        }

        task.receive(
                wanted,
                () -> {
                    Payload expected = task.received();
                    if (expected.length() == 0 || expected.length() % unit.blockBytes() != 0) {
                        task.check(Sense.INVALID_FIELD_IN_CDB);
                        return;
                    }
                    long end = check == COMPARE_ONE ? to : from + expected.length();
                    compare(nexus, unit, task, from, end, expected, 0);
                });
    }

    public static void write(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        byte[] cdb = task.cdb();
        int check = cdb[1] & BYTE_CHECK_MASK;
        Transfers.checkUnprotected(cdb);
        if (check == RESERVED || check == COMPARE_ONE) {
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        long from = Cdb.lba(cdb) * unit.blockBytes();
        task.receive(
                Transfers.transferBytes(unit, cdb),
                () -> {
                    if (!Transfers.isWhole(unit, task)) {
                        return;
                    }
                    Payload data = task.received();
                    Payload expected = check == COMPARE_ALL ? data : Payload.EMPTY;
                    long to = from + data.length();
                    nexus.submit(
                            task,
                            new IoRequest.Write(unit.volume().id(), from, data, true),
                            _ -> compare(nexus, unit, task, from, to, expected, 0));
                });
    }

    /**
     * Reads {@code from..to} in steps and compares it with {@code expected}, repeated as needed. An
     * empty {@code expected} only reads.
     */
    private static void compare(
            ITNexus nexus,
            LogicalUnit unit,
            ScsiTask task,
            long from,
            long to,
            Payload expected,
            int expectedFrom) {
        if (from == to) {
            task.good();
            return;
        }
        int bytes = (int) Math.min(STEP_BYTES, to - from);
        nexus.submit(
                task,
                new IoRequest.Read(unit.volume().id(), from, bytes),
                done -> {
                    int next = matchEnd(done.data(), expected, expectedFrom);
                    if (next < 0) {
                        task.check(Sense.MISCOMPARE);
                    } else {
                        compare(nexus, unit, task, from + bytes, to, expected, next);
                    }
                });
    }

    /** Returns the next offset in {@code expected}, or -1 on a mismatch. */
    private static int matchEnd(Payload data, Payload expected, int expectedFrom) {
        if (expected.length() == 0) {
            return 0;
        }
        int at = expectedFrom;
        int done = 0;
        while (done < data.length()) {
            int bytes = Math.min(data.length() - done, expected.length() - at);
            int dataAt = data.offset() + done;
            int expectedAt = expected.offset() + at;
            if (!Arrays.equals(
                    data.array(),
                    dataAt,
                    dataAt + bytes,
                    expected.array(),
                    expectedAt,
                    expectedAt + bytes)) {
                return -1;
            }
            done += bytes;
            at = (at + bytes) % expected.length();
        }
        return at;
    }
}
