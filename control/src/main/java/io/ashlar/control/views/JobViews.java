package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.state.ControlState;
import java.util.Locale;

/** Jobs as the API shows them. */
public final class JobViews {
    private JobViews() {}

    public static Schemas.Job of(ControlState state, JobRecord job) {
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
        return new Schemas.Job(
                job.id(),
                kind(job.kind()),
                node == null ? null : node.value(),
                volume == null ? null : Lookup.nameOf(state, volume),
                scrub == null ? null : scrub.deep(),
                job.kind() instanceof JobKind.MovePool move ? pool(state, move.pool()) : null,
                job.state().name(),
                job.note().isEmpty() ? null : job.note(),
                job.done(),
                job.total(),
                "groups",
                Timestamps.of(job.started().millis()),
                who(job.started()),
                ended == null ? null : Timestamps.of(ended.millis()),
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

    private static String who(JobStamp stamp) {
        return (stamp.byOperator() ? "operator" : "cluster") + " at node " + stamp.node().value();
    }
}
