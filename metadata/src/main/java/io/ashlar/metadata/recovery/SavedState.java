package io.ashlar.metadata.recovery;

import io.ashlar.metadata.state.StateBackup;
import io.ashlar.metadata.state.Survey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The state that a recovery starts from.
 *
 * @param origin where it was found, for people
 * @param mayBeOld whether its origin alone suggests that the nodes went on after it
 */
public record SavedState(StateBackup backup, String origin, boolean mayBeOld) {
    /**
     * The newest one. Backups are of committed states, so their indexes order them. A Raft log may
     * end with entries of a deposed leader, so it counts only if no backup is of a later term.
     *
     * @param exported a backup that the administrator has supplied
     */
    public static Optional<SavedState> newest(
            List<Survey> surveys, Optional<StateBackup> exported) {
        List<SavedState> backups = new ArrayList<>();
        List<SavedState> logs = new ArrayList<>();
        for (Survey survey : surveys) {
            String node = "node " + survey.node().id().value();
            survey.backup()
                    .ifPresent(backup ->
                            backups.add(
                                    new SavedState(
                                            backup,
                                            "a backup on " + node,
                                            survey.isBackupOutdated())));
            survey.log()
                    .ifPresent(
                            log -> logs.add(new SavedState(log, "the Raft log of " + node, false)));
        }
        exported.ifPresent(
                backup -> backups.add(new SavedState(backup, "the exported backup", true)));
        Optional<SavedState> backup =
                backups.stream()
                        .max(
                                Comparator.comparing(SavedState::backup, StateBackup.BY_AGE)
                                        .thenComparing(saved -> !saved.mayBeOld));
        return logs.stream()
                .max(
                        Comparator.comparing(
                                SavedState::backup,
                                Comparator.comparingLong(StateBackup::generation)
                                        .thenComparingLong(StateBackup::term)
                                        .thenComparing(StateBackup.BY_AGE)))
                .filter(log -> backup.isEmpty() || log.supersedes(backup.get().backup))
                .or(() -> backup);
    }

    private boolean supersedes(StateBackup other) {
        return backup.generation() == other.generation()
                ? backup.term() >= other.term() && backup.state().index() >= other.state().index()
                : backup.generation() > other.generation();
    }
}
