package io.ashlar.chunkstore.rocks.space;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.NoSpace;
import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.chunkstore.rocks.db.Failure;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.db.Threads;
import io.ashlar.chunkstore.rocks.index.DroppedGroups;
import io.ashlar.chunkstore.rocks.index.IndexGate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that manages a device's free space at each tick. It frees the pages of dropped groups,
 * returns empty regions to the file system, limits RocksDB to the available space, and retries a
 * flush that failed for lack of space. It never waits for a flush or a compaction, which may depend
 * on the space that it frees.
 */
public final class SpaceKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceKeeper.class);

    /**
     * While space is plentiful, free pages up to {@code 1 / KEPT_PART} of the used ones stay
     * allocated.
     */
    private static final int KEPT_PART = 4;

    /** A flush that is bound to fail takes all free space for a moment, so it is tried rarely. */
    private static final int BLIND_RETRY_TICKS = 10;

    private final Path directory;
    private final long tickNanos;
    private final RocksStore store;
    private final PayloadStore payloads;
    private final SpaceGauge gauge;
    private final ReserveFile reserve;
    private final IndexGate gate;
    private final DroppedGroups dropped;

    /** Wakes the write thread for one iteration. */
    private final Runnable nudge;

    private final Failure failure;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    // ---- owned by the thread

    private boolean wasStalled;
    private int ticksSinceRetry;
    private long freeAtRetry;

    public SpaceKeeper(
            DeviceConfig config,
            RocksStore store,
            PayloadStore payloads,
            SpaceGauge gauge,
            ReserveFile reserve,
            IndexGate gate,
            DroppedGroups dropped,
            Runnable nudge,
            Failure failure) {
        this.directory = config.directory();
        this.tickNanos = config.tickNanos();
        this.store = store;
        this.payloads = payloads;
        this.gauge = gauge;
        this.reserve = reserve;
        this.gate = gate;
        this.dropped = dropped;
        this.nudge = nudge;
        this.failure = failure;
        this.thread = Thread.ofPlatform().name("space-" + directory.getFileName()).start(this::run);
    }

    private void run() {
        while (awaitTick()) {
            try {
                tick();
            } catch (RocksDBException | IOException | RuntimeException e) {
                if (NoSpace.isCauseOf(e)) {
                    LOG.debug("no space on {}; will retry: {}", directory, e.toString());
                } else if (closed.getCount() > 0) {
                    failure.set("managing the free space failed: " + e, e);
                }
            }
        }
    }

    private boolean awaitTick() {
        try {
            return !closed.await(tickNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            return false; // this thread is only interrupted to stop it
        }
    }

    private void tick() throws RocksDBException, IOException {
        dropped.sweep();
        gauge.refresh();
        releasePages();
        store.writing().adjust(gauge.isSpaceLow());
        store.deletion().adjust(gauge.isSpaceLow(), store.writing().bytesPerSecond());
        store.limitCompactions(gauge.diskFreeBytes());
        boolean isStalled = store.isFlushStalled();
        gauge.setIndexStalled(isStalled);
        if (isStalled != wasStalled) {
            onStallChanged(isStalled);
        }
        if (isStalled) {
            retryFlush();
        } else {
            reserve.refill(gauge);
        }
    }

    private void releasePages() throws IOException {
        payloads.release();
        long kept =
                gauge.spareBytes() + (gauge.isSpaceLow() ? 0 : payloads.usedBytes() / KEPT_PART);
        if (payloads.freeBytes() > kept) {
            payloads.requestRelease(kept);
            nudge.run();
        }
    }

    private void onStallChanged(boolean isStalled) {
        if (isStalled) {
            LOG.warn("no space for the index of {}; writes are refused until there is", directory);
        } else {
            LOG.info("the index of {} has been written", directory);
        }
        wasStalled = isStalled;
        freeAtRetry = -1;
    }

    private void retryFlush() throws RocksDBException, IOException {
        if (store.isFlushRunning() || failure.isSet()) {
            return;
        }
        long free = gauge.indexFileSystemFreeBytes();
        long missing = -gauge.diskFreeBytes();
        boolean hasMoreSpace = reserve.releaseForFlush(missing) || free > freeAtRetry;
        if (hasMoreSpace || ++ticksSinceRetry >= BLIND_RETRY_TICKS) {
            ticksSinceRetry = 0;
            freeAtRetry = free;
            gate.whileFsynced(store::beginFlush);
        }
    }

    public void close() {
        closed.countDown();
        dropped.close();
        Threads.joinUninterruptibly(thread);
    }
}
