package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.Completion;
import io.ashlar.iscsi.scsi.task.ErrorMapping;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiStatus;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A copy operation (SPC-4 section 5.17.4), from its third-party copy command until its result is
 * reported. It completes its command or, with IMMED, continues in the background. Owned by the
 * session's shard.
 */
final class CopyOperation {
    /** COPY OPERATION STATUS, SPC-4 table 249. */
    private static final int DONE = 0x01;

    private static final int FAILED = 0x02;
    private static final int DONE_IN_PART = 0x03;
    private static final int IN_FOREGROUND = 0x11;
    private static final int IN_BACKGROUND = 0x12;
    private static final int TERMINATED = 0x60;

    private final ScsiTask task;
    private final int action;
    private final LogicalUnit unit;
    private boolean isBackground;
    private boolean isCancelled;
    private @Nullable Completion ending;
    private int segments;
    private long bytes;
    private byte[] token = {};

    /**
     * @param action its command's service action
     * @param unit the unit that received the command
     */
    CopyOperation(ScsiTask task, int action, LogicalUnit unit) {
        this.task = task;
        this.action = action;
        this.unit = unit;
    }

    ScsiTask task() {
        return task;
    }

    int action() {
        return action;
    }

    LogicalUnit unit() {
        return unit;
    }

    /** Completes the command with GOOD, and continues in the background. */
    void continueInBackground() {
        isBackground = true;
        task.goodAhead();
    }

    /** Submits an I/O. An error, or {@link #cancel}, ends the operation. */
    void submit(IoRequest request, Consumer<IoResult> next) {
        task.submit(
                request,
                result -> {
                    if (isCancelled) {
                        end(Completion.check(Sense.COPY_CLEARED));
                    } else if (result instanceof IoResult.Failed(IoError error)) {
                        end(ErrorMapping.ending(error, task.hasOtherTasks()));
                    } else {
                        next.accept(result);
                    }
                });
    }

    /** Records copied bytes, in the requested order. */
    void copied(long more) {
        bytes += more;
    }

    /** Records a completed EXTENDED COPY segment. */
    void segmentDone() {
        segments++;
    }

    /** Stores the ROD token for the host to fetch. */
    void give(byte[] rodToken) {
        token = rodToken;
    }

    /** Drops the token once the host has fetched it. */
    void tokenTaken() {
        token = new byte[0];
    }

    void end(Completion how) {
        ending = how;
        how.applyTo(task);
    }

    /** Cancels the operation after its in-flight I/O completes. */
    void cancel() {
        isCancelled = true;
    }

    boolean isInProgress() {
        return ending == null && !task.isOver();
    }

    boolean isGood() {
        return ending != null && ending.status() == ScsiStatus.GOOD;
    }

    /** COPY OPERATION STATUS, SPC-4 table 249. */
    int status() {
        Completion how = ending;
        if (isInProgress()) {
            return isBackground ? IN_BACKGROUND : IN_FOREGROUND;
        }
        if (how == null || how.status() == ScsiStatus.TASK_ABORTED || isCancelled) {
            return TERMINATED;
        }
        if (isGood()) {
            return DONE;
        }
        Sense sense = how.sense();
        return sense != null && sense.code() == Sense.COPY_UNDERRUN.code() ? DONE_IN_PART : FAILED;
    }

    /** EXTENDED COPY COMPLETION STATUS, SPC-4 table 250. */
    int completion() {
        Completion how = ending;
        return switch (status()) {
            case IN_FOREGROUND, IN_BACKGROUND -> 0;
            case TERMINATED -> ScsiStatus.TASK_ABORTED;
            default -> how == null ? 0 : how.status();
        };
    }

    /** Returns the final sense data, or null. */
    @Nullable Sense sense() {
        Completion how = ending;
        return how == null || status() == TERMINATED ? null : how.sense();
    }

    int segments() {
        return segments;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the ROD token, or an empty array if there is none or it was fetched. */
    byte[] token() {
        return token;
    }
}
