package io.ashlar.control.core;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a request does to the volumes of a schedule or a backup policy.
 *
 * @param replaces whether {@code added} is the whole new list
 * @param removed by name, since the volumes may no longer exist
 */
public record VolumeListChange(
        boolean replaces, SortedSet<VolumeId> added, SortedSet<String> removed) {

    /**
     * @param lost the names of volumes that the list has lost, which can be removed too
     */
    public static VolumeListChange of(
            ControlState state,
            @Nullable List<String> all,
            @Nullable List<String> add,
            @Nullable List<String> remove,
            Set<String> lost) {
        if (all != null && (add != null || remove != null)) {
            throw ControlException.invalid(
                    "the request has both a whole list of volumes and changes of it",
                    "give either the list, or --add and --remove");
        }
        SortedSet<String> removed = new TreeSet<>();
        for (String name : names(remove)) {
            removed.add(lost.contains(name) ? name : Lookup.volume(state, name).name());
        }
        SortedSet<VolumeId> added = new TreeSet<>();
        for (String name : names(all == null ? add : all)) {
            var volume = Lookup.volume(state, name);
            if (removed.contains(volume.name())) {
                throw ControlException.invalid(
                        "volume " + volume.name() + " is both added and removed", "name it once");
            }
            added.add(volume.id());
        }
        return new VolumeListChange(all != null, added, removed);
    }

    private static List<String> names(@Nullable List<String> given) {
        return given == null ? List.of() : given.stream().map(Objects::toString).toList();
    }

    /** The names of the added and the removed volumes. */
    public SortedSet<String> named(ControlState state) {
        SortedSet<String> named = new TreeSet<>(removed);
        added.forEach(id -> named.add(state.volume(id).name()));
        return named;
    }

    /** The list after adding and removing. An added volume replaces any other with its name. */
    public SortedSet<VolumeId> appliedTo(ControlState state, Collection<VolumeId> former) {
        Set<String> named = named(state);
        SortedSet<VolumeId> merged = new TreeSet<>(added);
        former.stream().filter(id -> !named.contains(state.volume(id).name())).forEach(merged::add);
        return merged;
    }

    public boolean namesVolumes() {
        return replaces || !added.isEmpty() || !removed.isEmpty();
    }
}
