package io.ashlar.replication.split;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.GroupContents;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.PgId;
import io.ashlar.common.Striping;
import io.ashlar.replication.group.replica.ChangeCursor;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.wire.CatchUpProgress;
import io.ashlar.replication.wire.ChangeHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Splits one stored replica. Each child gets the parent's home, commit point and state, and the end
 * of its log; or the whole log and its part of the change record, if there is one. The parent's
 * layout is written last, so after a crash the split is repeated.
 */
final class ReplicaSplit {
    /** How many committed entries a child inherits, for replicas that are slightly behind. */
    private static final int COMMITTED_ENTRIES = 128;

    private static final int RECORD_PAGE_RANGES = 4_096;

    /** Hosts wait for the split, so the children get no change record if it is larger. */
    private static final int RECORD_PAGES_MAX = 64;

    private final ChunkDevice device;
    private final Layouts layouts;
    private final PgId parent;
    private final Striping striping;
    private final Executor executor;
    private final Consumer<Boolean> done;
    private final Layout former;
    private final Layout next;

    /** Guarded by the monitor of {@link #layouts}. */
    private int childrenLeft;

    private boolean hasFailed;

    ReplicaSplit(
            ChunkDevice device,
            Layouts layouts,
            PgId parent,
            Striping striping,
            Executor executor,
            Consumer<Boolean> done) {
        this.device = device;
        this.layouts = layouts;
        this.parent = parent;
        this.striping = striping;
        this.executor = executor;
        this.done = done;
        this.former = layouts.of(parent).layout;
        this.next = new Layout(former.home(), striping, Layout.State.LIVE);
    }

    /** Begins with a write that changes nothing, to wait for the parent's earlier ones. */
    void start() {
        writeParent(new StoreOp.TrimLog(parent, 0), this::writeChildren);
    }

    private void writeParent(StoreOp op, Runnable then) {
        device.write(
                List.of(op),
                executor,
                result -> {
                    if (result instanceof WriteResult.Durable) {
                        then.run();
                    } else {
                        done.accept(false);
                    }
                });
    }

    private void writeChildren() {
        GroupContents contents;
        try {
            contents = device.load(parent);
        } catch (DeviceException e) {
            done.accept(false); // the device reports its own failure
            return;
        }
        List<PgId> children = new ArrayList<>();
        synchronized (layouts) {
            int from = Math.max(former.groupCount(), striping.initial());
            parent.children(from, striping.count()).stream()
                    .filter(this::isNew)
                    .forEach(children::add);
            children.forEach(child -> layouts.hold(child, next));
            childrenLeft = children.size();
        }
        if (children.isEmpty()) {
            finish();
        } else if (ChangeHistory.decode(contents.history()).adjoins(contents.log())) {
            new RecordSplit(contents, children).next();
        } else {
            for (PgId child : children) {
                device.write(
                        creation(contents, child, inheritedLog(contents, child)),
                        executor,
                        result -> onChildWritten(child, result));
            }
        }
    }

    private List<StoreOp> creation(GroupContents contents, PgId child, List<LogEntry> log) {
        return List.of(
                new StoreOp.ReplaceLog(child, log),
                new StoreOp.Committed(child, contents.committed()),
                new StoreOp.PutState(child, contents.state()),
                new StoreOp.PutLayout(child, next.encode()));
    }

    /**
     * Creates the children with the record's first page, and gives them its history with the last.
     * A child whose record stays incomplete is valid without one.
     */
    private final class RecordSplit {
        private final GroupContents contents;
        private final ChangeCursor cursor =
                new ChangeCursor(
                        device, parent, CatchUpProgress.FIRST_CHUNK, RECORD_PAGE_RANGES, executor);
        private int pages;

        /** The result of each child's creation. */
        private final Map<PgId, WriteResult> created = new ConcurrentHashMap<>();

        private final List<PgId> children;
        private final Set<PgId> incomplete = ConcurrentHashMap.newKeySet();
        private final AtomicInteger writing = new AtomicInteger();

        RecordSplit(GroupContents contents, List<PgId> children) {
            this.contents = contents;
            this.children = children;
        }

        void next() {
            cursor.next(page -> {
                writing.set(children.size() + 1);
                children.forEach(child -> write(child, page));
                onWritten();
            });
        }

        private void write(PgId child, List<ChangedRange> page) {
            List<ChangedRange> own =
                    page.stream()
                            .filter(change -> next.holds(child, change.range().chunk().index()))
                            .toList();
            boolean exists = created.containsKey(child);
            if (incomplete.contains(child) || (exists && own.isEmpty() && !cursor.isAtEnd())) {
                onWritten();
                return;
            }
            List<StoreOp> ops =
                    new ArrayList<>(exists ? List.of() : creation(contents, child, contents.log()));
            ops.add(new StoreOp.NoteChanges(child, own, true));
            ops.add(
                    new StoreOp.PutHistory(
                            child,
                            cursor.isAtEnd()
                                    ? contents.history()
                                    : ChangeHistory.NONE.encode(false)));
            device.write(
                    ops,
                    executor,
                    result -> {
                        created.putIfAbsent(child, result);
                        if (!(result instanceof WriteResult.Durable)) {
                            incomplete.add(child);
                        }
                        onWritten();
                    });
        }

        private void onWritten() {
            if (writing.decrementAndGet() > 0) {
                return;
            }
            if (cursor.isAtEnd() || ++pages == RECORD_PAGES_MAX) {
                children.forEach(
                        child -> onChildWritten(child, Objects.requireNonNull(created.get(child))));
            } else {
                next();
            }
        }
    }

    /**
     * Whether neither the child nor a closer ancestor has a replica here. One may, if an earlier
     * attempt has written it, or if the parent is a stale replica on a disk that has returned.
     */
    private boolean isNew(PgId child) {
        Layouts.Entry own = layouts.find(child);
        if (own != null && (own.isStored || own.isOpened)) {
            return false;
        }
        for (PgId pg = child; !pg.parent().equals(parent); pg = pg.parent()) {
            Layouts.Entry closer = layouts.find(pg.parent());
            if (closer != null
                    && closer.isStored
                    && SplitOrder.covers(closer.layout.groupCount(), pg)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Truncates the log, which thousands of children would otherwise copy whole. A learner's
     * progress refers to its whole log, and a retried COMPARE AND WRITE needs its mark.
     */
    private List<LogEntry> inheritedLog(GroupContents contents, PgId child) {
        List<LogEntry> log = contents.log();
        if (LearnState.decode(contents.state()) != null) {
            return log;
        }
        int first = 0;
        for (; first + COMMITTED_ENTRIES < log.size(); first++) {
            LogEntry entry = log.get(first);
            if (log.get(first + COMMITTED_ENTRIES).sequence() > contents.committed()
                    || (!entry.marks().isEmpty()
                            && next.holds(child, entry.range().chunk().index()))) {
                break;
            }
        }
        return log.subList(first, log.size());
    }

    private void onChildWritten(PgId child, WriteResult result) {
        boolean isSuccess;
        synchronized (layouts) {
            if (result instanceof WriteResult.Durable) {
                layouts.store(child, next);
            } else {
                layouts.clear(child);
                hasFailed = true;
            }
            layouts.of(child).release();
            if (--childrenLeft > 0) {
                return;
            }
            isSuccess = !hasFailed;
        }
        if (isSuccess) {
            finish();
        } else {
            done.accept(false);
        }
    }

    private void finish() {
        writeParent(
                new StoreOp.PutLayout(parent, next.encode()),
                () -> {
                    synchronized (layouts) {
                        layouts.store(parent, next);
                    }
                    done.accept(true);
                });
    }
}
