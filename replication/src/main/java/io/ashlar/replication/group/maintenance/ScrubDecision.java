package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.Inspection;
import io.ashlar.common.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The action for one block, given every member's inspection of it at one point in the log.
 *
 * <p>Intact replicas should never differ. If they do, either a disk silently lost a write (its old
 * contents still match their checksum), or there is a bug. A lost write affects one disk, so the
 * majority's contents are taken as correct. Without a majority nothing is changed: the primary's
 * replica is as likely to be the old one as any other. Unacknowledged writes cause no difference,
 * since all entries of the block are committed at that point.
 *
 * @param kind the action
 * @param checksum for a repair, the checksum of the correct contents
 * @param sources for a repair, the members that have them; at least one
 * @param damaged the number of corrupt replicas
 */
record ScrubDecision(Kind kind, int checksum, List<NodeId> sources, int damaged) {
    enum Kind {
        /** All replicas are intact and equal. */
        EQUAL,
        /** Some replicas are corrupt, and the others are equal. */
        REPAIR,
        /** Intact replicas differ, and the correct one has been determined. */
        REPAIR_INCONSISTENT,
        /** Intact replicas differ, and the correct one cannot be determined. */
        UNDECIDED,
        /** No replica is intact. */
        LOST
    }

    /**
     * Evaluates one block.
     *
     * @param index the block's index in the inspections
     * @param copies the inspections by member
     */
    static ScrubDecision of(int index, SortedMap<NodeId, Inspection> copies) {
        TreeMap<Integer, List<NodeId>> holders = new TreeMap<>();
        int damaged = 0;
        for (Map.Entry<NodeId, Inspection> copy : copies.entrySet()) {
            Inspection inspection = copy.getValue();
            if (inspection.damaged().get(index)) {
                damaged++;
            } else {
                holders.computeIfAbsent(inspection.checksums()[index], _ -> new ArrayList<>())
                        .add(copy.getKey());
            }
        }
        if (holders.isEmpty()) {
            return new ScrubDecision(Kind.LOST, 0, List.of(), damaged);
        }
        if (holders.size() == 1) {
            Kind kind = damaged == 0 ? Kind.EQUAL : Kind.REPAIR;
            var only = holders.firstEntry();
            return new ScrubDecision(kind, only.getKey(), only.getValue(), damaged);
        }
        Map.Entry<Integer, List<NodeId>> right = majority(holders, copies.size());
        return right == null
                ? new ScrubDecision(Kind.UNDECIDED, 0, List.of(), damaged)
                : new ScrubDecision(
                        Kind.REPAIR_INCONSISTENT, right.getKey(), right.getValue(), damaged);
    }

    private static Map.@Nullable Entry<Integer, List<NodeId>> majority(
            TreeMap<Integer, List<NodeId>> holders, int copies) {
        for (var each : holders.entrySet()) {
            if (2 * each.getValue().size() > copies) {
                return each;
            }
        }
        return null;
    }
}
