package io.ashlar.metadata.state;

import io.ashlar.common.Sizes;
import io.ashlar.metadata.state.VolumeTotals.Sum;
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

    /** By project; one that uses nothing has no entry. */
    public static SortedMap<String, ProjectUsage> of(ControlState state) {
        SortedMap<String, ProjectUsage> all = new TreeMap<>();
        state.volumeTable()
                .projects()
                .keySet()
                .forEach(project -> all.put(project, ofVolumes(state, project)));
        state.projects()
                .hostCounts()
                .forEach((project, hosts) ->
                        all.put(project, all.getOrDefault(project, NONE).withHosts(hosts)));
        return all;
    }

    /** Without the hosts. */
    public static ProjectUsage ofVolumes(ControlState state, String project) {
        VolumeTable volumes = state.volumeTable().ofProject(project);

        return new ProjectUsage(
                new ProjectAmounts(
                        bytes(volumes.total(Sum.LIVE_BLOCKS)),
                        volumes.total(Sum.LIVE_VOLUMES),
                        volumes.total(Sum.LIVE_SNAPSHOTS),
                        0),
                new ProjectAmounts(
                        bytes(volumes.total(Sum.TRASHED_BLOCKS)),
                        volumes.total(Sum.TRASHED_VOLUMES),
                        volumes.total(Sum.TRASHED_SNAPSHOTS),
                        0));
    }

    /** Saturates like {@link ProjectAmounts#plus}. */
    private static long bytes(long blocks) {
        return blocks > Long.MAX_VALUE / Sizes.BLOCK_BYTES
                ? Long.MAX_VALUE
                : blocks * Sizes.BLOCK_BYTES;
    }

    public ProjectAmounts total() {
        return live.plus(trashed);
    }

    public ProjectUsage withHosts(long hosts) {
        return new ProjectUsage(
                new ProjectAmounts(live.bytes(), live.volumes(), live.snapshots(), hosts), trashed);
    }
}
