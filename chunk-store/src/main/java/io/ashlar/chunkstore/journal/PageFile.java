package io.ashlar.chunkstore.journal;

import io.ashlar.common.Sizes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A file of 4096-byte pages. Each page write is atomic, but writes reach the disk in any order
 * until {@link #fsync} returns. Thread-safe, provided that no two threads write the same page.
 */
public interface PageFile extends AutoCloseable {
    int PAGE_BYTES = Sizes.BLOCK_BYTES;

    /** Writes the buffer's remaining bytes, which must be whole pages. */
    void write(long page, ByteBuffer data) throws IOException;

    /**
     * Like {@link #write}, but bypasses the page cache where possible, so that the disk does not
     * rewrite the neighbours in a larger cache page.
     *
     * @param data page-aligned
     */
    default void writeAlone(long page, ByteBuffer data) throws IOException {
        write(page, data);
    }

    /** Writes extents that do not overlap, one after the other. */
    default void write(List<PageWrite> writes) throws IOException {
        for (PageWrite write : writes) {
            write(write.page(), write.data());
        }
    }

    /**
     * Writes extents that do not overlap: concurrently and past the page cache, where that is
     * possible. Only one thread may call it.
     */
    default void writeDirect(List<PageWrite> writes) throws IOException {
        write(writes);
    }

    /** Fills the buffer. Pages beyond the end of the file read as zeros. */
    void read(long page, ByteBuffer into) throws IOException;

    /** Fsyncs the file. */
    void fsync() throws IOException;

    /** Returns the file's size in pages. */
    long pages() throws IOException;

    /**
     * Preallocates pages, which read as zeros. Returns false if there is no space, or the file
     * would be too large.
     */
    boolean extend(long first, int count) throws IOException;

    /**
     * Punches a hole. The pages then read as zeros, or as before.
     *
     * @return false if the file system is too full to record the hole; try again later
     */
    boolean release(long first, int count) throws IOException;

    /** Whether all these pages are known to have disk space, written or not. */
    boolean isAllocated(long first, int count) throws IOException;

    @Override
    void close() throws IOException;
}
