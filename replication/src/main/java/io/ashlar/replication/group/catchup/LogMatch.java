package io.ashlar.replication.group.catchup;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.wire.Codec;
import io.ashlar.replication.wire.GroupMessage.Join;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The ranges that a learner needs before format version 5, computed from its log and the primary's
 * (docs/protocol.md, "Learners").
 *
 * @param full whether the logs do not overlap, so that any chunk may differ
 * @param sequence the last entry common to both logs, or 0
 * @param lacking the ranges in either log after that entry, and those of the learner's possibly
 *     uncommitted entries
 */
record LogMatch(boolean full, long sequence, Set<BlockRange> lacking) {
    private static final LogMatch FULL = new LogMatch(true, 0, Set.of());

    /** Adds the ranges of the primary's uncommitted entries, and merges all ranges. */
    LogMatch with(List<BlockRange> uncommitted) {
        List<BlockRange> named = new ArrayList<>(lacking);
        named.addAll(uncommitted);
        List<BlockRange> union = RangeUnion.of(named);
        return full || union.size() > Codec.ENTRIES_MAX
                ? FULL
                : new LogMatch(false, sequence, new LinkedHashSet<>(union));
    }

    /**
     * Compares the logs from their first common sequence number to the first difference in epoch or
     * sequence number. Entries that the learner received in a failed term may differ even if later
     * ones match, so nothing above its commit point is trusted.
     *
     * @param primary the primary's log
     * @param reachesOrigin whether that log has every entry since the group was created
     * @param join the learner's state
     * @param rules all enabled, except in the simulation's mutants
     */
    static LogMatch of(List<LogEntry> primary, boolean reachesOrigin, Join join, PgRules rules) {
        boolean byTail = rules.has(Rule.MATCH_TAIL);
        if (join.allDirty()) {
            return FULL;
        }
        List<LogEntry> learner = join.entries();
        boolean learnerReachesOrigin =
                learner.isEmpty() ? join.committed() == 0 : learner.getFirst().sequence() == 1;
        long start =
                Math.max(
                        primary.isEmpty() ? 1 : primary.getFirst().sequence(),
                        learner.isEmpty() ? 1 : learner.getFirst().sequence());
        int p = 0;
        while (p < primary.size() && primary.get(p).sequence() < start) {
            p++;
        }
        int l = 0;
        while (l < learner.size() && learner.get(l).sequence() < start) {
            l++;
        }
        long match = 0;
        while (p < primary.size()
                && l < learner.size()
                && primary.get(p).isSameAs(learner.get(l))) {
            match = primary.get(p).sequence();
            p++;
            l++;
        }
        if (!byTail) {
            match = learner.isEmpty() ? 0 : learner.getLast().sequence();
        }
        if (match == 0 && !(reachesOrigin && learnerReachesOrigin)) {
            return FULL;
        }
        boolean reachesCommitted =
                reachesOrigin
                        || (!primary.isEmpty()
                                && primary.getFirst().sequence() <= join.committed() + 1);
        if (byTail && !reachesCommitted) {
            return FULL;
        }
        if (join.trusted() >= 0 && join.trusted() < match) {
            if (join.trusted() < start - 1) {
                return FULL;
            }
            match = join.trusted();
        }
        Set<BlockRange> lacking = new LinkedHashSet<>(join.dirty());
        for (LogEntry entry : primary) {
            if (entry.sequence() > match) {
                lacking.add(entry.range());
            }
        }
        long trusted = byTail ? Math.min(match, join.committed()) : match;
        for (LogEntry entry : learner) {
            if (entry.sequence() > trusted) {
                lacking.add(entry.range());
            }
        }
        return new LogMatch(false, match, lacking);
    }
}
