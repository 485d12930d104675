package io.ashlar.metadata.snapshots;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.LabelSelector;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Which volumes of its project a schedule has besides those that it names.
 *
 * @param labels as in {@link LabelSelector}
 * @param isByProject whether it selects even without labels, and then every volume of the project
 * @param selected those of the schedule's volumes that it does not name. The state machine keeps
 *     them current.
 */
public record ScheduleSelection(
        SortedSet<String> labels, boolean isByProject, SortedSet<VolumeId> selected) {
    public static final ScheduleSelection NONE = of(List.of(), false);

    public static ScheduleSelection of(Collection<String> labels, boolean isByProject) {
        return new ScheduleSelection(
                Collections.unmodifiableSortedSet(new TreeSet<>(labels)),
                isByProject,
                Collections.emptySortedSet());
    }

    public boolean hasCriteria() {
        return isByProject || !labels.isEmpty();
    }

    public LabelSelector selector() {
        return new LabelSelector(labels);
    }

    /** Whether it selects every volume that the other would. */
    public boolean includes(ScheduleSelection other) {
        return !other.hasCriteria() || (hasCriteria() && other.labels.containsAll(labels));
    }

    ScheduleSelection withSelected(SortedSet<VolumeId> volumes) {
        return new ScheduleSelection(
                labels, isByProject, Collections.unmodifiableSortedSet(volumes));
    }
}
