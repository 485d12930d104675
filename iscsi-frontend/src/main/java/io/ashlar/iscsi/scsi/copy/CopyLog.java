package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Sense;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The recent copy operations of one I_T nexus, by list identifier. One-byte and four-byte
 * identifiers share a namespace (SPC-4 section 5.17.4.2). Owned by the session's shard.
 */
public final class CopyLog {
    /** The most operations kept, and the most in progress. */
    static final int KEPT_MAX = 64;

    private final LinkedHashMap<Integer, CopyOperation> byListId = new LinkedHashMap<>();

    /** Returns why an operation with this identifier cannot start now, or null. */
    @Nullable Sense refusal(int listId) {
        CopyOperation former = byListId.get(listId);
        if (former != null && former.isInProgress()) {
            return Sense.OPERATION_IN_PROGRESS;
        }
        boolean hasRoom =
                byListId.size() < KEPT_MAX
                        || byListId.values().stream().anyMatch(each -> !each.isInProgress());
        return hasRoom ? null : Sense.INSUFFICIENT_RESOURCES;
    }

    /** Adds an operation that {@link #refusal} has allowed. */
    void add(int listId, CopyOperation operation) {
        byListId.remove(listId);
        if (byListId.size() >= KEPT_MAX) {
            for (var entry : byListId.entrySet()) {
                if (!entry.getValue().isInProgress()) {
                    byListId.remove(entry.getKey());
                    break;
                }
            }
        }
        byListId.put(listId, operation);
    }

    @Nullable CopyOperation get(int listId) {
        return byListId.get(listId);
    }

    void forget(int listId) {
        byListId.remove(listId);
    }

    /** Cancels and forgets a unit's operations, for a reset (section 5.17.5). */
    public void onReset(LogicalUnit unit) {
        byListId.values()
                .removeIf(each -> {
                    boolean isMeant = each.unit() == unit;
                    if (isMeant) {
                        each.cancel();
                    }
                    return isMeant;
                });
    }
}
