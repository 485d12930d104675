package io.ashlar.simulation.world;

import static io.ashlar.metadata.machine.ControlStateMachine.apply;

import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A deliberate bug in the control state machine, to test the checkers. Each one calls the
 * production state machine with an altered state or command.
 */
public enum ControlFlaw {
    NONE(ControlStateMachine::apply),

    /**
     * A leader serves reads without a quorum check, if nothing was committed since its last one.
     */
    UNCONFIRMED_READS(ControlStateMachine::apply),

    /** A reconfiguration ignores the epoch that its proposer saw. */
    NO_COMPARE((state, index, command) -> {
        if (command instanceof ReconfigureGroup change
                && state.placementGroups().get(change.pg()) instanceof PgConfig group) {
            return apply(
                    state,
                    index,
                    new ReconfigureGroup(
                            change.pg(), group.epoch(), change.proposer(), change.change()));
        }
        return apply(state, index, command);
    }),

    /** A restarted member becomes primary even with a different disk. */
    ANY_DEVICE((state, index, command) -> {
        ControlState premises = state;
        if (command instanceof ReconfigureGroup change
                && change.change() instanceof ReconfigureGroup.Change.Lead
                && state.placementGroups().get(change.pg()) instanceof PgConfig group) {
            NodeId node = change.proposer().node();
            Member member = group.members().get(node);
            NodeRecord record = state.nodes().get(node);
            if (member != null && record != null) {
                premises =
                        state.withGroup(
                                with(group, member.withDevice(record.devices().getFirst())));
            }
        }
        return apply(premises, index, command);
    }),

    /** A restarted member becomes primary even after its server lost the page cache. */
    ANY_BOOT((state, index, command) -> withPresentBoots(state, index, command, true)),

    /** A restarted primary keeps the other members, even if they lost their page cache. */
    ANY_COMPANY((state, index, command) -> withPresentBoots(state, index, command, false)),

    /** A former member becomes primary after a restart, although it was removed. */
    ANY_MEMBER((state, index, command) -> {
        Result result = apply(state, index, command);
        if (result.outcome() instanceof Outcome.Rejected
                && command instanceof ReconfigureGroup change
                && change.change() instanceof ReconfigureGroup.Change.Lead
                && state.placementGroups().get(change.pg()) instanceof PgConfig group
                && group.epoch() == change.expectedEpoch()
                && !group.members().containsKey(change.proposer().node())
                && state.nodes().get(change.proposer().node()) instanceof NodeRecord record) {
            // Pretend that an earlier incarnation is a member.
            Member former =
                    new Member(record.id(), 0, record.bootId(), record.devices().getFirst());
            return apply(state.withGroup(with(group, former)), index, command);
        }
        return result;
    }),

    /** The control loop's job update applies even if the job has changed since. */
    JOB_AS_SEEN((state, index, command) -> {
        if (command
                        instanceof
                        JobCommand.AdvanceJob(
                                long id,
                                _,
                                var wanted,
                                long done,
                                long total,
                                var note,
                                var stamp)
                && state.jobs().all().get(id) instanceof JobRecord job) {
            return apply(
                    JobFlaws.running(state, job),
                    index,
                    new JobCommand.AdvanceJob(id, job.index(), wanted, done, total, note, stamp));
        }
        return apply(state, index, command);
    }),

    /** A job starts although a conflicting one is open. */
    JOB_TWICE((state, index, command) -> {
        if (command instanceof JobCommand.StartJob start
                && state.jobs().openLike(start.kind()).orElse(null) instanceof JobRecord open) {
            Result result = apply(JobFlaws.without(state, open), index, command);
            return new Result(JobFlaws.with(result.state(), open), result.outcome());
        }
        return apply(state, index, command);
    }),

    /** A scrubbed group is counted each time it is reported. */
    GROUP_TWICE((state, index, command) -> {
        Result result = apply(state, index, command);
        if (command instanceof JobCommand.FinishGroup(long id, var pg)
                && state.jobs().all().get(id) instanceof JobRecord job
                && job.isOpen()
                && !job.left().contains(pg)) {
            return new Result(
                    JobFlaws.with(result.state(), job.withDone(job.done() + 1)), result.outcome());
        }
        return result;
    }),

    /** A pool move completes even if the owner has changed since the last layer was frozen. */
    MOVED_ANYWAY((state, index, command) -> {
        boolean isOfMove =
                command instanceof JobCommand.FinishLayer(long id, _, _)
                        && state.jobs().all().containsKey(id);
        return apply(isOfMove ? JobFlaws.heldByAnybody(state) : state, index, command);
    }),

    /** A new pool reuses the id of the newest deleted pool. */
    POOL_AGAIN((state, index, command) -> {
        return apply(
                command instanceof ClusterCommand.CreatePool
                        ? JobFlaws.forgettingPools(state)
                        : state,
                index,
                command);
    }),

    /** Cancelling a drain leaves its node draining. */
    CANCELLED_DRAIN((state, index, command) -> {
        Result result = apply(state, index, command);
        return command instanceof JobCommand.ChangeJob
                ? new Result(result.state().withNodes(state.nodes()), result.outcome())
                : result;
    }),

    /** Uncordoning a draining node leaves its drain job open. */
    OPEN_DRAIN((state, index, command) -> {
        Result result = apply(state, index, command);
        return command instanceof ClusterCommand.SetAdminState(_, var wanted, _)
                        && wanted != NodeRecord.AdminState.DRAINING
                ? new Result(result.state().withJobs(state.jobs()), result.outcome())
                : result;
    }),

    /** A deferred deletion removes a volume without snapshots, although it has clones. */
    DELETED_UNDER_CLONES((state, index, command) -> {
        Result result = apply(state, index, command);
        ControlState next = result.state();
        for (VolumeRecord volume : result.state().volumes().values()) {
            if (volume.isDeleted() && volume.layers().snapshots().isEmpty()) {
                next = next.withoutVolume(volume.id());
            }
        }
        return new Result(next, result.outcome());
    }),

    /** The source of a direct clone goes on writing to the layer that the clone reads. */
    CLONED_UNFROZEN((state, index, command) -> {
        Result result = apply(state, index, command);
        return command instanceof SnapshotCommand.CreateClone clone
                        && state.volumes().get(clone.source()) instanceof VolumeRecord source
                ? new Result(result.state().withVolume(source), result.outcome())
                : result;
    }),

    /** A project's command is applied as if it had no quotas. */
    QUOTAS_IGNORED((state, index, command) -> {
        if (command instanceof ProjectCommand.InProject(var project, _)
                && state.projects().all().get(project) instanceof Projects.Project known) {
            long any = ProjectAmounts.UNLIMITED;
            var unlimited =
                    new ProjectCommand.SetQuotas(project, new ProjectAmounts(any, any, any, any));
            Result result = apply(apply(state, index, unlimited).state(), index, command);
            return new Result(
                    apply(
                                    result.state(),
                                    index,
                                    new ProjectCommand.SetQuotas(project, known.quotas()))
                            .state(),
                    result.outcome());
        }
        return apply(state, index, command);
    }),

    /** The deletion of a backup's snapshot is confirmed, and the snapshot stays. */
    SNAPSHOT_KEPT((state, index, command) -> {
        Result result = apply(state, index, command);
        return command instanceof SnapshotCommand.DeferSnapshotDeletion
                ? new Result(state.at(index), result.outcome())
                : result;
    }),

    /** A job stays open when its volume is deleted. */
    JOB_KEPT((state, index, command) -> {
        Result result = apply(state, index, command);
        return result.state().volumes().size() < state.volumes().size()
                ? new Result(result.state().withJobs(state.jobs()), result.outcome())
                : result;
    }),

    /** A change of a pool's replicas leaves only its minimum, although snapshots are locked. */
    REPLICAS_UNLOCKED((state, index, command) -> {
        if (command instanceof AccessCommand.Administer(_, ClusterCommand.SetReplicas set)) {
            var fewer =
                    new ClusterCommand.SetReplicas(set.pool(), set.inSyncMin(), set.inSyncMin());
            Result result = apply(state.withLocks(LockBook.EMPTY), index, fewer);
            return new Result(result.state().withLocks(state.locks()), result.outcome());
        }
        return apply(state, index, command);
    }),

    /** A rotation of the cluster keys gives a volume a new key. */
    KEY_REPLACED((state, index, command) -> {
        return apply(
                state,
                index,
                command instanceof VolumeCommand.ResealVolumeKey(var volume, var expected, _)
                        ? new VolumeCommand.ResealVolumeKey(
                                volume, expected, VolumeKey.create(SimKeys.CLUSTER))
                        : command);
    }),

    /** A locking schedule's run locks nothing if a snapshot has that run's name. */
    RUN_BY_NAME((state, index, command) -> {
        if (command instanceof LockCommand.RunSchedule run
                && state.schedules().get(run.schedule()) instanceof SnapshotSchedule schedule) {
            String name = schedule.snapshotName(run.dueMillis());
            if (run.held().keySet().stream()
                    .map(state.volumes()::get)
                    .filter(Objects::nonNull)
                    .anyMatch(volume -> volume.layers().snapshotNamed(name).isPresent())) {
                Result result = apply(state, index, command);
                return new Result(result.state().withLocks(state.locks()), result.outcome());
            }
        }
        return apply(state, index, command);
    }),

    /** A delayed change stays queued although its object changes. */
    STALE_CHANGE_KEPT((state, index, command) -> {
        Result result = apply(state, index, command);
        if (command instanceof SnapshotCommand.SetSchedule
                || command instanceof LockCommand.SetLock) {
            LockBook book = result.state().locks().withPending(state.locks().pending());
            return new Result(result.state().withLocks(book), result.outcome());
        }
        return result;
    }),

    /** Every change of an administrator is applied as if hosts had dropped their views. */
    VIEWS_ASSUMED_DROPPED((state, index, command) -> {
        Result result = apply(state, index, command);
        return result.outcome() instanceof Outcome.Rejected(_, var reason, _)
                        && reason == Outcome.Reason.STALE_VIEW
                ? apply(
                        state,
                        index,
                        new HostCommand.WithViewPolicy(ViewPolicy.ASSUME_DETACHED, command))
                : result;
    }),

    /** A session that ends without a logout counts as logged out. */
    LOSS_IS_LOGOUT((state, index, command) -> {
        if (command
                instanceof
                HostCommand.ReportViews(var process, var uses, var changes, var quiet, var alive)) {
            var flawed =
                    changes.stream()
                            .map(each ->
                                    each.event() == ViewReport.Event.LOST
                                            ? new ViewReport.Change(
                                                    each.session(), ViewReport.Event.LOGGED_OUT)
                                            : each)
                            .toList();
            return apply(
                    state, index, new HostCommand.ReportViews(process, uses, flawed, quiet, alive));
        }
        return apply(state, index, command);
    }),

    /** A host's writes leave the views of absent hosts valid. */
    WRITERS_IGNORED((state, index, command) -> {
        Result result = apply(state, index, command);
        MappingBook book = result.state().mappingBook();
        for (var viewer : book.viewers().entrySet()) {
            for (var view : viewer.getValue().views().entrySet()) {
                if (view.getValue().status() == HostView.Status.STALE
                        && command instanceof HostCommand.ReportViews) {
                    book =
                            book.withViewer(
                                    viewer.getKey(),
                                    book.viewer(viewer.getKey())
                                            .withView(
                                                    view.getKey(),
                                                    view.getValue()
                                                            .withStatus(HostView.Status.VALID)));
                }
            }
        }
        return result.with(result.state().withMappingBook(book));
    }),

    /** Data beyond a shrunk volume's end reappears when it grows. */
    SHRUNK_WHOLE((state, index, command) -> {
        Result result = apply(state, index, command);
        if (command instanceof VolumeCommand.ShrinkVolume shrink
                && result.outcome() instanceof Outcome.Applied) {
            VolumeRecord before = state.volumes().get(shrink.volume());
            VolumeRecord after = result.state().volumes().get(shrink.volume());
            if (before != null && after != null) {
                VolumeLayers layers = after.layers();
                VolumeLayers whole = layers.withBelow(before.layers().layers(before.id()));
                return new Result(
                        result.state().withVolume(after.withLayers(whole)), result.outcome());
            }
        }
        return result;
    });

    /** Applies a command with a flaw. */
    private interface Machine {
        Result apply(ControlState state, long index, Command command);
    }

    private final Machine machine;

    ControlFlaw(Machine machine) {
        this.machine = machine;
    }

    /** A flaw in a group's reconfiguration also affects one that records a restart point. */
    Result applyAny(ControlState state, long index, Command command) {
        if (command instanceof ClusterCommand.ResumeGroup(var change, _, _)) {
            Result flawed = machine.apply(state, index, change);
            if (this != NONE && !flawed.equals(apply(state, index, change))) {
                return flawed;
            }
        }
        return machine.apply(state, index, command);
    }

    /** Pretends that the proposer's server, or the other members' servers, did not reboot. */
    private static Result withPresentBoots(
            ControlState state, long index, Command command, boolean ofLeader) {
        ControlState premises = state;
        if (command instanceof ReconfigureGroup change
                && change.change() instanceof ReconfigureGroup.Change.Lead
                && state.placementGroups().get(change.pg()) instanceof PgConfig group) {
            PgConfig changed = group;
            for (Member member : group.members().values()) {
                NodeRecord record = state.nodes().get(member.node());
                boolean leads = member.node().equals(change.proposer().node());
                if (record != null && leads == ofLeader) {
                    changed = with(changed, member.withBootId(record.bootId()));
                }
            }
            premises = state.withGroup(changed);
        }
        return apply(premises, index, command);
    }

    private static PgConfig with(PgConfig group, Member member) {
        SortedMap<NodeId, Member> members = new TreeMap<>(group.members());
        members.put(member.node(), member);
        return group.withMembers(members);
    }
}
