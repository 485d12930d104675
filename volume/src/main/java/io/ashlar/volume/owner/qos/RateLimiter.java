package io.ashlar.volume.owner.qos;

/**
 * A rate limiter. A request is charged after it passes, so a large one is never blocked but delays
 * those that follow. Unused rate accumulates as burst credit. Thread-safe, since a node's loops
 * share a pool's limiter.
 */
public final class RateLimiter {
    /** The minimum credit, so that timer delays do not cost throughput. */
    private static final long CREDIT_NANOS_MIN = 100_000_000;

    private double perNano;
    private long creditNanos;

    /** The time until which all passed requests are paid for. In the past if there is credit. */
    private long paidNanos;

    /**
     * Changes the rate, keeping the amount of debt or credit.
     *
     * @param perSecond 0 for no limit
     * @param newCreditNanos the burst credit, as a duration at this rate
     */
    public synchronized void set(double perSecond, long newCreditNanos, long now) {
        double next = perSecond / 1e9;
        boolean isNew = perNano == 0 || next == 0;
        // Clamp to the credit first: days of idle time would overflow when scaled.
        long owedNanos = Math.max(paidNanos - now, -creditNanos);
        paidNanos = isNew ? now : now + (long) (owedNanos * (perNano / next));
        perNano = next;
        creditNanos = Math.max(CREDIT_NANOS_MIN, newCreditNanos);
    }

    /** Returns the rate, or 0 if there is no limit. */
    synchronized double perSecond() {
        return perNano * 1e9;
    }

    synchronized boolean isLimited() {
        return perNano > 0;
    }

    /** Returns how long a request must wait, or 0 if it may pass now. */
    public synchronized long waitNanos(long amount, long now) {
        return amount == 0 || perNano == 0 ? 0 : Math.max(0, paidNanos - now);
    }

    /** Charges a request that passes. */
    public synchronized void pay(long amount, long now) {
        if (amount > 0 && perNano > 0) {
            paidNanos = Math.max(paidNanos, now - creditNanos) + nanosFor(amount);
        }
    }

    /** Returns how long this amount takes at the current rate. */
    synchronized long nanosFor(long amount) {
        return perNano == 0 ? 0 : (long) (amount / perNano);
    }
}
