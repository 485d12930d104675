package io.ashlar.chunkstore.journal;

import io.ashlar.common.Check;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The page allocator of the payload file. Not thread-safe.
 *
 * <p>Two cursors move through one region at a time. The one for small writes takes every free page,
 * and the one for large writes takes only runs of at least {@link #RUN_PAGES}. The next region is
 * the emptiest one, or a new one at the end of the file if none is half empty and the disk has free
 * space. When free space is low, small writes fill holes and leave the runs to large writes.
 */
final class FreePages {
    /** 16 MiB. */
    static final int REGION_PAGES = 4096;

    /** The words in a region's bitmap. */
    static final int WORDS = REGION_PAGES / Long.SIZE;

    /** 64 KiB. */
    static final int RUN_PAGES = 16;

    /** How many regions one search for a run examines when the file cannot grow. */
    private static final int SEARCHED_REGIONS = 16;

    /** After a failed search, this many pages of large writes go to holes. */
    private static final int PAGES_BETWEEN_SEARCHES = 64;

    /** The most regions in one hole punch at startup, so that the page count fits an int. */
    private static final int PUNCHED_REGIONS_MAX = 1 << 16;

    /** Extends the file. */
    interface Growth {
        /** Allocates disk space for a region. Returns false if there is none. */
        boolean extend(long firstPage) throws IOException;
    }

    /** A region's allocation state. Full and empty regions have no bitmap. */
    private static final class Region {
        /** One bit per allocated page, or null if all or none are. */
        long @Nullable [] taken;

        /** Pages that can be allocated. A hole has none. */
        int free;

        /** Whether it is empty and has no disk space, or is about to be punched. */
        boolean isHole;
    }

    private static final class Cursor {
        int region = RegionsByFreePages.NONE;
        int page = REGION_PAGES;

        void moveTo(int newRegion, int newPage) {
            region = newRegion;
            page = newPage;
        }
    }

    private final long firstPage;
    private final BooleanSupplier isSpacePlentiful;
    private final Growth growth;
    private Region[] regions = new Region[16];
    private int regionCount;
    private final RegionsByFreePages byFreePages = new RegionsByFreePages();

    /** Holes that have been punched, so that their regions can be allocated again. */
    private final BitSet punched = new BitSet();

    private int holes;
    private int grown;
    private long free;
    private final Cursor small = new Cursor();
    private final Cursor large = new Cursor();
    private int lastSearched;
    private int pagesUntilSearch;

    /**
     * @param firstPage where the first region begins
     */
    FreePages(long firstPage, Growth growth, BooleanSupplier isSpacePlentiful) {
        this.isSpacePlentiful = isSpacePlentiful;
        this.firstPage = firstPage;
        this.growth = growth;
    }

    /** Appends an empty region. */
    void add() {
        if (regionCount == regions.length) {
            regions = Arrays.copyOf(regions, 2 * regionCount);
        }
        regions[regionCount++] = new Region();
        setFree(regionCount - 1, REGION_PAGES);
    }

    private void setFree(int number, int pages) {
        Region region = regions[number];
        byFreePages.update(number, region.free, pages);
        free += pages - region.free;
        region.free = pages;
        if (pages == 0 || pages == REGION_PAGES) {
            region.taken = null;
        }
    }

    /** Returns the pages of all regions that have disk space. */
    long pages() {
        return (long) (regionCount - holes) * REGION_PAGES;
    }

    /** Returns the free pages, without growing the file. */
    long free() {
        return free;
    }

    /** Ensures that this many pages are free. Returns false if there is no space. */
    boolean ensure(int count) throws IOException {
        while (free < count) {
            if (!grow()) {
                return false;
            }
        }
        return true;
    }

    private boolean grow() throws IOException {
        int region = punched.isEmpty() ? regionCount : punched.nextSetBit(0);
        if (!growth.extend(firstPageOf(region))) {
            return false;
        }
        if (region == regionCount) {
            add();
        } else {
            fillHole(region);
        }
        grown = region;
        return true;
    }

    private long firstPageOf(int region) {
        return firstPage + (long) region * REGION_PAGES;
    }

    /**
     * Determines at startup, once all used pages are marked, which empty regions still have disk
     * space. Those that are fully allocated stay available. The others may be half punched, so they
     * are punched again. If no empty region is left, one is allocated, so that a full disk can
     * still accept a commit.
     */
    void classifyEmptyRegions(PageFile file) throws IOException {
        for (int i = 0; i < regionCount; i++) {
            if (regions[i].free == REGION_PAGES
                    && !file.isAllocated(firstPageOf(i), REGION_PAGES)) {
                makeHole(i);
                punched.set(i);
            }
        }
        int spare = punched.nextSetBit(0);
        if (spare >= 0
                && byFreePages.lastEmptyExcept(RegionsByFreePages.NONE) == RegionsByFreePages.NONE
                && file.extend(firstPageOf(spare), REGION_PAGES)) {
            fillHole(spare);
        }
        for (int from = punched.nextSetBit(0); from >= 0; ) {
            int end = Math.min(punched.nextClearBit(from), from + PUNCHED_REGIONS_MAX);
            // If this finds no space, the capacity is a little too low until the region is reused.
            file.release(firstPageOf(from), (end - from) * REGION_PAGES);
            from = punched.nextSetBit(end);
        }
    }

    private void makeHole(int region) {
        regions[region].isHole = true;
        holes++;
        setFree(region, 0);
    }

    private void fillHole(int region) {
        regions[region].isHole = false;
        punched.clear(region);
        holes--;
        setFree(region, REGION_PAGES);
    }

    /** Called once a released region has been punched, so that it can be allocated again. */
    void onReleased(long page) {
        punched.set(regionOf(page));
    }

    /**
     * Releases an empty region for punching, if more than {@code keptPages} are free without it. It
     * is not allocated until {@link #onReleased}.
     *
     * @return its first page, or -1
     */
    long releaseRegion(long keptPages) {
        int region = byFreePages.lastEmptyExcept(small.region);
        if (region == RegionsByFreePages.NONE || free - REGION_PAGES <= keptPages) {
            return -1;
        }
        makeHole(region);
        return firstPageOf(region);
    }

    /** Allocates a page, preferably the one after the last. One must be free. */
    long take() throws IOException {
        Check.invariant(free > 0, "no page is free");
        while (true) {
            if (small.page < REGION_PAGES) {
                small.page = nextFree(regions[small.region], small.page);
            }
            if (small.page < REGION_PAGES) {
                return take(small);
            }
            small.moveTo(regionForSmall(), 0);
        }
    }

    private long take(Cursor cursor) {
        mark(cursor.region, cursor.page);
        return firstPageOf(cursor.region) + cursor.page++;
    }

    private int regionForSmall() throws IOException {
        int emptiest = byFreePages.emptiest();
        if (!isSpacePlentiful.getAsBoolean()) {
            int partial = byFreePages.emptiestPartialExcept(large.region);
            return partial == RegionsByFreePages.NONE ? emptiest : partial;
        }
        return regions[emptiest].free < REGION_PAGES / 2 && grow() ? grown : emptiest;
    }

    /** Allocates a page for a large write. One must be free. */
    long takeInRun() throws IOException {
        if (large.page < REGION_PAGES
                && nextFree(regions[large.region], large.page) == large.page) {
            return take(large);
        }
        if (--pagesUntilSearch > 0) {
            return take();
        }
        if (seekRun()) {
            return take(large);
        }
        pagesUntilSearch = PAGES_BETWEEN_SEARCHES;
        return take();
    }

    /** Moves the cursor of large writes to a run of free pages; false if it finds none. */
    boolean seekRun() throws IOException {
        if (large.page < REGION_PAGES && seekRun(large.region, large.page)) {
            return true;
        }
        int emptiest = byFreePages.emptiest();
        boolean isHalfEmpty =
                emptiest != RegionsByFreePages.NONE && regions[emptiest].free >= REGION_PAGES / 2;
        if ((isHalfEmpty && seekRun(emptiest, 0)) || (grow() && seekRun(grown, 0))) {
            return true;
        }
        if (emptiest != RegionsByFreePages.NONE && seekRun(emptiest, 0)) {
            return true;
        }
        for (int i = 0; i < Math.min(SEARCHED_REGIONS, regionCount); i++) {
            lastSearched = (lastSearched + 1) % regionCount;
            if (seekRun(lastSearched, 0)) {
                return true;
            }
        }
        return false;
    }

    private boolean seekRun(int number, int from) {
        Region region = regions[number];
        int start = nextFree(region, from);
        while (start <= REGION_PAGES - RUN_PAGES) {
            int end = nextTaken(region, start);
            if (end - start >= RUN_PAGES) {
                large.moveTo(number, start);
                pagesUntilSearch = 0;
                return true;
            }
            start = nextFree(region, end);
        }
        return false;
    }

    /** The region must have a free page. */
    private static int nextTaken(Region region, int from) {
        long[] taken = region.taken;
        return taken == null ? REGION_PAGES : nextBit(taken, from, 0);
    }

    private static int nextFree(Region region, int from) {
        if (region.free == 0 || from == REGION_PAGES) {
            return REGION_PAGES;
        }
        long[] taken = region.taken;
        return taken == null ? from : nextBit(taken, from, -1);
    }

    /**
     * @param inverted 0 to find a set bit, -1 to find a clear one
     */
    private static int nextBit(long[] taken, int from, long inverted) {
        int word = from >> 6;
        long open = (taken[word] ^ inverted) & -1L << from;
        while (open == 0) {
            if (++word == taken.length) {
                return REGION_PAGES;
            }
            open = taken[word] ^ inverted;
        }
        return (word << 6) + Long.numberOfTrailingZeros(open);
    }

    private void mark(int number, int page) {
        Region region = regions[number];
        long[] taken = takenIn(region);
        long bit = 1L << page;
        Check.invariant((taken[page >> 6] & bit) == 0, "page %s is allocated twice", page);
        taken[page >> 6] |= bit;
        setFree(number, region.free - 1);
    }

    /**
     * Marks a page that the index references, at startup.
     *
     * @return false if the page does not exist or is already marked
     */
    boolean markTaken(long page) {
        if (page < firstPage || (page - firstPage) / REGION_PAGES >= regionCount) {
            return false;
        }
        Region region = regions[regionOf(page)];
        int at = (int) ((page - firstPage) % REGION_PAGES);
        long[] taken = region.taken;
        if (region.free == 0 || (taken != null && (taken[at >> 6] & 1L << at) != 0)) {
            return false;
        }
        mark(regionOf(page), at);
        return true;
    }

    int regions() {
        return regionCount;
    }

    /** Copies the allocation bitmaps of consecutive regions. */
    void copyTaken(int first, long[] into) {
        for (int i = first; i < regionCount && (i - first) * WORDS < into.length; i++) {
            long[] taken = regions[i].taken;
            int at = (i - first) * WORDS;
            if (taken != null) {
                System.arraycopy(taken, 0, into, at, WORDS);
            } else if (regions[i].free == 0 && !regions[i].isHole) {
                Arrays.fill(into, at, at + WORDS, -1);
            }
        }
    }

    /** Loads bitmaps from {@link #copyTaken}, at startup, when all pages are free. */
    void take(int first, long[] all) {
        for (int i = first; i < regionCount && (i - first) * WORDS < all.length; i++) {
            int from = (i - first) * WORDS;
            long[] taken = Arrays.copyOfRange(all, from, from + WORDS);
            int count = 0;
            for (long word : taken) {
                count += Long.bitCount(word);
            }
            regions[i].taken = taken;
            setFree(i, REGION_PAGES - count);
        }
    }

    private int regionOf(long page) {
        long region = (page - firstPage) / REGION_PAGES;
        Check.invariant(page >= firstPage && region < regionCount, "page %s is in no region", page);
        return (int) region;
    }

    /** Frees a page. */
    void release(long page) {
        int region = regionOf(page);
        int at = (int) ((page - firstPage) % REGION_PAGES);
        long[] taken = takenIn(regions[region]);
        long bit = 1L << at;
        Check.invariant((taken[at >> 6] & bit) != 0, "page %s is freed twice", page);
        taken[at >> 6] &= ~bit;
        setFree(region, regions[region].free + 1);
    }

    /** Frees several pages of one region. */
    void release(PageSet.Part pages) {
        int region = regionOf(firstPageOf(pages.region));
        long[] taken = takenIn(regions[region]);
        long notTaken = 0;
        int count = 0;
        for (int word = 0; word < WORDS; word++) {
            notTaken |= pages.bits[word] & ~taken[word];
            taken[word] &= ~pages.bits[word];
            count += Long.bitCount(pages.bits[word]);
        }
        Check.invariant(notTaken == 0, "a page of region %s is freed twice", region);
        setFree(region, regions[region].free + count);
    }

    /** The region's bitmap, which is created if the region is uniform. */
    private static long[] takenIn(Region region) {
        long[] taken = region.taken;
        if (taken == null) {
            taken = new long[WORDS];
            Arrays.fill(taken, region.free == 0 && !region.isHole ? -1 : 0);
            region.taken = taken;
        }
        return taken;
    }
}
