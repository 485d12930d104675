package io.ashlar.control.notify;

import io.ashlar.metadata.health.ClusterEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Decides when a channel is told that conditions are resolved. Each must be absent for a time that
 * doubles whenever it recurs, so that flapping gives few messages. Not thread-safe.
 */
final class Endings {

    /** How long a resolved condition waits for the others of its message. */
    private static final long HOLD_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /** How long it then waits for those of other messages that are about to be resolved. */
    private static final long GATHER_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Map<ClusterEvent, Long> absentSinceNanos = new HashMap<>();
    private long noneDueNanos;

    /** Processes one round, and returns the resolutions that are due. */
    List<ClusterEvent> due(Ledger ledger, Findings findings, long nowNanos, long nowMillis) {
        List<ClusterEvent> open = ledger.open();
        List<ClusterEvent> absent =
                open.stream().filter(entry -> !findings.mayLast(entry)).toList();
        absentSinceNanos.keySet().retainAll(Set.copyOf(absent));
        // Negative while the quiet time lasts.
        Map<ClusterEvent, Long> resolvedForNanos = new HashMap<>();
        for (ClusterEvent entry : absent) {
            long quiet = TimeUnit.MILLISECONDS.toNanos(ledger.quietMillis(entry, nowMillis));
            resolvedForNanos.put(
                    entry,
                    nowNanos - absentSinceNanos.computeIfAbsent(entry, _ -> nowNanos) - quiet);
        }
        ToLongFunction<ClusterEvent> resolvedFor =
                entry -> resolvedForNanos.getOrDefault(entry, Long.MIN_VALUE);
        Set<Long> unfinished =
                open.stream()
                        .filter(entry -> resolvedFor.applyAsLong(entry) < 0)
                        .map(ClusterEvent::beganMillis)
                        .collect(Collectors.toSet());
        List<ClusterEvent> resolved =
                open.stream().filter(entry -> resolvedFor.applyAsLong(entry) >= 0).toList();
        Set<Long> dueMessages =
                resolved.stream()
                        .filter(entry ->
                                !unfinished.contains(entry.beganMillis())
                                        || resolvedFor.applyAsLong(entry) >= HOLD_NANOS_MAX)
                        .map(ClusterEvent::beganMillis)
                        .collect(Collectors.toSet());
        if (dueMessages.isEmpty()) {
            noneDueNanos = nowNanos;
        }
        boolean isGathering =
                nowNanos - noneDueNanos <= GATHER_NANOS
                        && resolvedForNanos.values().stream()
                                .anyMatch(nanos -> nanos < 0 && nanos >= -GATHER_NANOS);
        return isGathering
                ? List.of()
                : resolved.stream()
                        .filter(entry -> dueMessages.contains(entry.beganMillis()))
                        .toList();
    }
}
