package io.ashlar.metadata.recovery;

import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateBackup;
import io.ashlar.metadata.state.Survey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state that a recovery starts from.
 *
 * @param origin where it was found, for display
 * @param mayBeOld whether its origin alone suggests that the nodes kept running after it
 */
public record SavedState(StateBackup backup, String origin, boolean mayBeOld) {
    public ControlState state() {
        return backup.state();
    }

    /**
     * The newest state of each generation; the newest generation first.
     *
     * @param exported a backup that the administrator has supplied
     */
    static List<SavedState> newestOfEachGeneration(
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
        return Stream.concat(backups.stream(), logs.stream())
                .map(saved -> saved.backup.generation())
                .distinct()
                .sorted(Comparator.reverseOrder())
                .map(generation -> newest(of(generation, backups), of(generation, logs)))
                .toList();
    }

    private static Stream<SavedState> of(long generation, List<SavedState> states) {
        return states.stream().filter(saved -> saved.backup.generation() == generation);
    }

    /**
     * Backups are of committed states, so their indexes order them. A Raft log may end with entries
     * of a deposed leader, so it counts only if no backup is of a later term.
     */
    private static SavedState newest(Stream<SavedState> backups, Stream<SavedState> logs) {
        Optional<SavedState> backup =
                backups.max(
                        Comparator.comparing(SavedState::backup, StateBackup.BY_AGE)
                                .thenComparing(saved -> !saved.mayBeOld));
        return logs.max(
                        Comparator.comparing(
                                SavedState::backup,
                                Comparator.comparingLong(StateBackup::term)
                                        .thenComparing(StateBackup.BY_AGE)))
                .filter(log -> backup.isEmpty() || log.supersedes(backup.get().backup))
                .or(() -> backup)
                .orElseThrow();
    }

    private boolean supersedes(StateBackup other) {
        return backup.term() >= other.term() && state().index() >= other.state().index();
    }
}
