package io.ashlar.node.api.hosts;

import io.ashlar.api.HostSchemas;
import io.ashlar.common.InitiatorName;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostGroup;
import io.ashlar.metadata.state.MappingTarget;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.ProjectContext;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.volumes.VolumeHandlers;
import java.util.List;

/** Requests about host groups, their members and their mappings. */
public final class HostGroupHandlers {
    private final ControlAccess control;
    private final Unmapping unmapping;
    private final Mapper mapper;

    public HostGroupHandlers(ControlAccess control, Unmapping unmapping, Mapper mapper) {
        this.control = control;
        this.unmapping = unmapping;
        this.mapper = mapper;
    }

    public void addRoutes(Routes routes) {
        routes.named("/v1/host-groups", r -> list(), HostSchemas.HostGroup::name);
        routes.add(
                "POST",
                "/v1/host-groups",
                (r, p) -> ApiResponse.created(create(r.body(HostSchemas.CreateHostGroup.class))));
        routes.get("/v1/host-groups/{group}", (r, p) -> ApiResponse.ok(show(p.get("group"))));
        routes.add(
                "DELETE",
                "/v1/host-groups/{group}",
                (r, p) -> {
                    delete(p.get("group"));
                    return ApiResponse.empty();
                });
        routes.add(
                "PUT",
                "/v1/host-groups/{group}/hosts/{host}",
                (r, p) -> ApiResponse.ok(add(p.get("group"), p.get("host"))));
        routes.add(
                "DELETE",
                "/v1/host-groups/{group}/hosts/{host}",
                (r, p) -> {
                    remove(p.get("group"), p.get("host"));
                    return ApiResponse.empty();
                });
        routes.add(
                "PUT",
                "/v1/host-groups/{group}/volumes/{volume}",
                (r, p) ->
                        ApiResponse.ok(
                                map(
                                        p.get("group"),
                                        p.get("volume"),
                                        r.body(HostSchemas.MapVolume.class))));
        routes.add(
                "DELETE",
                "/v1/host-groups/{group}/volumes/{volume}",
                (r, p) -> {
                    unmap(p.get("group"), p.get("volume"));
                    return ApiResponse.empty();
                });
    }

    List<HostSchemas.HostGroup> list() {
        return VolumeHandlers.plain(control.current()).hostGroups();
    }

    HostSchemas.HostGroup show(String name) {
        ControlState state = control.current();
        HostGroup group = state.hostGroups().get(name);
        if (group == null) {
            throw ApiException.notFound(
                    "there is no host group '" + name + "'",
                    "create it with 'ashlar host-group create'");
        }
        return VolumeHandlers.plain(state).hostGroup(group);
    }

    HostSchemas.HostGroup create(HostSchemas.CreateHostGroup request) {
        String name = request.name();
        if (name == null || name.isBlank()) {
            throw ApiException.invalid("'name' is missing", "give the host group a name");
        }
        control.submit(new Command.CreateHostGroup(name));
        return show(name);
    }

    void delete(String name) {
        control.submit(new Command.DeleteHostGroup(name));
    }

    HostSchemas.HostGroup add(String name, String host) {
        control.submit(new Command.JoinHostGroup(name, InitiatorName.parse(host)));
        return show(name);
    }

    void remove(String name, String host) {
        unmapping.submit(
                new Command.LeaveHostGroup(name, InitiatorName.parse(host)),
                _ -> {
                    HostGroup group =
                            control.unfiltered().hostGroups().get(ProjectContext.qualified(name));
                    return group == null ? List.of() : group.volumes().values();
                });
    }

    HostSchemas.GroupMapping map(String name, String volume, HostSchemas.MapVolume request) {
        return mapper.map(MappingTarget.group(name), volume, request);
    }

    void unmap(String name, String volume) {
        VolumeId id = VolumeHandlers.named(control.current(), volume).id();
        unmapping.submit(new Command.UnmapVolumeFromGroup(name, id), id);
    }
}
