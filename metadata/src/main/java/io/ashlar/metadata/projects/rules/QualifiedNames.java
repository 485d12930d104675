package io.ashlar.metadata.projects.rules;

import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.util.TreeSet;

/** Rewrites the local names of volumes, host groups and schedules in a project's command. */
final class QualifiedNames {
    private final String project;

    private QualifiedNames(String project) {
        this.project = project;
    }

    static Command of(Command command, String project) {
        return new QualifiedNames(project).of(command);
    }

    private Command of(Command command) {
        return switch (command) {
            case HostCommand.KeepMappings(var change) -> new HostCommand.KeepMappings(of(change));
            case HostCommand.WithViewPolicy(var policy, var change) ->
                    new HostCommand.WithViewPolicy(policy, of(change));
            case VolumeCommand.CreateVolume c -> c.withName(of(c.name()));
            case SnapshotCommand.CreateForEveryHost(var volume) ->
                    new SnapshotCommand.CreateForEveryHost(of(volume));
            case SnapshotCommand.CreateLabeled(var creation, var labels) ->
                    new SnapshotCommand.CreateLabeled(of(creation), labels);
            case BackupCommand.CreateWithBase c ->
                    new BackupCommand.CreateWithBase(of(c.creation()), c.base(), c.stamp());
            case SnapshotCommand.CloneVolume c ->
                    new SnapshotCommand.CloneVolume(
                            of(c.name()), c.source(), c.layer(), c.owner(), c.lun());
            case SnapshotCommand.CreateClone c -> of(c);
            case VolumeCommand.RenameVolume(var volume, var expected, var name) ->
                    new VolumeCommand.RenameVolume(volume, of(expected), of(name));
            case VolumeCommand.RestoreVolume(var volume, var name) ->
                    new VolumeCommand.RestoreVolume(volume, of(name));
            case SnapshotCommand.SetSchedule(var schedule) ->
                    new SnapshotCommand.SetSchedule(schedule.withName(of(schedule.name())));
            case SnapshotCommand.AmendSchedule c ->
                    SnapshotCommand.AmendSchedule.of(
                            c.schedule().withName(of(c.name())),
                            new TreeSet<>(c.removed().stream().map(this::of).toList()));
            case SnapshotCommand.DeleteSchedule(var name) ->
                    new SnapshotCommand.DeleteSchedule(of(name));
            case SnapshotCommand.NoteSchedule(var name, long millis) ->
                    new SnapshotCommand.NoteSchedule(of(name), millis);
            case HostCommand.CreateHostGroup(var group) ->
                    new HostCommand.CreateHostGroup(of(group));
            case HostCommand.DeleteHostGroup(var group) ->
                    new HostCommand.DeleteHostGroup(of(group));
            case HostCommand.JoinHostGroup(var group, var host) ->
                    new HostCommand.JoinHostGroup(of(group), host);
            case HostCommand.LeaveHostGroup(var group, var host) ->
                    new HostCommand.LeaveHostGroup(of(group), host);
            case HostCommand.MapVolumeToGroup(var group, var volume, int lun) ->
                    new HostCommand.MapVolumeToGroup(of(group), volume, lun);
            case HostCommand.UnmapVolumeFromGroup(var group, var volume) ->
                    new HostCommand.UnmapVolumeFromGroup(of(group), volume);
            case HostCommand.MapWithMode c -> of(c);
            case SnapshotCommand.MapSnapshot(var mapping, long layer, var owner) ->
                    new SnapshotCommand.MapSnapshot(of(mapping), layer, owner);
            default -> command;
        };
    }

    private SnapshotCommand.CreateClone of(SnapshotCommand.CreateClone c) {
        return c.withName(of(c.name()));
    }

    private HostCommand.MapWithMode of(HostCommand.MapWithMode c) {
        return new HostCommand.MapWithMode(
                c.target().renamed(this::of), c.volume(), c.lun(), c.mode(), c.avoidsFreedLuns());
    }

    private String of(String name) {
        return Projects.qualified(project, name);
    }
}
