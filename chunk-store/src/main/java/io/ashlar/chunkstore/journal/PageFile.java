package io.ashlar.chunkstore.journal;

import io.ashlar.common.Sizes;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A file of pages of 4096 bytes, counted from 0. A page that is written reaches the disk whole or
 * not at all, in whatever order, until {@link #force} returns. Safe for use by any thread, as long
 * as no two write the same page.
 */
public interface PageFile extends AutoCloseable {
    int PAGE_BYTES = Sizes.BLOCK_BYTES;

    /** Writes what the buffer has left, which is whole pages. */
    void write(long page, ByteBuffer data) throws IOException;

    /** Fills what the buffer has left. Beyond the end of the file there are zeros. */
    void read(long page, ByteBuffer into) throws IOException;

    /** Returns when all that was written before is on stable storage. */
    void force() throws IOException;

    /** So many pages there are. */
    long pages() throws IOException;

    /**
     * Takes room on the disk for pages at the end of the file; they read as zeros. False if there
     * is none, or the file would be too long.
     */
    boolean extend(long first, int count) throws IOException;

    /**
     * Gives the disk back what these pages take; they read as zeros, or as before.
     *
     * @return false if the file system is too full to record the hole; try again later
     */
    boolean release(long first, int count) throws IOException;

    /** Whether all these pages are known to have disk space, written or not. */
    boolean isAllocated(long first, int count) throws IOException;

    @Override
    void close() throws IOException;
}
