package io.ashlar.chunkstore.journal;

import java.util.Arrays;

/**
 * Regions bucketed by their number of free pages, so that finding the emptiest takes constant time
 * on a device of any size. Each bucket is a doubly linked list, oldest first. Wholly empty regions
 * have a bucket of their own, and full ones are in none. Not thread-safe.
 */
final class RegionsByFreePages {
    static final int NONE = -1;

    private static final int PAGES_PER_BUCKET = 32;
    private static final int EMPTY_BUCKET = FreePages.REGION_PAGES / PAGES_PER_BUCKET;

    /** Nodes below this are the heads of the circular lists; region r is node BUCKETS + r. */
    private static final int BUCKETS = EMPTY_BUCKET + 1;

    private int[] next = new int[2 * BUCKETS];
    private int[] previous = new int[2 * BUCKETS];

    RegionsByFreePages() {
        for (int head = 0; head < BUCKETS; head++) {
            next[head] = head;
            previous[head] = head;
        }
    }

    private static int bucketOf(int freePages) {
        return freePages == 0 ? NONE : freePages / PAGES_PER_BUCKET;
    }

    /** Records a change in a region's free pages. A region that is new had none before. */
    void update(int region, int freeBefore, int freeNow) {
        int from = bucketOf(freeBefore);
        int to = bucketOf(freeNow);
        if (from == to) {
            return;
        }
        int node = BUCKETS + region;
        if (from != NONE) {
            next[previous[node]] = next[node];
            previous[next[node]] = previous[node];
        }
        if (to != NONE) {
            append(node, to);
        }
    }

    private void append(int node, int head) {
        if (node >= next.length) {
            next = Arrays.copyOf(next, 2 * node);
            previous = Arrays.copyOf(previous, 2 * node);
        }
        next[node] = head;
        previous[node] = previous[head];
        next[previous[head]] = node;
        previous[head] = node;
    }

    /** A region within one bucket's width of the emptiest, or {@link #NONE} if all are full. */
    int emptiest() {
        for (int head = EMPTY_BUCKET; head >= 0; head--) {
            if (next[head] != head) {
                return next[head] - BUCKETS;
            }
        }
        return NONE;
    }

    /** Like {@link #emptiest}, among the partly used regions other than the given one. */
    int emptiestPartialExcept(int region) {
        for (int head = EMPTY_BUCKET - 1; head >= 0; head--) {
            int node = next[head];
            if (node != head && node == BUCKETS + region) {
                node = next[node];
            }
            if (node != head) {
                return node - BUCKETS;
            }
        }
        return NONE;
    }

    /** The wholly empty region that would be used last, other than the given one, or none. */
    int lastEmptyExcept(int region) {
        int node = previous[EMPTY_BUCKET];
        if (node == BUCKETS + region) {
            node = previous[node];
        }
        return node == EMPTY_BUCKET ? NONE : node - BUCKETS;
    }
}
