package io.ashlar.metadata.hosts.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.views.StaleViews;
import io.ashlar.metadata.hosts.views.ViewReports;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTotals.Sum;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Commands about hosts and their mappings. */
public final class HostRules {
    /** Prefix of every NVMe qualified name. */
    private static final String NQN = "nqn.";

    private HostRules() {}

    public static Result apply(Step step, HostCommand command) {
        return switch (command) {
            case HostCommand.SealChap c -> sealChap(step, c);
            case HostCommand.ResealChap c -> resealChap(step, c);
            case HostCommand.MapToEveryHost c -> mapToEvery(step, c);
            case HostCommand.UnmapFromEveryHost c -> unmapFromEvery(step, c);
            case HostCommand.CreateHost c -> create(step, c);
            case HostCommand.SetChap c -> setChap(step, c);
            case HostCommand.SetNqn c -> setNqn(step, c);
            case HostCommand.SetNvmeKeys c -> setNvmeKeys(step, c);
            case HostCommand.DeleteHost c -> delete(step, c);
            case HostCommand.MapVolume c -> map(step, c);
            case HostCommand.UnmapVolume c -> unmap(step, c);
            case HostCommand.CreateHostGroup c -> HostGroupRules.create(step, c);
            case HostCommand.DeleteHostGroup c -> HostGroupRules.delete(step, c);
            case HostCommand.JoinHostGroup c -> HostGroupRules.join(step, c);
            case HostCommand.LeaveHostGroup c -> HostGroupRules.leave(step, c);
            case HostCommand.MapVolumeToGroup c -> HostGroupRules.map(step, c);
            case HostCommand.UnmapVolumeFromGroup c -> HostGroupRules.unmap(step, c);
            case HostCommand.MapWithMode c -> MappingRules.map(step, c);
            case HostCommand.FenceHost c -> MappingRules.fence(step, c);
            case HostCommand.SetHostSite c -> setSite(step, c);
            case HostCommand.ReviewLuns c -> HeldLuns.review(step, c);
            case HostCommand.ReportViews c -> ViewReports.apply(step, c);
            case HostCommand.WithViewPolicy c -> step.under(c.policy()).nested(c.change());
            case HostCommand.KeepMappings c -> MappingRules.keepMappings(step, c);
        };
    }

    static Result create(Step step, HostCommand.CreateHost command) {
        ControlState state = step.state();
        String host = command.host();
        if (!Names.isHost(host)) {
            throw Rejection.invalid(
                    "host "
                            + Names.quoted(host)
                            + " is not an initiator name; use 1 to "
                            + Limits.HOST_MAX
                            + " bytes without spaces, such as iqn.2026-01.com.example:host1");
        }
        if (state.hosts().containsKey(host)) {
            return step.applied(state);
        }
        if (state.nqns().containsKey(host)) {
            return nameOfAnother(step, host);
        }
        if (state.hosts().size() >= Limits.HOSTS_MAX) {
            throw Rejection.invalid(
                    "the cluster has " + Limits.HOSTS_MAX + " hosts already; delete one");
        }
        return step.applied(state.withHost(new HostRecord(host)));
    }

    static Result setChap(Step step, HostCommand.SetChap command) {
        ControlState state = step.state();
        HostRecord host = step.host(command.host());
        Rejection.requireValid("", command.chap().flatMap(ChapSecrets::problem).orElse(null));
        return step.applied(state.withHost(host.withClear(command.chap())));
    }

    static Result sealChap(Step step, HostCommand.SealChap command) {
        ControlState state = step.state();
        HostRecord host = step.host(command.host());
        return step.applied(state.withHost(host.with(command.chap())));
    }

    static Result resealChap(Step step, HostCommand.ResealChap command) {
        ControlState state = step.state();
        HostRecord host = step.host(command.host());
        if (!host.hasSecrets() || !host.sealed().equals(command.expected())) {
            throw Rejection.stale("the secrets of host " + host.name() + " were changed meanwhile");
        }
        return step.applied(state.withHost(host.with(command.chap())));
    }

    static Result setNvmeKeys(Step step, HostCommand.SetNvmeKeys command) {
        ControlState state = step.state();
        HostRecord host = step.host(command.host());
        if (!host.nvme().equals(command.expected())) {
            throw Rejection.stale(
                    "the NVMe keys of host " + host.name() + " were changed meanwhile; try again");
        }
        return step.applied(state.withHost(host.with(command.keys())));
    }

    static Result setNqn(Step step, HostCommand.SetNqn command) {
        ControlState state = step.state();
        String nqn = command.nqn();
        step.host(command.host());
        TreeMap<String, String> nqns = new TreeMap<>(state.nqns());
        if (command.host().equals(nqns.get(nqn)) == command.isIts()) {
            return step.applied(state);
        }
        if (!command.isIts()) {
            nqns.remove(nqn);
            return step.applied(state.withNqns(nqns));
        }
        if (!nqn.startsWith(NQN) || !Names.isHost(nqn)) {
            throw Rejection.invalid(
                    Names.quoted(nqn)
                            + " is not an NQN; copy what the host has in /etc/nvme/hostnqn, such"
                            + " as nqn.2014-08.org.nvmexpress:uuid:...");
        }
        if (nqns.containsKey(nqn) || state.hosts().containsKey(nqn)) {
            return nameOfAnother(step, nqn);
        }
        if (Collections.frequency(nqns.values(), command.host()) >= Limits.NQNS_PER_HOST_MAX) {
            throw Rejection.invalid(
                    "host "
                            + command.host()
                            + " has "
                            + Limits.NQNS_PER_HOST_MAX
                            + " NQNs already; remove one");
        }
        nqns.put(nqn, command.host());
        return step.applied(state.withNqns(nqns));
    }

    private static Result nameOfAnother(Step step, String name) {
        String host = step.state().knownName(name);
        throw Rejection.exists(
                host.equals(name)
                        ? name + " is registered as a separate host; delete that host first"
                        : name + " is an NQN of host " + host + "; remove it there first");
    }

    static Result delete(Step step, HostCommand.DeleteHost command) {
        ControlState state = step.state();
        step.host(command.host());
        for (HostGroup group : state.hostGroups().values()) {
            if (group.hosts().contains(command.host())) {
                throw Rejection.inUse(
                        "host "
                                + command.host()
                                + " is in host group "
                                + group.name()
                                + "; take it out of the group first");
            }
        }
        int mappings = state.ownMappings(command.host()).size();
        if (mappings > 0) {
            throw Rejection.inUse(
                    "host "
                            + command.host()
                            + " still sees "
                            + mappings
                            + " volumes; unmap them first");
        }
        return step.applied(state.withoutHost(command.host()));
    }

    public static Result map(Step step, HostCommand.MapVolume command) {
        ControlState state = step.state();
        Mapping wish = command.mapping();
        step.host(wish.host());
        VolumeRecord volume = step.volume(wish.volume());
        checkMappable(volume, wish.lun());
        SortedMap<Integer, Mapping> mappings = state.ownMappings(wish.host());
        for (Mapping mapping : mappings.values()) {
            if (mapping.volume().equals(wish.volume())) {
                boolean isSame = wish.lun() == -1 || wish.lun() == mapping.lun();
                if (!isSame || mapping.group().isPresent()) {
                    throw Rejection.exists(sees(state, mapping) + "; unmap it first");
                }
                return step.applied(state, mapping.lun());
            }
        }
        requireRoomForMappings(state, 1);
        int lun = wish.lun() == -1 ? lowestFree(state, wish) : wish.lun();
        if (lun > Limits.LUN_MAX || mappings.size() >= Limits.MAPPINGS_PER_HOST_MAX) {
            throw Rejection.invalid(
                    "host "
                            + wish.host()
                            + " has no LUN left; unmap a volume first, or log the host out to free the LUNs of its former volumes");
        }
        Mapping clash = mappings.get(lun);
        VolumeRecord anyHost = ofAnyHost(state, lun);
        if (clash != null || anyHost != null) {
            throw Rejection.exists(
                    "LUN "
                            + lun
                            + " of host "
                            + wish.host()
                            + " is "
                            + (clash != null
                                    ? state.nameOf(clash.volume()) + through(clash)
                                    : volumeName(anyHost))
                            + "; choose another, or -1 for the lowest free one");
        }
        TreeMap<Integer, Mapping> more = new TreeMap<>(mappings);
        more.put(lun, new Mapping(wish.host(), wish.volume(), lun));
        return step.applied(state.withMappings(wish.host(), more), lun);
    }

    static Result unmap(Step step, HostCommand.UnmapVolume command) {
        ControlState state = step.state();
        TreeMap<Integer, Mapping> left = new TreeMap<>(state.ownMappings(command.host()));
        for (Mapping mapping : left.values()) {
            if (mapping.volume().equals(command.volume()) && mapping.group().isPresent()) {
                throw Rejection.inUse(
                        sees(state, mapping)
                                + "; unmap it from the group, or take the host out of the group");
            }
        }
        if (!left.values().removeIf(mapping -> mapping.volume().equals(command.volume()))) {
            return StaleViews.released(step, command.host()::equals, command.volume())
                    .orElseThrow(() ->
                            Rejection.notFound(
                                    "host "
                                            + Names.quoted(command.host())
                                            + " has no mapping of "
                                            + state.nameOf(command.volume())
                                            + "; list the mappings and correct the names"));
        }
        return step.applied(state.withMappings(command.host(), left));
    }

    /** Rejected while the volume has a mapping to a single host or group. */
    static Result mapToEvery(Step step, HostCommand.MapToEveryHost command) {
        ControlState state = step.state();
        VolumeRecord volume = step.volume(command.volume());
        if (volume.anyHostLun() != -1) {
            if (command.lun() != -1 && command.lun() != volume.anyHostLun()) {
                throw Rejection.exists(
                        "every host sees volume "
                                + volume.name()
                                + " as LUN "
                                + volume.anyHostLun()
                                + "; unmap it first");
            }
            return step.applied(state, volume.anyHostLun());
        }
        checkMappable(volume, command.lun());
        String who = mappedTo(state, volume.id());
        if (who != null) {
            throw Rejection.exists(who + "; unmap it there first");
        }
        int lun = command.lun() == -1 ? lowestFreeForAny(state, volume.id()) : command.lun();
        String taken = lun > Limits.LUN_MAX ? "every LUN is in use" : takenForAny(state, lun);
        if (taken != null) {
            throw Rejection.exists(
                    "volume " + volume.name() + ": " + taken + "; choose another LUN for it");
        }
        return step.applied(state.withVolume(volume.withAnyHostLun(lun)), lun);
    }

    /** Gives a new volume the lowest free LUN; if there is none, the volume is not created. */
    public static Result mapCreatedToEvery(Step step, Result created) {
        Result mapped =
                mapToEvery(
                        step.on(created.state()),
                        new HostCommand.MapToEveryHost(new VolumeId(created.value()), -1));
        return created.with(mapped.state());
    }

    static Result unmapFromEvery(Step step, HostCommand.UnmapFromEveryHost command) {
        VolumeRecord volume = step.volume(command.volume());
        if (volume.anyHostLun() == -1) {
            return StaleViews.released(step, _ -> true, volume.id())
                    .orElseThrow(() ->
                            Rejection.notFound(
                                    "volume "
                                            + volume.name()
                                            + " is not mapped to every host; 'ashlar volume show' lists its mappings"));
        }
        return step.applied(volume.withAnyHostLun(-1));
    }

    /** Describes one of a volume's mappings; null if it has none. */
    private static @Nullable String mappedTo(ControlState state, VolumeId volume) {
        List<HostGroup> groups = state.hostGroupsWith(volume);
        return groups.isEmpty()
                ? MappingRules.mappingsOf(state, volume)
                        .findFirst()
                        .map(mapping -> sees(state, mapping))
                        .orElse(null)
                : "host group " + groups.getFirst().name() + " sees " + state.nameOf(volume);
    }

    private static int lowestFreeForAny(ControlState state, VolumeId volume) {
        BitSet taken = takenByAnyHost(state);
        taken.or(HeldLuns.against(state, MappingTarget.ANY_HOST, volume));
        state.mappings().values().forEach(ofHost -> ofHost.keySet().forEach(taken::set));
        state.hostGroups().values().forEach(group -> group.volumes().keySet().forEach(taken::set));
        return taken.nextClearBit(0);
    }

    /** Describes a user of a LUN that is wanted for all hosts; null if it is free everywhere. */
    public static @Nullable String takenForAny(ControlState state, int lun) {
        VolumeRecord anyHost = ofAnyHost(state, lun);
        if (anyHost != null) {
            return "every host sees volume " + anyHost.name() + " as LUN " + lun;
        }
        for (var entry : state.mappings().entrySet()) {
            Mapping mapping = entry.getValue().get(lun);
            if (mapping != null) {
                return sees(state, mapping);
            }
        }
        for (HostGroup group : state.hostGroups().values()) {
            VolumeId volume = group.volumes().get(lun);
            if (volume != null) {
                return "host group "
                        + group.name()
                        + " maps "
                        + state.nameOf(volume)
                        + " as LUN "
                        + lun;
            }
        }
        return null;
    }

    /** Rejects what would be wrong for every host. */
    static void checkMappable(VolumeRecord volume, int lun) {
        if (lun < -1 || lun > Limits.LUN_MAX) {
            throw Rejection.invalid(
                    "LUN "
                            + lun
                            + "; use 0 to "
                            + Limits.LUN_MAX
                            + ", or -1 for the lowest free one");
        }
        if (volume.isTrashed()) {
            throw Rejection.stale("volume " + volume.name() + " is in the trash; restore it first");
        }
        if (volume.anyHostLun() != -1) {
            throw Rejection.exists(
                    "every host sees volume "
                            + volume.name()
                            + " as LUN "
                            + volume.anyHostLun()
                            + "; it needs no mapping");
        }
    }

    /**
     * Counts the mappings of hosts, including those through groups, of groups, and of trashed
     * volumes.
     */
    private static int countOfMappings(ControlState state, ToIntFunction<Map<?, ?>> size) {
        int ofHosts = state.mappings().values().stream().mapToInt(size).sum();
        int kept = (int) state.volumeTable().total(Sum.KEPT_MAPPINGS);
        return ofHosts
                + kept
                + state.hostGroups().values().stream()
                        .mapToInt(g -> size.applyAsInt(g.volumes()))
                        .sum();
    }

    static void requireRoomForMappings(ControlState state, int more) {
        if (countOfMappings(state, SortedMaps::sizeAtMost) + more > Limits.MAPPINGS_MAX
                && countOfMappings(state, Map::size) + more > Limits.MAPPINGS_MAX) {
            throw Rejection.invalid(
                    "the cluster would have more than "
                            + Limits.MAPPINGS_MAX
                            + " mappings; unmap a volume first");
        }
    }

    /** Describes a mapping. */
    static String sees(ControlState state, Mapping mapping) {
        return "host "
                + mapping.host()
                + " sees "
                + state.nameOf(mapping.volume())
                + " as LUN "
                + mapping.lun()
                + through(mapping);
    }

    private static String through(Mapping mapping) {
        return mapping.group().map(group -> " through host group " + group).orElse("");
    }

    static BitSet takenByAnyHost(ControlState state) {
        return state.volumeTable().anyHostLuns();
    }

    private static int lowestFree(ControlState state, Mapping wish) {
        BitSet taken = takenByAnyHost(state);
        taken.or(HeldLuns.against(state, MappingTarget.host(wish.host()), wish.volume()));
        state.ownMappings(wish.host()).keySet().forEach(taken::set);
        return taken.nextClearBit(0);
    }

    static @Nullable VolumeRecord ofAnyHost(ControlState state, int lun) {
        return state.volumeTable().withAnyHostLun(lun).orElse(null);
    }

    private static String volumeName(@Nullable VolumeRecord volume) {
        return volume == null ? "another volume" : "volume " + volume.name();
    }

    private static Result setSite(Step step, HostCommand.SetHostSite command) {
        ControlState state = step.state();
        step.host(command.host());
        if (!command.site().isEmpty() && !Topology.sites(state).contains(command.site())) {
            throw Refusals.noSite(command.site());
        }
        return step.applied(
                state.withSites(state.sites().withHost(command.host(), command.site())));
    }
}
