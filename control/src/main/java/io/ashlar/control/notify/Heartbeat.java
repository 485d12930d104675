package io.ashlar.control.notify;

import io.ashlar.metadata.health.NotificationChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Requests a URL every minute, so that a service outside notices when that stops. Not thread-safe.
 */
final class Heartbeat {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(55);
    private static final int FAILURES_MIN = 3;
    private static final Notice NOTHING = new Notice("", List.of(), List.of());

    private final Courier courier;
    private Courier.@Nullable Delivery running;
    private @Nullable Long startedNanos;
    private int failures;

    Heartbeat(Courier courier) {
        this.courier = courier;
    }

    /** Starts a request if one is due. */
    void beat(NotificationChannel channel, long nowNanos) {
        if (running == null && isDue(nowNanos)) {
            running = courier.start(channel, NOTHING, _ -> true);
            startedNanos = nowNanos;
        }
    }

    private boolean isDue(long nowNanos) {
        return startedNanos == null || nowNanos - startedNanos >= PERIOD_NANOS;
    }

    /** The channel's error, if a request has ended and decides it. Single failures do not. */
    Optional<String> poll(Duration patience, long nowNanos) throws InterruptedException {
        Courier.Delivery delivery = running;
        Receipt receipt =
                delivery == null
                        ? null
                        : delivery.await(patience)
                                .orElseGet(() -> isDue(nowNanos) ? delivery.abort() : null);
        if (receipt == null) {
            return Optional.empty();
        }
        running = null;
        failures = receipt.isDelivered() ? 0 : Math.min(failures + 1, FAILURES_MIN);
        return failures == 0 || failures == FAILURES_MIN
                ? Optional.of(receipt.problem())
                : Optional.empty();
    }

    void close() {
        if (running != null) {
            running.abort();
        }
    }
}
