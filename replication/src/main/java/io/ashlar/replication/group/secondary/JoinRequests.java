package io.ashlar.replication.group.secondary;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.replication.CatchUpMethod;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.wire.CatchUpMessage;
import io.ashlar.replication.wire.CatchUpMessage.ResumableJoin;
import io.ashlar.replication.wire.CatchUpProgress;
import io.ashlar.replication.wire.Codec;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.Join;
import java.util.ArrayList;
import java.util.List;

/** Describes a replica to its group's primary. */
final class JoinRequests {
    private JoinRequests() {}

    static GroupMessage of(GroupContext group, long joinId, long targetsIndex) {
        Replica replica = group.replica();
        LearnState state = replica.learnState();
        List<LogEntry> log = replica.log();
        long committed = replica.committed();
        List<BlockRange> dirty = state == null ? List.of() : state.dirty();
        CatchUpProgress progress = state == null ? CatchUpProgress.CURRENT : state.progress();
        boolean isResumable = group.view().versions().active() >= CatchUpMessage.FORMAT_VERSION;
        if (isResumable && state != null && progress == null) {
            // The catch-up began before the upgrade, so the log has a gap after the trusted part.
            List<BlockRange> named = new ArrayList<>(dirty);
            replica.above(state.trusted()).forEach(entry -> named.add(entry.range()));
            log = log.stream().filter(entry -> entry.sequence() <= state.trusted()).toList();
            committed = Math.min(committed, state.trusted());
            boolean isUnknown =
                    state.allDirty() || log.isEmpty() || named.size() > Codec.ENTRIES_MAX;
            dirty = isUnknown ? List.of() : named;
            progress =
                    isUnknown
                            ? CatchUpProgress.unknown(CatchUpMethod.UNTRUSTED_LOG)
                            : CatchUpProgress.CURRENT;
        }
        var join =
                new Join(
                        group.id(),
                        joinId,
                        targetsIndex,
                        group.environment().learnShare().of(group.view()),
                        replica.device().id(),
                        log,
                        committed,
                        state == null ? -1 : state.trusted(),
                        state != null && state.allDirty(),
                        dirty);
        return isResumable && progress != null ? new ResumableJoin(join, progress) : join;
    }
}
