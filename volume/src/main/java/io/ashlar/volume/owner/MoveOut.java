package io.ashlar.volume.owner;

import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.MoveResult.Code;
import io.ashlar.volume.MoveSettings;
import io.ashlar.volume.owner.ownership.OwnerContext;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.wire.Transfer;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A planned move of one volume, at its current owner (docs/dev/protocol.md, "Moves"). Owned by the
 * volume shard.
 *
 * <pre>
 * OFFERED --Ready--> DRAINING --drained--> HANDED_OVER --Taken--> COMMITTING --the view shows it--> OVER
 *    |                  |                       |                     |
 *    +------------------+--- timeout: the owner +                     +-- timeout, or unknown:
 *                            resumes                                      the epoch is raised
 * </pre>
 *
 * <p>The owner can resume at any time until it submits the Raft command: the handed-over state has
 * no effect without that command, and a later attempt replaces it. After submission, the outcome is
 * unknown until the command is answered or the access epoch changes, and the owner admits nothing
 * meanwhile. On a timeout, it takes the volume over from itself at the next access epoch. Either
 * that applies first and the move never will, or the move has already applied.
 */
final class MoveOut {
    private static final Logger LOG = LoggerFactory.getLogger(MoveOut.class);

    private enum Phase {
        OFFERED,
        DRAINING,
        HANDED_OVER,
        COMMITTING,
        OVER
    }

    private final OwnedVolume volume;
    private final OwnerContext context;
    private final MoveSettings settings;
    private final ProcessId target;
    private final Transfer.Cause cause;
    private final long number;
    private final Consumer<MoveResult> done;
    private final long requestedNanos;
    private long heldNanos;
    private int drained;
    private Phase phase = Phase.OFFERED;
    private boolean isAborting;
    private Shard.@Nullable Cancellable timer;

    /**
     * @param number the move's id, higher than all earlier ones in this process
     * @param done called once, with the result
     */
    MoveOut(
            OwnedVolume volume,
            OwnerContext context,
            ProcessId target,
            Transfer.Cause cause,
            long number,
            Consumer<MoveResult> done) {
        this.volume = volume;
        this.context = context;
        this.settings = context.settings().moves();
        this.target = target;
        this.cause = cause;
        this.number = number;
        this.done = done;
        this.requestedNanos = context.clock().nanos();
    }

    void start() {
        LOG.info(
                "{} at access epoch {} is moving to {} ({})",
                volume.id,
                volume.accessEpoch,
                target,
                cause);
        if (!send(new Transfer.Offer(volume.id, volume.accessEpoch, number))) {
            fail(Code.NOT_READY, "there is no connection to it");
            return;
        }
        after(settings.offerMax(), () -> fail(Code.NOT_READY, "it does not answer"));
    }

    void onReady(ProcessId from, Transfer.Ready ready) {
        if (phase != Phase.OFFERED || !isMine(from, ready)) {
            return;
        }
        phase = Phase.DRAINING;
        heldNanos = context.clock().nanos();
        drained = volume.undecided();
        if (!context.rules().has(Rule.HAND_OVER_FROZEN)) {
            handOver();
            return;
        }
        volume.hold();
        after(
                settings.drainMax(),
                () -> fail(Code.NOT_DRAINED, "admitted commands are still in flight"));
        onDecided();
    }

    /** Called when an admitted part completes. */
    void onDecided() {
        if (phase == Phase.DRAINING && volume.undecided() == 0) {
            handOver();
        }
    }

    private void handOver() {
        phase = Phase.HANDED_OVER;
        if (context.rules().has(Rule.HAND_OVER_FROZEN)) {
            volume.freeze();
        }
        long now = context.clock().nanos();
        boolean isImplicit = cause == Transfer.Cause.IMPLICIT;
        boolean isSent =
                send(
                        new Transfer.State(
                                volume.id,
                                volume.accessEpoch,
                                number,
                                cause,
                                now - requestedNanos,
                                now - heldNanos,
                                drained,
                                volume.fence().waiting(),
                                volume.fence()
                                        .handOver(
                                                volume.traffic().nextDwellNanos(now, isImplicit))));
        if (isSent) {
            after(holdLeft(), () -> fail(Code.NOT_READY, "it did not confirm the hand-over"));
        } else {
            fail(Code.NOT_READY, "the connection to it broke");
        }
    }

    void onTaken(ProcessId from, Transfer.Taken taken) {
        if (phase != Phase.HANDED_OVER || !isMine(from, taken)) {
            return;
        }
        phase = Phase.COMMITTING;
        after(holdLeft(), this::onHoldOver);
        context.metadata()
                .submit(
                        new VolumeCommand.MoveOwnership(volume.id, volume.accessEpoch, target),
                        context.shard(),
                        this::onOutcome);
    }

    private void onOutcome(Outcome outcome) {
        context.readView().run();
        if (phase == Phase.OVER) {
            return; // the view already showed the outcome
        }
        switch (outcome) {
            case Outcome.Applied applied ->
                    LOG.error(
                            "{} was moved at {}, but the view does not show it",
                            volume.id,
                            applied);
            case Outcome.Rejected(_, _, String message) -> {
                if (!isAborting) {
                    fail(Code.REJECTED, message); // final: the command was not applied
                }
            }
            case Outcome.Unknown(String message) -> {
                LOG.warn("whether {} has moved is unknown: {}", volume.id, message);
                abort();
            }
        }
    }

    /** Commands cannot be held any longer, and the move's outcome is unknown. */
    private void onHoldOver() {
        volume.endHold();
        abort();
    }

    private void abort() {
        if (isAborting || phase == Phase.OVER) {
            return;
        }
        if (!context.rules().has(Rule.MOVE_OUTCOME)) {
            fail(Code.GIVEN_UP, "");
            return;
        }
        isAborting = true;
        LOG.warn("aborting the move of {} to {}", volume.id, target);
        Retake.begin(volume, context, () -> phase == Phase.OVER);
    }

    /**
     * Called when this process no longer owns the volume at this access epoch.
     *
     * @param newer the volume's record, if the view already shows the change
     */
    void onDeposed(@Nullable VolumeRecord newer) {
        if (phase == Phase.OVER) {
            return;
        }
        end();
        long epoch = newer == null ? volume.accessEpoch + 1 : newer.accessEpoch();
        Code code;
        if (newer != null && newer.isHandedOver() && newer.owner().equals(target)) {
            code = Code.MOVED;
            context.counters().moved.increment();
        } else {
            boolean isOwn = newer != null && newer.owner().equals(context.post().self());
            code = isOwn ? Code.GIVEN_UP : Code.OVERTAKEN;
            context.counters().notMoved.increment();
        }
        done.accept(new MoveResult(code, epoch, ""));
    }

    private void fail(Code code, String detail) {
        if (phase == Phase.OVER) {
            return;
        }
        LOG.info("{} does not move to {}: {} {}", volume.id, target, code, detail);
        end();
        context.counters().notMoved.increment();
        volume.traffic().onFailed(context.clock().nanos());
        volume.endMove();
        done.accept(new MoveResult(code, volume.accessEpoch, detail));
    }

    private void end() {
        phase = Phase.OVER;
        if (timer != null) {
            timer.cancel();
        }
    }

    private boolean isMine(ProcessId from, Transfer message) {
        return from.equals(target)
                && message.move() == number
                && message.accessEpoch() == volume.accessEpoch;
    }

    private Duration holdLeft() {
        long left = heldNanos + settings.holdMax().toNanos() - context.clock().nanos();
        return Duration.ofNanos(Math.max(0, left));
    }

    /** Sets the current phase's timer, replacing the previous one. */
    private void after(Duration delay, Runnable task) {
        if (timer != null) {
            timer.cancel();
        }
        timer = context.shard().schedule(delay.toNanos(), task);
    }

    private boolean send(Transfer message) {
        return context.post().send(target.node(), message);
    }
}
