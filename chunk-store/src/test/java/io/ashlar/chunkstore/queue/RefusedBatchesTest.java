package io.ashlar.chunkstore.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.RefusedBatches;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which queued writes depend on a refused one. */
class RefusedBatchesTest {
    private static final PgId PG = new PgId(1, 0);
    private static final ChunkId CHUNK = new ChunkId(new VolumeId(1), ChunkId.FIRST_LAYER, 0);
    private static final StoreOp STATE = new StoreOp.PutState(PG, Payload.EMPTY);
    private static final StoreOp COMMITTED = new StoreOp.Committed(PG, 200);
    private static final StoreOp ENTRY =
            new StoreOp.Append(
                    PG,
                    new LogEntry(1, 1, LogEntry.Kind.TRIM, new BlockRange(CHUNK, 0, 1)),
                    Blocks.checksummed(Payload.EMPTY));

    private final RefusedBatches refused = new RefusedBatches();

    /** The refused batch may have truncated entries that are not committed. */
    @Test
    void aCommitPointAfterARefusedStateNeedsAnotherState() {
        refused.onRefused(List.of(STATE));

        assertThat(refused.blocks(List.of(COMMITTED))).isTrue();
        assertThat(refused.blocks(List.of(COMMITTED, STATE))).isFalse();
    }

    /** The deletion of a replica whose id other groups use does not drop the group. */
    @Test
    void anEmptiedLogHasNoGap() {
        refused.onRefused(List.of(ENTRY));

        refused.onAccepted(
                List.of(new StoreOp.ReplaceLog(PG, List.of(((StoreOp.Append) ENTRY).entry()))));
        assertThat(refused.blocks(List.of(ENTRY))).isTrue();

        refused.onAccepted(List.of(new StoreOp.ReplaceLog(PG, List.of())));
        assertThat(refused.blocks(List.of(ENTRY))).isFalse();
    }
}
