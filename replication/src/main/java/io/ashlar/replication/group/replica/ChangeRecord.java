package io.ashlar.replication.group.replica;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.wire.CatchUpMessage.ResumableStart;
import io.ashlar.replication.wire.CatchUpProgress;
import io.ashlar.replication.wire.ChangeHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A replica's record of the ranges whose entries have left its log, kept while another replica may
 * have to catch up (docs/dev/protocol.md, "Change records"). The ranges are only on the device.
 * Owned by the group's shard.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The range of every entry after the first one of {@code history} is in the log, or within
 *       one of the record. For a learner, that holds only up to the positions of its progress.
 *   <li>One batch stores an entry's range and truncates the log. The log in memory keeps the entry
 *       until that has succeeded.
 *   <li>A stored history counts only if it adjoins the stored log.
 * </ul>
 */
public final class ChangeRecord {
    /** Writes a batch in order with the replica's other writes. */
    interface Writer {
        void write(List<StoreOp> ops, Consumer<Boolean> done);
    }

    private final PgId pg;
    private final ChunkDevice device;
    private final Shard shard;
    private final ReplicationSettings settings;
    private final PgRules rules;
    private final Recording recording;
    private final Writer writer;
    private final RecordSize size;
    private ChangeHistory history = ChangeHistory.NONE;

    /** Whether the record was begun under format version 6. */
    private boolean isTrusted;

    /** The last entry whose range this process has widened, or 0. */
    private long widenedSequence;

    /** Whether the device may have a history or ranges, valid or not. */
    private boolean isStored;

    /** The entries of the {@link #note} in flight, if any. */
    private List<LogEntry> noting = List.of();

    private long generation;

    ChangeRecord(
            PgId pg,
            ChunkDevice device,
            Shard shard,
            ReplicationSettings settings,
            PgRules rules,
            Recording recording,
            Writer writer) {
        this.pg = pg;
        this.device = device;
        this.shard = shard;
        this.settings = settings;
        this.rules = rules;
        this.recording = recording;
        this.writer = writer;
        this.size = new RecordSize(pg, device, recording.budget(), this::cursor, this::limit);
    }

    /** Takes over what the device has, after the replica was loaded or dropped. */
    void load(GroupContents contents) {
        ChangeHistory stored = ChangeHistory.decode(contents.history());
        boolean isValid = stored.adjoins(contents.log()) || !rules.has(Rule.RECORD_ADJOINS_LOG);
        isTrusted = ChangeHistory.isTrusted(contents.history());
        reset(isValid && !isDistrusted() ? stored : ChangeHistory.NONE);
        isStored = contents.history().length() > 0;
    }

    private void reset(ChangeHistory next) {
        history = next;
        noting = List.of();
        size.reset(next.ranges());
        generation++;
    }

    private boolean isDistrusted() {
        return !isTrusted && recording.isFormat6().getAsBoolean() && rules.has(Rule.RECORD_RENEWED);
    }

    /** Deletes a record from before format version 6, which may have a gap. */
    public void onFormat6() {
        if (isDistrusted()) {
            forget();
        }
    }

    /** The entries that the record covers. */
    public ChangeHistory history() {
        return new ChangeHistory(history.runs(), size.ranges());
    }

    /**
     * Stores the history as the device will have it, if it accepts the truncation in flight. Empty
     * if there is no record.
     */
    public Optional<StoreOp> storedHistory() {
        return Optional.of(history.with(noting, 0))
                .filter(stored -> !stored.runs().isEmpty())
                .map(this::putHistory);
    }

    /** Whether the range of this entry or a later one was widened, and so includes other blocks. */
    public boolean hasWidenedSince(long sequence) {
        return widenedSequence >= sequence && rules.has(Rule.RECORD_WIDENED);
    }

    /** The number of entries that the truncation in flight removes from the log. */
    int leavingEntries() {
        return Math.max(0, noting.size() - 1);
    }

    /** Changes whenever ranges are deleted, which invalidates a listing in progress. */
    public long generation() {
        return generation;
    }

    public ChangeCursor cursor() {
        return cursor(CatchUpProgress.FIRST_CHUNK);
    }

    public ChangeCursor cursor(ChunkId from) {
        return new ChangeCursor(device, pg, from, settings.changesPerPage(), shard);
    }

    boolean isEmpty() {
        return history.runs().isEmpty();
    }

    /** Whether a {@link #note} is in flight. */
    boolean isNoting() {
        return !noting.isEmpty();
    }

    /**
     * Moves entries from the log to the record.
     *
     * @param entries the head of the log. The last of them stays there
     * @param done runs if that has succeeded, and the record has not been reset meanwhile
     */
    void note(List<LogEntry> entries, Runnable done) {
        List<ChangedRange> ranges = rangesOf(entries.subList(0, entries.size() - 1));
        List<StoreOp> ops = new ArrayList<>();
        if (isEmpty()) {
            isTrusted = recording.isFormat6().getAsBoolean();
            ops.add(new StoreOp.ForgetChanges(pg));
        }
        ops.add(new StoreOp.NoteChanges(pg, ranges, false));
        size.onNoted(ranges.size());
        ops.add(putHistory(history.with(entries, 0)));
        ops.add(new StoreOp.TrimLog(pg, entries.getLast().sequence() - 1));
        isStored = true;
        noting = entries;
        long began = generation;
        writer.write(
                ops,
                stored -> {
                    if (generation != began) {
                        return;
                    }
                    noting = List.of();
                    if (stored) {
                        history = history.with(entries, 0);
                        limit();
                        done.run();
                    }
                });
    }

    private List<ChangedRange> rangesOf(List<LogEntry> entries) {
        List<ChangedRange> ranges = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            if (isRecorded(entry.kind())) {
                BlockRange range = size.widen(entry.range());
                if (!range.equals(entry.range())) {
                    widenedSequence = Math.max(widenedSequence, entry.sequence());
                }
                ranges.add(new ChangedRange(range, entry.sequence()));
            }
        }
        return ranges;
    }

    private boolean isRecorded(LogEntry.Kind kind) {
        return kind.hasBlocks() || (kind != LogEntry.Kind.FORCE && rules.has(Rule.RECORD_TRIMS));
    }

    private StoreOp putHistory(ChangeHistory stored) {
        return new StoreOp.PutHistory(
                pg, new ChangeHistory(stored.runs(), size.ranges()).encode(isTrusted));
    }

    /** Deletes the record, if there is one. */
    void forget() {
        if (isStored) {
            isStored = false;
            reset(ChangeHistory.NONE);
            writer.write(List.of(new StoreOp.ForgetChanges(pg)), stored -> isStored |= !stored);
        }
    }

    /**
     * Prepares a learner's record for the primary's log, and returns the ops for the batch that
     * replaces its own. It keeps what it knows up to its position. The primary sends the rest.
     *
     * @param log the learner's present one
     */
    List<StoreOp> adopt(ResumableStart start, List<LogEntry> log) {
        ChangeHistory primarys = start.history();
        long position = start.start().match();
        StoreOp forget = new StoreOp.ForgetChanges(pg);
        isStored = !primarys.runs().isEmpty();
        isTrusted = recording.isFormat6().getAsBoolean();
        if (!isStored || position == 0 || log.isEmpty()) {
            reset(primarys);
            return isStored ? List.of(forget, putHistory(history)) : List.of(forget);
        }
        List<ChangedRange> ranges =
                rangesOf(log.stream().filter(entry -> entry.sequence() <= position).toList());
        List<StoreOp> ops = new ArrayList<>(isEmpty() ? List.of(forget) : List.of());
        if (rules.has(Rule.RECORD_BRIDGES_LOGS)) {
            ops.add(new StoreOp.NoteChanges(pg, ranges, false));
        }
        ChangeHistory own = history().with(log.subList(0, 1), ranges.size());
        reset(primarys.limitedTo(own));
        ops.add(putHistory(history));
        return ops;
    }

    /** Stores a page of the primary's record. */
    public void receive(List<ChangedRange> page, Consumer<Boolean> done) {
        isStored = true;
        size.onNoted(page.size());
        writer.write(List.of(new StoreOp.NoteChanges(pg, page, true)), done);
    }

    /**
     * Keeps the record within its device's budget, and deletes ranges that have no history. Call it
     * regularly, since the budget shrinks on a device that accepts no more writes.
     */
    public void limit() {
        if (isStored && device.failure().isEmpty() && (isEmpty() ? !isNoting() : !size.fits())) {
            forget();
        }
    }
}
