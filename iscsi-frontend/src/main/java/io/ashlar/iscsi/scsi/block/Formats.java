package io.ashlar.iscsi.scsi.block;

import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoRequest;

/**
 * FORMAT UNIT, SBC-4 section 5.4: the whole unit reads as zeros afterwards, and takes no space. A
 * volume has no defects, no protection information and no other block size, so parameter lists that
 * request those are rejected. The status waits for completion even with IMMED, since a format is
 * quick.
 *
 * <pre>
 * short header: protection field usage, 1; options, 1; defect list length, 2
 * long header:  the same and P_I_INFORMATION with the interval exponent; defect list length, 4
 * then, with IP, a pattern: SI, 1; type, 1; length, 2
 * </pre>
 */
public final class Formats {
    private static final int LONG_LIST = 0x20;
    private static final int FORMAT_DATA = 0x10;
    private static final int DEFECT_LIST_FORMAT = 0x07;

    /** The highest address descriptor format in the standard: physical sector. */
    private static final int DEFECT_LIST_FORMAT_MAX = 5;

    private static final int SHORT_HEADER_BYTES = 4;
    private static final int LONG_HEADER_BYTES = 8;
    private static final int PATTERN_BYTES = 4;

    /** FOV: the option bits are valid. */
    private static final int OPTIONS_VALID = 0x80;

    /** DPRY, DCRT, STPF: ignored, since there are no defects and no media to certify. */
    private static final int DEFECT_OPTIONS = 0x70;

    /** IP: a pattern follows. */
    private static final int HAS_PATTERN = 0x08;

    private static final int IMMEDIATE = 0x02;

    private Formats() {}

    public static void format(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        byte[] cdb = task.cdb();
        boolean hasList = (cdb[1] & FORMAT_DATA) != 0;
        if ((cdb[1] & DEFECT_LIST_FORMAT) > (hasList ? DEFECT_LIST_FORMAT_MAX : 0)) {
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        if (!hasList) {
            run(nexus, unit, task);
        } else {
            int header = (cdb[1] & LONG_LIST) != 0 ? LONG_HEADER_BYTES : SHORT_HEADER_BYTES;
            // the CDB does not say how long the list is
            int bytes = (int) Math.min(task.offeredBytes(), header + PATTERN_BYTES);
            if (bytes < header) {
                throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
            }
            task.receiveList(
                    header,
                    bytes,
                    list -> {
                        checkList(list, header);
                        run(nexus, unit, task);
                    });
        }
    }

    private static void checkList(byte[] list, int header) throws Refusal {
        int options = list[1] & 0xFF;
        boolean hasPattern = (options & HAS_PATTERN) != 0;
        int known = IMMEDIATE | OPTIONS_VALID;
        if ((options & OPTIONS_VALID) != 0) {
            known |= DEFECT_OPTIONS | HAS_PATTERN;
        }
        // protection, its interval, and the length of the list of defects
        boolean isPlain = list[0] == 0 && (options & ~known) == 0;
        for (int i = 2; i < header; i++) {
            isPlain &= list[i] == 0;
        }
        if (isPlain && hasPattern && list.length < header + PATTERN_BYTES) {
            throw new Refusal(Sense.PARAMETER_LIST_LENGTH);
        }
        for (int i = header; hasPattern && i < header + PATTERN_BYTES && isPlain; i++) {
            isPlain = list[i] == 0; // the default pattern, which is zeros
        }
        if (!isPlain) {
            throw new Refusal(Sense.INVALID_FIELD_IN_LIST);
        }
    }

    private static void run(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        nexus.submit(task, new IoRequest.Format(unit.volume().id()), _ -> task.good());
    }
}
