package io.ashlar.control.core;

import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.JobKind;
import io.ashlar.metadata.state.JobRecord;
import io.ashlar.metadata.state.Role;

/**
 * The least role that may cause a command, whichever route submits it. This check follows that of
 * the route's {@code x-ashlar-role}, which cannot tell apart the effects of one route.
 */
final class RequiredRole {
    private RequiredRole() {}

    static Role of(ControlState state, Command command) {
        return switch (command) {
            case Command.StartJob start -> of(start.kind());
            case Command.ChangeJob change -> {
                JobRecord job = state.jobs().all().get(change.job());
                // A job that this view lacks may exist when the command is applied.
                yield job == null ? Role.ADMIN : of(job.kind());
            }
            case Command.SetAdminState _,
                    Command.SetNode _,
                    Command.DrainDevice _,
                    Command.ReplaceNode _,
                    Command.RemoveNode _,
                    Command.SetNodeKey _,
                    Command.CreatePool _,
                    Command.CompressPool _,
                    Command.SplitPool _,
                    Command.SetReplicas _,
                    Command.DeletePool _,
                    Command.ChangeSettings _,
                    Command.SetVoters _,
                    Command.FinalizeUpgrade _,
                    Command.CreateProject _,
                    Command.SetQuotas _,
                    Command.DeleteProject _,
                    Command.AssignHost _,
                    Command.SetMirrorPeer _,
                    Command.DeleteMirrorPeer _,
                    Command.SetBackupRepository _,
                    Command.DeleteBackupRepository _,
                    Command.CreateToken _,
                    Command.IssueToken _,
                    Command.RevokeToken _,
                    Command.RevokeTokenTree _,
                    Command.ReleaseVolumes _,
                    Command.FinishRecovery _ ->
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
