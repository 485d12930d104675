package io.ashlar.node.api.hosts;

import io.ashlar.api.HostSchemas;
import io.ashlar.common.InitiatorName;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Mapping;
import io.ashlar.metadata.state.MappingTarget;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.volumes.VolumeHandlers;
import java.util.List;
import java.util.TreeSet;

/** Requests about hosts and their mappings. */
public final class HostHandlers {
    private final ControlAccess control;
    private final Unmapping unmapping;
    private final Mapper mapper;

    public HostHandlers(ControlAccess control, Unmapping unmapping, Mapper mapper) {
        this.control = control;
        this.unmapping = unmapping;
        this.mapper = mapper;
    }

    public void addRoutes(Routes routes) {
        routes.named("/v1/hosts", r -> list(), HostSchemas.Host::name);
        routes.add(
                "POST",
                "/v1/hosts",
                (r, p) -> ApiResponse.created(create(r.body(HostSchemas.CreateHost.class))));
        routes.get("/v1/hosts/{host}", (r, p) -> ApiResponse.ok(show(p.get("host"))));
        routes.add(
                "DELETE",
                "/v1/hosts/{host}",
                (r, p) -> {
                    delete(p.get("host"));
                    return ApiResponse.empty();
                });
        routes.add(
                "PUT",
                "/v1/hosts/{host}/nqns/{nqn}",
                (r, p) -> ApiResponse.ok(addNqn(p.get("host"), p.get("nqn"), r.flag("force"))));
        routes.add(
                "DELETE",
                "/v1/hosts/{host}/nqns/{nqn}",
                (r, p) -> ApiResponse.ok(removeNqn(p.get("host"), p.get("nqn"))));
        routes.add(
                "PUT",
                "/v1/hosts/{host}/fence",
                (r, p) -> ApiResponse.ok(fence(p.get("host"), true)));
        routes.add(
                "DELETE",
                "/v1/hosts/{host}/fence",
                (r, p) -> ApiResponse.ok(fence(p.get("host"), false)));
        routes.named("/v1/mappings", r -> mappings(), m -> m.host() + " " + m.volume());
        routes.add(
                "PUT",
                "/v1/hosts/{host}/volumes/{volume}",
                (r, p) ->
                        ApiResponse.ok(
                                map(
                                        p.get("host"),
                                        p.get("volume"),
                                        r.body(HostSchemas.MapVolume.class))));
        routes.add(
                "DELETE",
                "/v1/hosts/{host}/volumes/{volume}",
                (r, p) -> {
                    unmap(p.get("host"), p.get("volume"));
                    return ApiResponse.empty();
                });
        routes.add(
                "PUT",
                "/v1/volumes/{volume}/any-host",
                (r, p) ->
                        ApiResponse.ok(
                                mapToEvery(p.get("volume"), r.body(HostSchemas.MapVolume.class))));
        routes.add(
                "DELETE",
                "/v1/volumes/{volume}/any-host",
                (r, p) -> {
                    unmapFromEvery(p.get("volume"));
                    return ApiResponse.empty();
                });
    }

    List<HostSchemas.Host> list() {
        return VolumeHandlers.plain(control.current()).hosts();
    }

    HostSchemas.Host show(String host) {
        String name = InitiatorName.parse(host);
        ControlState state = control.current();
        if (!state.hosts().containsKey(name)) {
            throw ApiException.notFound(
                    "there is no host '" + name + "'", "create it with 'ashlar host create'");
        }
        return VolumeHandlers.plain(state).host(name);
    }

    HostSchemas.Host create(HostSchemas.CreateHost request) {
        if (request.name() == null || request.name().isBlank()) {
            throw ApiException.invalid("'name' is missing", "give the host's initiator name");
        }
        String name = InitiatorName.parse(request.name());
        if (!InitiatorName.isIscsiName(name) && !InitiatorName.isNqn(name)) {
            throw ApiException.invalid(
                    "'" + request.name() + "' is not an initiator name",
                    "give the one that the host itself shows, such as"
                            + " iqn.1993-08.org.debian:01:abc; Linux has it in"
                            + " /etc/iscsi/initiatorname.iscsi, and for NVMe in"
                            + " /etc/nvme/hostnqn");
        }
        control.submit(new Command.CreateHost(name));
        return show(name);
    }

    HostSchemas.Host addNqn(String host, String nqn, boolean force) {
        String name = InitiatorName.parse(host);
        if (!InitiatorName.isNqn(nqn)) {
            throw ApiException.invalid(
                    "'" + nqn + "' is not an NQN",
                    "copy what the host has in /etc/nvme/hostnqn, such as nqn.2014-08.org.nvmexpress:uuid:...");
        }
        new Lockouts(control).checkNewNqn(name, nqn, force);
        control.submit(new Command.SetNqn(name, nqn, true));
        return show(name);
    }

    HostSchemas.Host removeNqn(String host, String nqn) {
        String name = InitiatorName.parse(host);
        unmapping.submit(
                new Command.SetNqn(name, nqn, false),
                state -> state.hosts().containsKey(name) ? mappedTo(name) : List.of());
        return show(name);
    }

    /** Includes the volumes that an administrator has mapped from outside the caller's project. */
    private List<VolumeId> mappedTo(String host) {
        return control.unfiltered().mappingsOf(host).values().stream()
                .map(Mapping::volume)
                .toList();
    }

    /** Answers a fence only when none of the host's I/O can take effect any more. */
    HostSchemas.Host fence(String host, boolean isFenced) {
        String name = InitiatorName.parse(host);
        control.submit(new Command.FenceHost(name, isFenced));
        if (isFenced) {
            control.current();
            // All volumes that it may have seen; an unmap that ended with not_fenced must be
            // repeated.
            var volumes = new TreeSet<>(mappedTo(name));
            control.unfiltered().volumes().values().stream()
                    .filter(volume -> volume.anyHostLun() >= 0)
                    .forEach(volume -> volumes.add(volume.id()));
            unmapping.fence(volumes, "the host is marked as fenced, but its I/O");
        }
        return show(name);
    }

    void delete(String name) {
        control.submit(new Command.DeleteHost(InitiatorName.parse(name)));
    }

    List<HostSchemas.Mapping> mappings() {
        return VolumeHandlers.plain(control.current()).mappings();
    }

    HostSchemas.Mapping map(String name, String volume, HostSchemas.MapVolume request) {
        String host = InitiatorName.parse(name);
        HostSchemas.GroupMapping made = mapper.map(MappingTarget.host(host), volume, request);
        return new HostSchemas.Mapping(
                host, volume, made.lun(), null, made.readOnly(), made.exclusive());
    }

    void unmap(String host, String volume) {
        VolumeId id = VolumeHandlers.named(control.current(), volume).id();
        unmapping.submit(new Command.UnmapVolume(InitiatorName.parse(host), id), id);
    }

    /** Maps a volume to every host, registered or not. */
    HostSchemas.GroupMapping mapToEvery(String volume, HostSchemas.MapVolume request) {
        return mapper.map(MappingTarget.ANY_HOST, volume, request);
    }

    void unmapFromEvery(String volume) {
        VolumeId id = VolumeHandlers.named(control.current(), volume).id();
        unmapping.submit(new Command.UnmapFromEveryHost(id), id);
    }
}
