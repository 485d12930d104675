package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.Failure;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.index.BlockIndex;
import io.ashlar.chunkstore.rocks.index.Checkpoints;
import io.ashlar.chunkstore.rocks.index.DroppedGroups;
import io.ashlar.chunkstore.rocks.index.GroupRecords;
import io.ashlar.chunkstore.rocks.index.IndexBacklog;
import io.ashlar.chunkstore.rocks.index.IndexGate;
import io.ashlar.chunkstore.rocks.index.JournaledLogs;
import io.ashlar.chunkstore.rocks.index.LayerBitmaps;
import io.ashlar.chunkstore.rocks.index.LogWriter;
import io.ashlar.chunkstore.rocks.index.PoolSizes;
import io.ashlar.chunkstore.rocks.io.WriteAdmission.Decision;
import io.ashlar.chunkstore.rocks.space.SpaceGauge;
import io.ashlar.chunkstore.rocks.space.SpaceReclaimer;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * A device's only writer. Writes that arrived while it waited for the disk form one commit:
 * payloads and a journal record, covered by one fsync. The commit is then published to readers and
 * added to the {@link IndexBacklog}, and its callbacks are dispatched in order. The fsync is
 * skipped if all of its writes may be cached. While much data is queued, the fsync and the
 * callbacks are left to the {@link SyncThread}; readers may then see a commit before it is durable.
 */
public final class WriteThread implements Runnable {
    /** The most unsynced data. Beyond it, the next commit is fsynced regardless. */
    private static final long CACHED_BYTES_MAX = 16L << 20;

    /**
     * A commit accepts no more writes once it has reached {@code 1 / RECORD_PART} of the maximum
     * record size.
     */
    private static final int RECORD_PART = 4;

    private final DeviceQueue queue;
    private final RocksStore store;
    private final PayloadStore payloads;
    private final BlockIndex index;
    private final IndexBacklog backlog;
    private final ChunkWriter chunks;
    private final GroupRecords records;
    private final JournaledLogs journaledLogs;
    private final Format format;
    private final LayerBitmaps layerBitmaps;
    private final PoolSizes sizes;
    private final WriteAdmission admission;
    private final SpaceGauge gauge;
    private final SpaceReclaimer reclaimer;
    private final DroppedGroups dropped;
    private final Checkpoints checkpoints;
    private final Failure failure;
    private final IndexGate gate;
    private final SyncThread syncThread;
    private final boolean overlaps;

    private final List<WriteResult> results = new ArrayList<>();
    private long cachedBytes;

    /** Where the current commit's log changes go. */
    private LogWriter logs;

    /** Whether the current commit's fsync is left to the {@link SyncThread}. */
    private boolean isSyncDeferred;

    /** Whether this thread has fsynced since it took the current writes. */
    private boolean hasFsynced;

    /** The device's format version. */
    public interface Format {
        /** Called before each commit; may raise the version. Once true, it stays true. */
        boolean hasJournaledLogs() throws IOException;
    }

    /** The components that a commit writes to. */
    public record Storage(
            RocksStore store,
            PayloadStore payloads,
            ChunkWriter chunks,
            IndexGate gate,
            SyncThread syncThread,
            Format format) {}

    /** The index and the other metadata that a commit updates. */
    public record Index(
            BlockIndex blocks,
            IndexBacklog backlog,
            GroupRecords records,
            JournaledLogs logs,
            LayerBitmaps layerBitmaps,
            PoolSizes sizes,
            Checkpoints checkpoints) {}

    /** The components that account for space and reclaim it. */
    public record Space(
            WriteAdmission admission,
            SpaceGauge gauge,
            SpaceReclaimer reclaimer,
            DroppedGroups dropped) {}

    /**
     * @param overlaps whether a commit may begin before the last one's fsync has ended
     */
    public WriteThread(
            DeviceQueue queue,
            Storage storage,
            Index index,
            Space space,
            Failure failure,
            boolean overlaps) {
        this.queue = queue;
        this.store = storage.store();
        this.payloads = storage.payloads();
        this.chunks = storage.chunks();
        this.gate = storage.gate();
        this.syncThread = storage.syncThread();
        this.index = index.blocks();
        this.backlog = index.backlog();
        this.records = index.records();
        this.journaledLogs = index.logs();
        this.logs = records;
        this.format = storage.format();
        this.layerBitmaps = index.layerBitmaps();
        this.sizes = index.sizes();
        this.checkpoints = index.checkpoints();
        this.admission = space.admission();
        this.gauge = space.gauge();
        this.reclaimer = space.reclaimer();
        this.dropped = space.dropped();
        this.failure = failure;
        this.overlaps = overlaps;
    }

    @Override
    public void run() {
        List<PendingWrite> group = new ArrayList<>();
        Callbacks callbacks = new Callbacks(failure);
        Batch batch = new Batch();
        while (true) {
            queue.nextWrites(group, hasFsynced);
            hasFsynced = false;
            if (group.isEmpty()) {
                syncThread.close();
                fsyncRemaining();
                return;
            }
            while (!group.isEmpty()) {
                List<PendingWrite> done = group.subList(0, commit(batch, group));
                answer(done, callbacks);
                done.clear();
            }
        }
    }

    private void answer(List<PendingWrite> writes, Callbacks callbacks) {
        List<SyncThread.Answer> answers = new ArrayList<>(writes.size());
        long bytes = 0;
        for (int i = 0; i < writes.size(); i++) {
            PendingWrite write = writes.get(i);
            WriteResult result = failure.isSet() ? failure.result() : results.get(i);
            answers.add(new SyncThread.Answer(write.executor(), write.done(), result));
            bytes += write.bytes();
        }
        if (isSyncDeferred || syncThread.isBusy()) {
            syncThread.add(answers, bytes, isSyncDeferred);
        } else {
            SyncThread.deliver(answers, callbacks, failure);
            callbacks.flush();
            queue.writeProgress().onComplete(answers.size());
        }
    }

    /** Commits as many of the first writes as fit in one commit, and returns their number. */
    private int commit(Batch batch, List<PendingWrite> group) {
        results.clear();
        isSyncDeferred = false;
        try {
            if (!failure.isSet()) {
                if (gauge.isOld()) {
                    gauge.refresh();
                }
                batch.clear();
                layerBitmaps.begin();
                chunks.begin();
                logs = format.hasJournaledLogs() ? journaledLogs : records;
                payloads.begin();
                if (!isAllCached(group)) {
                    payloads.bypassCache();
                }
                for (PendingWrite write : group) {
                    boolean fits =
                            results.isEmpty()
                                    || (!group.getFirst().isAlone()
                                            && !write.isAlone()
                                            && fitsMore(batch));
                    if (!fits || !add(batch, write)) {
                        break;
                    }
                }
                List<PendingWrite> added = group.subList(0, results.size());
                chunks.finish(batch);
                if (!batch.isEmpty()) {
                    write(batch, added);
                }
                requestCompaction(added);
                return results.size();
            }
        } catch (RocksDBException | IOException | RuntimeException | Error e) {
            // The state on disk is now unknown, so the write is never retried.
            failure.set("writing failed: " + e, e);
        }
        return group.size();
    }

    private boolean fitsMore(Batch batch) {
        return batch.bytes() + chunks.bytes() + payloads.recordBytes()
                < payloads.recordBytesMax() / RECORD_PART;
    }

    private void write(Batch batch, List<PendingWrite> group) throws RocksDBException, IOException {
        sizes.addTo(batch, store.defaultFamily());
        byte[] contents = batch.contents();
        if (!checkpoints.awaitJournalSpace(contents.length)) {
            throw new IOException("a commit is larger than the journal space it was admitted for");
        }
        boolean isDrop = group.getFirst().drops();
        List<PgId> withoutRecord = recordsDeletedBy(group);
        Snapshot former = null;
        if (isDrop) {
            backlog.apply();
            former = store.db().getSnapshot();
            payloads.commitDrop(contents);
        } else {
            payloads.commit(contents);
        }
        fsyncUnlessCached(group);
        gate.lock();
        try {
            if (isDrop) {
                index.publishDrop(group.getFirst().ops().getFirst().pg());
            }
            journaledLogs.add(contents);
            backlog.add(contents, index.publish(chunks.changed()));
            if (isDrop || !withoutRecord.isEmpty() || chunks.hasPacked()) {
                backlog.apply(); // compactions and readers of compressed blocks use RocksDB
            }
        } finally {
            gate.unlock();
        }
        if (former != null) {
            dropped.add(group.getFirst().ops().getFirst().pg(), former);
        }
        withoutRecord.forEach(reclaimer::onRecordDeleted);
        checkpoints.afterCommit(batch);
    }

    private static List<PgId> recordsDeletedBy(List<PendingWrite> group) {
        List<PgId> groups = new ArrayList<>(0);
        for (PendingWrite write : group) {
            for (StoreOp op : write.ops()) {
                if (op instanceof StoreOp.ForgetChanges || op instanceof StoreOp.DropGroup) {
                    groups.add(op.pg());
                }
            }
        }
        return groups;
    }

    private static boolean isAllCached(List<PendingWrite> group) {
        for (PendingWrite write : group) {
            if (!write.cached()) {
                return false;
            }
        }
        return true;
    }

    private void fsyncUnlessCached(List<PendingWrite> group) throws IOException {
        for (PendingWrite write : group) {
            cachedBytes += write.bytes();
        }
        if (group.getFirst().drops() || gate.requiresFsync()) {
            fsync();
        } else if (!isAllCached(group) || cachedBytes > CACHED_BYTES_MAX) {
            isSyncDeferred = overlaps && queue.shouldOverlap();
            if (isSyncDeferred) {
                cachedBytes = 0; // later completions wait for this fsync
            } else {
                fsync();
            }
        }
    }

    private void fsync() throws IOException {
        payloads.fsync();
        cachedBytes = 0;
        hasFsynced = true;
    }

    /** Fsyncs outstanding commits on a clean shutdown. */
    private void fsyncRemaining() {
        if (!failure.isSet() && !payloads.isAllFsynced()) {
            try {
                fsync();
            } catch (IOException e) {
                failure.set("writing failed: " + e, e);
            }
        }
    }

    private void requestCompaction(List<PendingWrite> group) {
        boolean isShort = !gauge.space().writable();
        for (PendingWrite write : group) {
            boolean isAny = !write.ops().isEmpty();
            if (write.removesMuch() || (isShort && write.frees() && isAny)) {
                reclaimer.request(write.ops().getFirst().home());
            }
        }
    }

    /**
     * Adds a write and its result to the commit. Returns false if it must wait for the next one.
     */
    private boolean add(Batch batch, PendingWrite write) throws RocksDBException, IOException {
        PendingWrite.Maintenance maintenance = write.maintenance();
        if (maintenance == null && write.ops().isEmpty()) {
            results.add(WriteResult.DURABLE);
            return true;
        }
        Decision decision =
                admission.decide(write, results.isEmpty(), batch.bytes() + chunks.bytes());
        if (decision == Decision.NEXT_COMMIT) {
            return false;
        }
        if (decision == Decision.REFUSE) {
            results.add(WriteResult.OUT_OF_SPACE);
            return true;
        }
        if (maintenance != null) {
            maintenance.addTo(batch, chunks, store);
        }
        for (StoreOp op : write.ops()) {
            add(batch, op, decision == Decision.ACCEPT_COMPRESSED);
        }
        results.add(WriteResult.DURABLE);
        return true;
    }

    private void add(Batch batch, StoreOp op, boolean mayCompress)
            throws RocksDBException, IOException {
        switch (op) {
            case StoreOp.Append(var pg, var home, var entry, var blocks) -> {
                logs.append(batch, pg, entry);
                apply(batch, home, entry, blocks, mayCompress);
            }
            case StoreOp.Copy(_, var home, var range, var blocks) ->
                    put(batch, home, range, blocks, mayCompress);
            case StoreOp.Lose(_, var home, var range) -> {
                chunks.lose(batch, home, range);
                layerBitmaps.set(batch, home, range, true);
            }
            case StoreOp.Erase(_, var home, var chunk) -> {
                BlockRange all = new BlockRange(chunk, 0, ChunkReader.BLOCKS_MAX);
                chunks.trim(batch, home, all);
                layerBitmaps.set(batch, home, all, false);
            }
            case StoreOp.PutLayout(var pg, var layout) -> records.putLayout(batch, pg, layout);
            case StoreOp.Committed(var pg, long sequence) -> logs.putCommitted(batch, pg, sequence);
            case StoreOp.ReplaceLog(var pg, var entries) -> logs.replaceLog(batch, pg, entries);
            case StoreOp.TrimLog(var pg, long through) -> logs.trimLog(batch, pg, through);
            case StoreOp.PutState(var pg, var state) -> records.putState(batch, pg, state);
            case StoreOp.NoteChanges note -> records.changes().add(batch, note);
            case StoreOp.PutHistory(var pg, var history) -> records.putHistory(batch, pg, history);
            case StoreOp.ForgetChanges(var pg) -> records.changes().forget(batch, pg);
            case StoreOp.DropGroup(var pg) -> {
                chunks.drop(batch, pg);
                logs.drop(batch, pg);
                layerBitmaps.drop(pg);
            }
        }
    }

    private void put(Batch batch, PgId pg, BlockRange range, Blocks blocks, boolean mayCompress)
            throws RocksDBException, IOException {
        chunks.put(batch, pg, range, blocks, mayCompress);
        layerBitmaps.put(batch, pg, range, blocks);
    }

    private void apply(Batch batch, PgId pg, LogEntry entry, Blocks blocks, boolean mayCompress)
            throws RocksDBException, IOException {
        BlockRange range = entry.range();
        switch (entry.kind()) {
            case WRITE -> put(batch, pg, range, blocks, mayCompress);
            case TRIM -> {
                chunks.trim(batch, pg, range);
                layerBitmaps.set(batch, pg, range, false);
            }
            case HIDE -> {
                chunks.hide(batch, pg, range);
                layerBitmaps.set(batch, pg, range, true);
            }
            case FORCE -> {
                // changes no contents
            }
        }
    }
}
