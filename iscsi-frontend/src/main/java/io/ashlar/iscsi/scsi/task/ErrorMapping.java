package io.ashlar.iscsi.scsi.task;

import io.ashlar.volume.IoError;

/**
 * The one place where {@link IoError} becomes SCSI status and sense. Changes together with {@code
 * ErrorMappingTest}.
 */
public final class ErrorMapping {
    private ErrorMapping() {}

    /**
     * Completes a task with the status for an error.
     *
     * @param othersInTaskSet whether the task set has other commands, which TASK SET FULL requires
     *     since the initiator waits for one to complete
     */
    public static void fail(ScsiTask task, IoError error, boolean othersInTaskSet) {
        ending(error, othersInTaskSet).tell(task);
    }

    /** Returns the status for an error. See {@link #fail} for {@code othersInTaskSet}. */
    public static Ending ending(IoError error, boolean othersInTaskSet) {
        return switch (error) {
            case OUT_OF_RANGE -> Ending.check(Sense.LBA_OUT_OF_RANGE);
            case NO_SUCH_VOLUME -> Ending.check(Sense.NO_SUCH_LUN);
            case UNRECOVERED_READ -> Ending.check(Sense.UNRECOVERED_READ);
            case WRITE_FAULT -> Ending.check(Sense.WRITE_FAULT);
            case OUT_OF_SPACE -> Ending.check(Sense.OUT_OF_SPACE);
            case READ_ONLY -> Ending.check(Sense.WRITE_PROTECTED);
            case RESERVATION_CONFLICT -> Ending.status(ScsiStatus.RESERVATION_CONFLICT);
            case INVALID_RELEASE -> Ending.check(Sense.INVALID_RELEASE);
            case INVALID_RESERVATION -> Ending.check(Sense.INVALID_FIELD_IN_LIST);
            case NOT_RESERVED -> Ending.check(Sense.INVALID_FIELD_IN_CDB);
            case NO_REGISTRATION_ROOM -> Ending.check(Sense.NO_REGISTRATION_ROOM);
            case NO_COPY_ROOM -> Ending.check(Sense.NO_COPY_ROOM);
            case COPY_POINT_OVER -> Ending.check(Sense.TOKEN_EXPIRED);
            case FENCED -> Ending.status(ScsiStatus.BUSY);
            case UNREACHABLE -> Ending.check(Sense.UNAVAILABLE);
            case OVERLOADED ->
                    Ending.status(othersInTaskSet ? ScsiStatus.TASK_SET_FULL : ScsiStatus.BUSY);
            case ABORTED -> Ending.ABORTED;
            case INTERNAL -> Ending.check(Sense.INTERNAL);
        };
    }
}
