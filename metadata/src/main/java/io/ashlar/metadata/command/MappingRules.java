package io.ashlar.metadata.command;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostGroup;
import io.ashlar.metadata.state.Mapping;
import io.ashlar.metadata.state.MappingBook;
import io.ashlar.metadata.state.MappingMode;
import io.ashlar.metadata.state.MappingTarget;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.metadata.state.VolumeTraits;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The modes of mappings, the fencing of hosts, and changes that must not unmap anything. */
final class MappingRules {
    private MappingRules() {}

    static Result map(Step step, Command.MapWithMode command) {
        ControlState state = step.state();
        MappingTarget target = command.target();
        VolumeId volume = command.volume();
        if (command.mode().isExclusive() && target.kind() == MappingTarget.Kind.ANY_HOST) {
            return step.rejected(
                    Reason.INVALID,
                    "a mapping to every host cannot be exclusive; name a host or a host group");
        }
        boolean isMapped = targetsOf(state, volume).contains(target);
        MappingMode present = state.mappingBook().modeOf(volume, target);
        if (isMapped && !present.equals(command.mode())) {
            return step.rejected(
                    Reason.EXISTS,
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
                        ? FreedLuns.lowestUnused(state, target)
                        : command.lun();
        Result result =
                switch (target.kind()) {
                    case HOST ->
                            HostRules.map(
                                    step,
                                    new Command.MapVolume(new Mapping(target.name(), volume, lun)));
                    case GROUP ->
                            HostGroupRules.map(
                                    step, new Command.MapVolumeToGroup(target.name(), volume, lun));
                    case ANY_HOST ->
                            HostRules.mapToEvery(step, new Command.MapToEveryHost(volume, lun));
                };
        if (!(result.outcome() instanceof Outcome.Applied(_, long given))
                || command.mode().equals(MappingMode.DEFAULT)) {
            return result;
        }
        var entry = new MappingBook.Entry((int) given, command.mode());
        return step.applied(
                result.state().withMappingBook(state.mappingBook().with(volume, target, entry)),
                given);
    }

    static Result fence(Step step, Command.FenceHost command) {
        ControlState state = step.state();
        if (!state.hosts().containsKey(command.host())) {
            return HostRules.unknownHost(step, command.host());
        }
        var fenced = new TreeSet<>(state.mappingBook().fencedHosts());
        if (command.isFenced()) {
            fenced.add(command.host());
        } else {
            fenced.remove(command.host());
        }
        return step.applied(state.withMappingBook(state.mappingBook().withFencedHosts(fenced)));
    }

    static Result keepMappings(Step step, Command.KeepMappings command) {
        ControlState state = step.state();
        Result result = ControlStateMachine.apply(state, step.index(), command.change());
        SortedMap<VolumeId, SortedSet<MappingTarget>> lost = new TreeMap<>();
        forEachMapping(
                state,
                (volume, target) -> lost.computeIfAbsent(volume, _ -> new TreeSet<>()).add(target));
        forEachMapping(
                result.state(),
                (volume, target) -> lost.getOrDefault(volume, new TreeSet<>()).remove(target));
        lost.values().removeIf(SortedSet::isEmpty);
        return lost.isEmpty()
                ? result
                : step.rejected(
                        Reason.IN_USE,
                        state.nameOf(lost.firstKey())
                                + " is mapped to "
                                + lost.firstEntry().getValue().getFirst()
                                + "; unmap it first");
    }

    static SortedSet<MappingTarget> targetsOf(ControlState state, VolumeId volume) {
        SortedSet<MappingTarget> targets = new TreeSet<>();
        forEachMapping(
                state,
                (mapped, target) -> {
                    if (mapped.equals(volume)) {
                        targets.add(target);
                    }
                });
        return targets;
    }

    static void forEachMapping(ControlState state, BiConsumer<VolumeId, MappingTarget> action) {
        for (SortedMap<Integer, Mapping> ofHost : state.mappings().values()) {
            for (Mapping mapping : ofHost.values()) {
                if (mapping.group().isEmpty()) {
                    action.accept(mapping.volume(), MappingTarget.host(mapping.host()));
                }
            }
        }
        for (HostGroup group : state.hostGroups().values()) {
            group.volumes()
                    .values()
                    .forEach(volume -> action.accept(volume, MappingTarget.group(group.name())));
        }
        for (VolumeRecord volume : state.volumes().values()) {
            if (volume.anyHostLun() >= 0) {
                action.accept(volume.id(), MappingTarget.ANY_HOST);
            }
        }
    }

    /** Drops the modes of mappings, and the fences of hosts, that no longer exist. */
    static ControlState tidied(ControlState state) {
        MappingBook book = state.mappingBook();
        var modes = new TreeMap<>(book.modes());
        modes.replaceAll((volume, entries) -> {
            var left = new TreeMap<>(entries);
            return left.entrySet()
                            .removeIf(each ->
                                    !exists(state, volume, each.getKey(), each.getValue().lun()))
                    ? Collections.unmodifiableSortedMap(left)
                    : entries;
        });
        modes.values().removeIf(SortedMap::isEmpty);
        var fenced = new TreeSet<>(book.fencedHosts());
        fenced.retainAll(state.hosts().keySet());
        MappingBook tidy = book.withModes(modes).withFencedHosts(fenced);
        return tidy.equals(book) ? state : state.withMappingBook(tidy);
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
                                    .equals(HostRules.ofHost(state, target.name()).get(lun));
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
    static @Nullable Result exclusivityRefusal(Step step, ControlState after) {
        SortedMap<VolumeId, MappingTarget> holders = new TreeMap<>();
        after.mappingBook()
                .modes()
                .forEach((volume, entries) ->
                        entries.forEach((target, entry) -> {
                            if (entry.mode().isExclusive()) {
                                holders.put(volume, target);
                            }
                        }));
        if (holders.isEmpty()) {
            return null;
        }
        SortedSet<VolumeId> shared = new TreeSet<>();
        forEachMapping(
                after,
                (volume, target) -> {
                    if (!target.equals(holders.getOrDefault(volume, target))) {
                        shared.add(volume);
                    }
                });
        if (shared.isEmpty()) {
            return null;
        }
        ControlState before = step.state();
        VolumeId volume = shared.getFirst();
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
        return step.rejected(
                Reason.IN_USE, after.nameOf(volume) + obstacle + "; unmap it there first");
    }
}
