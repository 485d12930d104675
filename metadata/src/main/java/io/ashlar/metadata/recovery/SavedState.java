package io.ashlar.metadata.recovery;

import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A control state from which a recovery can start.
 *
 * @param origin where it was found, for display
 * @param mayBeOld whether its origin alone suggests that the nodes kept running after it
 */
public record SavedState(StateExport export, String origin, boolean mayBeOld) {

    public ControlState state() {
        return export.state();
    }

    public List<String> volumeNames() {
        return state().volumes().values().stream().map(VolumeRecord::name).distinct().toList();
    }

    public Branch branch() {
        return new Branch(export.generation(), state().timeline());
    }

    /**
     * Exports are of committed states, so their indexes order them. A Raft log may end with entries
     * of a deposed leader, so it counts only if no export is of a later term.
     */
    static Optional<SavedState> newest(Stream<SavedState> exports, Stream<SavedState> logs) {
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
                .or(() -> export);
    }

    private boolean supersedes(StateExport other) {
        return export.term() >= other.term() && state().index() >= other.state().index();
    }
}
