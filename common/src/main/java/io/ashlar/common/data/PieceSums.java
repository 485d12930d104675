package io.ashlar.common.data;

import io.ashlar.common.Check;
import io.ashlar.common.Sizes;

/**
 * Checksums of read data, one per 4 KiB block of the volume that it touches, as they are stored and
 * sent between nodes.
 */
public final class PieceSums implements KnownSums {
    private final int start;
    private final int end;

    /** Where the second piece begins; further ones follow at each block. */
    private final int second;

    private final int[] sums;

    /**
     * @param offset of the data in the array
     * @param length of the data, bytes
     * @param position of the data on the volume, bytes
     * @param sums owned by this object afterwards
     */
    public PieceSums(int offset, int length, long position, int[] sums) {
        this.start = offset;
        this.end = offset + length;
        this.second =
                Math.min(end, start + Sizes.BLOCK_BYTES - (int) (position % Sizes.BLOCK_BYTES));
        this.sums = sums;
    }

    @Override
    public boolean covers(int offset, int bytes) {
        return isEdge(offset) && isEdge(offset + bytes);
    }

    private boolean isEdge(int at) {
        return at == start
                || at == end
                || (at >= second && at < end && (at - second) % Sizes.BLOCK_BYTES == 0);
    }

    @Override
    public int of(int offset, int bytes) {
        Check.argument(covers(offset, bytes), "%s+%s are not whole pieces", offset, bytes);
        int sum = 0;
        int piece = offset == start ? 0 : 1 + (offset - second) / Sizes.BLOCK_BYTES;
        for (int at = offset; at < offset + bytes; piece++) {
            int next = Math.min(end, at == start ? second : at + Sizes.BLOCK_BYTES);
            sum = Crc32c.combine(sum, sums[piece], next - at);
            at = next;
        }
        return sum;
    }
}
