package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.common.PgId;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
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
 * The thread that turns deletions of {@link PackedBlocks} into free space. RocksDB drops deleted
 * data when later writes make it compact; on a full device there are none, and it would stay full
 * whatever is deleted. Deletions come in crowds, so it waits a moment and serves all of a group's
 * at once. Each time costs a flush of what is in memory, and hosts feel that: while there is plenty
 * of room it waits until no deletion has come for a while, since one group after the other is
 * dropped when a node is emptied.
 *
 * <p>While writes are refused, or something was deleted and room is scarce, it also moves what
 * lives out of the oldest files, a few at a time ({@link GarbageLimit}), as long as that gives much
 * back.
 */
final class RoomMaker {
    private static final Logger LOG = LoggerFactory.getLogger(RoomMaker.class);

    /** For so many ticks nothing must have been deleted where there is room. */
    private static final int CALM_TICKS = 10;

    /** It waits no longer than this, whatever is deleted. */
    private static final int WAITING_TICKS_MAX = 60;

    /** After it moved what lives and gained nothing, or found no room for that. */
    private static final int PAUSE_TICKS = 30;

    /** While writes are taken it moves what lives only if so much of the files is dead. */
    private static final int WORTH_PART = 10;

    private final long tickNanos;
    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final RocksStore store;
    private final SpaceGauge gauge;
    private final IndexGate gate;
    private final Failure failure;
    private final GarbageLimit garbage;
    private final CompactRangeOptions options =
            new CompactRangeOptions().setExclusiveManualCompaction(false);
    private final CompactRangeOptions moving =
            new CompactRangeOptions()
                    .setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** At most as many as the device has groups. */
    private final Set<PgId> pending = new LinkedHashSet<>();

    private final Thread thread;
    private long requests;
    private boolean closed;

    // ---- the thread's own

    private long requestsSeen;
    private int waitingTicks;
    private int calmTicks;
    private int pausedTicks;

    /** Something was deleted, and perhaps not all of its room has come back. */
    private boolean isOwed;

    RoomMaker(
            DeviceConfig config,
            RocksStore store,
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
        this.thread =
                Thread.ofPlatform()
                        .name("compact-" + config.directory().getFileName())
                        .start(this::run);
    }

    /** Compacts what the group has, soon. */
    void request(PgId pg) {
        lock.lock();
        try {
            pending.add(pg);
            requests++;
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        while (awaitTick()) {
            try {
                if (pausedTicks > 0) {
                    pausedTicks--;
                }
                garbage.adjust();
                if (!store.isFlushStalled()) {
                    compactRequested();
                    moveWhatLives();
                }
            } catch (RocksDBException | IOException | RuntimeException e) {
                if (NoSpace.isCauseOf(e) || isTooLarge(e)) {
                    LOG.debug("no space for a compaction; will retry: {}", e.getMessage());
                } else if (!isClosed()) {
                    failure.set("compacting failed: " + e, e);
                }
            }
        }
    }

    /** RocksDB's "compaction too large" has a status code that its Java binding does not know. */
    private static boolean isTooLarge(Exception e) {
        Status status = e instanceof RocksDBException rocks ? rocks.getStatus() : null;
        return status != null && status.getCode() == Status.Code.Undefined;
    }

    private void compactRequested() throws RocksDBException, IOException {
        if (!isTime()) {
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

    /** RocksDB flushes what is in memory of the range first. */
    private void compact(byte @Nullable [] from, byte @Nullable [] to, CompactRangeOptions how)
            throws RocksDBException, IOException {
        if (db.getLongProperty(family, "rocksdb.total-sst-files-size") > 0) {
            gate.whileForced(() -> db.compactRange(family, from, to, how));
        }
    }

    private void moveWhatLives() throws RocksDBException, IOException {
        if (pausedTicks > 0) {
            return;
        }
        boolean isShort = !gauge.space().writable();
        isOwed &= gauge.isScarce();
        if (!garbage.isOpen() || !(isShort || isOwed)) {
            return;
        }
        long before = garbage.garbageBytes();
        boolean isWorthIt = before > (isShort ? 0 : garbage.blobBytes() / WORTH_PART);
        pausedTicks = PAUSE_TICKS; // unless it succeeds and gains something
        if (isWorthIt) {
            compact(null, null, moving);
        }
        isOwed &= isWorthIt;
        if (garbage.garbageBytes() < before) {
            pausedTicks = 0;
        }
    }

    /** Whether something was deleted, and it is time to give its room back. */
    private boolean isTime() {
        lock.lock();
        try {
            if (pending.isEmpty()) {
                waitingTicks = 0;
                calmTicks = 0;
                return false;
            }
            waitingTicks++;
            calmTicks = requests == requestsSeen ? calmTicks + 1 : 0;
            requestsSeen = requests;
        } finally {
            lock.unlock();
        }
        return waitingTicks > 1
                && (gauge.isScarce()
                        || calmTicks >= CALM_TICKS
                        || waitingTicks >= WAITING_TICKS_MAX);
    }

    /** Tells whether to go on. */
    private boolean awaitTick() {
        lock.lock();
        try {
            long left = tickNanos;
            while (left > 0 && !closed) {
                left = changed.awaitNanos(left);
            }
            return !closed;
        } catch (InterruptedException e) {
            return false; // nobody interrupts this thread but to end it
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

    /** Breaks a compaction off; the next start takes up what it left. */
    void close() {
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
        ReadThreads.joinUninterruptibly(thread);
        options.close();
        moving.close();
    }
}
