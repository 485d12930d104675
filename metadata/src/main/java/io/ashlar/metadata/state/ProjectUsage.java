package io.ashlar.metadata.state;

import io.ashlar.common.Sizes;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.volumes.VolumeTable;
import io.ashlar.metadata.volumes.VolumeTotals.Sum;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a project uses of its quotas.
 *
 * @param live everything outside the trash
 * @param trashed the volumes in the trash, with their snapshots, and deleted volumes whose data
 *     other volumes or snapshots still use
 * @param ancestors the deleted volumes that only clones still use; they are not in {@code trashed}
 *     then
 */
public record ProjectUsage(ProjectAmounts live, ProjectAmounts trashed, ProjectAmounts ancestors) {
    public static final ProjectUsage NONE =
            new ProjectUsage(ProjectAmounts.ZERO, ProjectAmounts.ZERO, ProjectAmounts.ZERO);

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

    /** Without the hosts. A volume counts with at least the size of its largest snapshot. */
    public static ProjectUsage ofVolumes(ControlState state, String project) {
        VolumeTable volumes = state.volumeTable().ofProject(project);
        long ancestors = volumes.total(Sum.ANCESTORS);
        long ancestorBlocks = volumes.total(Sum.ANCESTOR_BLOCKS);
        long liveBlocks = volumes.total(Sum.LIVE_BLOCKS) + volumes.total(Sum.LIVE_SHRUNK_BLOCKS);
        long trashedBlocks =
                volumes.total(Sum.TRASHED_BLOCKS) + volumes.total(Sum.TRASHED_SHRUNK_BLOCKS);
        return new ProjectUsage(
                new ProjectAmounts(
                        bytes(liveBlocks),
                        volumes.total(Sum.LIVE_VOLUMES),
                        volumes.total(Sum.LIVE_SNAPSHOTS),
                        0,
                        bytes(volumes.total(Sum.LIVE_SNAPSHOT_BLOCKS)),
                        0),
                new ProjectAmounts(
                        bytes(trashedBlocks - ancestorBlocks),
                        volumes.total(Sum.TRASHED_VOLUMES) - ancestors,
                        volumes.total(Sum.TRASHED_SNAPSHOTS),
                        0,
                        bytes(volumes.total(Sum.TRASHED_SNAPSHOT_BLOCKS)),
                        0),
                new ProjectAmounts(bytes(ancestorBlocks), ancestors, 0, 0, 0, 0));
    }

    /** Saturates like {@link ProjectAmounts#plus}. */
    public static long bytes(long blocks) {
        return blocks > Long.MAX_VALUE / Sizes.BLOCK_BYTES
                ? Long.MAX_VALUE
                : blocks * Sizes.BLOCK_BYTES;
    }

    public ProjectAmounts withoutAncestors() {
        return live.plus(trashed);
    }

    public ProjectAmounts total() {
        return withoutAncestors().plus(ancestors);
    }

    /** Whether the deleted ancestors take the project above twice a quota. */
    public boolean needsFlattening(ProjectAmounts quotas) {
        return ancestors.volumes() > 0
                && (total().bytes() - quotas.bytes() > quotas.bytes()
                        || total().volumes() - quotas.volumes() > quotas.volumes());
    }

    public ProjectUsage withHosts(long hosts) {
        return new ProjectUsage(
                new ProjectAmounts(
                        live.bytes(),
                        live.volumes(),
                        live.snapshots(),
                        hosts,
                        live.snapshotBytes(),
                        0),
                trashed,
                ancestors);
    }
}
