package io.ashlar.iscsi.scsi.task;

import org.jspecify.annotations.Nullable;

/**
 * A command's completion.
 *
 * @param status a {@link ScsiStatus}
 * @param sense set for CHECK CONDITION, else null
 */
public record Ending(int status, @Nullable Sense sense) {
    public static final Ending GOOD = new Ending(ScsiStatus.GOOD, null);

    /** Aborted by another I_T nexus, or by the application client. */
    static final Ending ABORTED = new Ending(ScsiStatus.TASK_ABORTED, null);

    public static Ending check(Sense sense) {
        return new Ending(ScsiStatus.CHECK_CONDITION, sense);
    }

    static Ending status(int status) {
        return new Ending(status, null);
    }

    /** Completes a task with this status. */
    public void tell(ScsiTask task) {
        if (sense != null) {
            task.check(sense);
        } else if (status == ScsiStatus.TASK_ABORTED) {
            task.abortedByOther();
        } else if (status == ScsiStatus.GOOD) {
            task.good();
        } else {
            task.status(status);
        }
    }
}
