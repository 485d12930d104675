package io.ashlar.replication.group.blocks;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.GroupDamage.Kind;
import io.ashlar.metadata.cluster.GroupDamage.Range;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ranges in which a scrub has found replicas that differ without a majority
 * (docs/dev/protocol.md, "Differing replicas"). A range applies to all layers, and may include
 * equal blocks. Lives for one term. Owned by the group's shard.
 */
public final class Differences {
    private final GroupContext group;
    private List<Range> ranges;

    /** Whether an earlier primary may have found more than it could record. */
    private boolean isPartial;

    Differences(GroupContext group) {
        this.group = group;
        GroupDamage recorded = group.view().damageOf(group.id());
        ranges = recorded.ranges(Kind.DIFFERING);
        isPartial = recorded.isPartial() && !ranges.isEmpty();
    }

    public boolean isPartial() {
        return isPartial;
    }

    /** Whether every member must be kept. */
    public boolean protectsAny() {
        return !ranges().isEmpty() && group.environment().rules().has(Rule.DIFFERENCES_KEPT);
    }

    /** The ranges of the volumes that the pool still has; all, if they stand for unlisted ones. */
    public List<Range> ranges() {
        return ranges.isEmpty() || isPartial
                ? ranges
                : ranges.stream().filter(range -> group.resident(range.volume()) != null).toList();
    }

    /** Whether no copy of these blocks may be replaced, since it may be the only correct one. */
    public boolean protects(BlockRange blocks) {
        return protectsAny()
                && rangeOf(blocks) instanceof Range range
                && (isPartial || ranges.stream().anyMatch(range::overlaps));
    }

    /**
     * Starts to collect the findings of a pass.
     *
     * @param only the volume to which the pass is limited
     * @param after the chunk after which it starts
     */
    public Findings begin(Optional<VolumeId> only, Optional<ChunkId> after) {
        return new Findings(only, after);
    }

    /** What one pass has found. */
    public final class Findings {
        private final Optional<VolumeId> only;
        private final Optional<ChunkId> after;
        private List<Range> found = List.of();

        private Findings(Optional<VolumeId> only, Optional<ChunkId> after) {
            this.only = only;
            this.after = after;
        }

        public void add(BlockRange block) {
            if (rangeOf(block) instanceof Range range) {
                found = with(found, range);
                ranges = with(ranges, range);
                group.markActive();
            }
        }

        /** Replaces the former ranges, once the pass has compared every block on every replica. */
        public void replaceFormer() {
            isPartial &= only.isPresent() || after.isPresent();
            if (!ranges.isEmpty() && !isPartial) {
                List<Range> kept = ranges.stream().filter(range -> !wasCompared(range)).toList();
                ranges = found;
                kept.forEach(range -> ranges = with(ranges, range));
                group.markActive();
            }
        }

        private boolean wasCompared(Range range) {
            VolumeRecord volume = group.resident(range.volume());
            if (volume == null) {
                return true;
            }
            long index = range.first() / volume.chunkBlocks();
            var first = new ChunkId(volume.id(), ChunkId.FIRST_LAYER, index);
            return only.map(volume.id()::equals).orElse(true)
                    && after.map(start -> start.compareTo(first) < 0).orElse(true);
        }
    }

    private static List<Range> with(List<Range> known, Range added) {
        return known.stream().anyMatch(range -> range.covers(added))
                ? known
                : GroupDamage.joined(
                        Stream.concat(known.stream(), Stream.of(added)).toList(),
                        GroupDamage.RANGES_MAX);
    }

    /** A block of a stripe map stands for its whole chunk. */
    private @Nullable Range rangeOf(BlockRange blocks) {
        ChunkId chunk = blocks.chunk();
        VolumeRecord volume = group.resident(chunk.volume());
        if (volume == null) {
            return null;
        }
        long start = chunk.index() * volume.chunkBlocks();
        long first = start + (chunk.isStripeMap() ? 0 : blocks.first());
        long end = start + (chunk.isStripeMap() ? volume.chunkBlocks() : blocks.end());
        return new Range(Kind.DIFFERING, volume.id(), first, end, end - first, true, 0);
    }
}
