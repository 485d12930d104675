package io.ashlar.metadata.hosts.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.MappingMode;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.views.StaleViews;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The modes of mappings, the fencing of hosts, and changes that must not unmap anything. */
public final class MappingRules {
    private MappingRules() {}

    public static Result map(Step step, HostCommand.MapWithMode command) {
        ControlState state = step.state();
        MappingTarget target = command.target();
        VolumeId volume = command.volume();
        if (command.mode().isExclusive() && target.kind() == MappingTarget.Kind.ANY_HOST) {
            throw Rejection.invalid(
                    "a mapping to every host cannot be exclusive; name a host or a host group");
        }
        boolean isMapped = targetsOf(state, volume).contains(target);
        MappingMode present = state.mappingBook().modeOf(volume, target);
        if (isMapped && !present.equals(command.mode())) {
            throw Rejection.exists(
                    "the mapping of "
                            + state.nameOf(volume)
                            + " to "
                            + target
                            + " is "
                            + present.text()
                            + "; unmap it first");
        }
        int lun =
                command.lun() == -1 && command.avoidsFreedLuns() && !isMapped
                        ? FreedLuns.lowestUnused(state, target, volume)
                        : command.lun();
        Result result =
                switch (target.kind()) {
                    case HOST ->
                            HostRules.map(
                                    step,
                                    new HostCommand.MapVolume(
                                            new Mapping(target.name(), volume, lun)));
                    case GROUP ->
                            HostGroupRules.map(
                                    step,
                                    new HostCommand.MapVolumeToGroup(target.name(), volume, lun));
                    case ANY_HOST ->
                            HostRules.mapToEvery(step, new HostCommand.MapToEveryHost(volume, lun));
                };
        if (isMapped) {
            return result.with(
                    StaleViews.withKeptOutReviewed(
                            step, result.state(), volume, host -> includes(state, target, host)));
        }
        if (command.mode().equals(MappingMode.DEFAULT)) {
            return result;
        }
        var entry = new MappingBook.Entry((int) result.value(), command.mode());
        return result.with(
                result.state().withMappingBook(state.mappingBook().with(volume, target, entry)));
    }

    private static boolean includes(ControlState state, MappingTarget target, String host) {
        return switch (target.kind()) {
            case HOST -> target.name().equals(host);
            case GROUP ->
                    state.hostGroups().get(target.name()) instanceof HostGroup group
                            && group.hosts().contains(host);
            case ANY_HOST -> true;
        };
    }

    static Result fence(Step step, HostCommand.FenceHost command) {
        ControlState state = step.state();
        step.host(command.host());
        var fenced = new TreeSet<>(state.mappingBook().fencedHosts());
        if (command.isFenced()) {
            fenced.add(command.host());
        } else {
            fenced.remove(command.host());
        }
        return step.applied(state.withMappingBook(state.mappingBook().withFencedHosts(fenced)));
    }

    static Result keepMappings(Step step, HostCommand.KeepMappings command) {
        ControlState state = step.state();
        Result result = step.nested(command.change());
        for (VolumeId volume : new StateChange(state, result.state()).remapped()) {
            SortedSet<MappingTarget> lost = targetsOf(state, volume);
            lost.removeAll(targetsOf(result.state(), volume));
            if (!lost.isEmpty()) {
                throw Rejection.inUse(
                        state.nameOf(volume)
                                + " is mapped to "
                                + lost.getFirst()
                                + "; unmap it first");
            }
        }
        return result;
    }

    public static SortedSet<MappingTarget> targetsOf(ControlState state, VolumeId volume) {
        SortedSet<MappingTarget> targets = new TreeSet<>();
        ownMappingsOf(state, volume)
                .forEach(mapping -> targets.add(MappingTarget.host(mapping.host())));
        state.hostGroupsWith(volume)
                .forEach(group -> targets.add(MappingTarget.group(group.name())));
        VolumeRecord record = state.volumes().get(volume);
        if (record != null && record.anyHostLun() >= 0) {
            targets.add(MappingTarget.ANY_HOST);
        }
        return targets;
    }

    /** A volume's mappings to hosts, by host, including those through groups. */
    static Stream<Mapping> mappingsOf(ControlState state, VolumeId volume) {
        return state.hostsWith(volume).stream()
                .flatMap(host -> state.ownMappings(host).values().stream())
                .filter(mapping -> mapping.volume().equals(volume));
    }

    /** The mappings that do not come from a group. */
    public static Stream<Mapping> ownMappingsOf(ControlState state, VolumeId volume) {
        return mappingsOf(state, volume).filter(mapping -> mapping.group().isEmpty());
    }

    /** Drops the modes of mappings, and the fences of hosts, that no longer exist. */
    public static ControlState tidied(StateChange change) {
        ControlState state = change.after();
        MappingBook book = state.mappingBook();
        for (VolumeId volume : change.remapped()) {
            var left =
                    new TreeMap<>(book.modes().getOrDefault(volume, Collections.emptySortedMap()));
            if (left.entrySet()
                    .removeIf(
                            each -> !exists(state, volume, each.getKey(), each.getValue().lun()))) {
                book = book.withModesOf(volume, left);
            }
        }
        for (String host : StateChange.deletedHosts(change.before(), state)) {
            book = book.withFencedHosts(SortedMaps.withMember(book.fencedHosts(), host, false));
        }
        return state.withMappingBook(book);
    }

    /**
     * A mapping that is kept with a trashed volume counts, so that it is restored with its mode.
     */
    private static boolean exists(ControlState state, VolumeId id, MappingTarget target, int lun) {
        VolumeRecord volume = state.volumes().get(id);
        if (volume == null) {
            return false;
        }
        VolumeTraits.Trashed trashed = volume.traits().trashed().orElse(null);
        return switch (target.kind()) {
            case HOST ->
                    trashed != null
                            ? trashed.hosts().containsKey(target.name())
                            : new Mapping(target.name(), id, lun)
                                    .equals(state.ownMappings(target.name()).get(lun));
            case GROUP -> {
                HostGroup group = state.hostGroups().get(target.name());
                yield trashed != null
                        ? trashed.groups().containsKey(target.name())
                        : group != null && id.equals(group.volumes().get(lun));
            }
            case ANY_HOST -> (trashed != null ? trashed.anyHostLun() : volume.anyHostLun()) >= 0;
        };
    }

    /** Refuses a state in which a volume has another mapping beside an exclusive one. */
    public static void checkExclusivity(Step step, StateChange change, ControlState after) {
        VolumeId volume =
                change.remapped().stream()
                        .filter(each -> isExclusiveAndShared(after, each))
                        .findFirst()
                        .orElse(null);
        if (volume == null) {
            return;
        }
        ControlState before = step.state();
        String obstacle =
                targetsOf(before, volume).stream()
                        .findFirst()
                        .map(target ->
                                before.mappingBook().modeOf(volume, target).isExclusive()
                                        ? " is mapped exclusively to " + target
                                        : " is mapped to "
                                                + target
                                                + ", so another mapping cannot be exclusive")
                        .orElse(" would have another mapping beside an exclusive one");
        throw Rejection.inUse(after.nameOf(volume) + obstacle + "; unmap it there first");
    }

    private static boolean isExclusiveAndShared(ControlState state, VolumeId volume) {
        return state
                        .mappingBook()
                        .modes()
                        .getOrDefault(volume, Collections.emptySortedMap())
                        .values()
                        .stream()
                        .anyMatch(entry -> entry.mode().isExclusive())
                && targetsOf(state, volume).size() > 1;
    }
}
