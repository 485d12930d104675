package io.ashlar.metadata.state;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a project uses of its quotas.
 *
 * @param live everything outside the trash
 * @param trashed the volumes in the trash, with their snapshots, and deleted volumes whose data
 *     other volumes or snapshots still use
 */
public record ProjectUsage(ProjectAmounts live, ProjectAmounts trashed) {
    public static final ProjectUsage NONE =
            new ProjectUsage(ProjectAmounts.ZERO, ProjectAmounts.ZERO);

    private static final ProjectUsage ONE_HOST =
            new ProjectUsage(new ProjectAmounts(0, 0, 0, 1), ProjectAmounts.ZERO);

    /** By project; one that uses nothing has no entry. */
    public static SortedMap<String, ProjectUsage> of(ControlState state) {
        SortedMap<String, ProjectUsage> all = new TreeMap<>();
        for (VolumeRecord volume : state.volumes().values()) {
            String project = Projects.projectOf(volume.name());
            if (!project.isEmpty()
                    && !state.mappingBook().snapshotViews().containsKey(volume.id())) {
                all.merge(project, of(volume), ProjectUsage::plus);
            }
        }
        state.projects()
                .hosts()
                .values()
                .forEach(project -> all.merge(project, ONE_HOST, ProjectUsage::plus));
        return all;
    }

    private static ProjectUsage of(VolumeRecord volume) {
        var amounts = new ProjectAmounts(volume.bytes(), 1, volume.layers().snapshots().size(), 0);
        if (volume.isDeleted()) {
            // Its snapshots can still be used.
            return new ProjectUsage(
                    new ProjectAmounts(0, 0, amounts.snapshots(), 0),
                    new ProjectAmounts(volume.bytes(), 1, 0, 0));
        }
        return volume.isTrashed()
                ? new ProjectUsage(ProjectAmounts.ZERO, amounts)
                : new ProjectUsage(amounts, ProjectAmounts.ZERO);
    }

    public ProjectAmounts total() {
        return live.plus(trashed);
    }

    private ProjectUsage plus(ProjectUsage other) {
        return new ProjectUsage(live.plus(other.live), trashed.plus(other.trashed));
    }
}
