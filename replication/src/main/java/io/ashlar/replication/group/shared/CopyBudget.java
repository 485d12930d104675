package io.ashlar.replication.group.shared;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Throttles a process's catch-up copies across all groups of which it is primary. There are two
 * limits: unacknowledged bytes per learner, set by the learner ({@link LearnShare}) since it
 * catches up from many primaries at once; and bytes per second, which yields to host I/O.
 *
 * <p>The rate halves, down to a floor, while many host requests are queued or their latency is well
 * above its recent minimum. It then rises in small steps. It is never zero, so every rebuild
 * finishes, and it is at its maximum while hosts are idle. A copy's {@link Pace} says which rate
 * applies to it. All copies count as in flight.
 *
 * <p>Chunks are striped over all devices, so the floor and the measures of host load are per
 * device. While hosts leave the devices mostly unused, the rate rises quickly and tolerates more
 * latency.
 *
 * <p>Thread-safe. Each method is one short critical section, and the request counters are
 * lock-free. The caller supplies the time.
 */
public final class CopyBudget {
    /** Interval between rate adjustments. */
    static final long STEP_NANOS = 100_000_000L;

    /** The number of outstanding host requests per device from which the node counts as busy. */
    static final int QUEUED_MIN = 64;

    /**
     * Latency counts as elevated above this multiple of its recent minimum, and above the absolute
     * minimum below.
     */
    private static final double RISEN_TIMES = 1.5;

    private static final long RISEN_NANOS_MIN = 1_000_000L;

    /**
     * The load is light while host requests occupy each device for less than this part of the time.
     */
    private static final double LIGHT_LOAD = 0.1;

    /** Under a light load these replace the two thresholds above: a single seek exceeds those. */
    private static final double LIGHT_RISEN_TIMES = 3;

    private static final long LIGHT_RISEN_NANOS_MIN = 5_000_000L;

    /** The factor by which the rate rises in each step under a light load. */
    private static final double LIGHT_GROWTH = 1.25;

    /** Hosts count as idle after this long without a request. */
    private static final long IDLE_NANOS = 500_000_000L;

    /** The recent minimum covers between one and two of these windows. */
    private static final long BEST_NANOS = 15_000_000_000L;

    /** Each step's mean latency enters the moving average with weight {@code 1 / SMOOTHING}. */
    private static final int SMOOTHING = 4;

    /** The number of increases from the floor to twice the floor. */
    private static final int STEPS_UP = 8;

    /** How long unused rate accumulates. */
    private static final long BURST_NANOS = STEP_NANOS;

    /**
     * While host I/O is waiting, how long one group's catch-up excludes this process's other
     * groups.
     */
    static final long EXCLUSIVE_NANOS = 60_000_000_000L;

    private static final long SECOND = 1_000_000_000L;

    /** The rate that limits a copy. */
    public enum Pace {
        /** None. */
        UNLIMITED,
        /** The maximum, whatever the hosts do. */
        CEILING,
        /** The rate that yields to hosts. */
        YIELDING,
        /** The minimum, while less redundant groups are copying. */
        FLOOR
    }

    private record CatchUp(int rank, long sinceNanos) {}

    private static final class InFlight {
        long bytes;
    }

    /**
     * The latency of one kind of host request. Updated by any thread, and evaluated at each step.
     */
    private static final class Latency {
        private final LongAdder ended = new LongAdder();
        private final LongAdder endedNanos = new LongAdder();
        private long endedBefore;
        private long endedNanosBefore;
        private double smoothed;
        private double best = Double.MAX_VALUE;
        private double bestBefore = Double.MAX_VALUE;
        private long bestNanos;

        /** The sum of the latencies since the last step. */
        long busyNanos() {
            return endedNanos.sum() - endedNanosBefore;
        }

        /** Whether latency is well above its recent minimum. False if there were no requests. */
        boolean hasRisen(long nowNanos, boolean isLight) {
            long endedNow = ended.sum();
            long nanosNow = endedNanos.sum();
            long count = endedNow - endedBefore;
            double mean = count == 0 ? 0 : (double) (nanosNow - endedNanosBefore) / count;
            endedBefore = endedNow;
            endedNanosBefore = nanosNow;
            if (count == 0) {
                return false;
            }
            smoothed = smoothed == 0 ? mean : smoothed + (mean - smoothed) / SMOOTHING;
            if (nowNanos - bestNanos > BEST_NANOS) {
                bestBefore = best;
                best = Double.MAX_VALUE;
                bestNanos = nowNanos;
            }
            best = Math.min(best, smoothed);
            return smoothed > (isLight ? LIGHT_RISEN_NANOS_MIN : RISEN_NANOS_MIN)
                    && smoothed
                            > (isLight ? LIGHT_RISEN_TIMES : RISEN_TIMES)
                                    * Math.min(best, bestBefore);
        }
    }

    private final LongAdder begun = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private final Latency reads = new Latency();
    private final Latency writes = new Latency();
    private final Map<ProcessId, InFlight> inFlight = new TreeMap<>(CopyBudget::compare);
    private final Map<PgId, CatchUp> catchUps = new TreeMap<>();
    private final CopyPriority priority = new CopyPriority();
    private int devices = 1;
    private double load;
    private long floor;
    private long ceiling;
    private double rate;
    private double credit;
    private double ceilingCredit;
    private double floorCredit;
    private boolean seen;
    private long creditNanos;
    private long stepNanos;
    private long busyNanos;
    private long endedBefore;

    /**
     * @param floor bytes per second that are always allowed
     * @param ceiling bytes per second while hosts are idle
     */
    public CopyBudget(long floor, long ceiling) {
        this.floor = floor;
        this.ceiling = ceiling;
        this.rate = ceiling;
    }

    private static int compare(ProcessId one, ProcessId other) {
        NodeId node = one.node();
        int byNode = node.compareTo(other.node());
        return byNode != 0 ? byNode : Long.compare(one.incarnation(), other.incarnation());
    }

    /**
     * Changes the limits.
     *
     * @param deviceFloor the floor for each device
     */
    public synchronized void limit(long deviceFloor, long newCeiling, int deviceCount) {
        devices = Math.max(1, deviceCount);
        floor = Math.min(newCeiling, deviceFloor * devices);
        ceiling = newCeiling;
        rate = Math.clamp(rate, floor, ceiling);
    }

    // ---- host requests

    /**
     * Records the arrival of a host request. {@link #requestEnded} or {@link #requestDropped} must
     * follow.
     */
    public void requestBegan() {
        begun.increment();
    }

    /** Records a served request and its latency. */
    public void requestEnded(boolean isRead, long tookNanos) {
        Latency latency = isRead ? reads : writes;
        latency.endedNanos.add(tookNanos);
        latency.ended.increment();
    }

    /** Records a redirected or rejected request, whose latency is not counted. */
    public void requestDropped() {
        dropped.increment();
    }

    /** Adjusts the rate to host latency. Must be called frequently, from any shard. */
    public synchronized void onTick(long nowNanos) {
        if (!seen) {
            seen = true;
            stepNanos = nowNanos;
            creditNanos = nowNanos;
            busyNanos = nowNanos - IDLE_NANOS;
            return;
        }
        if (nowNanos - stepNanos < STEP_NANOS) {
            return;
        }
        refill(nowNanos);
        double busy = (double) (reads.busyNanos() + writes.busyNanos()) / (nowNanos - stepNanos);
        load = Math.max(busy, load + (busy - load) / SMOOTHING);
        stepNanos = nowNanos;
        long endedNow = reads.ended.sum() + writes.ended.sum() + dropped.sum();
        long waiting = begun.sum() - endedNow;
        boolean isBusy = endedNow != endedBefore || waiting > 0;
        endedBefore = endedNow;
        boolean wasIdle = nowNanos - busyNanos > IDLE_NANOS;
        if (isBusy) {
            busyNanos = nowNanos;
        }
        boolean isIdle = nowNanos - busyNanos > IDLE_NANOS;
        boolean isLight = load < LIGHT_LOAD * devices && waiting <= devices;
        boolean hasRisen = reads.hasRisen(nowNanos, isLight) | writes.hasRisen(nowNanos, isLight);
        if (isIdle) {
            rate = ceiling;
        } else if (wasIdle && !isLight) {
            rate = floor;
        } else if (hasRisen || waiting >= (long) QUEUED_MIN * devices) {
            rate = Math.max(floor, rate / 2);
        } else if (isLight) {
            rate = Math.min(ceiling, rate * LIGHT_GROWTH);
        } else {
            rate = Math.min(ceiling, rate + (double) floor / STEPS_UP);
        }
    }

    private void refill(long nowNanos) {
        double seconds = (double) (nowNanos - creditNanos) / SECOND;
        credit = Math.min(burst(rate), credit + rate * seconds);
        ceilingCredit = Math.min(burst(ceiling), ceilingCredit + ceiling * seconds);
        floorCredit = Math.min(burst(floor), floorCredit + floor * seconds);
        creditNanos = nowNanos;
    }

    private static double burst(double bytesPerSecond) {
        return bytesPerSecond * BURST_NANOS / SECOND;
    }

    // ---- copies

    public CopyPriority priority() {
        return priority;
    }

    /**
     * Tries to start a copy; on success, {@link #end} must follow. A learner with nothing in flight
     * is never limited by its share.
     *
     * @param share the bytes that the learner allows this process to have in flight
     */
    public synchronized boolean begin(
            ProcessId learner, long share, int bytes, Pace pace, long nowNanos) {
        if (!seen) {
            onTick(nowNanos);
        }
        refill(nowNanos);
        InFlight its = inFlight.get(learner);
        boolean fits = its == null || its.bytes + bytes <= share;
        if (!fits
                || (pace == Pace.FLOOR && floorCredit < 0)
                || (pace != Pace.UNLIMITED && ceilingCredit < 0)
                || (pace == Pace.YIELDING && credit < 0)) {
            return false;
        }
        if (its == null) {
            its = new InFlight();
            inFlight.put(learner, its);
        }
        its.bytes += bytes;
        credit -= pace == Pace.YIELDING ? bytes : 0;
        floorCredit -= pace == Pace.FLOOR ? bytes : 0;
        ceilingCredit -= pace == Pace.UNLIMITED ? 0 : bytes;
        return true;
    }

    /** Refunds rate for bytes that did not have to be copied. */
    public synchronized void refund(long bytes, Pace pace) {
        if (pace == Pace.YIELDING) {
            credit = Math.min(burst(rate), credit + bytes);
        }
        if (pace == Pace.FLOOR) {
            floorCredit = Math.min(burst(floor), floorCredit + bytes);
        }
        if (pace != Pace.UNLIMITED) {
            ceilingCredit = Math.min(burst(ceiling), ceilingCredit + bytes);
        }
    }

    /** Releases in-flight bytes that were acknowledged or abandoned. */
    public synchronized void end(ProcessId learner, long bytes) {
        InFlight its = inFlight.get(learner);
        if (its != null) {
            its.bytes -= bytes;
            if (its.bytes <= 0) {
                inFlight.remove(learner);
            }
        }
    }

    // ---- learners

    /**
     * Whether a group may start a catch-up. While host I/O is waiting, one group per device catches
     * up at a time: each learner adds a replica to every write, so concurrent catch-ups cost more
     * than sequential ones. A group excludes others for at most a minute, since only its own disk
     * may be slow, and never a group of a lower {@linkplain CopyPriority rank}.
     */
    public synchronized boolean mayStartCatchUp(PgId pg, int rank, long nowNanos) {
        if (!yields()) {
            return true;
        }
        int others = 0;
        for (Map.Entry<PgId, CatchUp> other : catchUps.entrySet()) {
            if (!other.getKey().equals(pg)
                    && other.getValue().rank <= rank
                    && nowNanos - other.getValue().sinceNanos < EXCLUSIVE_NANOS) {
                others++;
            }
        }
        return others < devices;
    }

    /** The number of groups that have learners. */
    public synchronized int catchUps() {
        return catchUps.size();
    }

    /** Records whether a group has learners. Must be called whenever that may have changed. */
    public synchronized void setHasLearners(PgId pg, boolean hasLearners, int rank, long nowNanos) {
        if (hasLearners) {
            CatchUp known = catchUps.get(pg);
            catchUps.put(pg, new CatchUp(rank, known == null ? nowNanos : known.sinceNanos));
        } else {
            catchUps.remove(pg);
        }
    }

    /** Whether background work should yield to host I/O, because the rate is near its floor. */
    public synchronized boolean yields() {
        return rate < ceiling && rate <= 2.0 * floor;
    }

    /** Returns the current rate limit. */
    public synchronized long bytesPerSecond() {
        return (long) rate;
    }

    /** Returns the bytes that learners have not acknowledged. */
    public synchronized long bytesInFlight() {
        return inFlight.values().stream().mapToLong(its -> its.bytes).sum();
    }
}
