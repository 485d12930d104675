package io.ashlar.metadata.command;

import io.ashlar.common.Check;
import io.ashlar.metadata.state.ControlState;
import java.util.Optional;

/**
 * What each command does to the control state. Pure and total: the same state, index and command
 * give the same result on every node and in every run, and no command that decodes makes it throw.
 * A command whose condition does not hold changes nothing but the index, and its rejection says
 * what to do.
 */
public final class ControlStateMachine {
    private ControlStateMachine() {}

    /**
     * The outcome of one command.
     *
     * @param state the state after it, at its index
     * @param outcome Applied or Rejected, never Unknown
     */
    public record Result(ControlState state, Outcome outcome) {}

    /**
     * Applies one command.
     *
     * @param index its log index; commands of one log entry share it, so it may equal the state's
     */
    public static Result apply(ControlState state, long index, Command command) {
        return apply(new Step(state, index), command);
    }

    /** Applies a command as a part of the one that {@code step} belongs to. */
    static Result nested(Step step, Command command) {
        return apply(step.forNestedCommand(), command);
    }

    private static Result apply(Step step, Command command) {
        ControlState state = step.state();
        long index = step.index();
        Check.invariant(
                index >= state.index(), "command at %s after state at %s", index, state.index());
        Optional<Outcome.Rejected> tooNew = UpgradeRules.refusal(state, index, command);
        if (tooNew.isPresent()) {
            return new Result(state.at(index), tooNew.get());
        }
        Result result = dispatch(step, command);
        // The change within a request has been checked already.
        return command instanceof Command.Administer
                ? result
                : Constraints.enforce(step, command, result);
    }

    private static Result dispatch(Step step, Command command) {
        return switch (command) {
            case Command.InitializeCluster c -> NodeRules.initialize(step, c);
            case Command.RegisterNode c -> NodeRules.register(step, c);
            case Command.Announce c -> UpgradeRules.announce(step, c);
            case Command.FinalizeUpgrade c -> UpgradeRules.finalizeUpgrade(step, c);
            case Command.SetAdminState c -> NodeRules.setAdminState(step, c);
            case Command.ReplaceNode c -> NodeRules.replace(step, c);
            case Command.SetNode c -> NodeRules.set(step, c);
            case Command.ReturnNode c -> NodeRules.returnNode(step, c);
            case Command.RemoveNode c -> NodeRules.remove(step, c);
            case Command.StartJob c -> JobRules.start(step, c);
            case Command.ChangeJob c -> JobRules.change(step, c);
            case Command.AdvanceJob c -> JobRules.advance(step, c);
            case Command.FinishGroup c -> JobRules.finishGroup(step, c);
            case Command.FreezeForMove c -> PoolMoveRules.freeze(step, c);
            case Command.FinishLayer c -> PoolMoveRules.finish(step, c);
            case Command.ChangeSettings c -> JobRules.changeSettings(step, c);
            case Command.NoteConditions c -> EventRules.note(step, c);
            case Command.SetVoters c -> NodeRules.setVoters(step, c);
            case Command.CreatePool c -> PoolRules.create(step, c);
            case Command.CompressPool c -> PoolRules.compress(step, c);
            case Command.SplitPool c -> SplitRules.split(step, c);
            case Command.SetReplicas c -> ReplicaCountRules.set(step, c);
            case Command.RaiseInSyncMin c -> ReplicaCountRules.raiseMinimum(step, c);
            case Command.DeletePool c -> PoolRules.delete(step, c);
            case Command.ReconfigureGroup c -> GroupRules.reconfigure(step, c);
            case Command.MoveReplica c -> GroupRules.moveReplica(step, c);
            case Command.NoteScrubs c -> GroupRules.noteScrubs(step, c);
            case Command.DrainDevice c -> NodeRules.drainDevice(step, c);
            case Command.SetRdmaPortals c -> NodeRules.setRdmaPortals(step, c);
            case Command.RetargetGroup c -> PoolRules.retarget(step, c);
            case Command.SealChap c -> HostRules.sealChap(step, c);
            case Command.ResealChap c -> HostRules.resealChap(step, c);
            case Command.CreateVolume c -> VolumeRules.create(step, c, Optional.empty());
            case Command.CreateEncryptedVolume(var volume, var key) ->
                    VolumeRules.create(step, volume, Optional.of(key));
            case Command.CreateReplicatedVolume(var volume) ->
                    VolumeRules.replicated(step, nested(step, volume));
            case Command.CreateForEveryHost(var volume) ->
                    HostRules.mapCreatedToEvery(step, nested(step, volume));
            case Command.ResealVolumeKey c -> VolumeRules.resealKey(step, c);
            case Command.DeleteVolume c -> VolumeRules.delete(step, c);
            case Command.GrowVolume c -> VolumeRules.grow(step, c);
            case Command.ShrinkVolume c -> VolumeRules.shrink(step, c);
            case Command.HardenVolume c -> VolumeRules.harden(step, c);
            case Command.TakeSnapshots c -> SnapshotRules.take(step, c);
            case Command.ChangeSnapshot c -> SnapshotRules.change(step, c);
            case Command.DeleteSnapshot c -> SnapshotRules.delete(step, c);
            case Command.TakeCopyPoint c -> CopyPointRules.take(step, c);
            case Command.EndCopyPoint c -> CopyPointRules.end(step, c);
            case Command.RollBack c -> SnapshotRules.rollBack(step, c);
            case Command.FormatVolume c -> SnapshotRules.format(step, c);
            case Command.Revert c -> SnapshotRules.revert(step, c);
            case Command.DeferSnapshotDeletion c -> SnapshotRules.deferDeletion(step, c);
            case Command.DeferVolumeDeletion c -> TrashRules.deferDeletion(step, c);
            case Command.JoinSpans c -> SpanRules.join(step, c);
            case Command.CloneVolume c -> CloneRules.clone(step, c);
            case Command.CreateClone c -> CloneRules.clone(step, c);
            case Command.BeginImport c -> ImportRules.begin(step, c);
            case Command.NoteImport c -> ImportRules.note(step, c);
            case Command.FinishImport c -> ImportRules.finish(step, c);
            case Command.CancelImport c -> ImportRules.cancel(step, c);
            case Command.RenameVolume c -> VolumeRules.rename(step, c);
            case Command.LabelVolume c -> LabelRules.label(step, c);
            case Command.LabelSnapshot c -> LabelRules.label(step, c);
            case Command.CreateLabeled c -> LabelRules.create(step, c);
            case Command.MapToEveryHost c -> HostRules.mapToEvery(step, c);
            case Command.UnmapFromEveryHost c -> HostRules.unmapFromEvery(step, c);
            case Command.TrashVolume c -> TrashRules.trash(step, c);
            case Command.RestoreVolume c -> TrashRules.restore(step, c);
            case Command.PurgeVolume c -> TrashRules.purge(step, c);
            case Command.AgeTrash c -> TrashRules.age(step, c);
            case Command.LimitVolume c -> QosRules.limitVolume(step, c);
            case Command.LimitPool c -> QosRules.limitPool(step, c);
            case Command.SetSchedule c -> ScheduleRules.set(step, c);
            case Command.DeleteSchedule c -> ScheduleRules.delete(step, c);
            case Command.NoteSchedule c -> ScheduleRules.note(step, c);
            case Command.TakeOwnership c -> VolumeRules.takeOwnership(step, c);
            case Command.MoveOwnership c -> VolumeRules.moveOwnership(step, c);
            case Command.ChangeReservations c -> ReservationCommands.change(step, c);
            case Command.CreateHost c -> HostRules.create(step, c);
            case Command.SetChap c -> HostRules.setChap(step, c);
            case Command.SetNqn c -> HostRules.setNqn(step, c);
            case Command.SetNvmeKeys c -> HostRules.setNvmeKeys(step, c);
            case Command.ClaimControllerRange c -> NodeRules.claimControllerRange(step, c);
            case Command.MuteHealth c -> HealthMuteRules.set(step, c);
            case Command.DeleteHost c -> HostRules.delete(step, c);
            case Command.MapVolume c -> HostRules.map(step, c);
            case Command.UnmapVolume c -> HostRules.unmap(step, c);
            case Command.CreateHostGroup c -> HostGroupRules.create(step, c);
            case Command.DeleteHostGroup c -> HostGroupRules.delete(step, c);
            case Command.JoinHostGroup c -> HostGroupRules.join(step, c);
            case Command.LeaveHostGroup c -> HostGroupRules.leave(step, c);
            case Command.MapVolumeToGroup c -> HostGroupRules.map(step, c);
            case Command.UnmapVolumeFromGroup c -> HostGroupRules.unmap(step, c);
            case Command.MapWithMode c -> MappingRules.map(step, c);
            case Command.MapSnapshot c -> SnapshotViews.map(step, c);
            case Command.FenceHost c -> MappingRules.fence(step, c);
            case Command.KeepMappings c -> MappingRules.keepMappings(step, c);
            case Command.InProject c -> ProjectScope.apply(step, c);
            case Command.CreateProject c -> ProjectRules.create(step, c);
            case Command.SetQuotas c -> ProjectRules.setQuotas(step, c);
            case Command.DeleteProject c -> ProjectRules.delete(step, c);
            case Command.AssignHost c -> ProjectRules.assignHost(step, c);
            case Command.SetBackupRepository c -> BackupRules.setRepository(step, c);
            case Command.DeleteBackupRepository c -> BackupRules.deleteRepository(step, c);
            case Command.SetBackupPolicy c -> BackupRules.setPolicy(step, c);
            case Command.DeleteBackupPolicy c -> BackupRules.deletePolicy(step, c);
            case Command.SetBackupStatus c -> BackupRules.setStatus(step, c);
            case Command.BeginBackup c -> BackupRules.begin(step, c);
            case Command.SetMirrorPeer c -> MirrorPeerRules.set(step, c);
            case Command.DeleteMirrorPeer c -> MirrorPeerRules.delete(step, c);
            case Command.CreateMirror c -> MirrorRules.create(step, c);
            case Command.ChangeMirror c -> MirrorRules.change(step, c);
            case Command.CreateWithBase c -> FillRules.create(step, c);
            case Command.CreateToken c -> AccessRules.createToken(step, c.token());
            case Command.IssueToken c -> AccessRules.issueToken(step, c);
            case Command.RevokeToken c -> AccessRules.revokeToken(step, c);
            case Command.RevokeTokenTree c -> AccessRules.revokeTokenTree(step, c);
            case Command.SetNodeKey c -> AccessRules.setNodeKey(step, c);
            case Command.ReleaseVolumes c -> RecoveryRules.release(step, c);
            case Command.FinishRecovery _ -> RecoveryRules.finish(step);
            case Command.Administer c -> AdministrationRules.administer(step, c);
            case Command.ConcludeRequest c -> AdministrationRules.conclude(step, c);
        };
    }
}
