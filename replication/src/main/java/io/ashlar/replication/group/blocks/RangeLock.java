package io.ashlar.replication.group.blocks;

import io.ashlar.common.BlockRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * A FIFO lock on block ranges, for operations that modify blocks. A plain write releases its range
 * immediately; a read-modify-write or a copy holds it until it completes.
 */
public final class RangeLock {
    private record Waiting(BlockRange range, Runnable go) {}

    private final List<BlockRange> held = new ArrayList<>();
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private boolean draining;

    /**
     * Runs {@code go} once the range is unlocked, possibly immediately. The caller must then call
     * {@link #release}.
     */
    public void acquire(BlockRange range, Runnable go) {
        if (overlapsAny(held, range) || overlapsWaiting(range)) {
            waiting.addLast(new Waiting(range, go));
            return;
        }
        held.add(range);
        go.run();
    }

    /** Whether no range is locked or awaited. */
    public boolean isUnused() {
        return held.isEmpty() && waiting.isEmpty();
    }

    /** Unlocks a range. Takes the same object that was passed to {@link #acquire}. */
    public void release(BlockRange range) {
        for (int i = held.size() - 1; i >= 0; i--) {
            if (held.get(i) == range) {
                held.remove(i);
                break;
            }
        }
        drain();
    }

    private void drain() {
        if (draining || waiting.isEmpty()) {
            return;
        }
        draining = true;
        try {
            boolean moved = true;
            while (moved) {
                moved = false;
                List<BlockRange> ahead = new ArrayList<>();
                for (Iterator<Waiting> each = waiting.iterator(); each.hasNext(); ) {
                    Waiting next = each.next();
                    if (overlapsAny(held, next.range) || overlapsAny(ahead, next.range)) {
                        ahead.add(next.range);
                        continue;
                    }
                    each.remove();
                    held.add(next.range);
                    next.go.run();
                    moved = true;
                    break;
                }
            }
        } finally {
            draining = false;
        }
    }

    private static boolean overlapsAny(List<BlockRange> ranges, BlockRange range) {
        for (BlockRange other : ranges) {
            if (other.overlaps(range)) {
                return true;
            }
        }
        return false;
    }

    private boolean overlapsWaiting(BlockRange range) {
        for (Waiting other : waiting) {
            if (other.range.overlaps(range)) {
                return true;
            }
        }
        return false;
    }
}
