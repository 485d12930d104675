package io.ashlar.metadata.legacy.rules;

import io.ashlar.metadata.backups.rules.BackupMembership;
import io.ashlar.metadata.backups.rules.FillRules;
import io.ashlar.metadata.hosts.rules.FreedLuns;
import io.ashlar.metadata.hosts.rules.MappingRules;
import io.ashlar.metadata.jobs.rules.VolumeJobs;
import io.ashlar.metadata.locks.rules.DelayedChanges;
import io.ashlar.metadata.locks.rules.LockConstraints;
import io.ashlar.metadata.locks.rules.LockingSchedules;
import io.ashlar.metadata.mirrors.rules.MirrorConstraints;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.rules.LockQuotas;
import io.ashlar.metadata.projects.rules.ProjectQuotas;
import io.ashlar.metadata.projects.rules.ProjectRules;
import io.ashlar.metadata.projects.rules.SettingRules;
import io.ashlar.metadata.projects.rules.Shares;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.rules.SnapshotViews;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectUsage;
import io.ashlar.metadata.volumes.VolumeTable;
import io.ashlar.metadata.volumes.VolumeTotals.Sum;

/** The rules that held for every command in format versions 2 to 4. Each version added some. */
final class FormerConstraints {
    /** Counts neither the snapshots from before a shrink, nor deleted ancestors apart. */
    private static final ProjectQuotas QUOTAS_OF_VERSION_2 =
            new ProjectQuotas() {
                @Override
                protected ProjectAmounts quotasFor(
                        Step step, Command command, String project, ProjectAmounts quotas) {
                    return quotas;
                }

                @Override
                protected ProjectUsage usageOfVolumes(ControlState state, String project) {
                    VolumeTable volumes = state.volumeTable().ofProject(project);
                    return new ProjectUsage(
                            amounts(volumes, Sum.LIVE_BLOCKS, Sum.LIVE_VOLUMES, Sum.LIVE_SNAPSHOTS),
                            amounts(
                                    volumes,
                                    Sum.TRASHED_BLOCKS,
                                    Sum.TRASHED_VOLUMES,
                                    Sum.TRASHED_SNAPSHOTS),
                            ProjectAmounts.ZERO);
                }
            };

    private FormerConstraints() {}

    private static ProjectAmounts amounts(
            VolumeTable table, Sum blocks, Sum volumes, Sum snapshots) {
        return new ProjectAmounts(
                ProjectUsage.bytes(table.total(blocks)),
                table.total(volumes),
                table.total(snapshots),
                0,
                0,
                0);
    }

    static ControlState enforced(Step step, Command command, ControlState changed) {
        int version = FormerMachine.version(step);
        ControlState after = changed;
        if (version >= 2 && StateChange.affectsVolumes(step.state(), after)) {
            after = ofVersion2(step, command, after, version);
        }
        if (version >= 3) {
            after = ofVersion3(step, command, after, version);
        }
        return version >= 4 ? ofVersion4(step, command, after) : after;
    }

    private static ControlState ofVersion2(
            Step step, Command command, ControlState changed, int version) {
        ControlState before = step.state();
        ControlState after = SnapshotViews.tidied(new StateChange(before, changed));
        after = ProjectRules.tidied(before, after);
        var change = new StateChange(before, after);
        after = FreedLuns.recorded(change, MappingRules.tidied(change));
        after = version >= 3 ? BackupMembership.tidied(before, after) : after;

        MappingRules.checkExclusivity(step, change, after);
        if (step.checksQuotas()) {
            (version >= 3 ? new ProjectQuotas() : QUOTAS_OF_VERSION_2).check(step, command, change);
        }
        ProjectRules.checkSchedules(change);
        SnapshotViews.check(step, change, after);
        FillRules.check(step, after);
        MirrorConstraints.check(step, after);
        return after;
    }

    private static ControlState ofVersion3(
            Step step, Command command, ControlState changed, int version) {
        ControlState after = VolumeJobs.tidied(new StateChange(step.state(), changed));
        after = SettingRules.recorded(command, new StateChange(step.state(), after));
        after = LockConstraints.recorded(new StateChange(step.state(), after));

        if (version >= 4) {
            LockConstraints.check(step, command, after);
        } else {
            Version3Locks.check(command, new StateChange(step.state(), after));
        }
        if (step.checksQuotas()) {
            Shares.check(step, command, after);
        }
        return after;
    }

    private static ControlState ofVersion4(Step step, Command command, ControlState after) {
        if (step.checksQuotas()) {
            var change = new StateChange(step.state(), after);
            LockQuotas.check(command, change);
            LockingSchedules.check(command, change);
        }
        return DelayedChanges.tidied(step, after);
    }
}
