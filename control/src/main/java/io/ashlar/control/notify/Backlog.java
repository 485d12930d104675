package io.ashlar.control.notify;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.metadata.health.ClusterEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides when a channel gets a message, so that one incident gives one, and one more when it is
 * over. Not thread-safe.
 */
final class Backlog {
    /** An incident's conditions appear within this time of each other. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final long GATHER_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** How long a resolved condition waits for the others of its message. */
    private static final long HOLD_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /** When each condition began to differ from what the channel was told. */
    private final Map<String, Long> sinceNanos = new HashMap<>();

    static String key(Condition condition) {
        return condition.code() + " " + condition.subject();
    }

    /**
     * Returns what is due; an empty notice if nothing is.
     *
     * @param wanted the conditions that need attention
     * @param present the keys of all that are not known to have ended, muted ones too
     */
    Notice due(
            String cluster,
            List<ClusterEvent> announced,
            List<Condition> wanted,
            Set<String> present,
            long nowNanos) {
        Set<String> known =
                announced.stream()
                        .map(ClusterEvent::key)
                        .collect(Collectors.toCollection(HashSet::new));
        List<Condition> raised =
                wanted.stream().filter(condition -> known.add(key(condition))).toList();
        List<ClusterEvent> ended =
                announced.stream().filter(event -> !present.contains(event.key())).toList();
        Set<String> changed =
                Stream.concat(raised.stream().map(Backlog::key), ended.stream().map(Backlog::endOf))
                        .collect(Collectors.toSet());
        sinceNanos.keySet().retainAll(changed);
        changed.forEach(key -> sinceNanos.putIfAbsent(key, nowNanos));

        ToLongFunction<String> age = key -> nowNanos - sinceNanos.getOrDefault(key, nowNanos);
        Set<Long> openMessages =
                announced.stream()
                        .filter(event -> present.contains(event.key()))
                        .map(ClusterEvent::beganMillis)
                        .collect(Collectors.toSet());
        List<ClusterEvent> resolved =
                ended.stream()
                        .filter(event ->
                                !openMessages.contains(event.beganMillis())
                                        || age.applyAsLong(endOf(event)) >= HOLD_NANOS_MAX)
                        .toList();
        LongSummaryStatistics raisedAges =
                raised.stream().map(Backlog::key).mapToLong(age).summaryStatistics();
        boolean isRaisedDue =
                raisedAges.getMin() >= SETTLE_NANOS || raisedAges.getMax() >= GATHER_NANOS_MAX;
        boolean isResolvedDue =
                resolved.stream().allMatch(event -> age.applyAsLong(endOf(event)) >= SETTLE_NANOS)
                        || resolved.stream()
                                .anyMatch(event ->
                                        age.applyAsLong(endOf(event))
                                                >= HOLD_NANOS_MAX + SETTLE_NANOS);
        return new Notice(
                cluster, isRaisedDue ? raised : List.of(), isResolvedDue ? resolved : List.of());
    }

    /** The end of a condition is timed apart from its beginning. */
    private static String endOf(ClusterEvent event) {
        return "end of " + event.key();
    }
}
