package io.ashlar.metadata.jobs.rules;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.GroupSet;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.jobs.JobRecord.State;
import io.ashlar.metadata.jobs.UpgradeScrub;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Commands about jobs and settings. A node drains only at an administrator's request, and an open
 * drain job implies that its node is DRAINING.
 */
public final class JobRules {
    private JobRules() {}

    public static Result apply(Step step, JobCommand command) {
        return switch (command) {
            case JobCommand.StartJob c -> start(step, c);
            case JobCommand.ChangeJob c -> change(step, c);
            case JobCommand.AdvanceJob c -> advance(step, c);
            case JobCommand.FinishGroup c -> finishGroup(step, c);
            case JobCommand.FreezeForMove c -> PoolMoveRules.freeze(step, c);
            case JobCommand.FinishLayer c -> PoolMoveRules.finish(step, c);
            case JobCommand.ChangeSettings c -> changeSettings(step, c);
        };
    }

    public static Result start(Step step, JobCommand.StartJob command) {
        return switch (command.kind()) {
            case JobKind.Drain(var id) -> drain(step, node(step, id), command.stamp());
            case JobKind.Rebuild kind -> startRebuild(step, kind, command.stamp());
            case JobKind.Rebalance kind -> begin(step, kind, GroupSet.EMPTY, command.stamp());
            case JobKind.Scrub kind -> startScrub(step, kind, command.stamp());
            case JobKind.Flatten kind -> startFlatten(step, kind, command.stamp());
            case JobKind.MovePool kind -> PoolMoveRules.start(step, kind, command.stamp());
        };
    }

    /** Drains a node: keeps its open job, or starts one. */
    public static Result drain(Step step, NodeRecord node, JobStamp stamp) {
        JobKind kind = new JobKind.Drain(node.id());
        Optional<JobRecord> open = step.state().jobs().openLike(kind);
        if (open.isPresent()) {
            return step.applied(step.state(), open.get().id());
        }
        Step draining = step.on(step.state().withNode(node.withAdminState(AdminState.DRAINING)));
        return begin(draining, kind, GroupSet.EMPTY, stamp);
    }

    /** Another state ends a drain. */
    public static Result endDrain(
            Step step, NodeRecord node, ClusterCommand.SetAdminState command) {
        ControlState state = step.state().withNode(node.withAdminState(command.state()));
        Optional<JobRecord> open = state.jobs().openLike(new JobKind.Drain(node.id()));
        if (open.isEmpty()) {
            return step.applied(state);
        }
        JobRecord ended =
                open.get()
                        .ended(
                                State.CANCELLED,
                                "the node was made " + command.state(),
                                command.stamp(),
                                step.index());
        return step.applied(with(state, ended), ended.id());
    }

    private static NodeRecord node(Step step, NodeId id) {
        NodeRecord node = step.state().nodes().get(id);
        if (node == null) {
            throw Rejection.notFound("there is no " + id + "; list the nodes and correct the id");
        }
        return node;
    }

    private static Result startRebuild(Step step, JobKind.Rebuild kind, JobStamp stamp) {
        NodeRecord node = node(step, kind.process().node());
        if (!node.process().equals(kind.process())) {
            throw Rejection.stale(node.id() + " has been restarted; its replicas need no rebuild");
        }
        return begin(step, kind, GroupSet.EMPTY, stamp);
    }

    /** A request for what the {@link UpgradeScrub} does is answered with that job. */
    private static Result startScrub(Step step, JobKind.Scrub kind, JobStamp stamp) {
        ControlState state = step.state();
        Optional<JobRecord> same = state.jobs().openLike(kind).filter(UpgradeScrub::is);
        if (same.isPresent() && step.isFormat6()) {
            return step.applied(state, same.get().id());
        }
        Integer pool = null;
        if (kind.volume().isPresent()) {
            VolumeId id = kind.volume().get();
            VolumeRecord volume = state.volumes().get(id);
            if (volume == null) {
                throw Rejection.notFound(
                        "there is no " + id + "; list the volumes and correct the name");
            }
            pool = volume.pool();
        }
        long open = state.jobs().open().filter(job -> job.kind() instanceof JobKind.Scrub).count();
        if (open >= Limits.SCRUBS_OPEN_MAX) {
            throw Rejection.invalid(
                    open + " scrubs are open already; wait for them, or cancel some");
        }
        List<PgId> groups = groups(state, pool);
        if (groups.isEmpty()) {
            throw Rejection.stale("there are no placement groups yet; nothing can be scrubbed");
        }
        return begin(step, kind, GroupSet.of(groups), stamp);
    }

    /** Starts the {@link UpgradeScrub}. It replaces an open deep scrub of everything. */
    public static ControlState scrubAfterUpgrade(Step step) {
        ControlState state = step.state();
        List<PgId> groups = groups(state, null);
        if (groups.isEmpty() || state.volumes().isEmpty()) {
            return state;
        }
        var stamp = new JobStamp(state.nodes().firstKey(), latestMillis(state), false);
        Optional<JobRecord> open = state.jobs().openLike(UpgradeScrub.KIND);
        if (open.isPresent()) {
            String reason = "the upgrade has started it again";
            state = with(state, open.get().ended(State.CANCELLED, reason, stamp, step.index()));
        }
        return begin(step.on(state), UpgradeScrub.KIND, GroupSet.of(groups), stamp).state();
    }

    /** The state machine has no clock, so this is the latest time that it knows. */
    static long latestMillis(ControlState state) {
        List<AuditEntry> audit = state.administration().audit();
        return audit.isEmpty() ? 0 : audit.getLast().millis();
    }

    static List<PgId> groups(ControlState state, @Nullable Integer pool) {
        List<PgId> groups = new ArrayList<>();
        for (PgId pg : state.placementGroups().keySet()) {
            if (pool == null || pool == pg.pool()) {
                groups.add(pg);
            }
        }
        return groups;
    }

    private static Result startFlatten(Step step, JobKind.Flatten kind, JobStamp stamp) {
        VolumeRecord volume = step.liveVolume(kind.volume());
        if (volume.layers().since() != kind.since()) {
            throw Rejection.stale("volume " + volume.name() + " was rolled back meanwhile");
        }
        if (volume.layers().below().isEmpty()
                && !step.state().backups().bases().containsKey(volume.id())) {
            throw Rejection.invalid(
                    "volume "
                            + volume.name()
                            + " depends on no other volume or snapshot; there is nothing to copy");
        }
        Refusals.requireNoMove(step, volume);
        return begin(step, kind, GroupSet.of(groups(step.state(), volume.pool())), stamp);
    }

    static Result begin(Step step, JobKind kind, GroupSet left, JobStamp stamp) {
        JobBoard jobs = step.state().jobs();
        Optional<JobRecord> open = jobs.openLike(kind);
        if (open.isPresent()) {
            throw Rejection.exists(
                    "job "
                            + open.get().id()
                            + " already does this and is "
                            + open.get().state()
                            + "; wait for it, resume it or cancel it");
        }
        long id = jobs.nextId();
        JobRecord job = JobRecord.begun(id, kind, left.size(), left, stamp, step.index());
        return step.applied(step.state().withJobs(jobs.with(job)), id);
    }

    static Result change(Step step, JobCommand.ChangeJob command) {
        ControlState state = step.state();
        JobRecord job = job(step, command.job());
        if (!job.isOpen()) {
            throw Rejection.stale(
                    "job " + job.id() + " is " + job.state() + " already; start another one");
        }
        if (command.wish() == JobCommand.ChangeJob.Wish.CANCEL
                && job.kind() instanceof JobKind.Flatten(var volume, _)
                && state.backups().bases().containsKey(volume)) {
            throw Rejection.inUse(
                    state.nameOf(volume)
                            + " depends on its backup or image until this job ends; pause the job, or delete the volume");
        }
        return switch (command.wish()) {
            case PAUSE -> step.applied(with(state, job.paused(true, step.index())), job.id());
            case RESUME -> step.applied(with(state, job.paused(false, step.index())), job.id());
            case CANCEL -> {
                ControlState next =
                        with(state, job.ended(State.CANCELLED, "", command.stamp(), step.index()));
                if (job.kind() instanceof JobKind.Drain(var id)) {
                    NodeRecord node = next.nodes().get(id);
                    if (node != null) {
                        NodeRecord.Settings plain = node.settings().withHeir(Optional.empty());
                        next = next.withNode(node.with(AdminState.ACTIVE, plain));
                    }
                }
                yield step.applied(next, job.id());
            }
        };
    }

    static Result advance(Step step, JobCommand.AdvanceJob command) {
        JobRecord job = job(step, command.job());
        if (!job.isRunning() || job.index() != command.expectedIndex()) {
            throw Rejection.stale(
                    "job "
                            + job.id()
                            + " is "
                            + job.state()
                            + " and was changed at "
                            + job.index()
                            + "; judge again by the newest state");
        }
        boolean goesByGroup = job.kind().isPerGroup();
        if (command.done() < 0
                || command.done() > command.total()
                || command.note().length() > Limits.NOTE_MAX
                || command.state() == State.PAUSED
                || (goesByGroup && command.total() != job.total())) {
            throw Rejection.invalid(
                    "job "
                            + job.id()
                            + " cannot be "
                            + command.state()
                            + " with "
                            + command.done()
                            + " of "
                            + command.total()
                            + "; report this as a bug");
        }
        long done = goesByGroup ? job.done() : command.done();
        JobRecord next =
                job.advanced(done, command.total(), command.note(), job.left(), step.index());
        return step.applied(
                with(
                        step.state(),
                        command.state().isOpen()
                                ? next
                                : next.ended(
                                        command.state(),
                                        command.note(),
                                        command.stamp(),
                                        step.index())));
    }

    static Result finishGroup(Step step, JobCommand.FinishGroup command) {
        JobRecord job = job(step, command.job());
        if (!job.isOpen() || !job.kind().isPerGroup() || job.kind() instanceof JobKind.MovePool) {
            throw Rejection.stale("job " + job.id() + " is " + job.state() + ", or is not a scrub");
        }
        GroupSet left = job.left().without(command.pg());
        if (left == job.left()) {
            return step.applied(step.state());
        }
        return step.applied(
                with(
                        left.isEmpty() ? flattened(step.state(), job.kind()) : step.state(),
                        job.advanced(
                                job.total() - left.size(),
                                job.total(),
                                job.note(),
                                left,
                                step.index())));
    }

    /** If the job was a flatten, removes the volume's dependency on its parent layers or base. */
    private static ControlState flattened(ControlState state, JobKind kind) {
        if (kind instanceof JobKind.Flatten(var id, long since)) {
            VolumeRecord volume = state.volumes().get(id);
            if (volume != null && volume.layers().since() == since) {
                return state.withVolume(volume.withLayers(volume.layers().flattened()))
                        .withBackups(state.backups().withBase(id, null));
            }
        }
        return state;
    }

    static ControlState with(ControlState state, JobRecord job) {
        return state.withJobs(state.jobs().with(job, each -> projectOf(state, each)));
    }

    /**
     * The jobs of all removed volumes count as one project, with a name that no real project can
     * have.
     */
    private static String projectOf(ControlState state, JobRecord job) {
        return ProjectView.volumeOf(job.kind())
                .map(volume -> state.volumes().containsKey(volume) ? state.projectOf(volume) : ":")
                .orElse("");
    }

    private static JobRecord job(Step step, long id) {
        JobRecord job = step.state().jobs().all().get(id);
        if (job == null) {
            throw Rejection.notFound(
                    "there is no job "
                            + id
                            + "; list the jobs, of which the last "
                            + Limits.JOBS_ENDED_MAX
                            + " that ended are kept");
        }
        return job;
    }

    static Result changeSettings(Step step, JobCommand.ChangeSettings command) {
        if (!step.state().settings().equals(command.expected())) {
            throw Rejection.stale(
                    "the settings have been changed meanwhile; look at them and try again");
        }
        Rejection.requireValid("", command.wanted().problem());
        return step.applied(step.state().withSettings(command.wanted()));
    }
}
