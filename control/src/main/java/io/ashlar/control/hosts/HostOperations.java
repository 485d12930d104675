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
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.TreeSet;

/** Requests about hosts and their mappings. */
public record HostOperations(ControlAccess control, Unmapping unmapping, Mapper mapper) {

    public List<Schemas.Host> list() {
        return ClusterViews.plain(control.current()).hosts();
    }

    public Schemas.Host show(String host) {
        String name = InitiatorName.parse(host);
        ControlState state = control.current();
        if (!state.hosts().containsKey(name)) {
            throw ControlException.notFound(
                    "there is no host '" + name + "'", "create it with 'ashlar host create'");
        }
        return ClusterViews.plain(state).host(name);
    }

    public Schemas.Host set(String host, Schemas.HostSettings settings) {
        String name = InitiatorName.parse(host);
        if (settings.site() == null) {
            throw ControlException.invalid("no setting is given", "give 'site'");
        }
        control.submit(new HostCommand.SetHostSite(name, settings.site()));
        return show(name);
    }

    public Schemas.Host create(Schemas.CreateHost request) {
        if (request.name() == null || request.name().isBlank()) {
            throw ControlException.invalid("'name' is missing", "give the host's initiator name");
        }
        String name = InitiatorName.parse(request.name());
        if (!InitiatorName.isIscsiName(name) && !InitiatorName.isNqn(name)) {
            throw ControlException.invalid(
                    "'" + request.name() + "' is not an initiator name",
                    "give the one that the host itself shows, such as"
                            + " iqn.1993-08.org.debian:01:abc; Linux has it in"
                            + " /etc/iscsi/initiatorname.iscsi, and for NVMe in"
                            + " /etc/nvme/hostnqn");
        }
        requireNotReserved(name);
        control.submit(new HostCommand.CreateHost(name));
        return show(name);
    }

    public Schemas.Host addNqn(String host, String nqn, boolean force) {
        String name = InitiatorName.parse(host);
        if (!InitiatorName.isNqn(nqn)) {
            throw ControlException.invalid(
                    "'" + nqn + "' is not an NQN",
                    "copy what the host has in /etc/nvme/hostnqn, such as nqn.2014-08.org.nvmexpress:uuid:...");
        }
        requireNotReserved(nqn);
        new Lockouts(control).checkNewNqn(name, nqn, force);
        control.submit(new HostCommand.SetNqn(name, nqn, true));
        return show(name);
    }

    /**
     * The CSI driver's names are predictable, so a tenant could otherwise take those of another.
     */
    private static void requireNotReserved(String name) {
        String project = ProjectContext.project();
        if (!project.isEmpty() && InitiatorName.isOfOtherCsiDriver(name, project)) {
            throw ControlException.invalid(
                    "'" + name + "' is reserved for the CSI driver of another project",
                    "give the initiator name that your host reports");
        }
    }

    public Schemas.Host removeNqn(String host, String nqn) {
        String name = InitiatorName.parse(host);
        unmapping.submit(
                new HostCommand.SetNqn(name, nqn, false),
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
    public Schemas.Host fence(String host) {
        String name = InitiatorName.parse(host);
        control.submit(new HostCommand.FenceHost(name, true));
        control.current();
        // All volumes that it may have seen; an unmap that ended with not_fenced must be repeated.
        var volumes = new TreeSet<>(mappedTo(name));
        control.unfiltered().volumes().values().stream()
                .filter(volume -> volume.anyHostLun() >= 0)
                .forEach(volume -> volumes.add(volume.id()));
        unmapping.fence(volumes, "the host is marked as fenced, but its I/O");
        return show(name);
    }

    public Schemas.Host unfence(String host) {
        String name = InitiatorName.parse(host);
        control.submit(new HostCommand.FenceHost(name, false));
        return show(name);
    }

    public void delete(String name) {
        control.submit(new HostCommand.DeleteHost(InitiatorName.parse(name)));
    }

    public List<Schemas.Mapping> mappings() {
        return ClusterViews.plain(control.current()).mappings();
    }

    public Schemas.Mapping map(String name, String volume, Schemas.MapVolume request) {
        String host = InitiatorName.parse(name);
        Schemas.GroupMapping made = mapper.map(MappingTarget.host(host), volume, request);
        return new Schemas.Mapping(
                host, volume, made.lun(), null, made.readOnly(), made.exclusive());
    }

    public void unmap(String host, String volume) {
        VolumeId id = Lookup.volume(control.current(), volume).id();
        unmapping.submit(new HostCommand.UnmapVolume(InitiatorName.parse(host), id), id);
    }

    /** Maps a volume to every host, registered or not. */
    public Schemas.GroupMapping mapToEvery(String volume, Schemas.MapVolume request) {
        return mapper.map(MappingTarget.ANY_HOST, volume, request);
    }

    public void unmapFromEvery(String volume) {
        VolumeId id = Lookup.volume(control.current(), volume).id();
        unmapping.submit(new HostCommand.UnmapFromEveryHost(id), id);
    }
}
