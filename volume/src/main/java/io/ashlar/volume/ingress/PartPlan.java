package io.ashlar.volume.ingress;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.wire.Action;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Splits a command into actions, each within one chunk and, if it carries data, within one aligned
 * MiB. Actions are generated lazily, since zeroing a whole volume needs many.
 */
final class PartPlan {
    private static final Payload ZEROS = Payload.zeros(Sizes.BLOCK_BYTES);

    private final IoRequest request;
    private final Comparisons.@Nullable Comparison comparison;
    private final int[] checksums;
    private final int chunkBytes;
    private final long start;
    private final long end;
    private long position;
    private boolean isMade;

    /**
     * @param comparison the metadata of a COMPARE AND WRITE
     * @param checksums of the write data, from {@link #knownChecksums}
     */
    PartPlan(
            IoRequest request,
            Comparisons.@Nullable Comparison comparison,
            int[] checksums,
            int chunkBytes) {
        this.request = request;
        this.comparison = comparison;
        this.checksums = checksums;
        this.chunkBytes = chunkBytes;
        this.start = request.offset();
        this.end = start + request.bytes();
        this.position = start;
    }

    /** A copy's source is read first, and the copy then becomes an ordinary write. */
    private static IllegalStateException notRead(IoRequest.WriteCopy copy) {
        return new IllegalStateException(copy + " is not read yet");
    }

    /**
     * Computes the CRC-32C of each piece of the data that falls in one 4 KiB block of the volume.
     */
    static int[] checksums(long offset, Payload data) {
        return checksums(offset, data.length(), data::crc32c);
    }

    /**
     * Like {@link #checksums(long, Payload)}, but reuses the checksums computed on receipt from the
     * host.
     */
    static int[] knownChecksums(long offset, Payload data) {
        return checksums(offset, data.length(), data::knownCrc32c);
    }

    private static int[] checksums(long offset, int length, IntBinaryOperator crc) {
        int[] sums = new int[Action.pieces(offset, length)];
        int at = 0;
        for (int i = 0; i < sums.length; i++) {
            int remaining = Sizes.BLOCK_BYTES - (int) ((offset + at) % Sizes.BLOCK_BYTES);
            int bytes = Math.min(remaining, length - at);
            sums[i] = crc.applyAsInt(at, bytes);
            at += bytes;
        }
        return sums;
    }

    boolean hasNext() {
        return switch (request) {
            case IoRequest.TakeCopyPoint _,
                    IoRequest.Format _,
                    IoRequest.Flush _,
                    IoRequest.ChangeReservations _ ->
                    !isMade;
            default -> position < end;
        };
    }

    Action next() {
        long chunk = position / chunkBytes;
        int offset = (int) (position % chunkBytes);
        int inChunk = (int) Math.min(chunkBytes - offset, end - position);
        int travelling =
                Math.min(
                        inChunk,
                        Sizes.PAYLOAD_BYTES_MAX - (int) (position % Sizes.PAYLOAD_BYTES_MAX));
        return switch (request) {
            case IoRequest.Read _ -> {
                position += travelling;
                yield new Action.Read(chunk, offset, travelling);
            }
            case IoRequest.Write write -> {
                Payload data = write.data().slice((int) (position - start), travelling);
                yield new Action.Write(chunk, offset, data, nextSums(travelling));
            }
            case IoRequest.OrWrite or -> {
                Payload data = or.data().slice((int) (position - start), travelling);
                yield new Action.OrWrite(chunk, offset, data, nextSums(travelling));
            }
            case IoRequest.CompareAndWrite compare -> {
                position = end;
                Comparisons.Comparison knowing = Objects.requireNonNull(comparison);
                yield new Action.CompareAndWrite(
                        chunk,
                        compare.compared(),
                        compare.data(),
                        checksums,
                        knowing.mark().at(offset),
                        knowing.answered());
            }
            case IoRequest.Settle settle -> {
                position = end;
                yield new Action.Settle(chunk, settle.mark().at(offset));
            }
            case IoRequest.Zero _ -> zero(chunk, offset, inChunk);
            case IoRequest.WriteCopy copy -> throw notRead(copy);
            case IoRequest.TakeCopyPoint(_, var ranges) -> {
                isMade = true;
                yield new Action.FindCopyPoint(ranges);
            }
            case IoRequest.Format _ -> {
                isMade = true;
                yield new Action.Format();
            }
            case IoRequest.Flush _ -> {
                isMade = true;
                yield new Action.Flush();
            }
            case IoRequest.ChangeReservations(_, var change) -> {
                isMade = true;
                yield new Action.ChangeReservations(change);
            }
        };
    }

    /** Returns the checksums of the next bytes, and advances past them. */
    private int[] nextSums(int bytes) {
        int first = (int) (position / Sizes.BLOCK_BYTES - start / Sizes.BLOCK_BYTES);
        int[] sums = Arrays.copyOfRange(checksums, first, first + Action.pieces(position, bytes));
        position += bytes;
        return sums;
    }

    /** Partial blocks become writes of zeros, and whole blocks are trimmed. */
    private Action zero(long chunk, int offset, int inChunk) {
        int head = offset % Sizes.BLOCK_BYTES;
        int bytes =
                head != 0
                        ? Math.min(Sizes.BLOCK_BYTES - head, inChunk)
                        : Math.min(inChunk, Sizes.BLOCK_BYTES);
        if (bytes < Sizes.BLOCK_BYTES) {
            position += bytes;
            Payload zeros = ZEROS.slice(0, bytes);
            return new Action.Write(chunk, offset, zeros, new int[] {zeros.crc32c(0, bytes)});
        }
        int blocks = inChunk / Sizes.BLOCK_BYTES;
        position += (long) blocks * Sizes.BLOCK_BYTES;
        return new Action.Trim(chunk, offset / Sizes.BLOCK_BYTES, blocks);
    }
}
