package io.ashlar.metadata.recovery;

import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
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
public record SavedState(StateExport export, String origin, boolean mayBeOld) {
    public ControlState state() {
        return export.state();
    }

    /**
     * The newest state of each generation; the newest generation first.
     *
     * @param exported a state export that the administrator has supplied
     */
    static List<SavedState> newestOfEachGeneration(
            List<Survey> surveys, Optional<StateExport> exported) {
        List<SavedState> exports = new ArrayList<>();
        List<SavedState> logs = new ArrayList<>();
        for (Survey survey : surveys) {
            String node = "node " + survey.node().id().value();
            survey.export()
                    .ifPresent(export ->
                            exports.add(
                                    new SavedState(
                                            export,
                                            "a state export on " + node,
                                            survey.isExportOutdated())));
            survey.log()
                    .ifPresent(
                            log -> logs.add(new SavedState(log, "the Raft log of " + node, false)));
        }
        exported.ifPresent(
                export -> exports.add(new SavedState(export, "the supplied state export", true)));
        return Stream.concat(exports.stream(), logs.stream())
                .map(saved -> saved.export.generation())
                .distinct()
                .sorted(Comparator.reverseOrder())
                .map(generation -> newest(of(generation, exports), of(generation, logs)))
                .toList();
    }

    private static Stream<SavedState> of(long generation, List<SavedState> states) {
        return states.stream().filter(saved -> saved.export.generation() == generation);
    }

    /**
     * Exports are of committed states, so their indexes order them. A Raft log may end with entries
     * of a deposed leader, so it counts only if no export is of a later term.
     */
    private static SavedState newest(Stream<SavedState> exports, Stream<SavedState> logs) {
        Optional<SavedState> export =
                exports.max(
                        Comparator.comparing(SavedState::export, StateExport.BY_AGE)
                                .thenComparing(saved -> !saved.mayBeOld));
        return logs.max(
                        Comparator.comparing(
                                SavedState::export,
                                Comparator.comparingLong(StateExport::term)
                                        .thenComparing(StateExport.BY_AGE)))
                .filter(log -> export.isEmpty() || log.supersedes(export.get().export))
                .or(() -> export)
                .orElseThrow();
    }

    private boolean supersedes(StateExport other) {
        return export.term() >= other.term() && state().index() >= other.state().index();
    }
}
