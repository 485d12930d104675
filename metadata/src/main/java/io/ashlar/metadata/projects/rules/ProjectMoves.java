package io.ashlar.metadata.projects.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.state.ControlState;

/**
 * Refuses to move a volume or a host to another project if its mappings would then give one project
 * access to the volumes of another. The volume's project could neither see nor remove such a
 * mapping. An administrator can still create one explicitly.
 */
public final class ProjectMoves {
    private ProjectMoves() {}

    public static void check(StateChange change) {
        ControlState before = change.before();
        ControlState after = change.after();
        change.movedVolumes().stream()
                .filter(before.volumes()::containsKey)
                .forEach(volume -> checkVolume(after, volume));
        SortedMaps.changedKeys(before.projects().hosts(), after.projects().hosts()).stream()
                .filter(host ->
                        isOther(after.projects().ofHost(host), before.projects().ofHost(host)))
                .forEach(host -> checkHost(after, host));
    }

    private static void checkVolume(ControlState state, VolumeId volume) {
        for (HostGroup group : state.hostGroupsWith(volume)) {
            checkTarget(
                    state,
                    volume,
                    MappingTarget.group(group.name()),
                    Projects.projectOf(group.name()));
        }
        for (String host : state.hostsWith(volume)) {
            checkTarget(state, volume, MappingTarget.host(host), state.projects().ofHost(host));
        }
    }

    private static void checkTarget(
            ControlState state, VolumeId volume, MappingTarget target, String project) {
        if (isOther(project, state.projectOf(volume))) {
            throw Rejection.inUse(
                    "%s of project %s would keep its access to %s; unmap the volume before you move it"
                            .formatted(target, project, state.nameOf(volume)));
        }
    }

    private static void checkHost(ControlState state, String host) {
        String project = state.projects().ofHost(host);
        for (Mapping mapping : state.ownMappings(host).values()) {
            if (isOther(state.projectOf(mapping.volume()), project)) {
                throw Rejection.inUse(
                        "host %s would give project %s access to %s; unmap the volume from it first"
                                .formatted(host, project, state.nameOf(mapping.volume())));
            }
        }
        for (HostGroup group : state.hostGroups().values()) {
            if (group.hosts().contains(host)
                    && isOther(Projects.projectOf(group.name()), project)) {
                throw Rejection.inUse(
                        "host %s would give project %s access to the volumes of host group %s; remove it from the group first"
                                .formatted(host, project, group.name()));
            }
        }
    }

    /** False for an object outside all projects, which only administrators control. */
    private static boolean isOther(String project, String expected) {
        return !project.isEmpty() && !project.equals(expected);
    }
}
