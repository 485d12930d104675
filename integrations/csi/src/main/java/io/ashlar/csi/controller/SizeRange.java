package io.ashlar.csi.controller;

import io.ashlar.common.Sizes;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.v1.CapacityRange;
import io.grpc.Status.Code;

/** A request's capacity range, in bytes. */
record SizeRange(long required, long limit) {
    private static final long MEGABYTE = 1_000_000;
    private static final long MEBIBYTE = 1 << 20;
    private static final long DEFAULT_BYTES = 1L << 30;
    private static final long VOLUME_BYTES_MAX = 1L << 50;

    static SizeRange of(CapacityRange range) {
        long limit = range.getLimitBytes() == 0 ? Long.MAX_VALUE : range.getLimitBytes();
        if (range.getRequiredBytes() < 0 || limit < range.getRequiredBytes()) {
            throw CsiException.invalid("the capacity range is negative or empty");
        }
        return new SizeRange(range.getRequiredBytes(), Math.min(limit, VOLUME_BYTES_MAX));
    }

    /**
     * The size to report for a snapshot, which Kubernetes requires of a claim that restores it. It
     * is not above the request that was rounded up to the volume's size, such as {@code 1G}. A
     * restored volume has the whole size anyway.
     */
    static long requestFor(long bytes) {
        long smallest = bytes - Sizes.BLOCK_BYTES + 1;
        long decimal = bytes - bytes % MEGABYTE;
        if (decimal >= smallest) {
            return decimal;
        }
        return bytes % MEBIBYTE == 0 ? bytes : smallest;
    }

    boolean contains(long bytes) {
        return required <= bytes && bytes <= limit;
    }

    /** The same range, which requires the default size if it required none. */
    SizeRange orDefault() {
        return required > 0 ? this : new SizeRange(Math.min(DEFAULT_BYTES, alignedLimit()), limit);
    }

    /** The smallest valid size in the range that is at least {@code bytesMin}. */
    long choose(long bytesMin) {
        long wanted = Math.max(required, bytesMin);
        if (wanted > alignedLimit()) {
            throw new CsiException(
                    Code.OUT_OF_RANGE,
                    "the volume needs %d bytes, in whole blocks of 4 KiB, but the limit is %d; request another size",
                    wanted,
                    limit);
        }
        return Math.ceilDiv(wanted, Sizes.BLOCK_BYTES) * Sizes.BLOCK_BYTES;
    }

    private long alignedLimit() {
        return limit - limit % Sizes.BLOCK_BYTES;
    }
}
