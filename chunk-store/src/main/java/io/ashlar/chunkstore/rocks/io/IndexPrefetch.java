package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.rocks.index.BlockIndex;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.data.WireFormatException;
import java.util.concurrent.Semaphore;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the reader threads load the index entries that queued writes will change. The write thread
 * would load them one by one. This is done only while such loads go to the disk: from RocksDB's
 * cache they cost less than waking a thread. Thread-safe.
 */
public final class IndexPrefetch {
    private static final Logger LOG = LoggerFactory.getLogger(IndexPrefetch.class);

    private static final int PENDING_MAX = 256;

    private final BlockIndex index;
    private final DeviceQueue queue;
    private final Semaphore slots = new Semaphore(PENDING_MAX);

    public IndexPrefetch(BlockIndex index, DeviceQueue queue) {
        this.index = index;
        this.queue = queue;
    }

    public void start(PendingWrite write) {
        if (!index.areLoadsSlow()) {
            return;
        }
        for (StoreOp op : write.ops()) {
            if (op instanceof StoreOp.Append(_, var home, var entry, _)
                    && entry.kind().hasBlocks()) {
                start(home, entry.range());
            }
        }
    }

    private void start(PgId pg, BlockRange range) {
        if (!index.isCached(pg, range) && slots.tryAcquire()) {
            // If the queue is closed, so is the device, and the slot is no longer needed.
            queue.offer(PendingRead.alone(range.chunk().volume(), 0, _ -> load(pg, range)));
        }
    }

    private void load(PgId pg, BlockRange range) {
        try {
            index.find(pg, range);
        } catch (RocksDBException | WireFormatException e) {
            LOG.debug("prefetching {} failed; the write will report it: {}", range, e.toString());
        } finally {
            slots.release();
        }
    }
}
