package io.ashlar.metadata.hosts.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.views.StaleViews;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.BitSet;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Commands about host groups. At each host a LUN is one volume and a volume has one LUN, whichever
 * of its groups it comes from; a command that would break that is rejected as a whole.
 */
public final class HostGroupRules {
    private HostGroupRules() {}

    static Result create(Step step, HostCommand.CreateHostGroup command) {
        ControlState state = step.state();
        String name = command.group();
        if (!state.projects().admits(name)) {
            throw Rejection.invalid("host group " + Names.quoted(name) + ": " + Names.NAME_RULE);
        }
        if (state.hostGroups().containsKey(name)) {
            return step.applied(state);
        }
        if (state.hostGroups().size() >= Limits.HOST_GROUPS_MAX) {
            throw Rejection.invalid(
                    "the cluster has "
                            + Limits.HOST_GROUPS_MAX
                            + " host groups already; delete one");
        }
        HostGroup group =
                new HostGroup(name, Collections.emptySortedSet(), Collections.emptySortedMap());
        return step.applied(with(state, group, Map.of()));
    }

    static Result delete(Step step, HostCommand.DeleteHostGroup command) {
        ControlState state = step.state();
        HostGroup group = group(state, command.group());
        if (!group.volumes().isEmpty()) {
            throw Rejection.inUse(
                    "host group "
                            + group.name()
                            + " still has "
                            + group.volumes().size()
                            + " volumes mapped; unmap them from the group first");
        }
        TreeMap<String, HostGroup> left = new TreeMap<>(state.hostGroups());
        left.remove(group.name());
        return step.applied(state.withHostGroups(left, Map.of()));
    }

    static Result join(Step step, HostCommand.JoinHostGroup command) {
        ControlState state = step.state();
        String host = command.host();
        HostGroup group = group(state, command.group());
        step.host(host);
        if (group.hosts().contains(host)) {
            return step.applied(state);
        }
        if (group.hosts().size() >= Limits.HOSTS_PER_HOST_GROUP_MAX) {
            throw Rejection.invalid(
                    "host group "
                            + group.name()
                            + " has "
                            + Limits.HOSTS_PER_HOST_GROUP_MAX
                            + " hosts already; use another group");
        }
        HostRules.requireRoomForMappings(state, group.volumes().size());
        TreeMap<Integer, Mapping> ofHost = new TreeMap<>(state.ownMappings(host));
        for (var entry : group.volumes().entrySet()) {
            String clash = clash(state, host, entry.getKey(), entry.getValue());
            if (clash != null) {
                throw Rejection.exists(
                        "host group "
                                + group.name()
                                + " maps "
                                + state.nameOf(entry.getValue())
                                + " as LUN "
                                + entry.getKey()
                                + ", but "
                                + clash
                                + "; unmap one of them first");
            }
        }
        group.volumes().forEach((lun, volume) -> ofHost.put(lun, group.mapping(host, lun, volume)));
        TreeSet<String> hosts = new TreeSet<>(group.hosts());
        hosts.add(host);
        HostGroup grown =
                new HostGroup(
                        group.name(), Collections.unmodifiableSortedSet(hosts), group.volumes());
        return step.applied(with(state, grown, Map.of(host, ofHost)));
    }

    static Result leave(Step step, HostCommand.LeaveHostGroup command) {
        ControlState state = step.state();
        HostGroup group = group(state, command.group());
        TreeSet<String> hosts = new TreeSet<>(group.hosts());
        if (!hosts.remove(command.host())) {
            throw Rejection.notFound(
                    "host "
                            + Names.quoted(command.host())
                            + " is not in host group "
                            + group.name()
                            + "; list the group's hosts and correct the name");
        }
        TreeMap<Integer, Mapping> left = new TreeMap<>(state.ownMappings(command.host()));
        left.values().removeIf(mapping -> isOf(mapping, group));
        HostGroup smaller =
                new HostGroup(
                        group.name(), Collections.unmodifiableSortedSet(hosts), group.volumes());
        return step.applied(with(state, smaller, Map.of(command.host(), left)));
    }

    public static Result map(Step step, HostCommand.MapVolumeToGroup command) {
        ControlState state = step.state();
        HostGroup group = group(state, command.group());
        VolumeRecord volume = step.volume(command.volume());
        HostRules.checkMappable(volume, command.lun());
        for (var entry : group.volumes().entrySet()) {
            if (entry.getValue().equals(volume.id())) {
                int lun = entry.getKey();
                if (command.lun() != -1 && command.lun() != lun) {
                    throw Rejection.exists(
                            "host group "
                                    + group.name()
                                    + " maps volume "
                                    + volume.name()
                                    + " as LUN "
                                    + lun
                                    + "; unmap it first");
                }
                return step.applied(state, lun);
            }
        }
        HostRules.requireRoomForMappings(state, group.hosts().size() + 1);
        int lun = command.lun() == -1 ? lowestFree(state, group, volume.id()) : command.lun();
        if (lun > Limits.LUN_MAX) {
            throw Rejection.invalid(
                    "no LUN is free at all hosts of host group "
                            + group.name()
                            + "; unmap a volume first");
        }
        String clash = clash(state, group, lun, volume.id());
        if (clash != null) {
            throw Rejection.exists(
                    "volume "
                            + volume.name()
                            + " cannot be LUN "
                            + lun
                            + " of host group "
                            + group.name()
                            + ": "
                            + clash
                            + "; unmap that first, or choose another LUN if it is the LUN that is"
                            + " taken");
        }
        TreeMap<Integer, VolumeId> volumes = new TreeMap<>(group.volumes());
        volumes.put(lun, volume.id());
        TreeMap<String, SortedMap<Integer, Mapping>> changed = new TreeMap<>();
        for (String host : group.hosts()) {
            TreeMap<Integer, Mapping> ofHost = new TreeMap<>(state.ownMappings(host));
            ofHost.put(lun, group.mapping(host, lun, volume.id()));
            changed.put(host, ofHost);
        }
        return step.applied(with(state, withVolumes(group, volumes), changed), lun);
    }

    static Result unmap(Step step, HostCommand.UnmapVolumeFromGroup command) {
        ControlState state = step.state();
        HostGroup group = group(state, command.group());
        TreeMap<Integer, VolumeId> volumes = new TreeMap<>(group.volumes());
        if (!volumes.values().removeIf(volume -> volume.equals(command.volume()))) {
            return StaleViews.released(step, group.hosts()::contains, command.volume())
                    .orElseThrow(() ->
                            Rejection.notFound(
                                    "host group "
                                            + group.name()
                                            + " has no mapping of "
                                            + state.nameOf(command.volume())
                                            + "; list its mappings and correct the names"));
        }
        TreeMap<String, SortedMap<Integer, Mapping>> changed = new TreeMap<>();
        for (String host : group.hosts()) {
            TreeMap<Integer, Mapping> left = new TreeMap<>(state.ownMappings(host));
            left.values().removeIf(m -> isOf(m, group) && m.volume().equals(command.volume()));
            changed.put(host, left);
        }
        return step.applied(with(state, withVolumes(group, volumes), changed));
    }

    /** Removes a deleted volume, which no host maps any more, from all groups. */
    public static ControlState without(ControlState state, VolumeId volume) {
        ControlState next = state;
        for (HostGroup group : state.hostGroupsWith(volume)) {
            TreeMap<Integer, VolumeId> left = new TreeMap<>(group.volumes());
            left.values().removeIf(volume::equals);
            next = with(next, withVolumes(group, left), Map.of());
        }
        return next;
    }

    /** Why a group cannot have the volume under that LUN, or null if it can. */
    private static @Nullable String clash(
            ControlState state, HostGroup group, int lun, VolumeId volume) {
        VolumeId present = group.volumes().get(lun);
        if (present != null) {
            return "that is " + state.nameOf(present);
        }
        VolumeRecord anyHost = HostRules.ofAnyHost(state, lun);
        if (anyHost != null) {
            return "every host sees volume " + anyHost.name() + " as LUN " + lun;
        }
        for (String host : group.hosts()) {
            String clash = clash(state, host, lun, volume);
            if (clash != null) {
                return clash;
            }
        }
        return null;
    }

    /** Why a host cannot see one more volume under that LUN, or null if it can. */
    private static @Nullable String clash(
            ControlState state, String host, int lun, VolumeId volume) {
        SortedMap<Integer, Mapping> mappings = state.ownMappings(host);
        Mapping taken = mappings.get(lun);
        if (taken != null) {
            return HostRules.sees(state, taken);
        }
        for (Mapping mapping : mappings.values()) {
            if (mapping.volume().equals(volume)) {
                return HostRules.sees(state, mapping);
            }
        }
        return null;
    }

    /** The lowest LUN that is free in the group and on all its hosts. */
    private static int lowestFree(ControlState state, HostGroup group, VolumeId volume) {
        BitSet taken = HostRules.takenByAnyHost(state);
        taken.or(HeldLuns.against(state, MappingTarget.group(group.name()), volume));
        group.volumes().keySet().forEach(taken::set);
        group.hosts().forEach(host -> state.ownMappings(host).keySet().forEach(taken::set));
        return taken.nextClearBit(0);
    }

    private static boolean isOf(Mapping mapping, HostGroup group) {
        return mapping.group().equals(Optional.of(group.name()));
    }

    private static HostGroup withVolumes(HostGroup group, SortedMap<Integer, VolumeId> volumes) {
        return new HostGroup(
                group.name(), group.hosts(), Collections.unmodifiableSortedMap(volumes));
    }

    private static ControlState with(
            ControlState state, HostGroup group, Map<String, SortedMap<Integer, Mapping>> changed) {
        TreeMap<String, HostGroup> groups = new TreeMap<>(state.hostGroups());
        groups.put(group.name(), group);
        return state.withHostGroups(groups, changed);
    }

    private static HostGroup group(ControlState state, String name) {
        HostGroup group = state.hostGroups().get(name);
        if (group == null) {
            throw Rejection.notFound(
                    "host group " + Names.quoted(name) + " is not known; create it first");
        }
        return group;
    }
}
