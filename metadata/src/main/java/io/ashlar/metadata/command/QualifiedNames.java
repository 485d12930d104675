package io.ashlar.metadata.command;

import io.ashlar.metadata.state.Projects;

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
            case Command.KeepMappings(var change) -> new Command.KeepMappings(of(change));
            case Command.CreateVolume c -> of(c);
            case Command.CreateEncryptedVolume(var volume, var key) ->
                    new Command.CreateEncryptedVolume(of(volume), key);
            case Command.CreateReplicatedVolume(var volume) ->
                    new Command.CreateReplicatedVolume(of(volume));
            case Command.CreateForEveryHost(var volume) ->
                    new Command.CreateForEveryHost(of(volume));
            case Command.CreateLabeled(var creation, var labels) ->
                    new Command.CreateLabeled(of(creation), labels);
            case Command.CreateWithBase c ->
                    new Command.CreateWithBase(of(c.creation()), c.base(), c.stamp());
            case Command.CloneVolume c ->
                    new Command.CloneVolume(
                            of(c.name()), c.source(), c.layer(), c.owner(), c.lun());
            case Command.CreateClone c -> of(c);
            case Command.RenameVolume(var volume, var expected, var name) ->
                    new Command.RenameVolume(volume, of(expected), of(name));
            case Command.RestoreVolume(var volume, var name) ->
                    new Command.RestoreVolume(volume, of(name));
            case Command.SetSchedule(var schedule) ->
                    new Command.SetSchedule(schedule.named(of(schedule.name())));
            case Command.DeleteSchedule(var name) -> new Command.DeleteSchedule(of(name));
            case Command.NoteSchedule(var name, long millis) ->
                    new Command.NoteSchedule(of(name), millis);
            case Command.CreateHostGroup(var group) -> new Command.CreateHostGroup(of(group));
            case Command.DeleteHostGroup(var group) -> new Command.DeleteHostGroup(of(group));
            case Command.JoinHostGroup(var group, var host) ->
                    new Command.JoinHostGroup(of(group), host);
            case Command.LeaveHostGroup(var group, var host) ->
                    new Command.LeaveHostGroup(of(group), host);
            case Command.MapVolumeToGroup(var group, var volume, int lun) ->
                    new Command.MapVolumeToGroup(of(group), volume, lun);
            case Command.UnmapVolumeFromGroup(var group, var volume) ->
                    new Command.UnmapVolumeFromGroup(of(group), volume);
            case Command.MapWithMode c -> of(c);
            case Command.MapSnapshot(var mapping, long layer, var owner) ->
                    new Command.MapSnapshot(of(mapping), layer, owner);
            default -> command;
        };
    }

    private Command.CreateVolume of(Command.CreateVolume c) {
        return new Command.CreateVolume(
                of(c.name()),
                c.pool(),
                c.bytes(),
                c.chunkBytes(),
                c.logicalBlockBytes(),
                c.base(),
                c.owner(),
                c.anyHostLun());
    }

    private Command.CreateClone of(Command.CreateClone c) {
        return new Command.CreateClone(
                of(c.name()),
                c.source(),
                c.layer(),
                c.expectedAccessEpoch(),
                c.origin(),
                c.bytes(),
                c.owner(),
                c.lun(),
                c.isForEveryHost(),
                c.labels());
    }

    private Command.MapWithMode of(Command.MapWithMode c) {
        return new Command.MapWithMode(
                c.target().renamed(this::of), c.volume(), c.lun(), c.mode(), c.avoidsFreedLuns());
    }

    private String of(String name) {
        return Projects.qualified(project, name);
    }
}
