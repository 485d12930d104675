package io.ashlar.chunkstore.journal;

import static io.ashlar.chunkstore.journal.FreePages.REGION_PAGES;
import static io.ashlar.chunkstore.journal.FreePages.WORDS;

import io.ashlar.common.Check;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A set of payload pages, as one bitmap for each region that it touches. However scattered the
 * pages are, it takes at most 33 MiB per TiB of the device. Not thread-safe.
 */
final class PageSet {
    /** The pages of one region, a bit for each. */
    static final class Part {
        final int region;
        final long[] bits;

        private Part(int region, long[] bits) {
            this.region = region;
            this.bits = bits;
        }
    }

    private final long firstPage;

    /** By region; null where {@link #touched} has no bit. */
    private long[] @Nullable [] bitmaps = new long[0][];

    private final BitSet touched = new BitSet();

    /**
     * @param firstPage where the first region begins
     */
    PageSet(long firstPage) {
        this.firstPage = firstPage;
    }

    boolean isEmpty() {
        return touched.isEmpty();
    }

    /** Adds a run of pages, none of which is in the set. */
    void add(int first, int count) {
        long from = Integer.toUnsignedLong(first) - firstPage;
        for (long page = from; page < from + count; page++) {
            long[] bits = bitmapOf((int) (page / REGION_PAGES));
            int word = (int) (page % REGION_PAGES) / Long.SIZE;
            Check.invariant(
                    (bits[word] & 1L << page) == 0, "page %s is freed twice", firstPage + page);
            bits[word] |= 1L << page;
        }
    }

    void add(Part part) {
        long[] bits = bitmapOf(part.region);
        for (int word = 0; word < WORDS; word++) {
            bits[word] |= part.bits[word];
        }
    }

    private long[] bitmapOf(int region) {
        if (region >= bitmaps.length) {
            bitmaps = Arrays.copyOf(bitmaps, Math.max(region + 1, 2 * bitmaps.length));
        }
        long[] bits = bitmaps[region];
        if (bits == null) {
            bits = new long[WORDS];
            bitmaps[region] = bits;
            touched.set(region);
        }
        return bits;
    }

    /** Removes those pages of a run that are in the set. */
    void remove(int first, int count) {
        long from = Integer.toUnsignedLong(first) - firstPage;
        for (long page = from; page < from + count; page++) {
            int region = (int) (page / REGION_PAGES);
            long[] bits = region < bitmaps.length ? bitmaps[region] : null;
            if (bits != null) {
                bits[(int) (page % REGION_PAGES) / Long.SIZE] &= ~(1L << page);
            }
        }
    }

    /** Removes and returns the pages of the highest region, or null if the set is empty. */
    @Nullable Part poll() {
        int region = touched.length() - 1;
        if (region < 0) {
            return null;
        }
        Part part = new Part(region, bitmapOf(region));
        bitmaps[region] = null;
        touched.clear(region);
        return part;
    }

    /** Clears this set's pages in a bitmap of consecutive regions. */
    void clearIn(long[] taken, int firstRegion) {
        int end = Math.min(bitmaps.length, firstRegion + taken.length / WORDS);
        for (int region = firstRegion; region < end; region++) {
            long[] bits = bitmaps[region];
            for (int word = 0; bits != null && word < WORDS; word++) {
                taken[(region - firstRegion) * WORDS + word] &= ~bits[word];
            }
        }
    }

    /**
     * Appends each run as its first page and its negated length.
     *
     * @return false, leaving the list incomplete, if it would grow beyond {@code sizeMax} ints
     */
    boolean appendAsFreed(Ints changes, int sizeMax) {
        for (int region = touched.nextSetBit(0);
                region >= 0 && changes.size() <= sizeMax;
                region = touched.nextSetBit(region + 1)) {
            BitSet pages = BitSet.valueOf(bitmapOf(region));
            for (int from = pages.nextSetBit(0); from >= 0; ) {
                int end = pages.nextClearBit(from);
                changes.add((int) (firstPage + (long) region * REGION_PAGES + from));
                changes.add(from - end);
                from = pages.nextSetBit(end);
            }
        }
        return changes.size() <= sizeMax;
    }
}
