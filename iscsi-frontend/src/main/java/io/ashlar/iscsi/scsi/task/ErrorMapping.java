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
        ending(error, othersInTaskSet).applyTo(task);
    }

    /** Returns the status for an error. See {@link #fail} for {@code othersInTaskSet}. */
    public static Completion ending(IoError error, boolean othersInTaskSet) {
        return switch (error) {
            case OUT_OF_RANGE -> Completion.check(Sense.LBA_OUT_OF_RANGE);
            case NO_SUCH_VOLUME -> Completion.check(Sense.NO_SUCH_LUN);
            case UNRECOVERED_READ -> Completion.check(Sense.UNRECOVERED_READ);
            case WRITE_FAULT -> Completion.check(Sense.WRITE_FAULT);
            case OUT_OF_SPACE -> Completion.check(Sense.OUT_OF_SPACE);
            case READ_ONLY -> Completion.check(Sense.WRITE_PROTECTED);
            case RESERVATION_CONFLICT -> Completion.status(ScsiStatus.RESERVATION_CONFLICT);
            case INVALID_RELEASE -> Completion.check(Sense.INVALID_RELEASE);
            case INVALID_RESERVATION -> Completion.check(Sense.INVALID_FIELD_IN_LIST);
            case NOT_RESERVED -> Completion.check(Sense.INVALID_FIELD_IN_CDB);
            case TOO_MANY_REGISTRATIONS ->
                    Completion.check(Sense.INSUFFICIENT_REGISTRATION_RESOURCES);
            case TOO_MANY_COPY_POINTS -> Completion.check(Sense.INSUFFICIENT_COPY_RESOURCES);
            case COPY_POINT_EXPIRED -> Completion.check(Sense.TOKEN_EXPIRED);
            case FENCED -> Completion.status(ScsiStatus.BUSY);
            case UNREACHABLE -> Completion.check(Sense.UNAVAILABLE);
            case OVERLOADED ->
                    Completion.status(othersInTaskSet ? ScsiStatus.TASK_SET_FULL : ScsiStatus.BUSY);
            case ABORTED -> Completion.ABORTED;
            case INTERNAL -> Completion.check(Sense.INTERNAL);
        };
    }
}
