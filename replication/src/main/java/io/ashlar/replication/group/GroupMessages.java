package io.ashlar.replication.group;

import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.group.device.ReplicaLocation;
import io.ashlar.replication.group.primary.Primary;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Proposals;
import io.ashlar.replication.group.secondary.Follower;
import io.ashlar.replication.group.secondary.Learning;
import io.ashlar.replication.group.secondary.LocalReads;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.CatchUpMessage;
import io.ashlar.replication.wire.ForwardMessage;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.ReconcileAfterSplit;
import io.ashlar.replication.wire.ScrubMessage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of other replicas to this process's role in a group. Owned by the group's
 * shard.
 */
final class GroupMessages {
    private final PlacementGroup group;
    private final GroupContext context;
    private final GroupEnvironment environment;
    private final Follower follower;
    private final Learning learning;
    private final LocalReads localReads;
    private final KeptReplica kept;
    private final Proposals proposals;
    private final ReplicaLocation location;
    private final ReplicaRemoval removal;

    /** A request for a promise that waits for the view to show its term. */
    private @Nullable Runnable deferredPromise;

    GroupMessages(
            PlacementGroup group,
            GroupContext context,
            Follower follower,
            LocalReads localReads,
            KeptReplica kept,
            Proposals proposals,
            ReplicaLocation location,
            ReplicaRemoval removal) {
        this.group = group;
        this.context = context;
        this.environment = context.environment();
        this.follower = follower;
        this.learning = follower.learning();
        this.localReads = localReads;
        this.kept = kept;
        this.proposals = proposals;
        this.location = location;
        this.removal = removal;
    }

    void onView() {
        Runnable deferred = deferredPromise;
        deferredPromise = null;
        if (deferred != null && group.config() != null) {
            deferred.run();
        }
    }

    void dispatch(ProcessId from, GroupMessage message) {
        switch (message) {
            case GroupMessage.Prepare prepare -> {
                if (group.acceptsEpoch(prepare.epoch(), prepare.primaryEpoch())
                        && !proposals.resumes()) {
                    follower.onPrepare(from, prepare);
                }
            }
            case ForwardMessage.PrepareByReference reference -> onUnresolved(from, reference);
            case ForwardMessage.DataMissing missing ->
                    withPrimary(active -> active.onDataMissing(from, missing));
            case GroupMessage.ReconcileRequest request -> onReconcileRequest(from, request);
            case ReconcileAfterSplit(int groupCount, var request) -> {
                if (groupCount == context.groupCount()) {
                    group.onMessage(from, request);
                }
            }
            case CatchUpMessage other -> onCatchUpMessage(from, other);
            case GroupMessage.Copy copy -> {
                if (group.acceptsEpoch(copy.epoch(), copy.primaryEpoch())) {
                    learning.onCopy(from, copy);
                }
            }
            case GroupMessage.LearnWait wait -> learning.onWait(from, wait);
            case GroupMessage.LearnDone done -> {
                if (group.acceptsEpoch(done.epoch(), done.primaryEpoch())) {
                    learning.onDone(from, done);
                }
            }
            case GroupMessage.CommitNote note -> {
                if (group.acceptsEpoch(note.epoch(), note.primaryEpoch())) {
                    follower.onCommitNote(from, note);
                }
            }
            case GroupMessage.Resign resign -> group.onResign(from, resign);
            case GroupMessage.Fetch fetch when fetch.isRepairRequest() ->
                    withPrimary(active -> active.repair().onRepairRequest(from, fetch));
            case GroupMessage.Fetch fetch -> follower.onFetch(from, fetch);
            case GroupMessage.PrepareAck ack ->
                    withPrimary(active -> active.onPrepareAck(from, ack));
            case GroupMessage.ReconcileReply reply ->
                    withPrimary(active -> active.onReconcileReply(from, reply));
            case GroupMessage.CopyAck ack ->
                    withPrimary(active -> active.catchUps().onCopyAck(from, ack));
            case GroupMessage.LearnDoneAck ack ->
                    withPrimary(active -> active.catchUps().onLearnDoneAck(from, ack));
            case GroupMessage.FetchReply reply ->
                    withPrimary(active -> active.repair().onFetchReply(reply));
            case GroupMessage.ReadLeaseGrant lend ->
                    localReads.onLend(from, lend, FailoverTimers.STANDARD);
            case GroupMessage.ShortReadLeaseGrant(var lend) ->
                    localReads.onLend(from, lend, FailoverTimers.FAST);
            case GroupMessage.Recall recall -> localReads.onRecall(from, recall);
            case GroupMessage.ReadLeaseRequest borrow ->
                    withPrimary(active -> active.readLeases().onBorrow(from, borrow));
            case GroupMessage.Returned returned ->
                    withPrimary(active -> active.readLeases().onReturned(from, returned));
            case ScrubMessage other -> onScrubMessage(from, other);
        }
    }

    private void onScrubMessage(ProcessId from, ScrubMessage message) {
        switch (message) {
            case ScrubMessage.ListChunks request -> follower.onListChunks(from, request);
            case ScrubMessage.InspectHashes request -> follower.onInspect(from, request);
            case ScrubMessage.Chunks answer ->
                    withPrimary(active -> active.scrub().onChunks(from, answer));
            case ScrubMessage.Inspected answer ->
                    withPrimary(active -> active.scrub().onInspected(from, answer));
        }
    }

    /** A reference that could be resolved arrives as a Prepare. */
    private void onUnresolved(ProcessId from, ForwardMessage.PrepareByReference reference) {
        var missing = new ForwardMessage.DataMissing(context.id(), reference.primaryEpoch());
        environment.transport().send(Lane.DATA, from.node(), missing);
    }

    private void onReconcileRequest(ProcessId from, GroupMessage.ReconcileRequest request) {
        if (defers(request)) {
            deferredPromise = () -> group.onMessage(from, request);
        } else if (!kept.isKept(group.config()) && group.acceptsEpoch(request.epoch(), -1)) {
            follower.onReconcileRequest(from, request);
        }
    }

    private void onCatchUpMessage(ProcessId from, CatchUpMessage message) {
        if (message instanceof CatchUpMessage.ResumableStart resumable) {
            CatchUpMessage.LearnStart start = resumable.start();
            if (mayStartLearning(from, start)) {
                learning.onStart(from, resumable);
            } else {
                var refusal =
                        new CatchUpMessage.Aborted(
                                context.id(), start.primaryEpoch(), start.learnId());
                environment.transport().send(Lane.DATA, from.node(), refusal);
            }
        } else if (group.primary() instanceof Primary primary) {
            primary.catchUps().onMessage(from, message);
        } else if (message instanceof CatchUpMessage.OfAttempt request) {
            learning.onMessage(from, request);
        }
    }

    private boolean mayStartLearning(ProcessId from, CatchUpMessage.LearnStart start) {
        learning.endSuperseded(from, start);
        // During a move, this answers a join from before the last promotion.
        boolean may =
                group.acceptsEpoch(start.epoch(), start.primaryEpoch())
                        && !location.isMoving()
                        && !kept.awaitsView(group.config(), start.primaryEpoch(), start.match())
                        && !kept.isKept(group.config())
                        && learning.accepts(start);
        if (may) {
            removal.markInUse();
        }
        return may;
    }

    /**
     * The view will show the term's restart point, and the outcome of this process's own proposal.
     */
    private boolean defers(GroupMessage.ReconcileRequest request) {
        return (kept.isAsLoaded()
                        && kept.awaitsView(
                                group.config(), request.primaryEpoch(), request.committed()))
                || (proposals.resumes()
                        && group.config() instanceof PgConfig config
                        && config.epoch() < request.primaryEpoch());
    }

    private void withPrimary(Consumer<Primary> task) {
        if (group.primary() instanceof Primary primary) {
            task.accept(primary);
        }
    }
}
