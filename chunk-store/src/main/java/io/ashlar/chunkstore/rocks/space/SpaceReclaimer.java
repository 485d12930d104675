package io.ashlar.chunkstore.rocks.space;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.NoSpace;
import io.ashlar.chunkstore.rocks.db.CorruptBlob;
import io.ashlar.chunkstore.rocks.db.Failure;
import io.ashlar.chunkstore.rocks.db.Keys;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.db.Threads;
import io.ashlar.chunkstore.rocks.index.GroupRecords;
import io.ashlar.chunkstore.rocks.index.IndexGate;
import io.ashlar.common.PgId;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that compacts RocksDB to turn deletions of {@link
 * io.ashlar.chunkstore.rocks.index.PackedBlocks} and {@link DeletedRecords} into free space.
 * RocksDB compacts only in response to writes, so a full device would stay full whatever is
 * deleted. Deletions come in bursts, and each compaction costs a flush that hosts notice. The
 * thread therefore batches each group's requests and, while space is plentiful, waits until
 * deletions have stopped, as when a drained node drops one group after another.
 *
 * <p>While writes are rejected, or space is low after a deletion, it also relocates live data from
 * the oldest blob files, a few at a time ({@link GarbageLimit}), for as long as that frees much
 * space.
 */
public final class SpaceReclaimer {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);

    /** With plentiful space, compaction waits for this many ticks without a deletion. */
    private static final int QUIET_TICKS = 10;

    /** The longest wait, even if deletions continue. */
    private static final int WAITING_TICKS_MAX = 60;

    /** The pause after a relocation that freed nothing, or had no space. */
    private static final int PAUSE_TICKS = 30;

    /**
     * While the device is writable, live data is relocated only if {@code 1 / WORTH_PART} of the
     * blob files is garbage.
     */
    private static final int WORTH_PART = 10;

    private interface Work {
        void run() throws RocksDBException, IOException;
    }

    private final long tickNanos;
    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final RocksStore store;
    private final SpaceGauge gauge;
    private final IndexGate gate;
    private final Failure failure;
    private final GarbageLimit garbage;
    private final DeletedRecords deletedRecords;
    private final CompactRangeOptions options =
            new CompactRangeOptions().setExclusiveManualCompaction(false);
    private final CompactRangeOptions moving =
            new CompactRangeOptions()
                    .setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** Bounded by the number of groups on the device. */
    private final Set<PgId> pending = new LinkedHashSet<>();

    private final Thread thread;
    private long requests;
    private boolean closed;

    // ---- owned by the thread

    private long requestsSeen;
    private int waitingTicks;
    private int quietTicks;
    private int pausedTicks;
    private final CollectionBackoff backoff = new CollectionBackoff();

    /** Whether a deletion's space may not have been fully reclaimed. */
    private boolean isOwed;

    public SpaceReclaimer(
            DeviceConfig config,
            RocksStore store,
            GroupRecords records,
            SpaceGauge gauge,
            IndexGate gate,
            Failure failure) {
        this.tickNanos = config.tickNanos();
        this.store = store;
        this.gate = gate;
        this.db = store.db();
        this.family = store.dataFamily();
        this.gauge = gauge;
        this.failure = failure;
        this.garbage =
                new GarbageLimit(
                        db, family, RocksStore.blobFileBytes(config), gauge::indexFreeBytes);
        this.deletedRecords = new DeletedRecords(store, records, gate);
        this.thread =
                Thread.ofPlatform()
                        .name("compact-" + config.directory().getFileName())
                        .start(this::run);
    }

    /** Schedules a compaction of the group. */
    public void request(PgId pg) {
        lock.lock();
        try {
            pending.add(pg);
            requests++;
        } finally {
            lock.unlock();
        }
    }

    /** Schedules a compaction of the group's change record, whose deletion RocksDB has. */
    public void onRecordDeleted(PgId pg) {
        deletedRecords.add(pg);
    }

    private void run() {
        while (awaitTick()) {
            attempt(this::compactRecords);
            attempt(this::compactBlocks);
        }
    }

    private void attempt(Work work) {
        try {
            work.run();
        } catch (RocksDBException | IOException | RuntimeException e) {
            if (NoSpace.isCauseOf(e) || isTooLarge(e)) {
                LOG.debug("no space for a compaction; will retry: {}", e.getMessage());
            } else if (CorruptBlob.isReportedIn(String.valueOf(e.getMessage()))) {
                LOG.debug("a compaction read a corrupt blob; will retry: {}", e.getMessage());
            } else if (!isClosed()) {
                failure.set("compacting failed: " + e, e);
            }
        }
    }

    private void compactRecords() throws RocksDBException, IOException {
        if (!store.isFlushStalled()) {
            deletedRecords.compact(options);
        }
    }

    private void compactBlocks() throws RocksDBException, IOException {
        if (pausedTicks > 0) {
            pausedTicks--;
        }
        limitGarbageCollection();
        if (!store.isFlushStalled()) {
            compactRequested();
            relocateLiveData();
        }
    }

    private void limitGarbageCollection() throws RocksDBException, IOException {
        Optional<String> corruption = store.takeCorruptBlob();
        if (corruption.isPresent()) {
            LOG.warn(
                    "a corrupt block prevents garbage collection in {}; run 'ashlar scrub start --deep'",
                    db.getName());
        }
        switch (backoff.onTick(corruption.isPresent(), gauge.isNearlyFull())) {
            case COLLECT -> garbage.adjust();
            case SUSPEND -> garbage.suspend();
            case RETRY -> dropSupersededBlobs();
            case FAIL -> {
                String error = corruption.orElseThrow();
                failure.set(
                        "space is low, and a corrupt block prevents garbage collection: " + error,
                        new RocksDBException(error));
            }
        }
    }

    /** The bottom level refers to a repaired block's corrupt blob until the levels are merged. */
    private void dropSupersededBlobs() throws RocksDBException, IOException {
        garbage.suspend();
        if (!store.isFlushStalled()) {
            compact(null, null, options);
            backoff.onMerged();
        }
        var _ = store.takeCorruptBlob(); // from a compaction that started before the suspension
    }

    /** RocksDB's "compaction too large" has a status code that its Java binding does not know. */
    private static boolean isTooLarge(Exception e) {
        Status status = e instanceof RocksDBException rocks ? rocks.getStatus() : null;
        return status != null && status.getCode() == Status.Code.Undefined;
    }

    private void compactRequested() throws RocksDBException, IOException {
        if (!isDue()) {
            return;
        }
        List<PgId> groups = takeRequests();
        isOwed = true;
        for (int i = 0; i < groups.size(); i++) {
            try {
                compact(Keys.group(groups.get(i)), Keys.afterGroup(groups.get(i)), options);
            } catch (RocksDBException e) {
                groups.subList(i, groups.size()).forEach(this::request);
                throw e;
            }
        }
    }

    /** RocksDB first flushes the memtables that overlap the range. */
    private void compact(byte @Nullable [] from, byte @Nullable [] to, CompactRangeOptions how)
            throws RocksDBException, IOException {
        if (db.getLongProperty(family, "rocksdb.total-sst-files-size") > 0) {
            gate.whileFsynced(() -> db.compactRange(family, from, to, how));
        }
    }

    private void relocateLiveData() throws RocksDBException, IOException {
        if (pausedTicks > 0) {
            return;
        }
        boolean isShort = !gauge.space().writable();
        isOwed &= gauge.isSpaceLow();
        if (!garbage.isOpen() || !(isShort || isOwed)) {
            return;
        }
        long before = garbage.garbageBytes();
        boolean isWorthIt = before > (isShort ? 0 : garbage.blobBytes() / WORTH_PART);
        pausedTicks = PAUSE_TICKS; // unless it succeeds and frees space
        if (isWorthIt) {
            compact(null, null, moving);
        }
        isOwed &= isWorthIt;
        if (garbage.garbageBytes() < before) {
            pausedTicks = 0;
        }
    }

    /** Whether a compaction is requested and due. */
    private boolean isDue() {
        lock.lock();
        try {
            if (pending.isEmpty()) {
                waitingTicks = 0;
                quietTicks = 0;
                return false;
            }
            waitingTicks++;
            quietTicks = requests == requestsSeen ? quietTicks + 1 : 0;
            requestsSeen = requests;
        } finally {
            lock.unlock();
        }
        return waitingTicks > 1
                && (gauge.isSpaceLow()
                        || quietTicks >= QUIET_TICKS
                        || waitingTicks >= WAITING_TICKS_MAX);
    }

    /** Waits for the next tick. Returns false once closed. */
    private boolean awaitTick() {
        lock.lock();
        try {
            long left = tickNanos;
            while (left > 0 && !closed) {
                left = changed.awaitNanos(left);
            }
            return !closed;
        } catch (InterruptedException e) {
            return false; // this thread is only interrupted to stop it
        } finally {
            lock.unlock();
        }
    }

    private List<PgId> takeRequests() {
        lock.lock();
        try {
            List<PgId> taken = List.copyOf(pending);
            pending.clear();
            return taken;
        } finally {
            lock.unlock();
        }
    }

    private boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }

    /** Cancels a running compaction. The next start continues it. */
    public void close() {
        lock.lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            changed.signal();
        } finally {
            lock.unlock();
        }
        options.setCanceled(true);
        moving.setCanceled(true);
        store.cancelBackgroundWork();
        Threads.joinUninterruptibly(thread);
        options.close();
        moving.close();
    }
}
