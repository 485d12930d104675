package io.ashlar.iscsi.scsi.task;

import org.jspecify.annotations.Nullable;

/**
 * A command's completion.
 *
 * @param status a {@link ScsiStatus}
 * @param sense set for CHECK CONDITION, else null
 */
public record Completion(int status, @Nullable Sense sense) {
    public static final Completion GOOD = new Completion(ScsiStatus.GOOD, null);

    /** Aborted by another I_T nexus, or by the application client. */
    static final Completion ABORTED = new Completion(ScsiStatus.TASK_ABORTED, null);

    public static Completion check(Sense sense) {
        return new Completion(ScsiStatus.CHECK_CONDITION, sense);
    }

    static Completion status(int status) {
        return new Completion(status, null);
    }

    /** Completes a task with this status. */
    public void applyTo(ScsiTask task) {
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
