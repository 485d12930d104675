package io.ashlar.systemtests.soak;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.BlockTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** A large volume of encoded data that is read at random, and rarely written. Not thread-safe. */
final class Archive {
    private static final int THREADS = 4;
    private static final int PIECES_PER_STEP = (256 << 20) / ModelVolume.PIECE_BYTES;
    private static final int READS_PER_WRITE = 20;

    /** A large write is encoded, and makes a stripe be rewritten. Small ones stay replicated. */
    private static final int LARGE_WRITE_PIECES = (2 << 20) / ModelVolume.PIECE_BYTES;

    private static final int STEPS_PER_LARGE_WRITE = 300;

    /** The fill waits for the encoding beyond this, since the replicas of all would not fit. */
    private static final long UNENCODED_BYTES_MAX = 3L << 30;

    private static final Duration ENCODING_TIMEOUT = Duration.ofMinutes(15);

    private interface Pass {
        void run(BlockTarget target, int from, int to) throws IOException, InterruptedException;
    }

    private final Administrator admin;
    private final BlockTarget host;
    private final SplittableRandom random;
    private final ModelVolume contents;
    private final long encodedBefore;

    Archive(Administrator admin, BlockTarget host, long bytes, SplittableRandom random)
            throws IOException, InterruptedException {
        this.admin = admin;
        this.host = host;
        this.random = random;
        contents = new ModelVolume(random.nextLong(), bytes);
        encodedBefore = encodedInPool();
    }

    void fill() throws InterruptedException, ExecutionException {
        for (int piece = 0; piece < contents.pieces(); piece += PIECES_PER_STEP) {
            int end = Math.min(contents.pieces(), piece + PIECES_PER_STEP);
            inParallel(contents::fill, piece, end);
            awaitEncoded((long) end * ModelVolume.PIECE_BYTES - UNENCODED_BYTES_MAX);
        }
    }

    /** Waits until the pool's encoded data has grown by that share of this volume. */
    void awaitEncodedShare(double share) throws InterruptedException {
        awaitEncoded((long) (share * contents.pieces() * ModelVolume.PIECE_BYTES));
    }

    private void awaitEncoded(long bytes) throws InterruptedException {
        Waiting.until(
                bytes + " bytes are encoded",
                ENCODING_TIMEOUT,
                () -> {
                    if (encodedInPool() - encodedBefore >= bytes) {
                        return true;
                    }
                    Thread.sleep(Duration.ofSeconds(2));
                    return false;
                });
    }

    private long encodedInPool() throws IOException, InterruptedException {
        return admin.get("/v1/capacity").at("/pools/0/encoded/liveBytes").asLong(0);
    }

    void step() throws IOException, InterruptedException {
        if (random.nextInt(STEPS_PER_LARGE_WRITE) == 0) {
            contents.overwrite(host, random, LARGE_WRITE_PIECES);
        } else if (random.nextInt(READS_PER_WRITE) == 0) {
            contents.overwrite(host, random);
        } else {
            contents.verifyOne(host, random);
        }
    }

    void verifyAll() throws InterruptedException, ExecutionException {
        inParallel(contents::verify, 0, contents.pieces());
    }

    private void inParallel(Pass pass, int from, int to)
            throws InterruptedException, ExecutionException {
        List<Callable<Void>> parts = new ArrayList<>();
        int each = Math.ceilDiv(to - from, THREADS);
        for (int piece = from; piece < to; piece += each) {
            int first = piece;
            parts.add(() -> {
                pass.run(host, first, Math.min(to, first + each));
                return null;
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Void> part : threads.invokeAll(parts)) {
                part.get();
            }
        }
    }
}
