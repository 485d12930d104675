package io.ashlar.metadata.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The difference between the states before and after a command, found without a scan of the
 * volumes. The sets may also name objects that are unchanged, so a rule's result must not depend on
 * that.
 */
public final class StateChange {
    private final ControlState before;
    private final ControlState after;
    private final SortedSet<VolumeId> volumes;
    private final SortedSet<String> remappedHosts;
    private final SortedSet<VolumeId> remapped;

    public StateChange(ControlState before, ControlState after) {
        this.before = before;
        this.after = after;
        volumes = after.volumeTable().changedSince(before.volumeTable());
        remappedHosts = SortedMaps.changedKeys(before.mappings(), after.mappings());
        remapped = new TreeSet<>(volumes);
        for (String host : remappedHosts) {
            addRemapped(before.ownMappings(host), after.ownMappings(host), Mapping::volume);
        }
        for (String group : SortedMaps.changedKeys(before.hostGroups(), after.hostGroups())) {
            addRemapped(ofGroup(before, group), ofGroup(after, group), volume -> volume);
        }
    }

    private <V> void addRemapped(
            SortedMap<Integer, V> former,
            SortedMap<Integer, V> present,
            Function<V, VolumeId> volume) {
        for (Integer lun : SortedMaps.changedKeys(former, present)) {
            Stream.of(former.get(lun), present.get(lun))
                    .filter(Objects::nonNull)
                    .map(volume)
                    .forEach(remapped::add);
        }
    }

    private static SortedMap<Integer, VolumeId> ofGroup(ControlState state, String name) {
        HostGroup group = state.hostGroups().get(name);
        return group == null ? Collections.emptySortedMap() : group.volumes();
    }

    public static List<String> deletedHosts(ControlState before, ControlState after) {
        return SortedMaps.changedKeys(before.hosts(), after.hosts()).stream()
                .filter(host -> !after.hosts().containsKey(host))
                .toList();
    }

    /** Whether a volume was deleted or renamed. One in the trash still has its name. */
    public static boolean hasLostName(@Nullable VolumeRecord former, @Nullable VolumeRecord now) {
        return former != null
                && (now == null || now.isDeleted() || !now.name().equals(former.name()));
    }

    public ControlState before() {
        return before;
    }

    public ControlState after() {
        return after;
    }

    /** Those that were created, changed or removed. */
    public SortedSet<VolumeId> volumes() {
        return volumes;
    }

    /** Those that were created or changed, as they are now. */
    public List<VolumeRecord> presentVolumes() {
        return volumes.stream().map(after.volumes()::get).filter(Objects::nonNull).toList();
    }

    /** Exactly those that were created, or are in another project now. */
    public List<VolumeId> movedVolumes() {
        return presentVolumes().stream()
                .filter(volume -> {
                    VolumeRecord former = before.volumes().get(volume.id());
                    return former == null || !former.project().equals(volume.project());
                })
                .map(VolumeRecord::id)
                .toList();
    }

    /** {@link #volumes}, and those that have gained or lost a mapping. */
    public SortedSet<VolumeId> remapped() {
        return remapped;
    }

    public SortedSet<String> remappedHosts() {
        return remappedHosts;
    }

    public SortedSet<String> schedules() {
        return SortedMaps.changedKeys(before.schedules(), after.schedules());
    }

    /** Whether volumes, or the hosts, mappings, schedules, jobs or projects around them, differ. */
    @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
    public static boolean affectsVolumes(ControlState before, ControlState after) {
        return before.volumes() != after.volumes()
                || before.hosts() != after.hosts()
                || before.mappings() != after.mappings()
                || before.hostGroups() != after.hostGroups()
                || before.schedules() != after.schedules()
                || before.imports() != after.imports()
                || before.jobs().nextId() != after.jobs().nextId()
                || before.mappingBook() != after.mappingBook()
                || before.projects() != after.projects();
    }
}
