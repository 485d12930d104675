package io.ashlar.volume.owner;

import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.owner.ownership.OwnerContext;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.wire.ToOwner;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Quiesces a volume at its owner while its layers change (docs/dev/protocol.md, "Barriers"). Owned
 * by the volume shard.
 *
 * <pre>
 * DRAINING --drained--> HELD --the view shows other layers, or the change was refused--> OVER
 *     |                   |
 *     +-- timeout         +-- timeout: the access epoch is raised, so that a late change fails
 * </pre>
 *
 * <p>A snapshot's contents must never change, so all of its data is fsynced first.
 *
 * <p>If the frozen layer is the last one of a pool move, the volume stays quiesced until the move
 * completes, which raises its access epoch, or is postponed.
 *
 * <p>No change can be submitted under this access epoch until the owner reports that it holds.
 * After that, one may be in flight, so the owner admits nothing until it knows the outcome.
 */
final class Barrier {
    private static final Logger LOG = LoggerFactory.getLogger(Barrier.class);

    /** The timeout for a pool move's last layer doubles after this many layers. */
    private static final int LAYERS_PER_DOUBLING = 4;

    private static final int DOUBLINGS_MAX = 4;

    /** The requester of the layer change. */
    interface Requester {
        /** Returns how many of the volume's in-flight parts belong to the requester. */
        int ownParts();

        /** The volume is quiesced at this access epoch, so the change may be submitted. */
        void onHeld(long accessEpoch);

        /** The volume could not be quiesced. */
        void onProblem(String problem);

        /** The view shows the new layers, and the volume is about to resume. */
        void onChanged();
    }

    private enum Phase {
        DRAINING,
        HELD,
        OVER
    }

    private final OwnedVolume volume;
    private final OwnerContext context;
    private final Requester requester;
    private Phase phase = Phase.DRAINING;

    /** Whether the layers have changed since the barrier started. */
    private boolean hasOtherLayers;

    private Shard.@Nullable Cancellable timer;
    private @Nullable GroupFsync fsync;

    Barrier(OwnedVolume volume, OwnerContext context, Requester requester) {
        this.volume = volume;
        this.context = context;
        this.requester = requester;
    }

    void start() {
        if (context.rules().has(Rule.BARRIER_DRAIN)) {
            volume.hold();
            after(context.settings().moves().drainMax(), this::onNotDrained);
            onDecided();
        } else {
            onHeld();
        }
    }

    boolean isOf(ProcessId from, ToOwner.Barrier message) {
        return requester instanceof BarrierRequest request && request.isOf(from, message.id());
    }

    /** Called when an admitted part completes. */
    void onDecided() {
        if (phase != Phase.DRAINING
                || fsync != null
                || volume.undecided() != requester.ownParts()) {
            return;
        }
        if (GroupFsync.isNeeded(volume.record()) && context.rules().has(Rule.BARRIER_FORCES)) {
            fsync = volume.fsync(this::onHeld);
            fsync.start();
        } else {
            onHeld();
        }
    }

    private void onNotDrained() {
        end();
        requester.onProblem("its hosts' commands are still in flight");
    }

    private void onHeld() {
        phase = Phase.HELD;
        after(context.settings().moves().holdMax(), this::onTimeout);
        requester.onHeld(volume.accessEpoch);
    }

    /** The outcome of the change is unknown, and hosts cannot wait any longer. */
    private void onTimeout() {
        LOG.warn("{}: timed out waiting for the layer change", volume.id);
        if (context.rules().has(Rule.BARRIER_OUTCOME)) {
            volume.endHold();
            Retake.begin(volume, context, () -> phase == Phase.OVER);
        } else {
            end();
        }
    }

    /**
     * Handles a new view. If its layers differ, the change was applied, and writes go to the new
     * layer from now on.
     */
    void onView(boolean hasLayerChange) {
        if (hasLayerChange && isMoving()) {
            after(lastLayerTimeout(), this::onTimeout);
        }
        hasOtherLayers |= hasLayerChange;
        if (hasOtherLayers && !isMoving()) {
            requester.onChanged();
            end();
        }
    }

    /**
     * Returns the timeout for the last layer of a pool move. It grows with each attempt, or a move
     * would never finish on a busy machine. Hosts get BUSY meanwhile, and retry.
     */
    private Duration lastLayerTimeout() {
        long tries = PoolMoves.layers(context.metadata().state(), volume.id) / LAYERS_PER_DOUBLING;
        return context.settings()
                .moves()
                .holdMax()
                .multipliedBy(1L << Math.min(tries, DOUBLINGS_MAX));
    }

    /**
     * Whether the volume is held for a pool move. Uses the newest state, which is final for this
     * access epoch.
     */
    private boolean isMoving() {
        ControlState newest = context.metadata().state();
        VolumeRecord record = newest.volumes().get(volume.id);
        return context.rules().has(Rule.MOVE_HELD)
                && record != null
                && (record.pool() != volume.record().pool() || PoolMoves.isHeld(newest, record));
    }

    /** Called when the change was rejected by the control plane, or never submitted. */
    void onRelease() {
        end();
    }

    /** Called when this process no longer owns the volume at this access epoch. */
    void onDeposed() {
        phase = Phase.OVER;
        cancelTimer();
        cancelFsync();
    }

    private void end() {
        if (phase != Phase.OVER) {
            phase = Phase.OVER;
            cancelTimer();
            cancelFsync();
            volume.endBarrier();
        }
    }

    private void after(Duration delay, Runnable task) {
        cancelTimer();
        timer = context.shard().schedule(delay.toNanos(), task);
    }

    private void cancelFsync() {
        if (fsync != null) {
            fsync.cancel();
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
        }
    }
}
