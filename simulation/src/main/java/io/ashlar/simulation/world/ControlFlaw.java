package io.ashlar.simulation.world;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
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
    NONE {
        @Override
        Result apply(ControlState state, long index, Command command) {
            return ControlStateMachine.apply(state, index, command);
        }
    },

    /**
     * A leader serves reads without a quorum check, if nothing was committed since its last one.
     */
    UNCONFIRMED_READS {
        @Override
        Result apply(ControlState state, long index, Command command) {
            return ControlStateMachine.apply(state, index, command);
        }
    },

    /** A reconfiguration ignores the epoch that its proposer saw. */
    NO_COMPARE {
        @Override
        Result apply(ControlState state, long index, Command command) {
            if (command instanceof ReconfigureGroup change
                    && state.placementGroups().get(change.pg()) instanceof PgConfig group) {
                return ControlStateMachine.apply(
                        state,
                        index,
                        new ReconfigureGroup(
                                change.pg(), group.epoch(), change.proposer(), change.change()));
            }
            return ControlStateMachine.apply(state, index, command);
        }
    },

    /** A restarted member becomes primary even with a different disk. */
    ANY_DEVICE {
        @Override
        Result apply(ControlState state, long index, Command command) {
            ControlState premises = state;
            if (command instanceof ReconfigureGroup change
                    && change.change() instanceof ReconfigureGroup.Change.Lead
                    && state.placementGroups().get(change.pg()) instanceof PgConfig group) {
                NodeId node = change.proposer().node();
                Member member = group.members().get(node);
                NodeRecord record = state.nodes().get(node);
                if (member != null && record != null) {
                    premises = state.withGroup(with(group, member(member, first(record))));
                }
            }
            return ControlStateMachine.apply(premises, index, command);
        }
    },

    /** A restarted member becomes primary even after its server lost the page cache. */
    ANY_BOOT {
        @Override
        Result apply(ControlState state, long index, Command command) {
            return withPresentBoots(state, index, command, true);
        }
    },

    /** A restarted primary keeps the other members, even if they lost their page cache. */
    ANY_COMPANY {
        @Override
        Result apply(ControlState state, long index, Command command) {
            return withPresentBoots(state, index, command, false);
        }
    },

    /** A former member becomes primary after a restart, although it was removed. */
    ANY_MEMBER {
        @Override
        Result apply(ControlState state, long index, Command command) {
            Result result = ControlStateMachine.apply(state, index, command);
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
                return ControlStateMachine.apply(
                        state.withGroup(with(group, former)), index, command);
            }
            return result;
        }
    },

    /** The control loop's job update applies even if the job has changed since. */
    JOB_AS_SEEN {
        @Override
        Result apply(ControlState state, long index, Command command) {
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
                return ControlStateMachine.apply(
                        JobFlaws.running(state, job),
                        index,
                        new JobCommand.AdvanceJob(
                                id, job.index(), wanted, done, total, note, stamp));
            }
            return ControlStateMachine.apply(state, index, command);
        }
    },

    /** A job starts although a conflicting one is open. */
    JOB_TWICE {
        @Override
        Result apply(ControlState state, long index, Command command) {
            if (command instanceof JobCommand.StartJob start
                    && state.jobs().openLike(start.kind()).orElse(null) instanceof JobRecord open) {
                Result result =
                        ControlStateMachine.apply(JobFlaws.without(state, open), index, command);
                return new Result(JobFlaws.with(result.state(), open), result.outcome());
            }
            return ControlStateMachine.apply(state, index, command);
        }
    },

    /** A scrubbed group is counted each time it is reported. */
    GROUP_TWICE {
        @Override
        Result apply(ControlState state, long index, Command command) {
            Result result = ControlStateMachine.apply(state, index, command);
            if (command instanceof JobCommand.FinishGroup(long id, var pg)
                    && state.jobs().all().get(id) instanceof JobRecord job
                    && job.isOpen()
                    && !job.left().contains(pg)) {
                return new Result(
                        JobFlaws.with(result.state(), JobFlaws.oneMoreDone(job)), result.outcome());
            }
            return result;
        }
    },

    /** A pool move completes even if the owner has changed since the last layer was frozen. */
    MOVED_ANYWAY {
        @Override
        Result apply(ControlState state, long index, Command command) {
            boolean isOfMove =
                    command instanceof JobCommand.FinishLayer(long id, _, _)
                            && state.jobs().all().containsKey(id);
            return ControlStateMachine.apply(
                    isOfMove ? JobFlaws.heldByAnybody(state) : state, index, command);
        }
    },

    /** A new pool reuses the id of the newest deleted pool. */
    POOL_AGAIN {
        @Override
        Result apply(ControlState state, long index, Command command) {
            return ControlStateMachine.apply(
                    command instanceof ClusterCommand.CreatePool
                            ? JobFlaws.forgettingPools(state)
                            : state,
                    index,
                    command);
        }
    },

    /** Cancelling a drain leaves its node draining. */
    CANCELLED_DRAIN {
        @Override
        Result apply(ControlState state, long index, Command command) {
            Result result = ControlStateMachine.apply(state, index, command);
            return command instanceof JobCommand.ChangeJob
                    ? new Result(JobFlaws.withNodesOf(result.state(), state), result.outcome())
                    : result;
        }
    },

    /** Uncordoning a draining node leaves its drain job open. */
    OPEN_DRAIN {
        @Override
        Result apply(ControlState state, long index, Command command) {
            Result result = ControlStateMachine.apply(state, index, command);
            return command instanceof ClusterCommand.SetAdminState(_, var wanted, _)
                            && wanted != NodeRecord.AdminState.DRAINING
                    ? new Result(JobFlaws.withJobs(result.state(), state.jobs()), result.outcome())
                    : result;
        }
    },

    /** A deferred deletion removes a volume without snapshots, although it has clones. */
    DELETED_UNDER_CLONES {
        @Override
        Result apply(ControlState state, long index, Command command) {
            Result result = ControlStateMachine.apply(state, index, command);
            ControlState next = result.state();
            for (VolumeRecord volume : result.state().volumes().values()) {
                if (volume.isDeleted() && volume.layers().snapshots().isEmpty()) {
                    next = next.withoutVolume(volume.id());
                }
            }
            return new Result(next, result.outcome());
        }
    },

    /** The source of a direct clone goes on writing to the layer that the clone reads. */
    CLONED_UNFROZEN {
        @Override
        Result apply(ControlState state, long index, Command command) {
            Result result = ControlStateMachine.apply(state, index, command);
            return command instanceof SnapshotCommand.CreateClone clone
                            && state.volumes().get(clone.source()) instanceof VolumeRecord source
                    ? new Result(result.state().withVolume(source), result.outcome())
                    : result;
        }
    },

    /** A project's command is applied as if it had no quotas. */
    QUOTAS_IGNORED {
        @Override
        Result apply(ControlState state, long index, Command command) {
            if (command instanceof ProjectCommand.InProject(var project, _)
                    && state.projects().all().get(project) instanceof Projects.Project known) {
                long any = ProjectAmounts.UNLIMITED;
                var unlimited =
                        new ProjectCommand.SetQuotas(
                                project, new ProjectAmounts(any, any, any, any));
                Result result =
                        NONE.apply(NONE.apply(state, index, unlimited).state(), index, command);
                return new Result(
                        NONE.apply(
                                        result.state(),
                                        index,
                                        new ProjectCommand.SetQuotas(project, known.quotas()))
                                .state(),
                        result.outcome());
            }
            return NONE.apply(state, index, command);
        }
    },

    /** The deletion of a backup's snapshot is confirmed, and the snapshot stays. */
    SNAPSHOT_KEPT {
        @Override
        Result apply(ControlState state, long index, Command command) {
            Result result = NONE.apply(state, index, command);
            return command instanceof SnapshotCommand.DeferSnapshotDeletion
                    ? new Result(state.at(index), result.outcome())
                    : result;
        }
    },

    /** A job stays open when its volume is deleted. */
    JOB_KEPT {
        @Override
        Result apply(ControlState state, long index, Command command) {
            Result result = NONE.apply(state, index, command);
            return result.state().volumes().size() < state.volumes().size()
                    ? new Result(result.state().withJobs(state.jobs()), result.outcome())
                    : result;
        }
    },

    /** A change of a pool's replicas leaves only its minimum, although snapshots are locked. */
    REPLICAS_UNLOCKED {
        @Override
        Result apply(ControlState state, long index, Command command) {
            if (command instanceof AccessCommand.Administer(_, ClusterCommand.SetReplicas set)) {
                var fewer =
                        new ClusterCommand.SetReplicas(
                                set.pool(), set.inSyncMin(), set.inSyncMin());
                Result result = NONE.apply(state.withLocks(LockBook.EMPTY), index, fewer);
                return new Result(result.state().withLocks(state.locks()), result.outcome());
            }
            return NONE.apply(state, index, command);
        }
    },

    /** A rotation of the cluster keys gives a volume a new key. */
    KEY_REPLACED {
        @Override
        Result apply(ControlState state, long index, Command command) {
            return NONE.apply(
                    state,
                    index,
                    command instanceof VolumeCommand.ResealVolumeKey(var volume, var expected, _)
                            ? new VolumeCommand.ResealVolumeKey(
                                    volume, expected, VolumeKey.create(SimKeys.CLUSTER))
                            : command);
        }
    },

    /** A locking schedule's run locks nothing if a snapshot has that run's name. */
    RUN_BY_NAME {
        @Override
        Result apply(ControlState state, long index, Command command) {
            if (command instanceof LockCommand.RunSchedule run
                    && state.schedules().get(run.schedule()) instanceof SnapshotSchedule schedule) {
                String name = schedule.snapshotName(run.dueMillis());
                if (run.held().keySet().stream()
                        .map(state.volumes()::get)
                        .filter(Objects::nonNull)
                        .anyMatch(volume -> volume.layers().snapshotNamed(name).isPresent())) {
                    Result result = NONE.apply(state, index, command);
                    return new Result(result.state().withLocks(state.locks()), result.outcome());
                }
            }
            return NONE.apply(state, index, command);
        }
    },

    /** A delayed change stays queued although its object changes. */
    STALE_CHANGE_KEPT {
        @Override
        Result apply(ControlState state, long index, Command command) {
            Result result = NONE.apply(state, index, command);
            if (command instanceof SnapshotCommand.SetSchedule
                    || command instanceof LockCommand.SetLock) {
                LockBook book = result.state().locks().withPending(state.locks().pending());
                return new Result(result.state().withLocks(book), result.outcome());
            }
            return result;
        }
    },

    /** Data beyond a shrunk volume's end reappears when it grows. */
    SHRUNK_WHOLE {
        @Override
        Result apply(ControlState state, long index, Command command) {
            Result result = ControlStateMachine.apply(state, index, command);
            if (command instanceof VolumeCommand.ShrinkVolume shrink
                    && result.outcome() instanceof Outcome.Applied) {
                VolumeRecord before = state.volumes().get(shrink.volume());
                VolumeRecord after = result.state().volumes().get(shrink.volume());
                if (before != null && after != null) {
                    VolumeLayers layers = after.layers();
                    VolumeLayers whole = layers.withBelow(before.layers().layers(before.id()));
                    return new Result(
                            result.state().withVolume(after.with(whole)), result.outcome());
                }
            }
            return result;
        }
    };

    /** A flaw in a group's reconfiguration also affects one that records a restart point. */
    Result applyAny(ControlState state, long index, Command command) {
        if (command instanceof ClusterCommand.ResumeGroup(var change, _, _)) {
            Result flawed = apply(state, index, change);
            if (this != NONE && !flawed.equals(ControlStateMachine.apply(state, index, change))) {
                return flawed;
            }
        }
        return apply(state, index, command);
    }

    /** Applies a command with this flaw. */
    abstract Result apply(ControlState state, long index, Command command);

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
        return ControlStateMachine.apply(premises, index, command);
    }

    private static DeviceId first(NodeRecord record) {
        return record.devices().getFirst();
    }

    private static Member member(Member former, DeviceId device) {
        return former.withDevice(device);
    }

    private static PgConfig with(PgConfig group, Member member) {
        SortedMap<NodeId, Member> members = new TreeMap<>(group.members());
        members.put(member.node(), member);
        return new PgConfig(
                group.id(),
                group.epoch(),
                group.primaryEpoch(),
                group.primary(),
                members,
                group.preferred(),
                group.targets(),
                group.targetsIndex(),
                group.index());
    }
}
