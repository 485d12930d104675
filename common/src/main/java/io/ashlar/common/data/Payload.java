package io.ashlar.common.data;

import io.ashlar.common.Check;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Data between socket and store: immutable, on the heap, without a reference count. The creator
 * hands over the array and never writes to it again.
 */
public final class Payload {
    public static final Payload EMPTY = new Payload(new byte[0], 0, 0, null);

    private final byte[] array;
    private final int offset;
    private final int length;

    /** Checksums of the array, if known. */
    private final @Nullable KnownSums sums;

    private Payload(byte[] array, int offset, int length, @Nullable KnownSums sums) {
        this.array = array;
        this.offset = offset;
        this.length = length;
        this.sums = sums;
    }

    /** Takes the array over without copying it. */
    public static Payload of(byte[] array) {
        return new Payload(array, 0, array.length, null);
    }

    /** Takes the array over together with its checksums, if known. */
    public static Payload of(byte[] array, @Nullable KnownSums sums) {
        return new Payload(array, 0, array.length, sums);
    }

    /** A copy with these checksums of its array. */
    public Payload with(KnownSums known) {
        return new Payload(array, offset, length, known);
    }

    public static Payload zeros(int length) {
        return new Payload(new byte[length], 0, length, null);
    }

    public int length() {
        return length;
    }

    /** The backing array; read only, between {@link #offset()} and {@code offset() + length()}. */
    public byte[] array() {
        return array;
    }

    public int offset() {
        return offset;
    }

    /** A part of it, sharing memory. */
    public Payload slice(int from, int bytes) {
        Check.argument(
                from >= 0 && bytes >= 0 && from <= length - bytes,
                "slice %s+%s of %s",
                from,
                bytes,
                length);
        return new Payload(array, offset + from, bytes, sums);
    }

    /** This payload repeated to fill {@code bytes}, a multiple of its length. */
    public Payload repeated(int bytes) {
        Check.argument(
                length > 0 && bytes % length == 0, "%s bytes of pieces of %s", bytes, length);
        byte[] copy = new byte[bytes];
        for (int at = 0; at < bytes; at += length) {
            System.arraycopy(array, offset, copy, at, length);
        }
        return sums instanceof ArrivalSums known && known.covers(offset, length)
                ? of(copy, known.repeated(offset, length, bytes))
                : of(copy);
    }

    public byte byteAt(int index) {
        Check.argument(index >= 0 && index < length, "index %s of %s", index, length);
        return array[offset + index];
    }

    public void copyTo(int from, byte[] target, int targetOffset, int bytes) {
        Check.argument(
                from >= 0 && bytes >= 0 && from <= length - bytes,
                "copy %s+%s of %s",
                from,
                bytes,
                length);
        System.arraycopy(array, offset + from, target, targetOffset, bytes);
    }

    public byte[] toByteArray() {
        return Arrays.copyOfRange(array, offset, offset + length);
    }

    /** CRC-32C of {@code bytes} bytes from {@code from}. */
    public int crc32c(int from, int bytes) {
        Check.argument(
                from >= 0 && bytes >= 0 && from <= length - bytes,
                "crc %s+%s of %s",
                from,
                bytes,
                length);
        return Crc32c.of(array, offset + from, bytes);
    }

    /**
     * The CRC-32C computed when the data arrived or was verified, if known; otherwise computes it.
     * Use this for outgoing checksums and digests, and {@link #crc32c} for verification.
     */
    public int knownCrc32c(int from, int bytes) {
        KnownSums known = sums;
        return known != null && known.covers(offset + from, bytes)
                ? known.of(offset + from, bytes)
                : crc32c(from, bytes);
    }

    public boolean isZero() {
        // Each byte equals the one before it; unlike a loop, this comparison is vectorized.
        int last = offset + length - 1;
        return length == 0
                || (array[offset] == 0
                        && Arrays.equals(array, offset, last, array, offset + 1, last + 1));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Payload that
                && Arrays.equals(
                        array,
                        offset,
                        offset + length,
                        that.array,
                        that.offset,
                        that.offset + that.length);
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = offset; i < offset + length; i++) {
            hash = 31 * hash + array[i];
        }
        return hash;
    }

    @Override
    public String toString() {
        return "Payload[" + length + "]";
    }
}
