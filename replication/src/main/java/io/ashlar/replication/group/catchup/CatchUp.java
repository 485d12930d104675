package io.ashlar.replication.group.catchup;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.Check;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.GroupStatus;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.BlockRepair;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.CopyBudget;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.CatchUpMessage;
import io.ashlar.replication.wire.CatchUpMessage.Join;
import io.ashlar.replication.wire.CatchUpMessage.ResumableJoin;
import io.ashlar.replication.wire.GroupMessage.CopyAck;
import io.ashlar.replication.wire.GroupMessage.LearnDoneAck;
import io.ashlar.replication.wire.GroupMessage.Prepare;
import io.ashlar.replication.wire.GroupMessage.PrepareAck;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The primary's side of catch-up (docs/dev/protocol.md, "Learners"). A learner receives every new
 * entry and, on the same stream, copies of the ranges it is missing, each read with the range
 * locked. Once everything is durable on the learner, it is proposed as a member. Each {@link
 * Attempt} does the copying. Owned by the group's shard.
 *
 * <pre>
 *   Join ──▶ listing ──all differences known──▶ copying ──LearnDone confirmed──▶ caught up ──▶ member
 *               └───────────────────────────────────┴──timeout, other targets────────┴──▶ aborted
 * </pre>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A learner gets every entry from its {@code firstSequence} on, and a copy of every range
 *       that it may lack from before.
 *   <li>A copy is sent while its range is locked, so it is in order with the entries.
 *   <li>Commits wait for a learner that has caught up, so it has every committed entry when it is
 *       promoted.
 * </ul>
 */
public final class CatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

    /**
     * A catch-up is aborted after this many resend intervals without a reply. The learner then
     * rejoins.
     */
    private static final int TIMEOUT_INTERVALS = 12;

    /** The shorter limit for a caught-up learner, since commits wait for it. */
    private static final int CAUGHT_UP_TIMEOUT_INTERVALS = 3;

    private final PgId pg;
    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final SortedMap<NodeId, Attempt> attempts = new TreeMap<>();
    private final CopyCharges charges;
    private final Transfer.Context context;

    public CatchUp(PrimaryTerm primary, GroupContext group, RangeLock gate, BlockRepair repair) {
        this.pg = group.id();
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.charges = new CopyCharges(group, primary);
        RangeLock lock = environment.rules().has(Rule.COPY_IN_ORDER) ? gate : new RangeLock();
        this.context = new Transfer.Context(primary, group, lock, repair, charges);
    }

    public int count() {
        return attempts.size();
    }

    public List<GroupStatus.Learner> statuses() {
        return attempts.values().stream()
                .map(attempt -> {
                    Learner learner = attempt.learner;
                    return new GroupStatus.Learner(
                            learner.process.node(),
                            learner.method,
                            learner.pace == CopyBudget.Pace.FLOOR,
                            attempt.missedBytesLeft(),
                            learner.missedBytesDone,
                            learner.comparedBytes);
                })
                .toList();
    }

    private List<Learner> learners() {
        return attempts.values().stream().map(attempt -> attempt.learner).toList();
    }

    /**
     * Returns the sequence number up to which a learner has this term's entries, or 0 if the
     * process is not a learner.
     */
    public long durableOf(ProcessId process) {
        Attempt attempt = attemptOf(process);
        return attempt == null ? 0 : attempt.learner.durable;
    }

    /**
     * Counts the learners that block an entry's commit. Commits wait for a caught-up learner as for
     * a member: promotion requires it to have all committed entries, which would otherwise never
     * happen under steady load. They also wait for a learner that is far behind, so that hosts
     * write no faster than it can store.
     */
    public int countBlockingCommit(long sequence) {
        if (attempts.isEmpty() || !environment.rules().has(Rule.BIND_PROPOSAL)) {
            return 0;
        }
        int missing = 0;
        for (Attempt attempt : attempts.values()) {
            Learner learner = attempt.learner;
            if (holdsCommits(learner)
                    && learner.durable < sequence
                    && !group.boundLearners().contains(learner.process)) {
                missing++;
            }
        }
        return missing;
    }

    private static boolean holdsCommits(Learner learner) {
        return learner.isCaughtUp || learner.isBehind();
    }

    /**
     * Drops learners that have become members. Also drops those whose targets have changed, even
     * temporarily, since they may have deleted their replica.
     */
    public void dropObsoleteLearners(PgConfig config) {
        config.members().keySet().forEach(this::remove);
        abort(
                "the group's targets have changed",
                learner -> isObsolete(learner) && !group.boundLearners().contains(learner.process));
    }

    /** Aborts the matching catch-ups. Each learner then rejoins. */
    private void abort(String reason, Predicate<Learner> which) {
        for (Attempt attempt : List.copyOf(attempts.values())) {
            Learner learner = attempt.learner;
            if (which.test(learner)) {
                remove(learner.process.node());
                attempt.onAborted();
                LOG.debug(
                        "{}: catch-up of {} aborted after copying {} bytes: {}",
                        pg,
                        learner.process,
                        learner.copiedBytes,
                        reason);
            }
        }
    }

    private void remove(NodeId node) {
        Attempt attempt = attempts.remove(node);
        if (attempt != null) {
            attempt.learner.isEnded = true;
        }
    }

    private boolean isObsolete(Learner learner) {
        return environment.rules().has(Rule.LEARN_TARGETS)
                && learner.targetsIndex != primary.config().targetsIndex();
    }

    // ---- start

    /**
     * A request that crossed the start is ignored, since the learner would refuse another start.
     */
    private void onJoin(ProcessId from, ResumableJoin request) {
        Join join = request.join();
        if (!mayJoin(from, join)
                || (attemptOf(from) instanceof Attempt present && !present.isStarted())) {
            return;
        }
        List<LogEntry> log = replica.log();
        HistoryMatch match =
                HistoryMatch.of(log, replica.changes().history(), request, environment.rules());
        if (!charges.mayStartCatchUp(match.method())) {
            return;
        }
        remove(from.node());
        var learner =
                new Learner(
                        from,
                        join,
                        group.nextLearnId(),
                        match.method(),
                        match.progress(),
                        primary.nextSequence(),
                        environment.clock().nanos());
        var attempt = new Attempt(context, learner, match, log);
        attempts.put(from.node(), attempt);
        charges.setHasLearners(true);
        environment.counters().learners.increment();
        attempt.start(join);
    }

    private boolean mayJoin(ProcessId from, Join join) {
        PgConfig config = primary.config();
        return primary.isServing()
                && !config.members().containsKey(from.node())
                && config.targets().contains(from.node())
                && (join.targetsIndex() == config.targetsIndex()
                        || !environment.rules().has(Rule.LEARN_TARGETS))
                && group.isRegistered(from)
                && !group.boundLearners().contains(from);
    }

    // ---- copying

    public void onMessage(ProcessId from, CatchUpMessage message) {
        if (message instanceof ResumableJoin request) {
            onJoin(from, request);
        } else if (message instanceof CatchUpMessage.OfAttempt reply
                && reply.primaryEpoch() == primary.primaryEpoch()
                && attemptOf(from, reply.learnId()) instanceof Attempt attempt) {
            if (!(reply instanceof CatchUpMessage.Aborted)) {
                attempt.onMessage(reply);
            } else if (!group.boundLearners().contains(from)) {
                abort("it has ended the catch-up", attempt.learner::equals);
            }
        }
    }

    public void onCopyAck(ProcessId from, CopyAck ack) {
        Attempt attempt = attemptOf(from, ack.learnId());
        if (attempt != null) {
            attempt.learner.progressNanos = environment.clock().nanos();
            attempt.transfer.onCopyAck(ack);
            attempt.proceed();
        }
    }

    public void onLearnDoneAck(ProcessId from, LearnDoneAck ack) {
        Attempt attempt = attemptOf(from, ack.learnId());
        if (attempt != null && attempt.learner.doneSent) {
            Learner learner = attempt.learner;
            learner.progressNanos = environment.clock().nanos();
            learner.isCaughtUp = true;
            LOG.debug(
                    "{}: {} has caught up, {} bytes copied, method {}",
                    pg,
                    from,
                    learner.copiedBytes,
                    learner.method);
        }
    }

    // ---- entries

    /** Sends a new entry to every learner. */
    public void onAppend(Prepare prepare) {
        for (Attempt attempt : attempts.values()) {
            Learner learner = attempt.learner;
            learner.onSent(prepare.entry().sequence(), prepare.blocks().data().length());
            primary.send(learner.process.node(), prepare);
        }
    }

    /** Handles an acknowledgement. Returns false if the sender is not a learner. */
    public boolean onPrepareAck(ProcessId from, PrepareAck ack) {
        Attempt attempt = attempts.get(from.node());
        if (attempt == null) {
            return false;
        }
        Learner learner = attempt.learner;
        if (!learner.process.equals(from)) {
            return true;
        }
        if (ack.failed()) {
            abort("it failed to store, or stopped following", learner::equals);
            return true;
        }
        if (ack.next() < learner.firstSequence) {
            return true; // it has not received LearnStart, and may never: not progress
        }
        learner.progressNanos = environment.clock().nanos();
        learner.onDurable(ack.durable());
        attempt.proceed();
        return true;
    }

    /**
     * Returns a caught-up learner that has all committed entries and can be proposed as a member,
     * or null.
     */
    public @Nullable Learner readyForPromotion() {
        for (Learner learner : learners()) {
            boolean isCaughtUp = learner.isCaughtUp || !environment.rules().has(Rule.PROMOTE_LEVEL);
            if (isCaughtUp
                    && learner.durable >= replica.committed()
                    && !isObsolete(learner)
                    && group.isRegistered(learner.process)
                    && environment.leases().holds(learner.process, group.viewIndex())) {
                return learner;
            }
        }
        return null;
    }

    public void close() {
        learners().forEach(learner -> learner.isEnded = true);
        charges.setHasLearners(false);
        charges.settle();
    }

    // ---- timers and connections

    public void onTick(long nowNanos) {
        for (Learner learner : learners()) {
            if (!learner.doneSent && !holdsCommits(learner)) {
                charges.sendKeepalive(learner, nowNanos);
            }
        }
        abort(
                "its device hangs",
                learner ->
                        !group.boundLearners().contains(learner.process)
                                && hangsForTooLong(learner, nowNanos));
        abort(
                "it restarted or is unresponsive",
                learner ->
                        !group.boundLearners().contains(learner.process)
                                && (group.isGone(learner.process)
                                        || isObsolete(learner)
                                        || nowNanos - learner.progressNanos
                                                > timeoutNanos(learner)));
        for (Attempt attempt : List.copyOf(attempts.values())) {
            attempt.problem()
                    .ifPresentOrElse(
                            problem -> abort(problem, attempt.learner::equals), attempt::onTick);
        }
        charges.setHasLearners(!attempts.isEmpty());
        charges.settle();
    }

    /** A brief hang only pauses a catch-up, unless commits wait for it. */
    private boolean hangsForTooLong(Learner learner, long nowNanos) {
        return environment
                        .faults()
                        .slowness()
                        .hangs()
                        .isHung(learner.process.node(), learner.device)
                && (holdsCommits(learner)
                        || nowNanos - learner.copiedNanos > timeoutNanos(learner));
    }

    private long timeoutNanos(Learner learner) {
        long resendNanos = environment.settings().resendNanos();
        if (!holdsCommits(learner)) {
            return TIMEOUT_INTERVALS * resendNanos;
        }
        boolean commitsWait = learner.durable < primary.nextSequence() - 1;
        return commitsWait ? CAUGHT_UP_TIMEOUT_INTERVALS * resendNanos : Long.MAX_VALUE;
    }

    /**
     * Messages on the previous connection may be lost, so the catch-up is aborted, unless promotion
     * is already proposed.
     */
    public void onConnected(ProcessId peer) {
        Attempt attempt = attempts.get(peer.node());
        if (attempt != null && !group.boundLearners().contains(attempt.learner.process)) {
            abort("it reconnected", attempt.learner::equals);
        }
    }

    private @Nullable Attempt attemptOf(ProcessId process) {
        Attempt attempt = attempts.get(process.node());
        return attempt != null && attempt.learner.process.equals(process) ? attempt : null;
    }

    private @Nullable Attempt attemptOf(ProcessId process, long learnId) {
        Attempt attempt = attemptOf(process);
        return attempt != null && attempt.learner.learnId == learnId ? attempt : null;
    }

    /** Checks the invariants above, between two tasks of the shard. */
    public void checkInvariants() {
        for (Attempt attempt : attempts.values()) {
            Learner learner = attempt.learner;
            ProcessId process = learner.process;
            Check.invariant(
                    primary.isServing()
                            && !learner.isEnded
                            && !primary.config().members().containsKey(process.node()),
                    "%s: the catch-up of %s should have ended",
                    pg,
                    process);
            Check.invariant(
                    learner.durable >= learner.firstSequence - 1
                            && learner.durable < primary.nextSequence(),
                    "%s: %s has acknowledged an entry that it was not sent",
                    pg,
                    process);
            Check.invariant(
                    learner.doneSent || !learner.isCaughtUp,
                    "%s: %s has caught up before all copies were sent",
                    pg,
                    process);
            if (group.boundLearners().contains(process)) {
                Check.invariant(
                        learner.isCaughtUp && learner.durable >= replica.committed(),
                        "%s: %s is proposed as a member, but lacks committed data",
                        pg,
                        process);
            }
        }
    }
}
