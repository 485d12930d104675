package io.ashlar.replication.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.Check;
import io.ashlar.common.ErasureCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Blocks of one chunk's frozen layers, packed into data fragments of equal length, with parity. A
 * block's <em>position</em> counts through the data fragments; zeros pad the last one.
 *
 * @param fragments data before parity
 * @param extents the live blocks; dead ones keep their positions until the stripe is rewritten
 * @param checksums of every packed block, by position; must not be modified
 */
public record Stripe(
        ErasureCode code, List<Fragment> fragments, List<Extent> extents, int[] checksums) {
    /** Consecutive blocks of one layer, at consecutive positions. */
    public record Extent(long layer, int first, int count, int position) {
        public int end() {
            return first + count;
        }

        /** The blocks from one number up to another. */
        public Extent part(int from, int to) {
            return new Extent(layer, from, to - from, position + from - first);
        }
    }

    public Stripe {
        Check.argument(
                fragments.size() == code.width() && checksums.length > 0,
                "%s fragments of %s with %s blocks",
                fragments.size(),
                code,
                checksums.length);
        fragments = List.copyOf(fragments);
        extents = List.copyOf(extents);
    }

    /**
     * A stripe without fragments, which marks blocks as lost.
     *
     * @param extents within 1,024 consecutive blocks of one layer
     */
    public static Stripe tombstone(List<Extent> extents) {
        var code = new ErasureCode(2, 1);
        return new Stripe(
                code, Collections.nCopies(code.width(), Fragment.missing(0)), extents, new int[1]);
    }

    public boolean isTombstone() {
        return fragments.stream().allMatch(Fragment::isMissing);
    }

    /** The metadata stored with a fragment: its stripe, without the other fragments' locations. */
    public Stripe describing(int index, Fragment stored) {
        return new Stripe(
                        code,
                        fragments.stream().map(each -> Fragment.missing(each.digest())).toList(),
                        extents,
                        checksums)
                .with(index, stored);
    }

    /** Whether the other has the same fragments, wherever they are stored. */
    public boolean hasContentsOf(Stripe other) {
        return code.equals(other.code) && Arrays.equals(checksums, other.checksums);
    }

    /**
     * Copies from another stripe the locations of the fragments that are not at their recorded
     * ones.
     */
    public Stripe completedBy(Stripe other, Predicate<Fragment> isAbsent) {
        Stripe completed = this;
        for (int i = 0; i < fragments.size() && hasContentsOf(other); i++) {
            if (isAbsent.test(fragments.get(i)) && !other.fragments.get(i).isMissing()) {
                completed = completed.with(i, other.fragments.get(i));
            }
        }
        return completed;
    }

    /** The live blocks at some positions, by layer. */
    public NavigableMap<Long, BitSet> blocksAt(IntPredicate isWanted) {
        NavigableMap<Long, BitSet> blocks = new TreeMap<>();
        for (Extent extent : extents) {
            for (int i = 0; i < extent.count(); i++) {
                if (isWanted.test(extent.position() + i)) {
                    blocks.computeIfAbsent(extent.layer(), _ -> new BitSet())
                            .set(extent.first() + i);
                }
            }
        }
        return blocks;
    }

    public int fragmentBlocks() {
        return Math.ceilDiv(checksums.length, code.data());
    }

    public int liveBlocks() {
        return extents.stream().mapToInt(Extent::count).sum();
    }

    public int deadBlocks() {
        return isTombstone() ? 0 : checksums.length - liveBlocks();
    }

    /** Whether a quarter of it is dead, so that it should be rewritten. */
    public boolean isSparse() {
        return 4 * deadBlocks() >= checksums.length;
    }

    /**
     * Whether blocks of a fragment are those that were encoded. A part of a parity fragment has no
     * record here; the data that is decoded with it shows whether it is right.
     */
    public boolean matches(int fragment, int first, Blocks blocks) {
        if (blocks.count() == fragmentBlocks()) {
            return Fragment.digestOf(blocks.checksums()) == fragments.get(fragment).digest();
        }
        int start = fragment * fragmentBlocks() + first;
        int count = Math.min(blocks.count(), checksums.length - start);
        return count <= 0
                || Arrays.equals(checksums, start, start + count, blocks.checksums(), 0, count);
    }

    public Stripe with(int index, Fragment replacement) {
        List<Fragment> changed = new ArrayList<>(fragments);
        changed.set(index, replacement);
        return new Stripe(code, changed, extents, checksums);
    }

    /**
     * @param dead blocks by layer
     */
    public Stripe without(Map<Long, BitSet> dead) {
        List<Extent> live = new ArrayList<>();
        for (Extent extent : extents) {
            BitSet gone = dead.getOrDefault(extent.layer(), new BitSet());
            for (int from = gone.nextClearBit(extent.first()); from < extent.end(); ) {
                int next = gone.nextSetBit(from);
                int to = next < 0 ? extent.end() : Math.min(next, extent.end());
                live.add(extent.part(from, to));
                from = gone.nextClearBit(to);
            }
        }
        return new Stripe(code, fragments, live, checksums);
    }
}
