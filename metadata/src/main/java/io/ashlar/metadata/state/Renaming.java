package io.ashlar.metadata.state;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Renames all volumes, host groups and schedules of a state, and every reference to them. */
final class Renaming {
    private final UnaryOperator<String> rename;

    private Renaming(UnaryOperator<String> rename) {
        this.rename = rename;
    }

    /**
     * @param rename must not give two names the same result
     */
    static ControlState apply(ControlState state, UnaryOperator<String> rename) {
        return new Renaming(rename).of(state);
    }

    private ControlState of(ControlState state) {
        List<VolumeRecord> volumes = state.volumes().values().stream().map(this::of).toList();
        var groups = keys(state.hostGroups(), rename);
        groups.replaceAll((name, group) -> new HostGroup(name, group.hosts(), group.volumes()));
        SortedMap<String, SortedMap<Integer, Mapping>> mappings = new TreeMap<>();
        for (HostGroup group : groups.values()) {
            group.hosts()
                    .forEach(host -> mappings.computeIfAbsent(host, _ -> mappingsOf(state, host)));
        }
        var schedules = keys(state.schedules(), rename);
        schedules.replaceAll((name, each) ->
                new SnapshotSchedule(
                        name,
                        each.volumes(),
                        each.everySeconds(),
                        each.atSeconds(),
                        each.keep(),
                        each.doneMillis()));
        var modes = new TreeMap<>(state.mappingBook().modes());
        modes.replaceAll(
                (_, ofVolume) -> Collections.unmodifiableSortedMap(keys(ofVolume, this::of)));
        return state.withVolumes(volumes)
                .withHostGroups(groups, mappings)
                .withSchedules(Collections.unmodifiableSortedMap(schedules))
                .withMappingBook(state.mappingBook().withModes(modes));
    }

    private VolumeRecord of(VolumeRecord volume) {
        VolumeRecord named = volume.named(rename.apply(volume.name()));
        VolumeTraits.Trashed trashed = volume.traits().trashed().orElse(null);
        return trashed == null
                ? named
                : named.with(
                        volume.traits()
                                .with(
                                        Optional.of(
                                                trashed.withMappings(
                                                        trashed.hosts(),
                                                        keys(trashed.groups(), rename)))));
    }

    private SortedMap<Integer, Mapping> mappingsOf(ControlState state, String host) {
        var ofHost = new TreeMap<>(state.mappingsOf(host));
        ofHost.replaceAll((lun, mapping) ->
                new Mapping(host, mapping.volume(), lun, mapping.group().map(rename)));
        return ofHost;
    }

    private MappingTarget of(MappingTarget target) {
        return target.kind() == MappingTarget.Kind.GROUP
                ? MappingTarget.group(rename.apply(target.name()))
                : target;
    }

    private static <K, V> SortedMap<K, V> keys(SortedMap<K, V> map, UnaryOperator<K> change) {
        SortedMap<K, V> changed = new TreeMap<>();
        map.forEach((key, value) -> changed.put(change.apply(key), value));
        return changed;
    }
}
