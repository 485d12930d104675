package io.ashlar.volume.owner;

import io.ashlar.common.Check;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.ByteRange;
import io.ashlar.volume.IoError;
import io.ashlar.volume.owner.ownership.EpochInstall;
import io.ashlar.volume.owner.ownership.OwnerContext;
import io.ashlar.volume.owner.ownership.TakeOver;
import io.ashlar.volume.owner.ownership.VolumeFence;
import io.ashlar.volume.owner.parts.DirtyChunks;
import io.ashlar.volume.owner.parts.OwnedPart;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.statistics.VolumeCounters.Refusal;
import io.ashlar.volume.wire.ToIngress;
import io.ashlar.volume.wire.ToOwner;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One volume at its owner, under one access epoch (docs/dev/protocol.md, "Rules of volumes"). Owned
 * by the volume shard.
 *
 * <pre>
 * INSTALLING --every group has the epoch--> SERVING --a move--> HOLDING --drained--> HANDED
 *      |                                     |   ^                |  |                 |  |
 *      |                                     |   +----aborted-----+--(----not applied--+  |
 *      +---------- a higher epoch is seen ---+-------> DEPOSED <-----+--------------------+
 * </pre>
 *
 * <p>Invariants: parts are admitted only in SERVING; every admitted part is in the issuer or the
 * flushes until it is answered, exactly once; HANDED has none of them; and DEPOSED is final.
 *
 * <p>A part passes through {@link PartIntake}, {@link Admission}, {@link PartIssuer}, {@link
 * #onDecided}, {@link Answers}. See {@link OwnerControls} for aborts and closes, {@link MoveOut}
 * for moves, and {@link Barrier} for layer changes, which hold commands as a move does.
 */
final class OwnedVolume implements PartIssuer.Decisions {
    private static final Logger LOG = LoggerFactory.getLogger(OwnedVolume.class);

    enum State {
        INSTALLING,
        SERVING,
        /** Admitted parts are draining, and new ones are queued. */
        HOLDING,
        /** The fence state has been handed over. Nothing more is admitted or aborted. */
        HANDED,
        DEPOSED
    }

    final VolumeId id;
    final long accessEpoch;
    private final OwnerContext context;
    private final Pool pool;
    private final VolumeFence fence;
    private final TakeOver takeOver;
    private VolumeRecord record;
    private State state = State.INSTALLING;
    private final EpochInstall install;

    /** Whether the hold has timed out. */
    private boolean isHoldOver;

    /** Once deposed, a higher access epoch. */
    private long deposedBy;

    private final PartIssuer issuer;
    private final Answers answers;
    private final PartIntake entrance;
    private final Admission admission;
    private final Flushes flushes;
    private final OwnerControls controls;
    private final UnmapFences unmaps;
    private final ResetPropagation resets;
    private final ReservationChanges changes;
    private final TrafficWatch traffic;
    private final CopyPointReuse copyPointReuse;
    private @Nullable MoveOut move;
    private @Nullable Barrier barrier;

    /**
     * @param fence the fence state from earlier epochs
     * @param takeOver how this process became the owner
     */
    OwnedVolume(
            VolumeRecord record,
            Pool pool,
            OwnerContext context,
            VolumeFence fence,
            TakeOver takeOver) {
        this.id = record.id();
        this.accessEpoch = record.accessEpoch();
        this.record = record;
        this.pool = pool;
        this.context = context;
        this.fence = fence;
        this.takeOver = takeOver;
        this.install = new EpochInstall(record, pool, context, this::serve, this::onFenced);
        this.issuer = new PartIssuer(record, pool, context, this);
        this.answers = new Answers(this, context);
        this.flushes =
                new Flushes(
                        issuer,
                        answers::answer,
                        (chunks, done) ->
                                new GroupFsync(
                                        issuer.record(),
                                        pool,
                                        chunks,
                                        context,
                                        done,
                                        this::onFenced),
                        this::onFlushed);
        this.resets = new ResetPropagation(id, accessEpoch, context);
        this.traffic = new TrafficWatch(context.settings().moves(), context.post().self().node());
        this.copyPointReuse = new CopyPointReuse(record.chunkBytes());
        this.entrance =
                new PartIntake(
                        this,
                        context,
                        fence,
                        issuer,
                        flushes,
                        answers,
                        resets,
                        traffic,
                        copyPointReuse);
        this.admission = entrance.admission();
        this.changes = new ReservationChanges(this, context, issuer);
        this.controls =
                new OwnerControls(this, context, issuer, flushes, admission, changes, resets);
        this.unmaps = new UnmapFences(this, context, issuer, entrance.mappings());
    }

    /** Whether it handles host requests. */
    boolean isServing() {
        return state == State.SERVING || state == State.HOLDING;
    }

    /** Whether this process owns the volume and has started serving it. */
    boolean isOwned() {
        return isServing() || state == State.HANDED;
    }

    VolumeFence fence() {
        return fence;
    }

    TrafficWatch traffic() {
        return traffic;
    }

    @Nullable MoveOut move() {
        return move;
    }

    /** Takes the volume over. Nothing is admitted or answered before the epoch is installed. */
    void start() {
        install.start();
        if (!context.rules().has(Rule.INSTALL)) {
            serve();
        }
        if (state == State.INSTALLING && fence.takesEarlierTickets()) {
            context.shard()
                    .schedule(context.settings().moves().holdMax().toNanos(), this::onHoldMax);
        }
    }

    private void onHoldMax() {
        if (state == State.INSTALLING) {
            endHold();
        }
    }

    private void serve() {
        if (state != State.INSTALLING) {
            return;
        }
        state = State.SERVING;
        isHoldOver = false;
        fence.onServing();
        long now = context.clock().nanos();
        answers.onServing(now);
        traffic.onServing(now, takeOver.dwellNanos(record, context.settings().moves()));
        context.counters().changes.increment();
        takeOver.certificate(
                        record, fence.hasHandOver(), fence.waiting(), install.confirmations(), now)
                .ifPresent(context.certificates()::add);
        LOG.info("serving {} at access epoch {}", id, accessEpoch);
        context.post().broadcast(serving());
        admission.advanceAll();
    }

    /** Returns the announcement for an ingress that may not know that this owner is serving. */
    ToIngress.Serving serving() {
        return new ToIngress.Serving(id, accessEpoch, context.ticks().fresh());
    }

    /** Applies a new view in which this process still owns the volume. */
    void onView(VolumeRecord newer, @Nullable Pool newerPool) {
        boolean hasOtherLayers = newer.layer() != record.layer();
        record = newer;
        issuer.onView(newer, newerPool == null ? pool : newerPool);
        Barrier current = barrier;
        if (hasOtherLayers) {
            // only a barrier guarantees that nothing was in flight when the new layer was opened
            copyPointReuse.onLayer(current != null && undecided() == 0, context.clock().nanos());
        }
        if (current != null) {
            current.onView(hasOtherLayers);
        }
        if (entrance.readLimits()) {
            admission.advanceAll();
        }
    }

    /**
     * Stops serving, because a higher access epoch exists or the volume was deleted. In-flight
     * parts are abandoned; installing the new epoch settles them. Queued parts were never admitted,
     * so their ingress may forward them to an owner that accepts this one's tickets.
     *
     * @param epoch a higher access epoch
     * @param newer the volume's record, if the view already shows the change
     * @param takesTickets whether the owner at that epoch may accept this one's tickets
     */
    void depose(long epoch, @Nullable VolumeRecord newer, boolean takesTickets) {
        if (state == State.DEPOSED) {
            return;
        }
        LOG.info("no longer serving {} at access epoch {}: it is at {}", id, accessEpoch, epoch);
        state = State.DEPOSED;
        answers.onDeposed();
        deposedBy = epoch;
        install.cancel();
        for (OwnedPart part : fence.takeWaiting()) {
            if (takesTickets) {
                answers.answer(part, part.moved(epoch));
            } else {
                answers.refuse(part, Refusal.EPOCH);
            }
        }
        List<OwnedPart> abandoned = List.copyOf(issuer.undecided());
        issuer.cancelAll();
        changes.cancelAll();
        abandoned.forEach(part -> answers.refuse(part, Refusal.EPOCH));
        flushes.takeAll().forEach(part -> answers.refuse(part, Refusal.EPOCH));
        controls.cancelAll();
        unmaps.cancelAll();
        MoveOut ending = move;
        if (ending != null) {
            ending.onDeposed(newer);
        }
        if (barrier != null) {
            barrier.onDeposed();
        }
    }

    // ---- parts

    void onPart(ProcessId from, ToOwner.Part message) {
        entrance.onPart(from, message);
    }

    /** Returns the newest admission number. */
    long admissions() {
        return entrance.admissions();
    }

    /** Returns the error that prevents a part's sender from executing it now, or null. */
    @Nullable IoError obstacle(OwnedPart part) {
        return entrance.obstacle(part);
    }

    /** Sends a part's result to its ingress. */
    void answer(OwnedPart part, ToIngress answer) {
        answers.answer(part, answer);
    }

    /** Returns the access epoch that a rejected command should wait for. */
    long nextEpoch() {
        return state == State.HANDED ? accessEpoch + 1 : Math.max(accessEpoch, deposedBy);
    }

    /** Whether new parts are queued. */
    boolean isHeld() {
        boolean isBeginning = state == State.INSTALLING && fence.takesEarlierTickets();
        return (isBeginning || state == State.HOLDING || state == State.HANDED) && !isHoldOver;
    }

    void onPong(ProcessId from, ToOwner.Pong pong) {
        admission.onPong(from, pong);
    }

    /** Whether anything may be admitted now. */
    boolean isOpen() {
        return state == State.SERVING;
    }

    VolumeRecord record() {
        return record;
    }

    // ---- completions

    @Override
    public void onDecided(OwnedPart part, ToIngress answer) {
        entrance.onDecided(part);
        answers.answer(part, answer);
        if (isServing()) {
            flushes.answerReady();
            controls.answerReady();
            changes.answerReady();
            unmaps.answerReady();
            admission.advance(part.host);
            fence.forgetIfIdle(part.host);
        }
        MoveOut moving = move;
        if (moving != null) {
            moving.onDecided();
        }
        Barrier current = barrier;
        if (current != null) {
            current.onDecided();
        }
    }

    /** Called after an fsync has completed flushes, which other requests may be waiting for. */
    private void onFlushed() {
        if (isServing()) {
            controls.answerReady();
            changes.answerReady();
        }
        if (move != null) {
            move.onDecided();
        }
        if (barrier != null) {
            barrier.onDecided();
        }
    }

    /** Creates an fsync of all acknowledged writes, for a barrier. */
    GroupFsync fsync(Runnable done) {
        return new GroupFsync(record, pool, DirtyChunks.all(), context, done, this::onFenced);
    }

    @Override
    public boolean isTooOld(OwnedPart part) {
        return fence.isTooOld(part);
    }

    @Override
    public void onFenced(long epoch) {
        depose(epoch, null, false);
    }

    @Override
    public @Nullable ToIngress answerIfDropped(OwnedPart part) {
        ToIngress answer = controls.answerIfDropped(part);
        if (answer == null) {
            answer = changes.answerIfDropped(part);
        }
        return answer != null ? answer : unmaps.answerIfDropped(part);
    }

    @Override
    public void onFind(OwnedPart part, List<ByteRange> ranges) {
        long layer = copyPointReuse.find(record, ranges, context.clock().nanos());
        byte[] found = layer == 0 ? new byte[0] : ByteBuffer.allocate(8).putLong(layer).array();
        issuer.decide(part, part.done(Payload.of(found), new int[0]));
    }

    @Override
    public void onChange(OwnedPart part, ReservationChange change) {
        changes.submit(part, change);
    }

    // ---- aborts, resets and closes

    ResetPropagation resets() {
        return resets;
    }

    void onResetConfirmed(ProcessId from, ToOwner.ResetConfirmed told) {
        if (told.accessEpoch() == accessEpoch) {
            resets.onConfirmed(from, told.number());
        }
    }

    void onControl(ProcessId from, ToOwner.Control message) {
        if (message.isUnmapFence()) {
            unmaps.onRequest(from, message);
        } else if (message.scope().isOfAll() && !entrance.mappings().isMapped(message.host())) {
            context.proof().afterBarrier(() -> onResetByUnmapped(from, message));
        } else {
            controls.onControl(from, message, entrance.number());
        }
    }

    /** If the host is still unmapped in a current view, its reset affects only its own session. */
    private void onResetByUnmapped(ProcessId from, ToOwner.Control message) {
        boolean isMapped = entrance.mappings().isMapped(message.host());
        controls.onControl(
                from, isMapped ? message : message.with(ToOwner.Scope.NEXUS), entrance.number());
    }

    // ---- moves

    void startMove(MoveOut starting) {
        move = starting;
        starting.start();
    }

    /** Stops admitting, so that the admitted parts drain. */
    void hold() {
        state = State.HOLDING;
    }

    /** Returns the number of admitted parts that have not completed. */
    int undecided() {
        return issuer.undecided().size() + flushes.count();
    }

    /**
     * Stops admitting and aborting, so that the fence state can be handed over. Aborts are
     * redirected to the next serving owner, which may be this one again.
     */
    void freeze() {
        Check.invariant(undecided() == 0, "%s would be handed over with admitted parts", id);
        state = State.HANDED;
        controls.cancelAll();
        unmaps.cancelAll();
    }

    /** Ends the hold by rejecting the queued parts. Their hosts retry once an owner is serving. */
    void endHold() {
        isHoldOver = true;
        fence.takeWaiting().forEach(answers::answerRefused);
    }

    /** Resumes after a failed move. */
    void endMove() {
        move = null;
        resume();
    }

    // ---- layer changes

    /** Whether a layer change is in progress, which excludes a move. */
    boolean isAtBarrier() {
        return barrier != null;
    }

    void onBarrier(ProcessId from, ToOwner.Barrier message) {
        Barrier current = barrier;
        if (message.isOver()) {
            if (current != null && current.isOf(from, message)) {
                current.onRelease();
            }
        } else if (state != State.SERVING || move != null || current != null) {
            request(from, message).onProblem("another change of it is in progress");
        } else {
            startBarrier(new Barrier(this, context, request(from, message)));
        }
    }

    private BarrierRequest request(ProcessId from, ToOwner.Barrier message) {
        return new BarrierRequest(context, id, from, message.id());
    }

    private void startBarrier(Barrier starting) {
        barrier = starting;
        starting.start();
    }

    @Override
    public void onFormat(OwnedPart part) {
        if (move != null || barrier != null) {
            // Like any layer change, it conflicts with a move or barrier. The host may retry.
            issuer.decide(part, part.refused(accessEpoch, true, context.ticks().fresh()));
        } else {
            startBarrier(new Format(this, context, issuer, part).barrier());
        }
    }

    /** Resumes after a layer change was applied or abandoned. */
    void endBarrier() {
        fence.forgetEndedImports(id);
        barrier = null;
        resume();
    }

    /** Resumes admitting. */
    private void resume() {
        if (state == State.HOLDING || state == State.HANDED) {
            state = State.SERVING;
            isHoldOver = false;
            context.post().broadcast(serving());
            controls.answerReady();
            admission.advanceAll();
        }
    }

    // ---- time and limits

    /**
     * Rejects expired parts and resends pings. Returns the node that the volume should move to, or
     * null.
     */
    @Nullable NodeId onTimer() {
        if (state != State.SERVING) {
            return null;
        }
        admission.advanceAll();
        controls.onTimer();
        return move == null ? traffic.chooseTarget(context.clock().nanos()) : null;
    }

    /** Checks the invariants above, between two tasks of the shard. */
    void checkInvariants() {
        Check.invariant(
                isServing() || undecided() == 0, "%s has admitted parts while it is %s", id, state);
        Check.invariant(
                record.accessEpoch() == accessEpoch,
                "%s has the record of another access epoch",
                id);
        Check.invariant(
                (state == State.DEPOSED) == (deposedBy > accessEpoch),
                "%s is %s, which contradicts the epoch that it has seen",
                id,
                state);
        Check.invariant(
                move == null || barrier == null, "%s has a move and a layer change at once", id);
        boolean isHeld = state == State.HOLDING || state == State.HANDED;
        Check.invariant(
                !isHeld || move != null || barrier != null,
                "%s is %s, and nothing would end that",
                id,
                state);
    }
}
