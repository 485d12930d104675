package io.ashlar.metadata.healing;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.JobRecord;
import io.ashlar.metadata.state.JobStamp;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.state.VolumeRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Completes deferred deletions (docs/protocol.md, "Deferred deletion"): purges a deleted volume
 * when nothing depends on it, and flattens a clone that has many deleted ancestors.
 */
final class DeletedVolumes {
    /** A flatten copies all inherited data, so it starts only well on the way to the limit. */
    static final int DELETED_SPANS_MAX = 16;

    private DeletedVolumes() {}

    /** Returns at most {@code max} commands. */
    static List<Command> step(ControlState state, JobStamp stamp, int max) {
        Set<VolumeId> deleted = new HashSet<>();
        for (VolumeRecord volume : state.volumes().values()) {
            if (volume.isDeleted()) {
                deleted.add(volume.id());
            }
        }
        if (deleted.isEmpty()) {
            return List.of();
        }
        List<Command> commands = new ArrayList<>();
        Set<VolumeId> needed = new HashSet<>();
        for (VolumeRecord volume : state.volumes().values()) {
            needed.addAll(volume.layers().sources());
            if (needsFlatten(state, volume, deleted)) {
                commands.add(new Command.StartJob(flatten(volume), stamp));
            }
        }
        for (VolumeRecord volume : state.volumes().values()) {
            if (volume.isDeleted()
                    && volume.layers().snapshots().isEmpty()
                    && !needed.contains(volume.id())) {
                long millis = volume.traits().trashed().orElseThrow().millis();
                commands.add(new Command.PurgeVolume(volume.id(), millis));
            }
        }
        return commands.stream().limit(max).toList();
    }

    /** A flatten that an operator has cancelled is not started again. */
    private static boolean needsFlatten(
            ControlState state, VolumeRecord volume, Set<VolumeId> deleted) {
        long spans =
                volume.layers().below().stream()
                        .filter(span -> deleted.contains(span.volume()))
                        .count();
        return spans >= DELETED_SPANS_MAX
                && !volume.isTrashed()
                && PoolMoves.of(state, volume.id()).isEmpty()
                && state.jobs().openLike(flatten(volume)).isEmpty()
                && state.jobs().all().values().stream()
                        .noneMatch(job ->
                                job.kind().equals(flatten(volume)) && isCancelledByOperator(job));
    }

    private static boolean isCancelledByOperator(JobRecord job) {
        JobStamp ended = job.ended();
        return job.state() == JobRecord.State.CANCELLED && ended != null && ended.byOperator();
    }

    private static JobKind flatten(VolumeRecord volume) {
        return new JobKind.Flatten(volume.id(), volume.layers().since());
    }
}
