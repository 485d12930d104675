package io.ashlar.systemtests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.load.BlockTarget;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The expected contents of a volume of any size that has one writer. It stores only a version for
 * each piece, from which the piece's data is derived. Not thread-safe.
 */
final class ModelVolume {
    static final int PIECE_BYTES = 16 << 10;

    /** The pieces in one command of a sequential pass. */
    private static final int RUN = 16;

    private final long seed;
    private final int[] versions;

    ModelVolume(long seed, long bytes) {
        this(seed, new int[Math.toIntExact(bytes / PIECE_BYTES)]);
    }

    private ModelVolume(long seed, int[] versions) {
        this.seed = seed;
        this.versions = versions;
    }

    /** The contents of a snapshot that is taken now. */
    ModelVolume copy() {
        return new ModelVolume(seed, versions.clone());
    }

    int pieces() {
        return versions.length;
    }

    /** Writes the expected contents of a range of pieces; disjoint ranges may be concurrent. */
    void fill(BlockTarget target, int from, int to) throws IOException, InterruptedException {
        for (int piece = from; piece < to; piece += RUN) {
            target.write(lba(target, piece), contents(piece, Math.min(RUN, to - piece)));
        }
    }

    void overwrite(BlockTarget target, SplittableRandom random)
            throws IOException, InterruptedException {
        overwrite(target, random, 1);
    }

    /** Writes new data to an aligned range of that many pieces. */
    void overwrite(BlockTarget target, SplittableRandom random, int count)
            throws IOException, InterruptedException {
        int first = random.nextInt(versions.length / count) * count;
        for (int piece = first; piece < first + count; piece++) {
            // Not a counter: a clone and its source must not write the same data.
            versions[piece] = random.nextInt();
        }
        fill(target, first, first + count);
    }

    void verifyOne(BlockTarget target, SplittableRandom random)
            throws IOException, InterruptedException {
        int piece = random.nextInt(versions.length);
        verify(target, piece, piece + 1);
    }

    void verifyAll(BlockTarget target) throws IOException, InterruptedException {
        verify(target, 0, versions.length);
    }

    void verify(BlockTarget target, int from, int to) throws IOException, InterruptedException {
        for (int piece = from; piece < to; piece += RUN) {
            byte[] expected = contents(piece, Math.min(RUN, to - piece));
            byte[] read = target.read(lba(target, piece), expected.length / target.blockBytes());
            assertThat(Arrays.mismatch(read, expected))
                    .as("first wrong byte after offset %d", (long) piece * PIECE_BYTES)
                    .isEqualTo(-1);
        }
    }

    private static long lba(BlockTarget target, int piece) {
        return (long) piece * PIECE_BYTES / target.blockBytes();
    }

    private byte[] contents(int first, int count) {
        byte[] all = new byte[count * PIECE_BYTES];
        byte[] one = new byte[PIECE_BYTES];
        for (int i = 0; i < count; i++) {
            long key = (long) (first + i) << 32 | Integer.toUnsignedLong(versions[first + i]);
            new SplittableRandom(new SplittableRandom(seed ^ key).nextLong()).nextBytes(one);
            System.arraycopy(one, 0, all, i * PIECE_BYTES, PIECE_BYTES);
        }
        return all;
    }
}
