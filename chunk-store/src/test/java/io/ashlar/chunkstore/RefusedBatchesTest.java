package io.ashlar.chunkstore;

import static io.ashlar.chunkstore.TestDevice.PG;
import static io.ashlar.chunkstore.TestDevice.range;
import static io.ashlar.chunkstore.TestDevice.trim;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.data.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which writes depend on a refused one. */
class RefusedBatchesTest {
    private static final StoreOp STATE = new StoreOp.PutState(PG, Payload.EMPTY);
    private static final StoreOp COMMITTED = new StoreOp.Committed(PG, 200);
    private static final StoreOp ENTRY = trim(1, range(0, 1));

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

        refused.onAccepted(List.of(new StoreOp.ReplaceLog(PG, List.of(), 1)));
        assertThat(refused.blocks(List.of(ENTRY))).isTrue();

        refused.onAccepted(List.of(new StoreOp.ReplaceLog(PG, List.of())));
        assertThat(refused.blocks(List.of(ENTRY))).isFalse();
    }
}
