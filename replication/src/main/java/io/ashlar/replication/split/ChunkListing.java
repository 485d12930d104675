package io.ashlar.replication.split;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** One {@link ChunkDevice#chunks} call for a group whose home may have its siblings' chunks. */
final class ChunkListing {
    /** Pages grow up to this size, so that a home without siblings costs a single one. */
    private static final int PAGE_MAX = 1_024;

    private final ChunkDevice device;
    private final PgId pg;
    private final Layout layout;
    private final int max;
    private final Executor executor;
    private final Consumer<List<ChunkId>> done;
    private final List<ChunkId> found = new ArrayList<>();
    private int pageSize;

    ChunkListing(
            ChunkDevice device,
            PgId pg,
            Layout layout,
            int max,
            Executor executor,
            Consumer<List<ChunkId>> done) {
        this.device = device;
        this.pg = pg;
        this.layout = layout;
        this.max = max;
        this.executor = executor;
        this.done = done;
        this.pageSize = max;
    }

    void listAfter(Optional<ChunkId> after) {
        device.chunks(layout.home(), after, pageSize, executor, this::onPage);
    }

    private void onPage(List<ChunkId> page) {
        for (ChunkId chunk : page) {
            if (found.size() < max && layout.holds(pg, chunk.index())) {
                found.add(chunk);
            }
        }
        if (found.size() == max || page.size() < pageSize) {
            done.accept(found);
        } else {
            pageSize = Math.max(pageSize, Math.min(PAGE_MAX, 4 * pageSize));
            listAfter(Optional.of(page.getLast()));
        }
    }
}
