package io.ashlar.common.data;

import org.jspecify.annotations.Nullable;

/**
 * Where a data segment is put while it is read from the socket: one copy, to its final place. One
 * object per decoder, valid until the next header.
 */
public final class DataArea {
    private static final byte[] NONE = new byte[0];

    private byte[] array = NONE;
    private int offset;
    private int length;
    private @Nullable ArrivalSums sums;
    private boolean isSkipped;

    /** Sets the destination, which must hold {@link #length()} bytes from the offset. */
    public void use(byte[] target, int targetOffset) {
        use(target, targetOffset, null);
    }

    /**
     * Sets the destination of write data.
     *
     * @param targetSums the array's checksums, updated if the data has a digest
     */
    public void use(byte[] target, int targetOffset, @Nullable ArrivalSums targetSums) {
        array = target;
        offset = targetOffset;
        sums = targetSums;
        isSkipped = false;
    }

    /** Discards the data: it is read from the socket but not stored. */
    public void skip() {
        use(NONE, 0, null);
        isSkipped = true;
    }

    public boolean isSkipped() {
        return isSkipped;
    }

    public byte[] array() {
        return array;
    }

    public int offset() {
        return offset;
    }

    /** Bytes of the data segment, without padding. */
    public int length() {
        return length;
    }

    /** The data's checksum; the same pass computes its sector checksums. */
    public int checksum() {
        ArrivalSums noted = sums;
        return noted == null ? Crc32c.of(array, offset, length) : noted.add(array, offset, length);
    }

    /** Prepares for a data segment of this length, with no destination yet. */
    public void reset(int bytes) {
        array = NONE;
        offset = 0;
        sums = null;
        isSkipped = false;
        length = bytes;
    }
}
