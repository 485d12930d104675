package io.ashlar.replication.group.replica;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Reads a group's change record page by page. Not thread-safe. */
public final class ChangeCursor {
    private final ChunkDevice device;
    private final PgId pg;
    private final int pageSize;
    private final Executor executor;
    private Optional<BlockRange> after;
    private boolean isAtEnd;

    public ChangeCursor(
            ChunkDevice device, PgId pg, ChunkId from, int pageSize, Executor executor) {
        this.device = device;
        this.pg = pg;
        this.pageSize = pageSize;
        this.after = from.previous().map(chunk -> new BlockRange(chunk, Integer.MAX_VALUE - 1, 1));
        this.executor = executor;
    }

    /**
     * Reads the next page, which may be empty. The callback never runs if the device has failed.
     */
    public void next(Consumer<List<ChangedRange>> done) {
        device.changes(
                pg,
                after,
                pageSize,
                executor,
                page -> {
                    isAtEnd = page.size() < pageSize;
                    after = page.isEmpty() ? after : Optional.of(page.getLast().range());
                    done.accept(page);
                });
    }

    /** Whether the last page has been read. */
    public boolean isAtEnd() {
        return isAtEnd;
    }
}
