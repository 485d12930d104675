package io.ashlar.metadata.cluster;

import io.ashlar.common.Check;
import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The damage that a group's primary has found and could not repair (docs/dev/protocol.md, "Recorded
 * damage"). Neighbouring ranges are joined to keep it small, so a range may include intact blocks.
 *
 * @param isPartial whether more volumes are affected than the record can list
 * @param maps the lost stripe maps that are not replaced yet, up to a limit
 */
public record GroupDamage(List<Range> ranges, boolean isPartial, List<MapLoss> maps) {
    public static final GroupDamage NONE = new GroupDamage(List.of(), false, List.of());
    public static final int RANGES_MAX = 32;

    /** The ordinal is its code in the control state. */
    public enum Kind {
        /** No device of the cluster has the blocks; reads fail. */
        LOST,
        /** Decoding them needs a node that is down; reads wait. */
        UNAVAILABLE,
        /** They can be read, with less redundancy. */
        DEGRADED,
        /** Their replicas differ, and the correct one is unknown. Since format version 6. */
        DIFFERING
    }

    /**
     * @param volume the one whose layers have the blocks; its clones may read them too
     * @param first the first block, counted from the start of the volume
     * @param end the block after the last
     * @param blocks how many of the range are affected
     * @param isCurrent whether the volume itself reads any of them, and not only snapshots or
     *     clones
     * @param fragments the most damaged fragments that any of the blocks has on working devices
     */
    public record Range(
            Kind kind,
            VolumeId volume,
            long first,
            long end,
            long blocks,
            boolean isCurrent,
            int fragments) {
        public Range {
            Check.argument(
                    first >= 0 && first < end && blocks > 0 && fragments >= 0,
                    "damage of %s blocks from %s to %s",
                    blocks,
                    first,
                    end);
        }

        /** Whether the other range adds nothing to this one. */
        public boolean covers(Range other) {
            return kind == other.kind
                    && volume.equals(other.volume)
                    && first <= other.first
                    && other.end <= end
                    && fragments >= other.fragments;
        }

        public boolean overlaps(Range other) {
            return volume.equals(other.volume) && first < other.end && other.first < end;
        }

        /** A range that covers this one and another of the same kind and volume. */
        Range joined(Range other) {
            return new Range(
                    kind,
                    volume,
                    Math.min(first, other.first),
                    Math.max(end, other.end),
                    blocks + other.blocks,
                    isCurrent || other.isCurrent,
                    Math.max(fragments, other.fragments));
        }
    }

    /**
     * What was known when a chunk's stripe map was found to be lost.
     *
     * @param layer the volume's newest layer then; no block from there on is encoded
     * @param followsLoss whether the chunk had lost blocks already, of which no fragment may be
     *     left
     */
    public record MapLoss(VolumeId volume, long index, long layer, boolean followsLoss) {}

    public GroupDamage {
        Check.argument(
                ranges.size() <= RANGES_MAX && maps.size() <= RANGES_MAX,
                "%s damaged ranges and %s maps",
                ranges.size(),
                maps.size());
        maps = List.copyOf(maps);
        ranges = List.copyOf(ranges);
    }

    public List<Range> ranges(Kind kind) {
        return ranges.stream().filter(range -> range.kind == kind).toList();
    }

    public boolean hasDifferences() {
        return ranges.stream().anyMatch(range -> range.kind == Kind.DIFFERING);
    }

    /** Whether the replicas of this volume's layers may differ. */
    public boolean mayDiffer(VolumeId volume) {
        return ranges(Kind.DIFFERING).stream()
                .anyMatch(range -> isPartial || range.volume.equals(volume));
    }

    public GroupDamage without(Kind kind) {
        return new GroupDamage(
                ranges.stream().filter(range -> range.kind != kind).toList(), isPartial, maps);
    }

    /**
     * Joins the nearest ranges of the same volume and kind until few enough are left, or one for
     * each of those. The result is sorted.
     */
    public static List<Range> joined(Collection<Range> ranges, int countMax) {
        List<Range> sorted =
                ranges.stream()
                        .sorted(
                                Comparator.comparing(Range::volume)
                                        .thenComparing(Range::kind)
                                        .thenComparingLong(Range::first))
                        .toList();
        Set<Integer> joints =
                IntStream.range(1, sorted.size())
                        .filter(i ->
                                sorted.get(i).kind == sorted.get(i - 1).kind
                                        && sorted.get(i).volume.equals(sorted.get(i - 1).volume))
                        .boxed()
                        .sorted(
                                Comparator.comparingLong(
                                        i -> sorted.get(i).first - sorted.get(i - 1).end))
                        .limit(Math.max(0, sorted.size() - countMax))
                        .collect(Collectors.toSet());
        List<Range> joined = new ArrayList<>();
        for (int i = 0; i < sorted.size(); i++) {
            joined.add(
                    joints.contains(i) ? joined.removeLast().joined(sorted.get(i)) : sorted.get(i));
        }
        return joined;
    }
}
