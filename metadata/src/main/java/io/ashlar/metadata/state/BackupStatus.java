package io.ashlar.metadata.state;

import io.ashlar.common.Check;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The progress of a policy. The leader, the worker and the API change it by compare-and-set.
 *
 * @param series where its backups are in the repository
 * @param sinceMillis when the series began
 * @param dueMillis the last scheduled time that was handled
 * @param isRequested whether a backup should start as soon as possible
 * @param running present exactly while the task is a backup
 * @param last the newest committed backup
 * @param error of the last attempt; empty after a success
 * @param damagedRuns retained backups that cannot be restored completely
 * @param repositoryBytes what the series occupies
 */
public record BackupStatus(
        UUID series,
        long sinceMillis,
        long nextRun,
        long dueMillis,
        boolean isRequested,
        Optional<BackupTask> task,
        Optional<BackupRun> running,
        Optional<BackupRun> last,
        Verification verification,
        String error,
        SortedSet<Long> damagedRuns,
        long repositoryBytes) {

    /**
     * A verification yields to backups, and continues after them.
     *
     * @param isOpen whether one is requested or incomplete
     * @param cursor the last pack that it has checked; empty for none
     * @param doneMillis when the last one completed; 0 for never
     */
    public record Verification(boolean isOpen, String cursor, long doneMillis) {
        public Verification opened() {
            return new Verification(true, cursor, doneMillis);
        }
    }

    public BackupStatus {
        Check.argument(
                running.isPresent()
                        == task.filter(each -> each.kind() == BackupTask.Kind.BACKUP).isPresent(),
                "a run without its task");
        error =
                error.codePoints()
                        .limit(Limits.BACKUP_ERROR_MAX)
                        .map(c -> Character.isISOControl(c) ? ' ' : c)
                        .collect(
                                StringBuilder::new,
                                StringBuilder::appendCodePoint,
                                StringBuilder::append)
                        .toString();
    }

    /** A new series, whose first backup is requested. */
    public static BackupStatus begin(UUID series, long nowMillis) {
        return new BackupStatus(
                series,
                nowMillis,
                1,
                nowMillis,
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new Verification(false, "", 0),
                "",
                Collections.emptySortedSet(),
                0);
    }

    public BackupStatus with(Consumer<Draft> change) {
        Draft next = new Draft(this);
        change.accept(next);
        return new BackupStatus(
                series,
                sinceMillis,
                next.nextRun,
                next.dueMillis,
                next.isRequested,
                next.task,
                next.running,
                next.last,
                next.verification,
                next.error,
                next.damagedRuns,
                next.repositoryBytes);
    }

    /** A mutable copy. */
    public static final class Draft {
        public long nextRun;
        public long dueMillis;
        public boolean isRequested;
        public Optional<BackupTask> task;
        public Optional<BackupRun> running;
        public Optional<BackupRun> last;
        public Verification verification;
        public String error;
        public SortedSet<Long> damagedRuns;
        public long repositoryBytes;

        private Draft(BackupStatus from) {
            nextRun = from.nextRun;
            dueMillis = from.dueMillis;
            isRequested = from.isRequested;
            task = from.task;
            running = from.running;
            last = from.last;
            verification = from.verification;
            error = from.error;
            damagedRuns = from.damagedRuns;
            repositoryBytes = from.repositoryBytes;
        }
    }
}
