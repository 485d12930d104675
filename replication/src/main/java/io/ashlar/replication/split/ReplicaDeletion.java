package io.ashlar.replication.split;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.split.Layouts.Entry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Deletes replicas. One that shares no id with another is dropped in one write. Otherwise its log
 * is deleted and it is marked as {@link Layout.State#ERASING} in one write, and then its chunks are
 * erased one by one, also after a restart. The last group of a home drops that as a whole.
 */
record ReplicaDeletion(ChunkDevice device, Layouts layouts) {
    private static final int CHUNKS_PER_PAGE = 16;

    /** Requires the monitor of the layouts. */
    void start(PgId pg, Executor executor, Consumer<WriteResult> done) {
        Entry entry = layouts.of(pg);
        if (entry.layout.home().equals(pg) && !layouts.isUsed(pg, pg)) {
            layouts.clear(pg);
            drop(pg, executor, done);
        } else {
            layouts.hold(pg, entry.layout.with(Layout.State.ERASING));
            new Erasure(pg, executor, done).mark();
        }
    }

    void resume(Executor executor) {
        synchronized (layouts) {
            for (PgId pg : layouts.stored(Layout.State.ERASING)) {
                new Erasure(pg, executor, _ -> {}).eraseAfter(Optional.empty());
            }
            dropUnusedHomes(executor);
        }
    }

    /** Requires the monitor, so that the writes of a new replica under this id come later. */
    private void drop(PgId id, Executor executor, Consumer<WriteResult> done) {
        layouts.erased.remove(id);
        device.write(List.of(new StoreOp.DropGroup(id)), executor, done);
    }

    /** Siblings that were erased at the same time have each left their home to the other. */
    private void dropUnusedHomes(Executor executor) {
        for (PgId home : List.copyOf(layouts.erased)) {
            if (!layouts.isUsed(home, null)) {
                drop(home, executor, _ -> {});
            }
        }
    }

    /** The deletion of one replica that shares an id. */
    private final class Erasure {
        private final PgId pg;
        private final Layout layout;
        private final Executor executor;
        private final Consumer<WriteResult> done;

        Erasure(PgId pg, Executor executor, Consumer<WriteResult> done) {
            this.pg = pg;
            this.layout = layouts.of(pg).layout;
            this.executor = executor;
            this.done = done;
        }

        void mark() {
            write(
                    List.of(
                            new StoreOp.ReplaceLog(pg, List.of()),
                            new StoreOp.Committed(pg, 0),
                            new StoreOp.ForgetChanges(pg),
                            new StoreOp.PutState(pg, Payload.EMPTY),
                            new StoreOp.PutLayout(pg, layout.encode())),
                    () -> eraseAfter(Optional.empty()));
        }

        /** Retries a write that the journal had no space for, since each of these frees space. */
        private void write(List<StoreOp> ops, Runnable then) {
            device.write(
                    ops,
                    executor,
                    result -> {
                        switch (result) {
                            case WriteResult.Durable _ -> then.run();
                            case WriteResult.OutOfSpace _ -> write(ops, then);
                            case WriteResult.Failed _ -> end(result);
                        }
                    });
        }

        void eraseAfter(Optional<ChunkId> after) {
            PgId home = layout.home();
            synchronized (layouts) {
                if (!layouts.isUsed(home, pg) && !home.equals(pg)) {
                    dropHome();
                    return;
                }
            }
            new ChunkListing(device, pg, layout, CHUNKS_PER_PAGE, executor, this::erase)
                    .listAfter(after);
        }

        private void dropHome() {
            drop(
                    layout.home(),
                    executor,
                    result -> {
                        switch (result) {
                            case WriteResult.Durable _ -> deleteRecords();
                            case WriteResult.OutOfSpace _ -> eraseAfter(Optional.empty());
                            case WriteResult.Failed _ -> end(result);
                        }
                    });
        }

        private void erase(List<ChunkId> chunks) {
            if (chunks.isEmpty()) {
                deleteRecords();
                return;
            }
            eraseFrom(chunks, 0);
        }

        /** One chunk per write, so that hosts' writes to the device wait for little. */
        private void eraseFrom(List<ChunkId> chunks, int next) {
            if (next == chunks.size()) {
                eraseAfter(Optional.of(chunks.getLast()));
                return;
            }
            device.writeCached(
                    List.of(new StoreOp.Erase(pg, layout.home(), chunks.get(next))),
                    executor,
                    result -> {
                        switch (result) {
                            case WriteResult.Durable _ -> eraseFrom(chunks, next + 1);
                            case WriteResult.OutOfSpace _ -> eraseFrom(chunks, next);
                            case WriteResult.Failed _ -> end(result);
                        }
                    });
        }

        private void deleteRecords() {
            synchronized (layouts) {
                StoreOp op = new StoreOp.DropGroup(pg);
                if (layouts.isUsed(pg, pg)) {
                    layouts.erased.add(pg);
                    op = new StoreOp.PutLayout(pg, layout.with(Layout.State.ERASED).encode());
                }
                write(List.of(op), () -> end(WriteResult.DURABLE));
            }
        }

        private void end(WriteResult result) {
            synchronized (layouts) {
                layouts.clear(pg);
                dropUnusedHomes(executor);
                layouts.of(pg).release();
            }
            done.accept(result);
        }
    }
}
