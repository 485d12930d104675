package io.ashlar.control.hosts;

import io.ashlar.api.Schemas;
import io.ashlar.common.InitiatorName;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.control.views.ClusterViews;
import io.ashlar.control.volumes.Unmapping;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.rules.HeldLuns;
import io.ashlar.metadata.state.ControlState;
import java.util.List;

/** Requests about host groups, their members and their mappings. */
public record HostGroupOperations(ControlAccess control, Unmapping unmapping, Mapper mapper) {

    public List<Schemas.HostGroup> list() {
        return ClusterViews.plain(control.current()).hostGroups();
    }

    public Schemas.HostGroup show(String name) {
        ControlState state = control.current();
        HostGroup group = state.hostGroups().get(name);
        if (group == null) {
            throw ControlException.notFound(
                    "there is no host group '" + name + "'",
                    "create it with 'ashlar host-group create'");
        }
        return ClusterViews.plain(state).hostGroup(group);
    }

    public Schemas.HostGroup create(Schemas.CreateHostGroup request) {
        String name = request.name();
        if (name == null || name.isBlank()) {
            throw ControlException.invalid("'name' is missing", "give the host group a name");
        }
        control.submit(new HostCommand.CreateHostGroup(name));
        return show(name);
    }

    public void delete(String name) {
        control.submit(new HostCommand.DeleteHostGroup(name));
    }

    public Schemas.HostGroup add(String name, String host) {
        String initiator = InitiatorName.parse(host);
        List<String> notes = heldLuns(name, initiator);
        control.submit(new HostCommand.JoinHostGroup(name, initiator));
        Schemas.HostGroup group = show(name);
        return new Schemas.HostGroup(
                group.name(), group.hosts(), group.mappings(), notes.isEmpty() ? null : notes);
    }

    /**
     * A group's LUNs are the same on all its hosts, so a joining host cannot skip those that it has
     * lost. From format version 6 on, the change is refused instead.
     */
    private List<String> heldLuns(String name, String host) {
        ControlState state = control.unfiltered();
        HostGroup group = state.hostGroups().get(ProjectContext.qualified(name));
        if (group == null || group.hosts().contains(host) || state.versions().isFormat6()) {
            return List.of();
        }
        return group.volumes().entrySet().stream()
                .filter(each ->
                        HeldLuns.against(state, MappingTarget.host(host), each.getValue())
                                .get(each.getKey()))
                .map(each ->
                        "LUN %s is now volume %s, but host %s may still have another volume's device there; close and delete that device on the host, then rescan"
                                .formatted(
                                        each.getKey(),
                                        Lookup.nameOf(control.current(), each.getValue()),
                                        host))
                .toList();
    }

    public void remove(String name, String host) {
        unmapping.submit(
                new HostCommand.LeaveHostGroup(name, InitiatorName.parse(host)),
                _ -> {
                    HostGroup group =
                            control.unfiltered().hostGroups().get(ProjectContext.qualified(name));
                    return group == null ? List.of() : group.volumes().values();
                });
    }

    public Schemas.GroupMapping map(String name, String volume, Schemas.MapVolume request) {
        return mapper.map(MappingTarget.group(name), volume, request);
    }

    public void unmap(String name, String volume) {
        VolumeId id = Lookup.volume(control.current(), volume).id();
        unmapping.submit(new HostCommand.UnmapVolumeFromGroup(name, id), id);
    }
}
