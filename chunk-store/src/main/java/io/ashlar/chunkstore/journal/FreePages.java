package io.ashlar.chunkstore.journal;

import io.ashlar.common.Check;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the pages of the file. For one thread.
 *
 * <p>Two cursors move through one region after the other. The one for small writes takes every free
 * page that it passes. The one for large writes takes only runs of at least {@link #RUN_PAGES}. The
 * next region is the emptiest one, or a new one at the end of the file while none is half empty and
 * the disk has room. When that room runs low, small writes fill holes and leave it to large ones.
 */
final class FreePages {
    /** 16 MiB. */
    static final int REGION_PAGES = 4096;

    /** Of a region, a bit for each page. */
    static final int WORDS = REGION_PAGES / Long.SIZE;

    /** 64 KiB. */
    static final int RUN_PAGES = 16;

    /** Regions that one search for a run looks at, when the file cannot grow. */
    private static final int SEARCHED_REGIONS = 16;

    /** After a failed search, so many pages of large writes go to holes. */
    private static final int PAGES_BETWEEN_SEARCHES = 64;

    /** The most regions in one hole punch at the start, so that its pages fit an int. */
    private static final int PUNCHED_REGIONS_MAX = 1 << 16;

    /** Makes the file longer. */
    interface Growth {
        /** Takes room for a region behind the others, if there is any; false if not. */
        boolean extend(long firstPage) throws IOException;
    }

    /** A region of which some pages are free; uniform ones have no bits. */
    private static final class Region {
        /** One bit for each page that is taken, or null if all are or none is. */
        long @Nullable [] taken;

        /** Pages that can be allocated. A hole has none. */
        int free;

        /** It is empty and takes no disk space, or is about to be punched. */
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
    private final BooleanSupplier isRoomPlentiful;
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
    FreePages(long firstPage, Growth growth, BooleanSupplier isRoomPlentiful) {
        this.isRoomPlentiful = isRoomPlentiful;
        this.firstPage = firstPage;
        this.growth = growth;
    }

    /** There is one region more, all of it free. */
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

    /** Pages of all regions that take room on the disk. */
    long pages() {
        return (long) (regionCount - holes) * REGION_PAGES;
    }

    /** Pages that are free, in the file as it is. */
    long free() {
        return free;
    }

    /** Makes sure that so many can be taken; false if there is no room. */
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
     * For the start, once all pages in use are marked: finds out which empty regions still take
     * disk space. Those that are fully allocated stay available. The others may be half punched, so
     * they are punched again. If no empty region is left, one is allocated, so that a full disk can
     * still take a commit.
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

    /** The disk has the room of a region that was given up, and the region may be taken again. */
    void onReleased(long page) {
        punched.set(regionOf(page));
    }

    /**
     * Gives up an empty region, whose room the disk can have back, if more than so many pages are
     * free without it. Nothing is written there until {@link #onReleased}.
     *
     * @return its first page, or -1
     */
    long giveUpRegion(long keptPages) {
        int region = byFreePages.lastEmptyExcept(small.region);
        if (region == RegionsByFreePages.NONE || free - REGION_PAGES <= keptPages) {
            return -1;
        }
        makeHole(region);
        return firstPageOf(region);
    }

    /** Takes a page; there is one. Where it can be, it is the one after the last that was taken. */
    long take() throws IOException {
        Check.invariant(free > 0, "a page is taken, and none is free");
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
        if (!isRoomPlentiful.getAsBoolean()) {
            int partial = byFreePages.emptiestPartialExcept(large.region);
            return partial == RegionsByFreePages.NONE ? emptiest : partial;
        }
        return regions[emptiest].free < REGION_PAGES / 2 && grow() ? grown : emptiest;
    }

    /** Takes a page for a large write; there is one. */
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

    /** The region has a free page. */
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
        Check.invariant((taken[page >> 6] & bit) == 0, "page %s is taken twice", page);
        taken[page >> 6] |= bit;
        setFree(number, region.free - 1);
    }

    /**
     * The index names this page: for the start, when all are free.
     *
     * @return false if it cannot, since there is no such page, or another block has it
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

    /** Fills in which pages of regions are taken, a bit for each. */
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

    /** Takes what {@link #copyTaken} gave: for the start, when all are free. */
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

    /** Gives a page back. */
    void give(long page) {
        int region = regionOf(page);
        int at = (int) ((page - firstPage) % REGION_PAGES);
        long[] taken = takenIn(regions[region]);
        long bit = 1L << at;
        Check.invariant((taken[at >> 6] & bit) != 0, "page %s is given back twice", page);
        taken[at >> 6] &= ~bit;
        setFree(region, regions[region].free + 1);
    }

    /** Gives back many pages of one region. */
    void give(PageSet.Part pages) {
        int region = regionOf(firstPageOf(pages.region));
        long[] taken = takenIn(regions[region]);
        long notTaken = 0;
        int count = 0;
        for (int word = 0; word < WORDS; word++) {
            notTaken |= pages.bits[word] & ~taken[word];
            taken[word] &= ~pages.bits[word];
            count += Long.bitCount(pages.bits[word]);
        }
        Check.invariant(notTaken == 0, "a page of region %s is given back twice", region);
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
