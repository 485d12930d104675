package io.ashlar.chunkstore;

import io.ashlar.common.PgId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the writes that a device has refused for lack of space, so that it also refuses the queued
 * writes that depend on them (docs/dev/protocol.md, "No gaps"). Thread-safe.
 */
public final class RefusedBatches {
    /** Groups with a refused log entry. A later entry would leave a gap in the log. */
    private final Set<PgId> withGap = ConcurrentHashMap.newKeySet();

    /**
     * Groups with a refused state. It may mark the replica as incomplete, and come with a
     * truncation of the log that later commit points assume.
     */
    private final Set<PgId> withoutState = ConcurrentHashMap.newKeySet();

    /** Whether a batch depends on an earlier one that was refused. */
    public boolean blocks(List<StoreOp> ops) {
        for (StoreOp op : ops) {
            if ((needsLog(op) && withGap.contains(op.pg()))
                    || (needsState(op)
                            && withoutState.contains(op.pg())
                            && ops.stream().noneMatch(StoreOp.PutState.class::isInstance))) {
                return true;
            }
        }
        return false;
    }

    /** A history comes with a truncation, which may assume the refused entry. */
    private static boolean needsLog(StoreOp op) {
        return op instanceof StoreOp.Append || op instanceof StoreOp.PutHistory;
    }

    private static boolean needsState(StoreOp op) {
        return op instanceof StoreOp.Append
                || op instanceof StoreOp.Copy
                || op instanceof StoreOp.Lose
                || op instanceof StoreOp.NoteChanges
                || op instanceof StoreOp.PutHistory
                || op instanceof StoreOp.Committed;
    }

    /** Call for every refused batch, also for one that {@link #blocks} has refused. */
    public void onRefused(List<StoreOp> ops) {
        for (StoreOp op : ops) {
            if (op instanceof StoreOp.Append) {
                withGap.add(op.pg());
            } else if (op instanceof StoreOp.PutState) {
                withoutState.add(op.pg());
            }
        }
    }

    public void onAccepted(List<StoreOp> ops) {
        for (StoreOp op : ops) {
            if (op instanceof StoreOp.DropGroup) {
                forget(op.pg());
            } else if (op instanceof StoreOp.PutState) {
                withoutState.remove(op.pg());
            } else if (op instanceof StoreOp.ReplaceLog(var pg, var entries) && entries.isEmpty()) {
                withGap.remove(pg);
            }
        }
    }

    /** Call when a group is reloaded, since its user then knows what is stored. */
    public void forget(PgId pg) {
        withGap.remove(pg);
        withoutState.remove(pg);
    }
}
