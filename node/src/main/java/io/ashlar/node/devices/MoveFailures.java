package io.ashlar.node.devices;

import io.ashlar.common.DeviceId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** For each source of a round, the failures since its last successful move. Not thread-safe. */
final class MoveFailures {
    private record Failure(String reason, long firstNanos, long lastNanos) {}

    private final Map<DeviceId, Failure> failures = new HashMap<>();

    void onFailed(DeviceId source, String reason, long nowNanos) {
        failures.merge(
                source,
                new Failure(reason, nowNanos, nowNanos),
                (earlier, _) -> new Failure(reason, earlier.firstNanos, nowNanos));
    }

    void onMoved(DeviceId source) {
        failures.remove(source);
    }

    /** The sources whose last failure is at least this old. */
    List<DeviceId> olderThan(Duration age, long nowNanos) {
        return failures.entrySet().stream()
                .filter(entry -> nowNanos - entry.getValue().lastNanos >= age.toNanos())
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * The last reason of each source that has stopped, or whose moves keep failing. A source with
     * many replicas would otherwise be reported only after each had failed.
     */
    Map<DeviceId, String> reasons(Predicate<DeviceId> hasStopped) {
        Map<DeviceId, String> reasons = new HashMap<>();
        failures.forEach((source, failure) -> {
            if (hasStopped.test(source)
                    || failure.lastNanos - failure.firstNanos >= BlockedDrains.FAILING_NANOS) {
                reasons.put(source, failure.reason);
            }
        });
        return reasons;
    }
}
