package io.ashlar.simulation.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The commands that {@link LockRun} must issue: all but those for which there is a reason here. */
final class CommandKinds {
    private static final List<Class<?>> FAMILIES =
            List.of(
                    AccessCommand.class,
                    BackupCommand.class,
                    ClusterCommand.class,
                    HealthCommand.class,
                    HostCommand.class,
                    JobCommand.class,
                    LockCommand.class,
                    MirrorCommand.class,
                    ProjectCommand.class,
                    SnapshotCommand.class,
                    VolumeCommand.class);

    /** By reason. */
    private static final Map<String, String> LEFT_OUT =
            Map.of(
                    "no API request causes it; nodes send it by themselves",
                    """
                    AdvanceJob AdvanceLockClock AgeTrash Announce ClaimControllerRange ConcludeRequest DemotePrimary DescribeNode
                    EndCopyPoint FinishGroup InitializeCluster JoinSpans MoveReplica NoteConditions NoteDelivery NoteSchedule NoteScrubs OpenLayer
                    PlaceFragments RaiseInSyncMin ReconfigureGroup RegisterNode ReportDamage ReportDivergence ReportHolders
                    ReportInventory ReportRemnants ReportRestore ReportStripes ReportViews ResumeGroup RetargetGroup ReturnNode SetRdmaPortals TakeOwnership
                    """,
                    "a host's command causes it, and it changes no snapshot",
                    "FormatVolume TakeCopyPoint",
                    "it is about tokens or node keys, which the open clusters of the simulation lack; StolenTokenIT sends it",
                    "CreateToken IssueToken ResealClientSecret RevokeToken RevokeTokenTree SetNodeKey SetSso",
                    "it only decides which host reaches a volume, as the mappings that are issued do",
                    """
                    AssignHost CreateHostGroup DeleteHostGroup FenceHost JoinHostGroup LeaveHostGroup MapVolumeToGroup ResealChap ReviewLuns SealChap SetChap
                    SetHostSite SetNqn SetNvmeKeys UnmapVolumeFromGroup
                    """,
                    "it only changes the text of notifications",
                    "NameCluster",
                    "it changes no volume or snapshot; HealingSchedule issues it",
                    "BeginMaintenance EndMaintenance",
                    "it only adds protection",
                    "CreateMirror HardenVolume",
                    "it only orders the hosts' I/O",
                    "PrioritizeVolume SetPoolLatency",
                    "it needs root, a recovery or an older format version",
                    "FinalizeUpgrade FinishRecovery ReleaseVolumes TakeLocked VoteRelease",
                    "it wraps a command that is issued, or is another form of one",
                    "AmendBackupPolicy AmendSchedule CloneVolume CreateForEveryHost CreateLabeled InProject KeepMappings MapToEveryHost MapVolume WithViewPolicy");

    private CommandKinds() {}

    static Set<String> toIssue() {
        Set<String> kinds = new TreeSet<>();
        FAMILIES.forEach(family ->
                Stream.of(family.getPermittedSubclasses())
                        .forEach(kind -> kinds.add(kind.getSimpleName())));
        List<String> leftOut =
                LEFT_OUT.values().stream()
                        .flatMap(names -> Stream.of(names.split("\\s+")))
                        .toList();
        assertThat(kinds).containsAll(leftOut);
        leftOut.forEach(kinds::remove);
        return kinds;
    }
}
