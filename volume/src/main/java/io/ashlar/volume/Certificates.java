package io.ashlar.volume;

import io.ashlar.common.VolumeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest fence certificates of this process, in memory. Each change of owner is also logged.
 * Path switches are logged at debug level, and summarized in at most one line a minute. The two
 * kinds are kept apart, so that a host whose paths flap does not evict changes of owner. Safe for
 * use by any thread.
 */
public final class Certificates {
    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);

    /** Maximum certificates of each kind, per volume and in total. */
    private static final int PER_VOLUME_MAX = 16;

    private static final int MAX = 1024;

    private static final long SUMMARY_NANOS = 60_000_000_000L;

    private final Deque<FenceCertificate> changes = new ArrayDeque<>();
    private final Deque<FenceCertificate> switches = new ArrayDeque<>();

    private OptionalLong summarizedNanos = OptionalLong.empty();
    private int switchesSinceSummary;

    /** Stores and logs a certificate. */
    public synchronized void add(FenceCertificate certificate) {
        switch (certificate) {
            case FenceCertificate.OwnerChange change -> {
                keep(changes, change);
                LOG.info(
                        "fence certificate: {} {} from {} at {} to {} at {}: {} groups confirmed,"
                                + " {} drained, {} held, tickets {}, pause {} ms, install {} ms",
                        change.volume(),
                        change.cause(),
                        change.former(),
                        change.formerEpoch(),
                        change.owner(),
                        change.accessEpoch(),
                        change.confirmations().size(),
                        change.drained(),
                        change.held(),
                        change.ticketsTaken() ? "taken" : "refused",
                        millis(change.pauseNanos()),
                        millis(change.times().installed() - change.times().committed()));
            }
            case FenceCertificate.IngressSwitch change -> {
                keep(switches, change);
                summarize(change);
                LOG.debug(
                        "fence certificate: {} at {}: host {} switched from {} to {}, mark {},"
                                + " {} drained in {} ms",
                        change.volume(),
                        change.accessEpoch(),
                        change.host(),
                        change.former(),
                        change.ingress(),
                        change.mark(),
                        change.drained(),
                        millis(change.waitedNanos()));
            }
        }
    }

    private void summarize(FenceCertificate.IngressSwitch change) {
        switchesSinceSummary++;
        if (summarizedNanos.isPresent()
                && change.nanos() - summarizedNanos.getAsLong() < SUMMARY_NANOS) {
            return;
        }
        LOG.info(
                "path switches since the last report: {}; latest: host {} from {} to {} on {}",
                switchesSinceSummary,
                change.host(),
                change.former(),
                change.ingress(),
                change.volume());
        summarizedNanos = OptionalLong.of(change.nanos());
        switchesSinceSummary = 0;
    }

    private static double millis(long nanos) {
        return Math.round(nanos / 1e4) / 1e2;
    }

    private static void keep(Deque<FenceCertificate> ring, FenceCertificate newest) {
        int ofVolume = 1;
        for (Iterator<FenceCertificate> each = ring.descendingIterator(); each.hasNext(); ) {
            if (each.next().volume().equals(newest.volume()) && ++ofVolume > PER_VOLUME_MAX) {
                each.remove();
            }
        }
        ring.addLast(newest);
        if (ring.size() > MAX) {
            ring.removeFirst();
        }
    }

    /** Returns a volume's certificates: owner changes, then ingress switches, each oldest first. */
    public synchronized List<FenceCertificate> of(VolumeId volume) {
        List<FenceCertificate> found = new ArrayList<>();
        changes.stream().filter(c -> c.volume().equals(volume)).forEach(found::add);
        switches.stream().filter(c -> c.volume().equals(volume)).forEach(found::add);
        return found;
    }
}
