package io.ashlar.nvme.rdma;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Memory that is registered with an RDMA device.
 *
 * @param key its local key
 */
public record Region(MemorySegment memory, int key) {
    Region slice(long offset, long bytes) {
        return new Region(memory.asSlice(offset, bytes), key);
    }

    /** Divides it into regions of this size. */
    List<Region> split(int bytes) {
        return LongStream.range(0, memory.byteSize() / bytes)
                .mapToObj(index -> slice(index * bytes, bytes))
                .toList();
    }

    void copyTo(int from, byte[] target, int targetOffset, int bytes) {
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, from, target, targetOffset, bytes);
    }

    void copyFrom(byte[] source, int sourceOffset, int bytes) {
        MemorySegment.copy(source, sourceOffset, memory, ValueLayout.JAVA_BYTE, 0, bytes);
    }
}
