package io.ashlar.node.api.cluster;

import io.ashlar.api.ClusterSchemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.JobRecord;
import io.ashlar.metadata.state.JobStamp;
import io.ashlar.metadata.state.NodeRecord;
import io.ashlar.metadata.state.Pool;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.volumes.VolumeHandlers;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Lists, starts, pauses, resumes and cancels jobs. */
public final class JobHandlers {
    private final ControlAccess control;
    private final ClusterHandlers cluster;
    private final JobStamps stamps;

    public JobHandlers(ControlAccess control, ClusterHandlers cluster, JobStamps stamps) {
        this.control = control;
        this.cluster = cluster;
        this.stamps = stamps;
    }

    public void addRoutes(Routes routes) {
        routes.numbered("/v1/jobs", r -> list(), ClusterSchemas.Job::id);
        routes.get("/v1/jobs/{job}", (r, p) -> ApiResponse.ok(show(p.get("job"))));
        routes.add(
                "POST",
                "/v1/jobs",
                (r, p) -> ApiResponse.created(start(r.body(ClusterSchemas.StartJob.class))));
        for (Command.ChangeJob.Wish wish : Command.ChangeJob.Wish.values()) {
            routes.add(
                    "POST",
                    "/v1/jobs/{job}/" + wish.name().toLowerCase(Locale.ROOT),
                    (r, p) -> ApiResponse.ok(change(p.get("job"), wish)));
        }
    }

    /** All retained jobs, oldest first. */
    List<ClusterSchemas.Job> list() {
        ControlState state = control.current();
        return state.jobs().all().values().stream().map(job -> view(state, job)).toList();
    }

    ClusterSchemas.Job show(String text) {
        return show(control.current(), text);
    }

    private static ClusterSchemas.Job show(ControlState state, String text) {
        JobRecord job = state.jobs().all().get(id(text));
        if (job == null) {
            throw ApiException.notFound(
                    "there is no job '" + text + "'", "list the jobs with 'ashlar job list'");
        }
        return view(state, job);
    }

    private static long id(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw ApiException.notFound(
                    "there is no job '" + text + "'",
                    "jobs have numbers; list them with 'ashlar job list'");
        }
    }

    ClusterSchemas.Job start(ClusterSchemas.StartJob request) {
        ControlState state = control.current();
        JobKind kind = kind(state, request);
        long id = control.submit(new Command.StartJob(kind, stamps.now())).value();
        return show(control.newest(), Long.toString(id));
    }

    private JobKind kind(ControlState state, ClusterSchemas.StartJob request) {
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
                    throw ApiException.invalid(
                            "there is no job of kind '" + request.kind() + "'",
                            "give DRAIN, REBUILD, REBALANCE, SCRUB, FLATTEN or MOVE_POOL");
        };
    }

    private static NodeRecord node(ControlState state, ClusterSchemas.StartJob request) {
        if (request.node() == null) {
            throw ApiException.invalid(
                    "a job of kind " + request.kind() + " is about a node, and none is named",
                    "give 'node'");
        }
        return ClusterHandlers.named(state, Integer.toString(request.node()));
    }

    private JobKind rebuild(NodeRecord node) {
        if (cluster.node(Integer.toString(node.id().value())).up()) {
            throw new ApiException(
                    409,
                    "in_use",
                    node.id() + " is up, so what it holds is not lost",
                    "drain it to have it emptied");
        }
        return new JobKind.Rebuild(node.process());
    }

    private static JobKind flatten(ControlState state, ClusterSchemas.StartJob request) {
        if (request.volume() == null) {
            throw ApiException.invalid(
                    "a job of kind FLATTEN is about a volume, and none is named", "give 'volume'");
        }
        VolumeRecord volume = VolumeHandlers.named(state, request.volume());
        return new JobKind.Flatten(volume.id(), volume.layers().since());
    }

    private static JobKind movePool(ControlState state, ClusterSchemas.StartJob request) {
        if (request.volume() == null || request.pool() == null) {
            throw ApiException.invalid(
                    "a job of kind MOVE_POOL is about a volume and a pool, and one is missing",
                    "give 'volume' and 'pool'");
        }
        VolumeRecord volume = VolumeHandlers.named(state, request.volume());
        Pool pool = VolumeHandlers.pool(state, request.pool());
        // A random base, as for a new volume, so that small volumes spread over the groups.
        int base = ThreadLocalRandom.current().nextInt(pool.striping().initial());
        return JobKind.MovePool.to(volume.id(), pool.id(), base);
    }

    private static Optional<VolumeId> volume(ControlState state, ClusterSchemas.StartJob request) {
        String name = request.volume();
        if (name == null) {
            return Optional.empty();
        }
        return Optional.of(
                state.volumeNamed(name)
                        .map(VolumeRecord::id)
                        .orElseThrow(() ->
                                ApiException.notFound(
                                        "there is no volume '" + name + "'",
                                        "list the volumes with 'ashlar volume list'")));
    }

    ClusterSchemas.Job change(String text, Command.ChangeJob.Wish wish) {
        control.submit(new Command.ChangeJob(show(text).id(), wish, stamps.now()));
        return show(control.newest(), text);
    }

    static ClusterSchemas.Job view(ControlState state, JobRecord job) {
        NodeId node =
                switch (job.kind()) {
                    case JobKind.Drain(var id) -> id;
                    case JobKind.Rebuild(var process) -> process.node();
                    case JobKind.Rebalance _,
                            JobKind.Scrub _,
                            JobKind.Flatten _,
                            JobKind.MovePool _ ->
                            null;
                };
        JobStamp ended = job.ended();
        JobKind.Scrub scrub = job.kind() instanceof JobKind.Scrub s ? s : null;
        VolumeId volume =
                switch (job.kind()) {
                    case JobKind.Scrub(var id, _) -> id.orElse(null);
                    case JobKind.Flatten(var id, _) -> id;
                    case JobKind.MovePool move -> move.volume();
                    case JobKind.Drain _, JobKind.Rebuild _, JobKind.Rebalance _ -> null;
                };
        return new ClusterSchemas.Job(
                job.id(),
                kind(job.kind()),
                node == null ? null : node.value(),
                volume == null ? null : name(state, volume),
                scrub == null ? null : scrub.deep(),
                job.kind() instanceof JobKind.MovePool move ? pool(state, move.pool()) : null,
                job.state().name(),
                job.note().isEmpty() ? null : job.note(),
                job.done(),
                job.total(),
                "groups",
                time(job.started()),
                who(job.started()),
                ended == null ? null : time(ended),
                ended == null ? null : who(ended));
    }

    private static String kind(JobKind kind) {
        return kind instanceof JobKind.MovePool
                ? "MOVE_POOL"
                : kind.getClass().getSimpleName().toUpperCase(Locale.ROOT);
    }

    private static String pool(ControlState state, int id) {
        Pool pool = state.pools().get(id);
        return pool == null ? Integer.toString(id) : pool.name();
    }

    private static String name(ControlState state, VolumeId id) {
        VolumeRecord volume = state.volumes().get(id);
        return volume == null ? id.toString() : volume.name();
    }

    private static String time(JobStamp stamp) {
        return Instant.ofEpochMilli(stamp.millis()).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String who(JobStamp stamp) {
        return (stamp.byOperator() ? "operator" : "cluster") + " at node " + stamp.node().value();
    }
}
