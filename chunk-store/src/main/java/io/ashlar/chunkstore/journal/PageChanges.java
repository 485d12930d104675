package io.ashlar.chunkstore.journal;

import org.jspecify.annotations.Nullable;

/**
 * The pages that were allocated and freed between two checkpoints, for the {@link PageMap}.
 *
 * <p>Changes by commits are an ordered list, which the size of the journal bounds. Pages of dropped
 * groups have no such bound, so they are a {@link PageSet}. The set applies after the list: a page
 * leaves it when a commit writes that page again. Not thread-safe.
 */
final class PageChanges {
    /** Pairs of a first page and a count, which is negative for pages that were freed. */
    private final Ints runs = new Ints();

    private final PageSet dropped;

    /**
     * @param firstPage where the first region begins
     */
    PageChanges(long firstPage) {
        dropped = new PageSet(firstPage);
    }

    /** Adds a commit, with its two lists as a {@link JournalRecord} has them. */
    void addCommit(int[] written, int[] freed) {
        for (int i = 0; i < written.length; i += 2 + written[i + 1]) {
            addRun(written[i], written[i + 1]);
        }
        for (int i = 0; i < freed.length; i += 2) {
            addRun(freed[i], -freed[i + 1]);
        }
    }

    /** Adds pages that were written, or freed if the count is negative. */
    void addRun(int first, int count) {
        runs.add(first);
        runs.add(count);
        if (count > 0 && !dropped.isEmpty()) {
            dropped.remove(first, count);
        }
    }

    void addDropped(PageSet.Part pages) {
        dropped.add(pages);
    }

    /** Appends later changes, which must not be used afterwards. */
    void absorb(PageChanges later) {
        for (int i = 0; i < later.runs.size(); i += 2) {
            addRun(later.runs.get(i), later.runs.get(i + 1));
        }
        for (var part = later.dropped.poll(); part != null; part = later.dropped.poll()) {
            dropped.add(part);
        }
    }

    Ints runs() {
        return runs;
    }

    PageSet dropped() {
        return dropped;
    }

    /**
     * Returns all changes as one ordered list of pairs, or null if it would exceed {@code sizeMax}
     * ints.
     */
    int @Nullable [] toList(int sizeMax) {
        if (runs.size() > sizeMax) {
            return null;
        }
        Ints all = new Ints();
        all.addAll(runs);
        return dropped.appendAsFreed(all, sizeMax) ? all.toArray() : null;
    }
}
