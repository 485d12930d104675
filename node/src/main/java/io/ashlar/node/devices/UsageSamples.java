package io.ashlar.node.devices;

import io.ashlar.control.core.Growth;
import java.util.ArrayList;
import java.util.List;

/**
 * A bounded history of a node's used space over the last weeks. The interval grows with the
 * history. Immutable.
 *
 * @param all oldest first
 * @param intervalMillis minimum time between the last sample and the next
 */
record UsageSamples(List<Sample> all, long intervalMillis) {
    static final int SAMPLES_MAX = 512;
    static final long INTERVAL_MILLIS_MIN = 60_000;

    /** At this interval, the samples cover a little over three weeks. */
    static final long INTERVAL_MILLIS_MAX = 64 * INTERVAL_MILLIS_MIN;

    static final UsageSamples NONE = new UsageSamples(List.of(), INTERVAL_MILLIS_MIN);

    private static final double MILLIS_PER_DAY = 86_400_000.0;

    /**
     * The used space of all devices at one time.
     *
     * @param millis since 1970
     */
    record Sample(long millis, long usedBytes) {}

    UsageSamples {
        all = List.copyOf(all);
    }

    /**
     * Adds a sample if the interval has passed. When the list is full, every other sample is
     * dropped and the interval doubles; at the maximum interval, the oldest is dropped.
     */
    UsageSamples with(Sample sample) {
        if (!all.isEmpty()) {
            long since = sample.millis() - all.getLast().millis();
            if (since < 0) {
                return new UsageSamples(
                        List.of(sample), INTERVAL_MILLIS_MIN); // the clock was set back
            }
            if (since < intervalMillis) {
                return this;
            }
        }
        List<Sample> more = new ArrayList<>(all);
        more.add(sample);
        if (more.size() <= SAMPLES_MAX) {
            return new UsageSamples(more, intervalMillis);
        }
        if (intervalMillis >= INTERVAL_MILLIS_MAX) {
            return new UsageSamples(more.subList(1, more.size()), intervalMillis);
        }
        List<Sample> fewer = new ArrayList<>();
        for (int i = more.size() - 1; i >= 0; i -= 2) {
            fewer.addFirst(more.get(i));
        }
        return new UsageSamples(fewer, 2 * intervalMillis);
    }

    /** A least-squares fit, so that compactions and single deletes have little effect. */
    Growth growth() {
        if (all.size() < 2) {
            return Growth.UNKNOWN;
        }
        long first = all.getFirst().millis();
        double meanDay = 0;
        double meanUsed = 0;
        for (Sample sample : all) {
            meanDay += (sample.millis() - first) / MILLIS_PER_DAY / all.size();
            meanUsed += (double) sample.usedBytes() / all.size();
        }
        double above = 0;
        double below = 0;
        for (Sample sample : all) {
            double day = (sample.millis() - first) / MILLIS_PER_DAY - meanDay;
            above += day * (sample.usedBytes() - meanUsed);
            below += day * day;
        }
        return new Growth(
                below == 0 ? 0 : Math.round(above / below),
                all.size(),
                (all.getLast().millis() - first) / 1000);
    }
}
