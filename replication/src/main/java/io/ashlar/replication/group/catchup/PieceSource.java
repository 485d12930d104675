package io.ashlar.replication.group.catchup;

import io.ashlar.common.ChunkId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Lists the pieces of a catch-up page by page, in the order of their chunks. */
interface PieceSource {
    /**
     * @param next no later page has a chunk before this one; empty after the last page
     */
    record Page(List<Piece> pieces, Optional<ChunkId> next) {}

    /** Lists the next page, which may be empty. The callback may run at once, or never. */
    void next(Consumer<Page> done);
}
