package io.ashlar.metadata.legacy;

import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupSelection;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.ScheduleSelection;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;

/** The format version that introduced each command. */
public final class CommandVersions {
    private CommandVersions() {}

    /** That of the command's kind, whatever its fields are. */
    public static int ofKind(Command command) {
        return switch (command) {
            case Command.Version6 _ -> 6;
            case ClusterCommand.NameCluster _,
                    ClusterCommand.ReportRestore _,
                    HostCommand.ReviewLuns _ ->
                    5;
            case AccessCommand.ResealClientSecret _,
                    ClusterCommand.SetFailover _,
                    ClusterCommand.ReportRemnants _,
                    ClusterCommand.ReportInventory _,
                    ClusterCommand.ReportDamage _,
                    ClusterCommand.ReportHolders _,
                    ClusterCommand.DiscardNode _,
                    ClusterCommand.ResumeGroup _,
                    ClusterCommand.DemotePrimary _,
                    ClusterCommand.ReportDivergence _,
                    LockCommand.RunSchedule _ ->
                    4;
            case AccessCommand.SetSso _,
                    ClusterCommand.SetCoding _,
                    ClusterCommand.PlaceFragments _,
                    ClusterCommand.ReportStripes _,
                    ClusterCommand.DescribeNode _,
                    ClusterCommand.SetNodeSite _,
                    ClusterCommand.SetDeviceClass _,
                    ClusterCommand.CreatePoolWithLayout _,
                    ClusterCommand.SetLayout _,
                    ClusterCommand.PreferSite _,
                    ClusterCommand.SetPoolLatency _,
                    HealthCommand.SetChannel _,
                    HealthCommand.NoteDelivery _,
                    HostCommand.SetHostSite _,
                    VolumeCommand.PrioritizeVolume _,
                    VolumeCommand.OpenLayer _,
                    LockCommand _ ->
                    3;
            case AccessCommand.IssueToken _,
                    AccessCommand.RevokeTokenTree _,
                    BackupCommand.SetBackupRepository _,
                    BackupCommand.DeleteBackupRepository _,
                    BackupCommand.SetBackupPolicy _,
                    BackupCommand.DeleteBackupPolicy _,
                    BackupCommand.SetBackupStatus _,
                    BackupCommand.BeginBackup _,
                    BackupCommand.CreateWithBase _,
                    ClusterCommand.SetVoters _,
                    ClusterCommand.SplitPool _,
                    ClusterCommand.SetReplicas _,
                    ClusterCommand.RaiseInSyncMin _,
                    ClusterCommand.MoveReplica _,
                    ClusterCommand.NoteScrubs _,
                    ClusterCommand.DrainDevice _,
                    ClusterCommand.SetRdmaPortals _,
                    HealthCommand.NoteConditions _,
                    HostCommand.MapWithMode _,
                    HostCommand.FenceHost _,
                    HostCommand.KeepMappings _,
                    MirrorCommand.SetMirrorPeer _,
                    MirrorCommand.DeleteMirrorPeer _,
                    MirrorCommand.CreateMirror _,
                    MirrorCommand.ChangeMirror _,
                    ProjectCommand.InProject _,
                    ProjectCommand.CreateProject _,
                    ProjectCommand.SetQuotas _,
                    ProjectCommand.DeleteProject _,
                    ProjectCommand.AssignHost _,
                    SnapshotCommand.CreateLabeled _,
                    SnapshotCommand.CreateClone _,
                    SnapshotCommand.LabelSnapshot _,
                    SnapshotCommand.DeferSnapshotDeletion _,
                    SnapshotCommand.Revert _,
                    SnapshotCommand.MapSnapshot _,
                    VolumeCommand.DeferVolumeDeletion _,
                    VolumeCommand.JoinSpans _ ->
                    2;
            default -> 1;
        };
    }

    /** The version that a node needs to decode and apply the command. */
    public static int of(Command command) {
        return switch (command) {
            case AccessCommand.Administer c -> of(c.change());
            case AccessCommand.SetSso(var sso) ->
                    sso.filter(each -> !each.scopes().isEmpty() || each.clientSecret().isPresent())
                                    .isPresent()
                            ? 4
                            : 3;
            case BackupCommand.SetBackupRepository c ->
                    c.repository().options().equals(BackupRepository.Options.NONE) ? 2 : 3;
            case BackupCommand.SetBackupPolicy c ->
                    c.settings().selection().equals(BackupSelection.NONE) ? 2 : 3;
            case BackupCommand.SetBackupStatus c -> of(c.status().ledger());
            case BackupCommand.BeginBackup c -> of(c.change());
            case HostCommand.CreateHost c -> ofHost(c.host());
            case HostCommand.SetNqn c -> c.isIts() ? ofHost(c.nqn()) : 1;
            case MirrorCommand.ChangeMirror c -> of(c.change());
            case ProjectCommand.CreateProject c -> of(c.quotas());
            case ProjectCommand.SetQuotas c -> of(c.quotas());
            case SnapshotCommand.SetSchedule c ->
                    !c.schedule().selection().equals(ScheduleSelection.NONE)
                            ? 6
                            : c.schedule().lockSeconds() == 0 ? 1 : 3;
            case VolumeCommand.CreateVolume c -> c.labels().isEmpty() ? 1 : 2;
            default -> ofKind(command);
        };
    }

    private static int of(BackupStatus.Ledger ledger) {
        if (!ledger.extraMillis().isEmpty()) {
            return 4;
        }
        return ledger.equals(BackupStatus.Ledger.NONE) ? 2 : 3;
    }

    private static int of(MirrorChange change) {
        return switch (change) {
            case MirrorChange.BeginWith _,
                    MirrorChange.Stall _,
                    MirrorChange.Supersede _,
                    MirrorChange.Observe _,
                    MirrorChange.SetSnapshots _,
                    MirrorChange.AlignSnapshots _,
                    MirrorChange.SetPool _,
                    MirrorChange.Accept _ ->
                    3;
            default -> 2;
        };
    }

    private static int of(ProjectAmounts quotas) {
        return quotas.snapshotBytes() == ProjectAmounts.UNLIMITED
                        && quotas.lockSeconds() == ProjectAmounts.UNLIMITED
                ? 2
                : 4;
    }

    /** Version 1 has only ASCII names. */
    private static int ofHost(String name) {
        return Names.isHost(name) && !Names.isWord(name, Limits.HOST_MAX) ? 2 : 1;
    }
}
