package io.ashlar.control.checks;

import io.ashlar.api.Schemas;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.GroupDamage.Kind;
import io.ashlar.metadata.cluster.GroupDamage.Range;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Names the volumes and ranges that cannot be read, from the recorded damage and from scrubs. */
record DamageChecks(ClusterSurvey survey, Raised raised) {
    private static final int RANGES_NAMED = 6;

    /** A placeholder, so that the ranges of one message are merged regardless of their volume. */
    private static final VolumeId ANY = new VolumeId(1);

    void run() {
        ControlState state = survey.state();
        SortedMap<String, List<Range>> lost = byName(state, Kind.LOST);
        addScrubbed(survey, lost);
        lost.forEach((volume, ranges) ->
                raised.add(
                        HealthCode.BLOCKS_LOST,
                        Subjects.volume(volume),
                        describe(volume, ranges, "have no intact copy"),
                        "bring back any missing disks. Otherwise overwrite or discard the unreadable blocks, and delete the snapshots that contain them. A listed range may also include intact blocks, so do not overwrite all of it"));
        byName(state, Kind.UNAVAILABLE)
                .forEach((volume, ranges) ->
                        raised.add(
                                HealthCode.FRAGMENTS_UNAVAILABLE,
                                Subjects.volume(volume),
                                describe(
                                        volume,
                                        ranges,
                                        "have damaged fragments, and others on nodes that are down"),
                                "start the nodes that are down, or abandon one's fragments with 'ashlar node remove --accept-data-loss'"));
        byName(state, Kind.DIFFERING)
                .forEach((volume, ranges) ->
                        raised.add(
                                HealthCode.REPLICAS_INCONSISTENT,
                                Subjects.volume(volume),
                                describe(volume, ranges, "have replicas that differ"),
                                "restore a backup and purge this volume, or overwrite the blocks and delete the snapshots that contain them; only then run 'ashlar scrub start --deep'. A listed range may also include intact blocks"));
        for (Pool pool : state.pools().values()) {
            if (pool.damage().groups().values().stream()
                    .anyMatch(damage -> damage.isPartial() && damage.hasDifferences())) {
                raised.add(
                        HealthCode.REPLICAS_INCONSISTENT,
                        Subjects.pool(pool.name()),
                        "pool %s: more volumes may have replicas that differ than can be listed"
                                .formatted(pool.name()),
                        "restore the listed volumes; 'ashlar scrub start --deep' then lists the others");
            }
            if (pool.damage().isPartial() && !pool.damage().ranges(Kind.LOST).isEmpty()) {
                raised.add(
                        HealthCode.BLOCKS_LOST,
                        Subjects.pool(pool.name()),
                        "pool %s: more volumes have damaged blocks than can be listed"
                                .formatted(pool.name()),
                        "bring back missing disks, if there are any; the other volumes appear as the listed ones are restored or deleted");
            }
        }
    }

    /** The recorded ranges of each volume, with those that it may share with its sources. */
    private static SortedMap<String, List<Range>> byName(ControlState state, Kind kind) {
        Map<VolumeId, List<Range>> byOwner =
                state.pools().values().stream()
                        .flatMap(pool -> pool.damage().ranges(kind).stream())
                        .collect(Collectors.groupingBy(Range::volume));
        SortedMap<String, List<Range>> byName = new TreeMap<>();
        if (byOwner.isEmpty()) {
            return byName;
        }
        for (VolumeRecord volume : state.volumes().values()) {
            if (volume.isDeletedAncestor()) {
                continue;
            }
            SortedSet<VolumeId> owners = new TreeSet<>(volume.layers().sources());
            owners.add(volume.id());
            for (VolumeId owner : owners) {
                for (Range range : byOwner.getOrDefault(owner, List.of())) {
                    boolean isCurrent = range.isCurrent() && owner.equals(volume.id());
                    var own =
                            new Range(
                                    kind,
                                    ANY,
                                    range.first(),
                                    range.end(),
                                    range.blocks(),
                                    isCurrent,
                                    0);
                    byName.computeIfAbsent(volume.name(), _ -> new ArrayList<>()).add(own);
                }
            }
        }
        return byName;
    }

    /** Adds the scrubs' findings that the control state does not record. */
    private static void addScrubbed(ClusterSurvey survey, SortedMap<String, List<Range>> byName) {
        for (Schemas.Local answer : survey.answers().values()) {
            Schemas.NodeScrub scrub = answer.scrub();
            for (Schemas.Lost lost :
                    scrub == null ? List.<Schemas.Lost>of() : scrub.unrecoverable()) {
                long block = lost.offset() / Sizes.BLOCK_BYTES;
                List<Range> ranges = byName.computeIfAbsent(lost.volume(), _ -> new ArrayList<>());
                if (ranges.stream()
                        .noneMatch(range -> range.first() <= block && block < range.end())) {
                    ranges.add(new Range(Kind.LOST, ANY, block, block + 1, 1, true, 0));
                }
            }
        }
    }

    private static String describe(String volume, List<Range> ranges, String problem) {
        return "volume %s: %s blocks%s %s, in bytes %s"
                .formatted(
                        volume,
                        ranges.stream().mapToLong(Range::blocks).sum(),
                        ranges.stream().anyMatch(Range::isCurrent)
                                ? ""
                                : " of its snapshots, clones or source",
                        problem,
                        GroupDamage.joined(ranges, RANGES_NAMED).stream()
                                .map(DamageChecks::bytes)
                                .collect(Collectors.joining(", ")));
    }

    private static String bytes(Range range) {
        String bytes =
                range.first() * Sizes.BLOCK_BYTES + "-" + (range.end() * Sizes.BLOCK_BYTES - 1);
        return range.blocks() < range.end() - range.first()
                ? bytes + " (only " + range.blocks() + " of these blocks)"
                : bytes;
    }
}
