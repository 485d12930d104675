package io.ashlar.replication.group.secondary;

import io.ashlar.replication.CatchUpMethod;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.wire.CatchUpMessage.Join;
import io.ashlar.replication.wire.CatchUpMessage.ResumableJoin;
import io.ashlar.replication.wire.CatchUpProgress;
import io.ashlar.replication.wire.GroupMessage;
import java.util.List;

/** Describes a replica to its group's primary. */
final class JoinRequests {
    private JoinRequests() {}

    static GroupMessage of(GroupContext group, long joinId, long targetsIndex) {
        Replica replica = group.replica();
        LearnState state = replica.learnState();
        CatchUpProgress progress = state == null ? CatchUpProgress.CURRENT : state.progress();
        boolean isKnown = progress != null;
        var join =
                new Join(
                        group.id(),
                        joinId,
                        targetsIndex,
                        group.environment().learnShare().of(group.view()),
                        replica.device().id(),
                        isKnown ? replica.log() : List.of(),
                        isKnown ? replica.committed() : 0,
                        state == null ? -1 : 0,
                        state != null,
                        state == null ? List.of() : state.dirty());
        return new ResumableJoin(
                join,
                progress == null ? CatchUpProgress.unknown(CatchUpMethod.UNTRUSTED_LOG) : progress);
    }
}
