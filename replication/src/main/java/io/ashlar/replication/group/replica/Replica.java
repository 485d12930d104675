package io.ashlar.replication.group.replica;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Check;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.wire.CatchUpMessage.ResumableStart;
import io.ashlar.replication.wire.CatchUpMessage.StoredChunk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A group's replica on a local device, with its log in memory. A change is visible in the log
 * immediately. Its callback runs once it is durable, or cached if that is allowed. Callbacks run in
 * call order. Owned by the group's shard.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The log's sequence numbers rise, and only committed entries are trimmed from its head.
 *   <li>{@code committedStored <= committed}, and the commit point moves back only when a catch-up
 *       begins or the replica is dropped or reloaded.
 *   <li>{@code fsyncedWrites <= cachedWrites}; they are equal if everything acknowledged is
 *       durable.
 *   <li>{@code inFlight} has the ranges of the writes that the device has not answered, in order.
 * </ul>
 */
public final class Replica {

    private record InFlight(BlockRange range) {}

    private record Waiter(BlockRange range, Runnable task) {}

    private final PgId pg;
    private final ChunkDevice device;
    private final Shard shard;
    private final int logEntriesMax;
    private final EntryLog log = new EntryLog();
    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final LayerMaps layerMaps;
    private final ChangeRecord changes;
    private final BooleanSupplier keepsChanges;
    private long committed;
    private long committedStored;
    private @Nullable LearnState learnState;
    private @Nullable String failure;
    private int writesOutstanding;

    /** The number of writes issued without fsync. */
    private long cachedWrites;

    /** How many of those are known to be durable. */
    private long fsyncedWrites;

    public Replica(
            PgId pg,
            ChunkDevice device,
            Shard shard,
            ReplicationSettings settings,
            PgRules rules,
            Recording recording) {
        this.pg = pg;
        this.device = device;
        this.shard = shard;
        this.logEntriesMax = settings.logEntriesMax();
        this.keepsChanges = recording.isNeeded();
        this.changes =
                new ChangeRecord(
                        pg,
                        device,
                        shard,
                        settings,
                        rules,
                        recording,
                        (ops, done) -> write(null, ops, done));

        this.layerMaps =
                new LayerMaps(
                        pg, device, shard, () -> inFlight.stream().map(InFlight::range).toList());
        if (device.failure().isEmpty()) {
            load();
        } else {
            failure = "device " + device.id() + " has failed";
        }
    }

    private void load() {
        GroupContents contents = device.load(pg);
        layerMaps.clear();
        log.clear();
        log.addAll(contents.log());
        committed = contents.committed();
        committedStored = committed;
        learnState = LearnState.decode(contents.state());
        changes.load(contents);
    }

    public ChangeRecord changes() {
        return changes;
    }

    public LayerMaps layerMaps() {
        return layerMaps;
    }

    public ChunkDevice device() {
        return device;
    }

    /** Returns why the replica cannot store any more, or null. */
    public @Nullable String failure() {
        return failure;
    }

    /**
     * Recovers from a write that was rejected for lack of space, by reloading the stored state once
     * there is free space and no write is in flight. Blocks while the log loads. Returns whether
     * writes are possible again.
     */
    public boolean recover() {
        if (writesOutstanding > 0 || device.failure().isPresent() || !device.space().writable()) {
            return false;
        }
        try {
            load();
        } catch (DeviceException e) {
            return false; // the device reports its own failure
        }
        failure = null;
        return true;
    }

    public @Nullable LearnState learnState() {
        return learnState;
    }

    public long committed() {
        return committed;
    }

    public long lastSequence() {
        return log.isEmpty() ? 0 : log.sequenceAt(log.size() - 1);
    }

    /** Returns the newest entry, or null if the log is empty. */
    public @Nullable LogEntry newest() {
        return log.isEmpty() ? null : log.getLast();
    }

    public List<LogEntry> log() {
        return List.copyOf(log);
    }

    public int logSize() {
        return log.size();
    }

    /** The log as the device will have it, if it accepts the truncation in flight. */
    public List<LogEntry> logAsSubmitted() {
        return List.copyOf(log.subList(changes.leavingEntries(), log.size()));
    }

    /** Returns the entries after a sequence number. */
    public List<LogEntry> above(long sequence) {
        return List.copyOf(log.subList(firstAbove(sequence), log.size()));
    }

    /** Whether the log has an entry for these blocks that is not known to be committed. */
    public boolean isUncommitted(BlockRange range) {
        for (int i = log.size() - 1; i >= 0 && log.sequenceAt(i) > committed; i--) {
            if (log.overlapsAt(i, range)) {
                return true;
            }
        }
        return false;
    }

    private int firstAbove(long sequence) {
        int low = 0;
        int high = log.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (log.sequenceAt(middle) > sequence) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Advances the commit point. It is persisted with the next write. */
    public void commitTo(long sequence) {
        committed = Math.max(committed, Math.min(sequence, lastSequence()));
        trimLog();
    }

    /**
     * Appends and applies an entry. {@code done} receives whether it was stored; if not, see {@link
     * #failure}.
     *
     * @param cached whether the write may complete without fsync
     */
    public void append(LogEntry entry, Blocks blocks, boolean cached, Consumer<Boolean> done) {
        if (entry.sequence() <= lastSequence()) {
            Check.invariant(false, "%s: %s after %s", pg, entry, newest());
        }
        log.add(entry);
        write(entry.range(), ops(new StoreOp.Append(pg, entry, blocks)), cached, done);
    }

    /** Whether all writes acknowledged since loading are durable. */
    public boolean isFsynced() {
        return fsyncedWrites == cachedWrites;
    }

    /** Fsyncs all earlier changes. */
    void fsync(Consumer<Boolean> done) {
        committedStored = committed;
        write(null, List.of(new StoreOp.Committed(pg, committed)), done);
    }

    /** Stores the commit point if no write has done that, and the device has room. */
    public void storeCommitPoint() {
        if (committed > committedStored
                && failure == null
                && device.failure().isEmpty()
                && device.space().writable()) {
            fsync(_ -> {});
        }
    }

    /** Writes blocks without a log entry. */
    public void copy(BlockRange range, Blocks blocks, Consumer<Boolean> done) {
        write(range, ops(new StoreOp.Copy(pg, range, blocks)), done);
    }

    /** Marks blocks as lost, because no member has them. */
    public void lose(BlockRange range, Consumer<Boolean> done) {
        write(range, ops(new StoreOp.Lose(pg, range)), done);
    }

    /** Deletes one layer of a chunk without a log entry. */
    public void erase(ChunkId chunk, Consumer<Boolean> done) {
        var all = new BlockRange(chunk, 0, Sizes.CHUNK_BYTES_MAX / Sizes.BLOCK_BYTES);
        write(all, ops(new StoreOp.Erase(pg, pg, chunk)), done);
    }

    /**
     * Takes over the primary's log, and records what the replica lacks of it. {@code done} runs
     * after all earlier writes.
     */
    public void adoptLog(ResumableStart start, @Nullable LearnState state, Consumer<Boolean> done) {
        List<StoreOp> ops = new ArrayList<>(changes.adopt(start, log));
        log.clear();
        log.addAll(start.log());
        committed = start.committed();
        committedStored = committed;
        learnState = state;

        ops.add(new StoreOp.ReplaceLog(pg, start.log()));
        ops.add(new StoreOp.Committed(pg, committed));
        ops.add(new StoreOp.PutState(pg, LearnState.encode(state)));
        write(null, ops, done);
    }

    /**
     * Stores what a learner still lacks of an adopted log.
     *
     * @param state null if it has caught up
     */
    public void storeLearnState(@Nullable LearnState state, Consumer<Boolean> done) {
        learnState = state;
        write(null, ops(new StoreOp.PutState(pg, LearnState.encode(state))), done);
    }

    public boolean hasWritesInFlight() {
        return writesOutstanding > 0;
    }

    /** Refuses writes until {@link #recover} has loaded the log of the new device. */
    public void onDeviceSwitched() {
        failure = "it has moved to device " + device.id();
    }

    /**
     * Whether the replica can be deleted now. A full device accepts the deletion, since it frees
     * space.
     */
    public boolean mayDrop() {
        return failure == null || (writesOutstanding == 0 && device.failure().isEmpty());
    }

    /** Deletes the replica. Later calls see it as empty immediately. */
    public void drop(Consumer<Boolean> done) {
        failure = null; // writes rejected earlier no longer matter
        log.clear();
        committed = 0;
        committedStored = 0;
        learnState = null;
        layerMaps.clear();
        changes.load(GroupContents.EMPTY);
        write(null, List.of(new StoreOp.DropGroup(pg)), done);
    }

    /** Reads blocks. The result includes earlier appends only after {@link #whenQuiet}. */
    public void read(BlockRange range, Consumer<ReadResult> done) {
        device.read(pg, range, shard, done);
    }

    /** Lists the next chunks, in order. */
    public void chunks(Optional<ChunkId> after, int max, Consumer<List<ChunkId>> done) {
        device.chunks(pg, after, max, shard, done);
    }

    /**
     * Lists the next chunks with their blocks, without reading data.
     *
     * @param done receives them, and whether they are the last
     */
    public void listStored(
            Optional<ChunkId> after, int max, BiConsumer<List<StoredChunk>, Boolean> done) {
        chunks(
                after,
                max,
                chunks ->
                        device.storedBlocks(
                                pg,
                                chunks,
                                shard,
                                blocks -> {
                                    List<StoredChunk> page = new ArrayList<>();
                                    for (int i = 0; i < chunks.size(); i++) {
                                        page.add(new StoredChunk(chunks.get(i), blocks.get(i)));
                                    }
                                    done.accept(page, chunks.size() < max);
                                }));
    }

    /** Verifies blocks for a scrub, and reports their hashes. */
    public void inspect(BlockRange range, Consumer<Inspection> done) {
        device.inspectHashes(pg, range, shard, done);
    }

    /** Runs the task once no write to the range is in flight. */
    public void whenQuiet(BlockRange range, Runnable task) {
        if (isQuiet(range)) {
            task.run();
        } else {
            waiters.add(new Waiter(range, task));
        }
    }

    private boolean isQuiet(BlockRange range) {
        for (InFlight change : inFlight) {
            if (change.range.overlaps(range)) {
                return false;
            }
        }
        return true;
    }

    /** Adds the commit point if it has changed. The device need not copy the immutable result. */
    private List<StoreOp> ops(StoreOp first) {
        if (committed <= committedStored) {
            return List.of(first);
        }
        committedStored = committed;
        return List.of(first, new StoreOp.Committed(pg, committed));
    }

    private void write(@Nullable BlockRange range, List<StoreOp> ops, Consumer<Boolean> done) {
        write(range, ops, false, done);
    }

    private void write(
            @Nullable BlockRange range, List<StoreOp> ops, boolean cached, Consumer<Boolean> done) {
        InFlight change = range == null ? null : new InFlight(range);
        if (change != null) {
            inFlight.addLast(change);
            layerMaps.onWrite(change.range());
        }
        writesOutstanding++;
        cachedWrites += cached ? 1 : 0;
        long before = cached ? 0 : cachedWrites;
        Consumer<WriteResult> onResult =
                result -> {
                    writesOutstanding--;
                    if (change != null) {
                        Check.invariant(
                                inFlight.removeFirst() == change,
                                "%s: device answered out of order",
                                pg);
                    }
                    switch (result) {
                        case WriteResult.Durable() ->
                                fsyncedWrites = Math.max(fsyncedWrites, before);
                        case WriteResult.OutOfSpace() -> onRefused(ops);
                        case WriteResult.Failed(String reason) ->
                                failure = "device " + device.id() + " failed: " + reason;
                    }
                    done.accept(result instanceof WriteResult.Durable);
                    wakeWaiters();
                };
        if (cached) {
            device.writeCached(ops, shard, onResult);
        } else {
            device.write(ops, shard, onResult);
        }
    }

    private void onRefused(List<StoreOp> ops) {
        if (ops.stream().allMatch(Replica::mayBeRefused)) {
            committedStored = 0;
        } else {
            failure = "device " + device.id() + " is full";
        }
    }

    /** These are no failure, since the next commit point or truncation makes up for them. */
    private static boolean mayBeRefused(StoreOp op) {
        return op instanceof StoreOp.Committed
                || op instanceof StoreOp.TrimLog
                || op instanceof StoreOp.NoteChanges
                || op instanceof StoreOp.PutHistory
                || op instanceof StoreOp.ForgetChanges;
    }

    private void wakeWaiters() {
        if (waiters.isEmpty()) {
            return;
        }
        List<Waiter> ready = new ArrayList<>();
        for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
            Waiter waiter = each.next();
            if (isQuiet(waiter.range)) {
                ready.add(waiter);
                each.remove();
            }
        }
        for (Waiter waiter : ready) {
            waiter.task.run();
        }
    }

    /**
     * Begins or deletes the change record without waiting for the log to fill. A split sees from
     * the record that its children need the whole log.
     */
    public void updateChangeRecord() {
        if (failure != null) {
            return;
        }
        if (!keepsChanges.getAsBoolean()) {
            changes.forget();
        } else if (changes.isEmpty() && !changes.isNoting() && !log.isEmpty()) {
            changes.note(List.of(log.getFirst()), () -> {});
        }
    }

    /**
     * Truncates the entries before the commit point, down to three quarters of the limit. The entry
     * at that point stays, since every member has it.
     */
    private void trimLog() {
        if (log.size() <= logEntriesMax || changes.isNoting()) {
            return;
        }
        int surplus = Math.min(log.size() - logEntriesMax * 3 / 4, firstAbove(committed) - 1);
        if (surplus > 0 && keepsChanges.getAsBoolean()) {
            int count = Math.min(surplus, logEntriesMax);
            changes.note(
                    List.copyOf(log.subList(0, count + 1)),
                    () -> {
                        log.subList(0, count).clear();
                        trimLog();
                    });
        } else if (surplus > 0) {
            changes.forget();
            long through = log.sequenceAt(surplus - 1);
            log.subList(0, surplus).clear();
            write(null, ops(new StoreOp.TrimLog(pg, through)), _ -> {});
        }
    }

    /** Checks the invariants above, between two tasks of the shard. */
    public void checkInvariants() {
        Check.invariant(committedStored <= committed, "%s: the stored commit point is ahead", pg);
        Check.invariant(
                fsyncedWrites <= cachedWrites && inFlight.size() <= writesOutstanding,
                "%s: the writes are miscounted",
                pg);
    }
}
