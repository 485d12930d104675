package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.views.JobViews;
import io.ashlar.control.views.StalledFills;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Lists, starts, pauses, resumes and cancels jobs. */
public record JobOperations(ControlAccess control, ClusterOperations cluster, JobStamps stamps) {

    /** All retained jobs, oldest first. */
    public List<Schemas.Job> list() {
        ControlState state = control.current();
        return withStalls(
                state,
                state.jobs().all().values().stream().map(job -> JobViews.of(state, job)).toList());
    }

    public Schemas.Job show(String text) {
        ControlState state = control.current();
        return withStalls(state, List.of(show(state, text))).getFirst();
    }

    /** Only the nodes know why a fill is stalled, so they are asked if one is running. */
    private List<Schemas.Job> withStalls(ControlState state, List<Schemas.Job> jobs) {
        if (jobs.stream().noneMatch(StalledFills::mayStall)) {
            return jobs;
        }
        return jobs.stream().map(new StalledFills(cluster.answers(state).values())::noted).toList();
    }

    private static Schemas.Job show(ControlState state, String text) {
        JobRecord job = state.jobs().all().get(id(text));
        String remedy = "list the jobs with 'ashlar job list'";
        return JobViews.of(
                state, ControlException.found(job, "there is no job '" + text + "'", remedy));
    }

    private static long id(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw ControlException.notFound(
                    "there is no job '" + text + "'",
                    "jobs have numbers; list them with 'ashlar job list'");
        }
    }

    public Schemas.Job start(Schemas.StartJob request) {
        ControlState state = control.current();
        JobKind kind = kind(state, request);
        long id = control.submit(new JobCommand.StartJob(kind, stamps.now())).value();
        return show(control.newest(), Long.toString(id));
    }

    private JobKind kind(ControlState state, Schemas.StartJob request) {
        String kind = request.kind() == null ? "" : request.kind().toUpperCase(Locale.ROOT);
        return switch (kind) {
            case "DRAIN" -> new JobKind.Drain(node(state, request).id());
            case "REBUILD" -> rebuild(node(state, request));
            case "REBALANCE" -> new JobKind.Rebalance(0);
            case "SCRUB" ->
                    new JobKind.Scrub(volume(state, request), Boolean.TRUE.equals(request.deep()));
            case "FLATTEN" -> flatten(state, request);
            case "MOVE_POOL" -> movePool(state, request);
            default ->
                    throw ControlException.invalid(
                            "there is no job of kind '" + request.kind() + "'",
                            "give DRAIN, REBUILD, REBALANCE, SCRUB, FLATTEN or MOVE_POOL");
        };
    }

    private static NodeRecord node(ControlState state, Schemas.StartJob request) {
        if (request.node() == null) {
            throw ControlException.invalid(
                    "a job of kind " + request.kind() + " requires a node", "give 'node'");
        }
        return Lookup.node(state, Integer.toString(request.node()));
    }

    private JobKind rebuild(NodeRecord node) {
        if (cluster.node(Integer.toString(node.id().value())).up()) {
            throw ControlException.conflict(
                    "in_use",
                    node.id() + " is up, so its replicas are not lost",
                    "drain it instead");
        }
        return new JobKind.Rebuild(node.process());
    }

    private static JobKind flatten(ControlState state, Schemas.StartJob request) {
        if (request.volume() == null) {
            throw ControlException.invalid(
                    "a job of kind FLATTEN requires a volume", "give 'volume'");
        }
        VolumeRecord volume = Lookup.volume(state, request.volume());
        return new JobKind.Flatten(volume.id(), volume.layers().since());
    }

    private JobKind movePool(ControlState state, Schemas.StartJob request) {
        if (request.volume() == null || request.pool() == null) {
            throw ControlException.invalid(
                    "a job of kind MOVE_POOL requires both a volume and a pool",
                    "give 'volume' and 'pool'");
        }
        VolumeRecord volume = Lookup.volume(state, request.volume());
        Pool pool = Lookup.pool(state, request.pool());
        // A random base, as for a new volume, so that small volumes spread over the groups.
        int base = control.env().random().nextInt(pool.striping().initial());
        return JobKind.MovePool.to(volume.id(), pool.id(), base);
    }

    private static Optional<VolumeId> volume(ControlState state, Schemas.StartJob request) {
        return Optional.ofNullable(request.volume())
                .map(name -> Lookup.volumeNamed(state, name).id());
    }

    public Schemas.Job pause(String job) {
        return change(job, JobCommand.ChangeJob.Wish.PAUSE);
    }

    public Schemas.Job resume(String job) {
        return change(job, JobCommand.ChangeJob.Wish.RESUME);
    }

    public Schemas.Job cancel(String job) {
        return change(job, JobCommand.ChangeJob.Wish.CANCEL);
    }

    public Schemas.Job change(String text, JobCommand.ChangeJob.Wish wish) {
        control.submit(new JobCommand.ChangeJob(show(text).id(), wish, stamps.now()));
        return show(control.newest(), text);
    }
}
