package io.ashlar.metadata.ratis;

import java.util.concurrent.CompletableFuture;

/**
 * Decides when applied entries are published. A batch ends at the commit index that was known at
 * its first entry, so a replay publishes one state, and later commits cannot postpone that. Changed
 * by the thread that applies, and read by any.
 */
final class ApplyBatches {
    private final Runnable publish;
    private volatile CompletableFuture<Void> published = CompletableFuture.completedFuture(null);
    private volatile long publishedTerm = -1;
    private long endIndex;

    ApplyBatches(Runnable publish) {
        this.publish = publish;
    }

    /** Call for every entry, including Ratis's own, before Ratis counts it as applied. */
    void onApplied(long term, long index, long commitIndex) {
        if (published.isDone() && index < commitIndex) {
            endIndex = commitIndex;
            published = new CompletableFuture<>();
        } else if (published.isDone() || index >= endIndex) {
            end(term);
        }
    }

    /** Publishes now; a snapshot may have replaced the rest of the batch. */
    void end(long term) {
        publish.run();
        publishedTerm = term;
        published.complete(null);
    }

    /** Completes when all entries applied so far are published. */
    CompletableFuture<Void> published() {
        return published;
    }

    /** The term of the last published entry, or -1. */
    long publishedTerm() {
        return publishedTerm;
    }
}
