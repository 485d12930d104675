package io.ashlar.chunkstore.journal;

import java.nio.ByteBuffer;

/**
 * A write of adjacent pages.
 *
 * @param data its remaining bytes are whole pages, in page-aligned native memory
 */
public record PageWrite(long page, ByteBuffer data) {
    /** Allocates a buffer that is suitable for direct I/O. */
    static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocateDirect(bytes + PageFile.PAGE_BYTES)
                .alignedSlice(PageFile.PAGE_BYTES)
                .slice(0, bytes);
    }
}
