package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Protects read barriers: none completes before its entries are visible, or waits for ever. */
class ApplyBatchesTest {
    private final AtomicInteger publications = new AtomicInteger();
    private final ApplyBatches batches = new ApplyBatches(publications::incrementAndGet);

    @Test
    void aReadWaitsForItsBatchButNotForLaterCommits() {
        batches.onApplied(1, 1, 3);
        CompletableFuture<Integer> read = batches.published().thenApply(_ -> publications.get());
        batches.onApplied(2, 2, 5);
        assertThat(read).isNotDone();
        assertThat(batches.publishedTerm()).isEqualTo(-1);

        batches.onApplied(2, 3, 9);
        assertThat(read).isCompletedWithValue(1);
        assertThat(batches.publishedTerm()).isEqualTo(2);
    }

    @Test
    void aSnapshotEndsTheBatch() {
        batches.onApplied(1, 1, 3);
        CompletableFuture<Void> read = batches.published();
        batches.end(2);
        assertThat(read).isCompleted();

        batches.onApplied(2, 8, 8);
        assertThat(publications).hasValue(2);
    }
}
