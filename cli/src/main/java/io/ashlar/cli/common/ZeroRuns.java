package io.ashlar.cli.common;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import java.util.ArrayList;
import java.util.List;

/** Splits a piece of a disk at its long runs of zero blocks. */
public final class ZeroRuns {
    private static final int BLOCK = Sizes.BLOCK_BYTES;

    /**
     * @param offset in the disk
     */
    public record Part(long offset, Payload data, boolean isZero) {}

    private ZeroRuns() {}

    /**
     * Returns parts that cover the piece, in order.
     *
     * @param piece whole blocks
     * @param zeroBytesMin a shorter run stays in the data around it, unless it is the whole piece
     */
    public static List<Part> split(long offset, Payload piece, int zeroBytesMin) {
        List<Part> parts = new ArrayList<>();
        int end = piece.length();
        int covered = 0;
        for (int at = 0; at < end; at += BLOCK) {
            int zeros = at;
            while (at < end && piece.slice(at, BLOCK).isZero()) {
                at += BLOCK;
            }
            if (at - zeros >= Math.min(zeroBytesMin, end)) {
                parts.add(new Part(offset + covered, piece.slice(covered, zeros - covered), false));
                parts.add(new Part(offset + zeros, piece.slice(zeros, at - zeros), true));
                covered = at;
            }
        }
        parts.add(new Part(offset + covered, piece.slice(covered, end - covered), false));
        parts.removeIf(part -> part.data.length() == 0);
        return parts;
    }
}
