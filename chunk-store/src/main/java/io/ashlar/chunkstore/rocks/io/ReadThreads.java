package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.journal.DiskFile;
import io.ashlar.chunkstore.journal.PageReader;
import io.ashlar.chunkstore.rocks.db.Failure;
import io.ashlar.chunkstore.rocks.db.Threads;
import io.ashlar.common.BlockRange;
import io.ashlar.common.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A device's reader threads. Each takes a batch of requests, and submits all their extents
 * concurrently ({@link PageReader}).
 */
public final class ReadThreads {
    private static final Logger LOG = LoggerFactory.getLogger(ReadThreads.class);

    /** The most requests per batch, with io_uring. */
    private static final int BATCH_MAX = 64;

    /** Without io_uring, the queue depth is the number of threads, so there are more of them. */
    private static final int BLOCKING_THREADS_FACTOR = 4;

    private final DeviceQueue queue;
    private final ChunkReader chunks;
    private final Failure failure;
    private final Clock clock;
    private final ReadProgress progress;
    private final List<Thread> threads = new ArrayList<>();

    /**
     * @param isSeekBound whether the disk is an HDD, where a deep queue would delay writes for long
     */
    public ReadThreads(
            DeviceConfig config,
            DiskFile file,
            boolean isSeekBound,
            DeviceQueue queue,
            ChunkReader chunks,
            Failure failure) {
        this.queue = queue;
        this.chunks = chunks;
        this.failure = failure;
        this.clock = config.clock();
        boolean hasIoUring = PageReader.isIoUringAvailable();
        int count =
                config.readerThreads() * (hasIoUring || isSeekBound ? 1 : BLOCKING_THREADS_FACTOR);
        int batchMax = hasIoUring && !isSeekBound ? BATCH_MAX : 1;
        this.progress = new ReadProgress(count, config.clock());
        for (int i = 0; i < count; i++) {
            ReadProgress.Reader reader = progress.reader(i);
            threads.add(
                    Thread.ofPlatform()
                            .name("read-" + config.directory().getFileName() + "-" + i)
                            .start(() -> run(file, hasIoUring, batchMax, reader)));
        }
    }

    private void run(DiskFile file, boolean hasIoUring, int batchMax, ReadProgress.Reader reader) {
        Callbacks callbacks = new Callbacks(failure);
        Runnable afterCompletions =
                () -> {
                    reader.onProgress();
                    callbacks.flush();
                };
        try (PageReader pages = new PageReader(file, hasIoUring, clock, afterCompletions)) {
            ChunkReader.Scratch scratch = new ChunkReader.Scratch(pages, callbacks);
            List<List<PendingRead>> batch = new ArrayList<>();
            while (true) {
                reader.onIdle();
                pages.allowPolling(queue.nextReads(batch, batchMax));
                if (batch.isEmpty()) {
                    return;
                }
                for (List<PendingRead> adjacent : batch) {
                    if (!adjacent.getFirst().isBatched()) {
                        finish(scratch);
                    }
                    reader.onStart(adjacent.getFirst());
                    answer(() -> start(scratch, adjacent));
                }
                finish(scratch);
            }
        }
    }

    private void finish(ChunkReader.Scratch scratch) {
        scratch.callbacks.flush(); // of reads that needed no page
        answer(scratch.pages::drain);
    }

    /**
     * Merges adjacent requests into one read, and falls back to separate reads if any block is bad.
     */
    private void start(ChunkReader.Scratch scratch, List<PendingRead> reads) {
        if (reads.size() == 1) {
            reads.getFirst().task().run(scratch);
            return;
        }
        BlockRange first = Objects.requireNonNull(reads.getFirst().range());
        BlockRange last = Objects.requireNonNull(reads.getLast().range());
        BlockRange all = new BlockRange(first.chunk(), first.first(), last.end() - first.first());
        chunks.read(
                scratch,
                Objects.requireNonNull(reads.getFirst().group()),
                all,
                result -> {
                    for (PendingRead read : reads) {
                        if (result instanceof ReadResult.Ok(Blocks blocks)) {
                            BlockRange range = Objects.requireNonNull(read.range());
                            Blocks part = blocks.part(range.first() - all.first(), range.count());
                            read.answer().through(scratch).accept(new ReadResult.Ok(part));
                        } else {
                            read.task().run(scratch);
                        }
                    }
                });
    }

    /** Runs a task that invokes callbacks. */
    private void answer(Runnable task) {
        try {
            task.run();
        } catch (RejectedExecutionException e) {
            LOG.debug("the executor of a read's callback has shut down");
        } catch (RuntimeException | Error e) {
            // From a direct executor. This thread must survive, since others wait for it.
            failure.set("a callback failed: " + e, e);
        }
    }

    public long stalledNanos() {
        return progress.stalledNanos();
    }

    /** Completes the submitted reads, and stops the threads. */
    public void close() {
        queue.closeReads();
        threads.forEach(Threads::joinUninterruptibly);
    }

    public boolean isOneOfThem(Thread thread) {
        return threads.contains(thread);
    }
}
