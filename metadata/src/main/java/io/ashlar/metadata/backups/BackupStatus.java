package io.ashlar.metadata.backups;

import io.ashlar.common.Check;
import io.ashlar.metadata.model.Limits;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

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
 * @param ledger what the repository is known to have or lack
 */
@RecordBuilder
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
        long repositoryBytes,
        Ledger ledger)
        implements BackupStatusBuilder.With {
    /**
     * What the cluster knows about the repository, so that it notices a loss of all objects.
     *
     * @param retainedRuns of this series
     * @param lostBackups the ids of backups of former series that the repository has lost
     * @param unreadable which data the newest backup lacks, because the cluster could not read it
     * @param isDeletionDenied whether the repository has refused the last pruning
     * @param extraMillis under the cluster lock, when the recent backups ended that were not the
     *     first of their period
     */
    public record Ledger(
            SortedSet<Long> retainedRuns,
            SortedSet<String> lostBackups,
            String unreadable,
            boolean isDeletionDenied,
            SortedSet<Long> extraMillis) {
        public static final Ledger NONE =
                new Ledger(
                        Collections.emptySortedSet(),
                        Collections.emptySortedSet(),
                        "",
                        false,
                        Collections.emptySortedSet());

        public Ledger {
            unreadable = printable(unreadable);
        }

        public Ledger withRuns(SortedSet<Long> retained, boolean isDenied) {
            return new Ledger(retained, lostBackups, unreadable, isDenied, extraMillis);
        }

        public Ledger withLost(SortedSet<String> ids) {
            return new Ledger(retainedRuns, ids, unreadable, isDeletionDenied, extraMillis);
        }

        public Ledger withUnreadable(String text) {
            return new Ledger(retainedRuns, lostBackups, text, isDeletionDenied, extraMillis);
        }

        public Ledger withExtra(SortedSet<Long> millis) {
            return new Ledger(retainedRuns, lostBackups, unreadable, isDeletionDenied, millis);
        }

        /**
         * The times within that many seconds of now; a wrong clock may have recorded later ones.
         */
        public SortedSet<Long> extraWithin(long seconds, long nowMillis) {
            SortedSet<Long> recent = new TreeSet<>(extraMillis);
            recent.removeIf(millis -> Math.abs(nowMillis - millis) >= seconds * 1000);
            return recent;
        }
    }

    /**
     * A verification yields to backups, and continues after them.
     *
     * @param isOpen whether one is requested or incomplete
     * @param cursor the last pack that it has checked, with its series if that is a former one;
     *     empty for none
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
        error = printable(error);
    }

    private static String printable(String text) {
        return text.codePoints()
                .limit(Limits.BACKUP_ERROR_MAX)
                .map(c -> Character.isISOControl(c) ? ' ' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** The state machine refuses any other status. */
    public boolean isWithinLimits() {
        List<BackupRun> runs = Stream.concat(running.stream(), last.stream()).toList();
        return Stream.of(damagedRuns, ledger.retainedRuns, ledger.lostBackups, ledger.extraMillis)
                        .allMatch(set -> set.size() <= Limits.BACKUP_RUNS_MAX)
                && runs.stream()
                        .allMatch(run -> run.layers().size() <= Limits.VOLUMES_PER_BACKUP_MAX)
                && Stream.of(
                                runs.stream().map(BackupRun::object),
                                ledger.lostBackups.stream(),
                                Stream.of(verification.cursor))
                        .flatMap(ids -> ids)
                        .allMatch(id -> id.length() <= Limits.NAME_MAX);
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
                0,
                Ledger.NONE);
    }
}
