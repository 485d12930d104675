package io.ashlar.volume.owner.qos;

import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.volume.owner.parts.HostFence;
import io.ashlar.volume.owner.parts.OwnedPart;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules one volume's connections whose next part is throttled by QoS limits or the {@link
 * VolumeWindow}, admitting one part per connection in round-robin order. Owned by the volume shard.
 *
 * <p>A throttled part is not admitted. It stays in its connection's queue, where aborts, resets,
 * path changes, reservation changes and moves apply to it, and its ticket ages. The fence is
 * checked again when its turn comes.
 */
public final class VolumeTurns {
    private record Turn(HostFence host, HostFence.Lane lane) {}

    private final Throttle throttle;
    private final Consumer<HostFence> admit;
    private final LoopQuota pool;
    private final Quota own = new Quota();
    private final VolumeWindow window;
    private final Deque<Turn> turns = new ArrayDeque<>();
    private QosLimits limits = QosLimits.NONE;
    private QosLimits poolLimits = QosLimits.NONE;
    private boolean isLimited;

    /** The connection being resumed. */
    private HostFence.@Nullable Lane called;

    public VolumeTurns(int pool, Throttle throttle, Consumer<HostFence> admit) {
        this.throttle = throttle;
        this.admit = admit;
        this.pool = throttle.pool(pool);
        this.window = new VolumeWindow(throttle.window(pool));
    }

    LoopQuota pool() {
        return pool;
    }

    /**
     * Applies new limits.
     *
     * @return whether they changed, in which case queued parts may now pass
     */
    public boolean set(QosLimits newLimits, QosLimits newPoolLimits, long now) {
        if (newLimits.equals(limits) && newPoolLimits.equals(poolLimits)) {
            return false;
        }
        if (!newLimits.equals(limits)) {
            long creditNanos = TimeUnit.SECONDS.toNanos(newLimits.burstSeconds());
            own.commands().set(newLimits.iops(), creditNanos, now);
            own.bytes().set(newLimits.bytesPerSecond(), creditNanos, now);
        }
        limits = newLimits;
        poolLimits = newPoolLimits;
        isLimited = !limits.isNone() || !poolLimits.isNone();
        endTurns();
        return true;
    }

    /** Like {@link #set}, for the volume's priority and its pool's latency target. */
    public boolean setPriority(VolumePriority priority, long targetMicros, long now) {
        boolean isChanged = window.set(priority, TimeUnit.MICROSECONDS.toNanos(targetMicros), now);
        if (isChanged) {
            endTurns();
        }
        return isChanged;
    }

    private void endTurns() {
        turns.forEach(turn -> turn.lane().isInTurn = false);
        turns.clear();
    }

    /** Called when an admitted part has completed. */
    public void onDecided(OwnedPart part) {
        if (part.windowCost > 0) {
            window.onDecided(part, throttle.nanos());
            if (isWaiting()) {
                throttle.resumeSoon();
            }
        }
    }

    /** Whether the part consumes nothing that is limited, and so may bypass throttled parts. */
    public boolean isFree(OwnedPart part) {
        return isUnlimited(part) && window.isFree(part);
    }

    private boolean isUnlimited(OwnedPart part) {
        return !isLimited || (own.isFree(part) && pool.isFree(part));
    }

    /**
     * Whether the part would wait so long that its host should retry later. An estimate from the
     * queue lengths; the age bound applies regardless.
     */
    public boolean isTooFarBack(HostFence.Lane lane, OwnedPart part) {
        if (!part.message.isFirst() || isUnlimited(part)) {
            return false;
        }
        long parts = (lane.waiting.size() + 1L) * Math.max(1, turns.size());
        return own.nanosFor(part, parts) > throttle.holdMaxNanos()
                || pool.nanosFor(part, parts) > throttle.holdMaxNanos();
    }

    /**
     * Whether a part that has passed the fence may be admitted now. If not, its connection is
     * queued.
     */
    public boolean pass(HostFence host, HostFence.Lane lane, OwnedPart part) {
        if (isFree(part)) {
            return true;
        }
        boolean isCalled = lane == called;
        if (!isCalled && lane.isInTurn) {
            return false;
        }
        long now = throttle.nanos();
        boolean isNext = isCalled || (turns.isEmpty() && !pool.isAwaited());
        if (isNext && waitNanos(part, now) == 0) {
            called = null;
            own.pay(part, now);
            pool.pay(part, now);
            window.onAdmitted(part, now);
            return true;
        }
        pool.want(this, part, ownWaitNanos(part, now), now);
        lane.isInTurn = true;
        if (isCalled) {
            turns.addFirst(new Turn(host, lane));
        } else {
            turns.addLast(new Turn(host, lane));
        }
        throttle.await(this);
        return false;
    }

    private long waitNanos(OwnedPart part, long now) {
        return Math.max(ownWaitNanos(part, now), pool.waitNanos(part, now));
    }

    private long ownWaitNanos(OwnedPart part, long now) {
        return Math.max(own.waitNanos(part, now), window.waitNanos(part, now));
    }

    boolean isWaiting() {
        return !turns.isEmpty();
    }

    /** Returns how long the next connection must wait. */
    long waitNanos(long now) {
        Turn next = turns.peek();
        OwnedPart part = next == null ? null : next.lane().waiting.peekFirst();
        return part == null ? 0 : waitNanos(part, now);
    }

    /** Admits one part of the next connection. Returns false if none may pass now. */
    boolean callNext() {
        for (Turn next = turns.poll(); next != null; next = turns.poll()) {
            next.lane().isInTurn = false;
            called = next.lane();
            admit.accept(next.host());
            if (called == null) {
                return true;
            }
            called = null;
            if (next.lane().isInTurn) {
                return false; // still throttled, and at the front again
            }
            // The connection is empty or waiting for something else, so try the next one.
        }
        return false;
    }
}
