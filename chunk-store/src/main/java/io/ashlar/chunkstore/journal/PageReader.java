package io.ashlar.chunkstore.journal;

import io.ashlar.common.Check;
import io.ashlar.common.time.Clock;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads many extents of a file at a time, with io_uring, or one after the other where that is not
 * available. A read that io_uring does not complete in full is repeated with {@code pread}, which
 * reports the error. Only the thread that created it may use it.
 */
public final class PageReader implements AutoCloseable {
    /** The most pages of an extent, and of all extents in flight. */
    public static final int PAGES_MAX = 256;

    private static final Logger LOG = LoggerFactory.getLogger(PageReader.class);

    /** Adjacent pages to read. Its methods do not throw, and may add further extents. */
    public abstract static class Extent {
        private final long page;
        private final int count;
        private final boolean bypassesCache;

        /**
         * @param page unsigned
         */
        protected Extent(int page, int count, boolean bypassesCache) {
            Check.argument(count > 0 && count <= PAGES_MAX, "an extent of %s pages", count);
            this.page = Integer.toUnsignedLong(page);
            this.count = count;
            this.bypassesCache = bypassesCache;
        }

        /**
         * @param buffer has the contents from {@code offset}, valid only during the call
         */
        protected abstract void onRead(ByteBuffer buffer, int offset);

        protected abstract void onError(IOException e);
    }

    private final DiskFile file;
    private final Polling polling;
    private final Runnable afterCompletions;
    private final ArrayDeque<Extent> queued = new ArrayDeque<>();

    /** By the index of their first page in the buffer. */
    private final @Nullable Extent[] inFlight = new Extent[PAGES_MAX];

    private int inFlightCount;
    private boolean mayPoll;
    private @Nullable IoRing ring;
    private ByteBuffer buffer = newBuffer();

    /** After a ring has failed, the kernel may still write to its buffer. */
    private final List<ByteBuffer> abandoned = new ArrayList<>();

    /**
     * @param usesIoUring false to read with {@code pread} only
     * @param afterCompletions runs whenever some extents have completed, before it waits for more
     */
    public PageReader(DiskFile file, boolean usesIoUring, Clock clock, Runnable afterCompletions) {
        this.polling = new Polling(clock);
        this.afterCompletions = afterCompletions;
        this.file = file;
        try {
            ring = usesIoUring ? new IoRing(PAGES_MAX) : null;
        } catch (IOException e) {
            LOG.warn("this thread reads without io_uring: {}", e.getMessage());
        }
    }

    /** Whether this process can use io_uring. Logs why not. */
    public static boolean isIoUringAvailable() {
        try {
            new IoRing(PAGES_MAX).close();
            return true;
        } catch (IOException e) {
            LOG.info("reading with more threads instead of io_uring: {}", e.getMessage());
            return false;
        }
    }

    private static ByteBuffer newBuffer() {
        return ByteBuffer.allocateDirect((PAGES_MAX + 1) * PageFile.PAGE_BYTES)
                .alignedSlice(PageFile.PAGE_BYTES);
    }

    /**
     * Returns false if the kernel says that none of these pages is in the page cache.
     *
     * @param page unsigned
     */
    public boolean mayBeCached(int page, int count) {
        try {
            return file.readDescriptors()
                    .mayBeCached(
                            Integer.toUnsignedLong(page) * PageFile.PAGE_BYTES,
                            (long) count * PageFile.PAGE_BYTES);
        } catch (IOException _) {
            return true; // the read reports the error
        }
    }

    /** Sets whether {@link #drain} may poll for completions before it sleeps. */
    public void allowPolling(boolean isAllowed) {
        mayPoll = isAllowed;
    }

    public void add(Extent extent) {
        queued.add(extent);
    }

    /** Reads all extents that were added, and those that are added meanwhile. */
    public void drain() {
        while (!queued.isEmpty()) {
            IoRing current = ring;
            if (current == null) {
                readBlocking(queued.remove(), 0);
                afterCompletions.run();
                continue;
            }
            try {
                readInParallel(current);
            } catch (IOException e) {
                abandon(e);
            }
        }
    }

    /** Reads as many of the queued extents as fit the buffer. */
    private void readInParallel(IoRing current) throws IOException {
        ReadDescriptors descriptors = file.readDescriptors();
        long address = MemorySegment.ofBuffer(buffer).address();
        int slot = 0;
        while (!queued.isEmpty() && slot + queued.element().count <= PAGES_MAX) {
            Extent extent = queued.remove();
            inFlight[slot] = extent;
            inFlightCount++;
            current.addRead(
                    slot,
                    extent.bypassesCache ? descriptors.direct() : descriptors.buffered(),
                    extent.page * PageFile.PAGE_BYTES,
                    address + (long) slot * PageFile.PAGE_BYTES,
                    extent.count * PageFile.PAGE_BYTES);
            slot += extent.count;
        }
        if (mayPoll && polling.isWorthwhile()) {
            polling.poll(() -> {
                current.submitAndWait(0, this::onCompletion);
                return inFlightCount == 0;
            });
            afterCompletions.run();
        }
        // Cached pages complete at once. After that, waiting for half of the rest saves wake-ups.
        for (int awaited = 1; inFlightCount > 0; awaited = Math.ceilDiv(inFlightCount, 2)) {
            current.submitAndWait(awaited, this::onCompletion);
            afterCompletions.run();
        }
    }

    private void onCompletion(int slot, int result) {
        Extent extent = Objects.requireNonNull(inFlight[slot]);
        inFlight[slot] = null;
        inFlightCount--;
        if (result == extent.count * PageFile.PAGE_BYTES) {
            extent.onRead(buffer, slot * PageFile.PAGE_BYTES);
        } else {
            readBlocking(extent, slot);
        }
    }

    private void readBlocking(Extent extent, int slot) {
        int offset = slot * PageFile.PAGE_BYTES;
        try {
            file.read(extent.page, buffer.slice(offset, extent.count * PageFile.PAGE_BYTES));
        } catch (IOException e) {
            extent.onError(e);
            return;
        }
        extent.onRead(buffer, offset);
    }

    private void abandon(IOException cause) {
        LOG.warn("this thread reads without io_uring from now on: {}", cause.getMessage());
        close();
        abandoned.add(buffer);
        buffer = newBuffer();
        for (int slot = 0; slot < PAGES_MAX; slot++) {
            Extent extent = inFlight[slot];
            if (extent != null) {
                queued.add(extent);
                inFlight[slot] = null;
            }
        }
        inFlightCount = 0;
    }

    @Override
    public void close() {
        IoRing current = ring;
        ring = null;
        try {
            if (current != null) {
                current.close();
            }
        } catch (IOException e) {
            LOG.warn("closing an io_uring failed: {}", e.getMessage());
        }
    }
}
