package io.ashlar.control.core;

import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.state.ControlState;
import java.util.Collections;

/**
 * The least role that may cause a command, whichever route submits it. This check follows that of
 * the route's {@code x-ashlar-role}, which cannot tell apart the effects of one route.
 */
final class RequiredRole {
    private RequiredRole() {}

    static Role of(ControlState state, Command command) {
        return switch (command) {
            case ClusterCommand.Batch(var changes) ->
                    Collections.max(changes.stream().map(each -> of(state, each)).toList());
            case JobCommand.StartJob start -> of(start.kind());
            case JobCommand.ChangeJob change -> {
                JobRecord job = state.jobs().all().get(change.job());
                // A job that this view lacks may exist when the command is applied.
                yield job == null ? Role.ADMIN : of(job.kind());
            }
            case ClusterCommand.SetAdminState _,
                    ClusterCommand.BeginMaintenance _,
                    ClusterCommand.EndMaintenance _,
                    ClusterCommand.SetNode _,
                    ClusterCommand.SetNodeSite _,
                    ClusterCommand.SetDeviceClass _,
                    ClusterCommand.PreferSite _,
                    ClusterCommand.CreatePoolWithLayout _,
                    ClusterCommand.SetLayout _,
                    ClusterCommand.SetCoding _,
                    ClusterCommand.DrainDevice _,
                    ClusterCommand.ReplaceNode _,
                    ClusterCommand.RemoveNode _,
                    ClusterCommand.DiscardNode _,
                    AccessCommand.SetNodeKey _,
                    ClusterCommand.CreatePool _,
                    ClusterCommand.CompressPool _,
                    ClusterCommand.SplitPool _,
                    ClusterCommand.SetReplicas _,
                    ClusterCommand.DeletePool _,
                    JobCommand.ChangeSettings _,
                    ClusterCommand.SetVoters _,
                    ClusterCommand.SetFailover _,
                    ClusterCommand.NameCluster _,
                    ClusterCommand.FinalizeUpgrade _,
                    ProjectCommand.CreateProject _,
                    ProjectCommand.SetQuotas _,
                    ProjectCommand.DeleteProject _,
                    ProjectCommand.AssignHost _,
                    MirrorCommand.SetMirrorPeer _,
                    MirrorCommand.DeleteMirrorPeer _,
                    BackupCommand.SetBackupRepository _,
                    BackupCommand.DeleteBackupRepository _,
                    AccessCommand.CreateToken _,
                    AccessCommand.IssueToken _,
                    AccessCommand.RevokeToken _,
                    AccessCommand.RevokeTokenTree _,
                    ClusterCommand.ReleaseVolumes _,
                    ClusterCommand.FinishRecovery _,
                    AccessCommand.SetSso _,
                    AccessCommand.ResealClientSecret _,
                    HealthCommand.SetChannel _,
                    LockCommand.SetLock _,
                    LockCommand.CancelChange _,
                    LockCommand.VoteRelease _ ->
                    Role.ADMIN;
            default -> Role.OPERATOR;
        };
    }

    private static Role of(JobKind kind) {
        return switch (kind) {
            case JobKind.Drain _, JobKind.Rebuild _ -> Role.ADMIN;
            case JobKind.Rebalance _, JobKind.Scrub _, JobKind.Flatten _, JobKind.MovePool _ ->
                    Role.OPERATOR;
        };
    }
}
