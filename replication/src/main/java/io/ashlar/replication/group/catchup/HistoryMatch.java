package io.ashlar.replication.group.catchup;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.replication.CatchUpMethod;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.wire.CatchUpMessage.Join;
import io.ashlar.replication.wire.CatchUpMessage.ResumableJoin;
import io.ashlar.replication.wire.CatchUpProgress;
import io.ashlar.replication.wire.ChangeHistory;
import io.ashlar.replication.wire.Codec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a learner lacks (docs/dev/protocol.md, "Learners"). It lacks what has changed since the last
 * entry that it shares with the primary, or since the sequence numbers of its progress. Its own
 * entries above that entry or its commit point may be of a failed term.
 *
 * @param position that shared entry, or 0
 * @param dirty the ranges of those own entries, and what earlier catch-ups have left of such ranges
 * @param progress with a section for every chunk
 */
record HistoryMatch(
        long position, List<BlockRange> dirty, CatchUpProgress progress, CatchUpMethod method) {
    /**
     * @param log the primary's
     * @param record the history of the primary's change record
     * @param rules all enabled, except in the simulation's mutants
     */
    static HistoryMatch of(
            List<LogEntry> log, ChangeHistory record, ResumableJoin request, PgRules rules) {
        Join join = request.join();
        List<LogEntry> entries = join.entries();
        if (request.progress().unknownFrom().equals(Optional.of(CatchUpProgress.FIRST_CHUNK))) {
            return full(request.progress().method());
        }
        if (entries.isEmpty()) {
            return full(
                    join.committed() == 0 ? CatchUpMethod.REBUILD : CatchUpMethod.UNTRUSTED_LOG);
        }
        ChangeHistory history = record.with(log, 0);
        if (history.runs().isEmpty()) {
            return full(CatchUpMethod.UNTRUSTED_LOG);
        }
        long oldest = rules.has(Rule.RECORD_REACHES) ? history.runs().getFirst().first() : 0;
        long last = entries.getLast().sequence();
        long position =
                rules.has(Rule.MATCH_TAIL) && oldest > 0 ? lastShared(entries, history) : last;
        if (position == 0) {
            return full(last < oldest ? CatchUpMethod.NO_RECORD : CatchUpMethod.UNTRUSTED_LOG);
        }

        long trusted = rules.has(Rule.MATCH_TAIL) ? Math.min(position, join.committed()) : position;
        List<BlockRange> named = new ArrayList<>(join.dirty());
        entries.stream()
                .filter(entry -> entry.sequence() > trusted && entry.kind() != LogEntry.Kind.FORCE)
                .forEach(entry -> named.add(entry.range()));
        List<BlockRange> dirty = RangeUnion.of(named);
        if (dirty.size() > Codec.ENTRIES_MAX) {
            return full(CatchUpMethod.UNTRUSTED_LOG);
        }
        boolean ages = rules.has(Rule.PROGRESS_AGES) || !request.resumes();
        CatchUpProgress progress = request.progress().resumeAt(position, oldest);
        if (!ages && !request.progress().sections().isEmpty()) {
            progress =
                    progress.advancedTo(
                            request.progress().sections().getFirst().from(),
                            progress.comparedBytes());
        }
        CatchUpMethod method = progress.method();
        if (progress.unknownFrom().isEmpty()) {
            method = progress.isCoveredBy(log) ? CatchUpMethod.LOG : CatchUpMethod.RECORD;
        }
        return new HistoryMatch(position, dirty, progress, method);
    }

    private static long lastShared(List<LogEntry> entries, ChangeHistory history) {
        return entries.reversed().stream()
                .filter(history::has)
                .mapToLong(LogEntry::sequence)
                .findFirst()
                .orElse(0);
    }

    private static HistoryMatch full(CatchUpMethod method) {
        return new HistoryMatch(0, List.of(), CatchUpProgress.unknown(method), method);
    }
}
