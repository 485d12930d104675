package io.ashlar.chunkstore.journal;

import io.ashlar.common.RandomSource;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * The page allocator of a large device on a full disk, for benchmarks. One page in 16 is free, at
 * random. It is in the chunk store's package because the allocator is internal to it.
 */
@NullMarked
public final class FragmentedAllocator {
    private static final long REGION_BYTES = (long) FreePages.REGION_PAGES * PageFile.PAGE_BYTES;

    /** Each draw takes half of the pages that are still free. */
    private static final int DRAWS = 4;

    private final FreePages free = new FreePages(0, _ -> false, () -> true);

    public FragmentedAllocator(long deviceBytes) {
        RandomSource random = RandomSource.seeded(1);
        long[] taken = new long[FreePages.WORDS];
        for (int region = 0; region < deviceBytes / REGION_BYTES; region++) {
            for (int word = 0; word < taken.length; word++) {
                taken[word] = 0;
                for (int draw = 0; draw < DRAWS; draw++) {
                    taken[word] |= random.nextLong();
                }
            }
            free.add();
            free.take(region, taken);
        }
    }

    /** Allocates the pages for this many bytes. */
    public void allocate(long bytes) throws IOException {
        for (long page = 0; page < bytes / PageFile.PAGE_BYTES; page++) {
            free.take();
        }
    }
}
