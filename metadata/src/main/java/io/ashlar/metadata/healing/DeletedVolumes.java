package io.ashlar.metadata.healing;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.state.ProjectUsage;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Completes deferred deletions (docs/dev/protocol.md, "Deferred deletion"): purges a deleted volume
 * when nothing depends on it, and flattens a clone that has many deleted ancestors, or one that
 * counts heavily against a project's quota.
 */
final class DeletedVolumes {
    /** A flatten copies all inherited data, so it starts only well on the way to the limit. */
    static final int DELETED_SPANS_MAX = 16;

    /** No flatten starts for a project with this many open jobs, well below its share. */
    static final int OPEN_JOBS_MAX = 64;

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
        Set<VolumeId> needed = new HashSet<>();
        state.volumes().values().forEach(volume -> needed.addAll(volume.layers().sources()));
        Stream<Command> purges =
                state.volumes().values().stream()
                        .filter(volume ->
                                volume.isDeletedAncestor() && !needed.contains(volume.id()))
                        .map(volume ->
                                new VolumeCommand.PurgeVolume(
                                        volume.id(),
                                        volume.traits().trashed().orElseThrow().millis()));
        Set<VolumeId> aboveQuota = aboveQuota(state);
        Set<String> full = withManyJobs(state);
        Stream<Command> flattens =
                state.volumes().values().stream()
                        .filter(volume ->
                                needsFlatten(volume, deleted, aboveQuota)
                                        && !full.contains(volume.project())
                                        && mayFlatten(state, volume))
                        .map(volume -> new JobCommand.StartJob(flatten(volume), stamp));
        return Stream.concat(purges, flattens).limit(max).toList();
    }

    /** The deleted ancestors in projects that are above twice a quota with them. */
    private static Set<VolumeId> aboveQuota(ControlState state) {
        Set<VolumeId> ancestors = new HashSet<>();
        state.projects()
                .all()
                .forEach((name, project) -> {
                    if (ProjectUsage.ofVolumes(state, name).needsFlattening(project.quotas())) {
                        state.volumeTable().ofProject(name).values().stream()
                                .filter(VolumeRecord::isDeletedAncestor)
                                .forEach(volume -> ancestors.add(volume.id()));
                    }
                });
        return ancestors;
    }

    private static boolean needsFlatten(
            VolumeRecord volume, Set<VolumeId> deleted, Set<VolumeId> aboveQuota) {
        List<LayerSpan> below = volume.layers().below();
        return below.stream().filter(span -> deleted.contains(span.volume())).count()
                        >= DELETED_SPANS_MAX
                || below.stream().anyMatch(span -> aboveQuota.contains(span.volume()));
    }

    /** A flatten that an operator has cancelled is not started again. */
    private static boolean mayFlatten(ControlState state, VolumeRecord volume) {
        return !volume.isTrashed()
                && !state.mappingBook().snapshotViews().containsKey(volume.id())
                && PoolMoves.of(state, volume.id()).isEmpty()
                && state.jobs().openLike(flatten(volume)).isEmpty()
                && state.jobs().all().values().stream()
                        .noneMatch(job ->
                                job.kind().equals(flatten(volume)) && isCancelledByOperator(job));
    }

    /** The projects that get no further flatten now; the empty name stands for none. */
    private static Set<String> withManyJobs(ControlState state) {
        Map<String, Long> open =
                state.jobs()
                        .open()
                        .flatMap(job -> ProjectView.volumeOf(job.kind()).stream())
                        .collect(
                                Collectors.groupingBy(
                                        state::projectOf, HashMap::new, Collectors.counting()));
        open.values().removeIf(count -> count < OPEN_JOBS_MAX);
        return open.keySet();
    }

    private static boolean isCancelledByOperator(JobRecord job) {
        JobStamp ended = job.ended();
        return job.state() == JobRecord.State.CANCELLED && ended != null && ended.byOperator();
    }

    private static JobKind flatten(VolumeRecord volume) {
        return new JobKind.Flatten(volume.id(), volume.layers().since());
    }
}
