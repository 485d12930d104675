package io.ashlar.chunkstore.journal;

import io.ashlar.common.Check;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Which pages of the file are free. They are handed out in order through one region after the
 * other, so that what comes together lies together; the next region is the emptiest one, or a new
 * one at the end of the file while none is half empty and the disk has room. For one thread.
 */
final class FreePages {
    /** 16 MiB. */
    static final int REGION_PAGES = 4096;

    /** Of a region, a bit for each page. */
    static final int WORDS = REGION_PAGES / Long.SIZE;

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

    private final long firstPage;
    private final Growth growth;
    private Region[] regions = new Region[16];
    private int regionCount;
    private final RegionsByFreePages byFreePages = new RegionsByFreePages();

    /** Holes that have been punched, so that their regions can be allocated again. */
    private final BitSet punched = new BitSet();

    private int holes;
    private int grown;
    private long free;
    private int current;
    private int cursor = REGION_PAGES;

    /**
     * @param firstPage where the first region begins
     */
    FreePages(long firstPage, Growth growth) {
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
        int region = byFreePages.lastEmptyExcept(current);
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
            int page = cursor < REGION_PAGES ? nextFree(regions[current], cursor) : REGION_PAGES;
            if (page < REGION_PAGES) {
                cursor = page + 1;
                mark(current, page);
                return firstPage + (long) current * REGION_PAGES + page;
            }
            chooseRegion();
        }
    }

    private void chooseRegion() throws IOException {
        int emptiest = byFreePages.emptiest();
        current = regions[emptiest].free < REGION_PAGES / 2 && grow() ? grown : emptiest;
        cursor = 0;
    }

    private static int nextFree(Region region, int from) {
        if (region.free == 0) {
            return REGION_PAGES;
        }
        long[] taken = region.taken;
        if (taken == null) {
            return from;
        }
        int word = from >> 6;
        long open = ~taken[word] & -1L << from;
        while (open == 0) {
            if (++word == taken.length) {
                return REGION_PAGES;
            }
            open = ~taken[word];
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
