package io.ashlar.node.startup;

import io.ashlar.common.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Examines the node's directories on a separate thread, so that a hung disk cannot block a health
 * request. Thread-safe.
 *
 * @param <T> what it finds
 */
final class DiskScan<T> {
    private static final Duration WAIT_MAX = Duration.ofMillis(100);

    private final Supplier<List<T>> scan;
    private final Duration interval;
    private final Clock clock;
    private volatile List<T> found;
    private @Nullable Thread thread;
    private long startNanos;

    /**
     * @param known the result until the first scan has ended
     * @param interval the least time between two scans
     */
    DiskScan(List<T> known, Supplier<List<T>> scan, Duration interval, Clock clock) {
        this.found = known;
        this.scan = scan;
        this.interval = interval;
        this.clock = clock;
    }

    /** Returns the previous result if the disks do not answer at once. */
    List<T> find() {
        try {
            newestScan().join(WAIT_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return found;
    }

    private synchronized Thread newestScan() {
        long now = clock.nanos();
        if (thread == null || (!thread.isAlive() && now - startNanos >= interval.toNanos())) {
            startNanos = now;
            thread = Thread.ofPlatform().name("disk-scan").daemon().start(() -> found = scan.get());
        }
        return thread;
    }
}
