package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.Sense;
import java.util.LinkedHashMap;

/**
 * The recent copy operations of one I_T nexus, by list identifier. One-byte and four-byte
 * identifiers share a namespace (SPC-4 section 5.17.4.2). Owned by the session's shard.
 */
public final class CopyLog {
    /** The most operations kept, and the most in progress. */
    static final int KEPT_MAX = 64;

    private final LinkedHashMap<Integer, CopyOperation> byListId = new LinkedHashMap<>();

    /** Adds an operation, unless one with this identifier cannot start now. */
    void add(int listId, CopyOperation operation) throws Refusal {
        CopyOperation former = byListId.get(listId);
        if (former != null && former.isInProgress()) {
            throw new Refusal(Sense.OPERATION_IN_PROGRESS);
        }
        byListId.remove(listId);
        if (byListId.size() >= KEPT_MAX) {
            byListId.values().remove(oldestEnded());
        }
        byListId.put(listId, operation);
    }

    private CopyOperation oldestEnded() throws Refusal {
        return byListId.values().stream()
                .filter(each -> !each.isInProgress())
                .findFirst()
                .orElseThrow(() -> new Refusal(Sense.INSUFFICIENT_RESOURCES));
    }

    /** Returns the operation that a CDB names. */
    CopyOperation get(int listId) throws Refusal {
        CopyOperation operation = byListId.get(listId);
        if (operation == null) {
            throw new Refusal(Sense.INVALID_FIELD_IN_CDB);
        }
        return operation;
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
