package io.ashlar.chunkstore;

import io.ashlar.common.Check;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.PieceSums;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntBinaryOperator;

/**
 * Consecutive blocks with their checksums. The checksums accompany the data from where it entered
 * the cluster, and are recomputed only for verification.
 *
 * @param data a multiple of 4096 bytes
 * @param checksums the CRC-32C of each block; must not be modified
 */
public record Blocks(Payload data, int[] checksums) {
    /**
     * The checksum value that marks a block as absent from a layer, so that older layers are read
     * instead. Its data is zeros, whose real checksum differs.
     */
    public static final int ABSENT = 0;

    public Blocks {
        Check.argument(
                data.length() == checksums.length * Sizes.BLOCK_BYTES,
                "%s bytes with %s checksums",
                data.length(),
                checksums.length);
    }

    /**
     * Computes the checksums. Only for data that enters the cluster or has been merged into a
     * block.
     */
    public static Blocks checksummed(Payload data) {
        Check.argument(
                data.length() % Sizes.BLOCK_BYTES == 0,
                "%s bytes are not whole blocks",
                data.length());
        int[] checksums = new int[data.length() / Sizes.BLOCK_BYTES];
        for (int i = 0; i < checksums.length; i++) {
            checksums[i] = data.crc32c(i * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES);
        }
        return new Blocks(data, checksums);
    }

    /** Returns the parts, one after another. */
    public static Blocks joined(List<Blocks> parts) {
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        int[] checksums =
                parts.stream().flatMapToInt(part -> Arrays.stream(part.checksums)).toArray();
        byte[] bytes = new byte[checksums.length * Sizes.BLOCK_BYTES];
        int at = 0;
        for (Blocks part : parts) {
            part.data.copyTo(0, bytes, at, part.data.length());
            at += part.data.length();
        }
        return new Blocks(Payload.of(bytes), checksums);
    }

    public int count() {
        return checksums.length;
    }

    /** Returns a slice of the blocks. */
    public Blocks part(int first, int count) {
        return new Blocks(
                data.slice(first * Sizes.BLOCK_BYTES, count * Sizes.BLOCK_BYTES),
                Arrays.copyOfRange(checksums, first, first + count));
    }

    /** Whether the block at an index is all zeros. */
    public boolean isZero(int block) {
        return checksums[block] == Crc32c.OF_ZERO_BLOCK
                && data.slice(block * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES).isZero();
    }

    /** Whether the block at an index is absent from its layer. */
    public boolean isAbsent(int block) {
        return checksums[block] == ABSENT
                && data.slice(block * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES).isZero();
    }

    /** Whether any block is absent from its layer. */
    public boolean hasAbsent() {
        for (int block = 0; block < count(); block++) {
            if (isAbsent(block)) {
                return true;
            }
        }
        return false;
    }

    /** Returns these blocks, with the absent ones taken from an older layer. */
    public Blocks over(Blocks below) {
        Check.argument(below.count() == count(), "%s blocks over %s", count(), below.count());
        byte[] seen = data.toByteArray();
        int[] seenChecksums = checksums.clone();
        for (int block = 0; block < count(); block++) {
            if (isAbsent(block)) {
                int at = block * Sizes.BLOCK_BYTES;
                below.data.copyTo(at, seen, at, Sizes.BLOCK_BYTES);
                seenChecksums[block] = below.checksums[block];
            }
        }
        return new Blocks(Payload.of(seen), seenChecksums);
    }

    /** Returns explicit zero blocks, which hide older layers. */
    public static Blocks zeros(int count) {
        int[] checksums = new int[count];
        Arrays.fill(checksums, Crc32c.OF_ZERO_BLOCK);
        return new Blocks(Payload.zeros(count * Sizes.BLOCK_BYTES), checksums);
    }

    /** Bytes of the blocks that are neither absent nor all zeros. */
    public int bytesSet() {
        int bytes = 0;
        for (int block = 0; block < count(); block++) {
            bytes += isZero(block) || isAbsent(block) ? 0 : Sizes.BLOCK_BYTES;
        }
        return bytes;
    }

    /**
     * Returns a block's checksum after part of it is replaced. It is derived from the part's own
     * checksum, not from the merged data, so that corruption during the merge is detected.
     *
     * @param offset the part's byte offset in the data
     * @param bytes the part's length, within one block
     * @param checksum the checksum of the replacement
     */
    public int checksumWith(int offset, int bytes, int checksum) {
        int block = offset / Sizes.BLOCK_BYTES;
        int behind = (block + 1) * Sizes.BLOCK_BYTES - offset - bytes;
        int change = data.crc32c(offset, bytes) ^ checksum;
        return checksums[block] ^ Crc32c.combine(change, 0, behind);
    }

    /** Marks the data as just verified, so that a device does not verify it again. */
    public Blocks verified() {
        PieceSums known = new PieceSums(data.offset(), data.length(), 0, checksums);
        return new Blocks(data.with(known), checksums);
    }

    /** Returns the index of the first block that does not match its checksum, or -1. */
    public int firstMismatch() {
        return firstMismatch(data::crc32c);
    }

    /**
     * Like {@link #firstMismatch()}, but trusts checksums that are attached to the data. Only for
     * data that its group has just verified.
     */
    public int firstUnverifiedMismatch() {
        return firstMismatch(data::knownCrc32c);
    }

    private int firstMismatch(IntBinaryOperator crc32c) {
        for (int i = 0; i < checksums.length; i++) {
            if (crc32c.applyAsInt(i * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES) != checksums[i]
                    && !isAbsent(i)) {
                return i;
            }
        }
        return -1;
    }
}
