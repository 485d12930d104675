package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.Crc32c;
import io.ashlar.common.WireFormatException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * What the index knows of 16 blocks that follow each other in a layer of a chunk: where the
 * contents of each are, and their checksum. One value in RocksDB, by the key of the first block:
 *
 * <pre>
 * mask       2   bit i: block i has a place of its own here
 * places     4   for each of these: a page of the device's file, or one of the words below
 * checksums  4   for each block whose place is a page, or {@link #PACKED}
 * </pre>
 *
 * <p>A block without a place of its own lies in the page behind that of the block before it, or is
 * what that one is, if it has no page; before the first block nothing is there.
 */
final class Unit {
    static final int BLOCKS = 16;

    /** The layer does not have the block. */
    static final int ABSENT = 0;

    /** The block is all zeros, and hides what lies below. */
    static final int ZEROS = 1;

    /** No replica had the block intact when it was copied here. */
    static final int LOST = 2;

    /** {@link PackedBlocks} has the contents. */
    static final int PACKED = 3;

    /** Nothing is there. */
    static final Unit EMPTY = new Unit(new int[BLOCKS], new int[BLOCKS]);

    private final int[] places;
    private final int[] checksums;

    private Unit(int[] places, int[] checksums) {
        this.places = places;
        this.checksums = checksums;
    }

    int place(int block) {
        return places[block];
    }

    /** Of the block's contents; {@link Blocks#ABSENT} if it is not there, or lost. */
    int checksum(int block) {
        return checksums[block];
    }

    static boolean isPage(int place) {
        return place < ABSENT || place > PACKED;
    }

    boolean isEmpty() {
        for (int place : places) {
            if (place != ABSENT) {
                return false;
            }
        }
        return true;
    }

    /** In how many runs of adjacent pages its blocks are. */
    int extents() {
        int extents = 0;
        int next = ABSENT;
        for (int place : places) {
            if (isPage(place)) {
                extents += place == next ? 0 : 1;
                next = place + 1;
            }
        }
        return extents;
    }

    /** Whether any block is packed. */
    boolean hasPacked() {
        for (int place : places) {
            if (place == PACKED) {
                return true;
            }
        }
        return false;
    }

    /** A copy that can be changed, until it is shared. */
    static final class Draft {
        private final int[] places;
        private final int[] checksums;

        Draft(Unit from) {
            places = from.places.clone();
            checksums = from.checksums.clone();
        }

        int place(int block) {
            return places[block];
        }

        void set(int block, int place, int checksum) {
            places[block] = place;
            checksums[block] = checksum;
        }

        /** The draft is not to be changed any more. */
        Unit done() {
            return new Unit(places, checksums);
        }
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(2 + 2 * Integer.BYTES * BLOCKS).position(2);
        int mask = 0;
        int expected = ABSENT;
        for (int block = 0; block < BLOCKS; block++) {
            if (places[block] != expected) {
                mask |= 1 << block;
                out.putInt(places[block]);
            }
            expected = following(places[block]);
        }
        for (int block = 0; block < BLOCKS; block++) {
            if (hasChecksum(places[block])) {
                out.putInt(checksums[block]);
            }
        }
        out.putShort(0, (short) mask);
        return Arrays.copyOf(out.array(), out.position());
    }

    private static int following(int place) {
        return isPage(place) ? place + 1 : place;
    }

    private static boolean hasChecksum(int place) {
        return isPage(place) || place == PACKED;
    }

    /**
     * @throws WireFormatException if {@link #encode} did not make it
     */
    static Unit decode(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        if (value.length < 2
                || value.length < 2 + Integer.BYTES * Integer.bitCount(in.getShort(0) & 0xFFFF)) {
            throw new WireFormatException("places of " + value.length + " bytes");
        }
        int mask = in.getShort() & 0xFFFF;
        int[] places = new int[BLOCKS];
        int expected = ABSENT;
        int withChecksum = 0;
        for (int block = 0; block < BLOCKS; block++) {
            places[block] = (mask & 1 << block) != 0 ? in.getInt() : expected;
            expected = following(places[block]);
            withChecksum += hasChecksum(places[block]) ? 1 : 0;
        }
        if (in.remaining() != withChecksum * Integer.BYTES) {
            throw new WireFormatException(
                    "places of " + value.length + " bytes with " + withChecksum + " checksums");
        }
        int[] checksums = new int[BLOCKS];
        for (int block = 0; block < BLOCKS; block++) {
            if (hasChecksum(places[block])) {
                checksums[block] = in.getInt();
            } else if (places[block] == ZEROS) {
                checksums[block] = Crc32c.OF_ZERO_BLOCK;
            }
        }
        return new Unit(places, checksums);
    }
}
