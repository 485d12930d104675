package io.ashlar.control.notify;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.control.checks.Causes;
import io.ashlar.control.checks.conditions.Severity;
import io.ashlar.control.health.EventRecorder;
import io.ashlar.metadata.health.ClusterEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides when conditions are reported to a channel, so that one incident gives one message. Not
 * thread-safe.
 */
final class Onsets {
    /** How long a confirmed condition waits for others that have just appeared. */
    private static final long GATHER_NANOS_MAX = TimeUnit.SECONDS.toNanos(40);

    /** How long a warning may outlast the outage that explains it, before it is reported itself. */
    private static final long REPAIR_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** These limits bound the control state. The last applies only to ordinary warnings. */
    private static final int PER_CODE_MIN = 3;

    private static final int PER_CODE_MAX = 24;
    private static final int OPEN_MAX = 128;

    /** This many open conditions do not count while they are muted. */
    private static final int MUTED_MAX = 256;

    private final Map<String, Sighting> sightings = new HashMap<>();

    /** When each warning was last explained by an outage that the channel knows of. */
    private final Map<String, Long> explainedNanos = new HashMap<>();

    /** Conditions that must be sent even if they end first. */
    private final Map<String, ClusterEvent> pending = new LinkedHashMap<>();

    private long pendingSinceNanos;

    Collection<ClusterEvent> pending() {
        return pending.values();
    }

    /** Processes one round, and returns the conditions that are due, causes first. */
    List<Condition> due(Ledger ledger, Findings findings, long nowNanos, long nowMillis) {
        Set<String> open =
                ledger.open().stream().map(ClusterEvent::key).collect(Collectors.toSet());
        pending.clear();
        ledger.pending().forEach(entry -> pending.put(entry.key(), entry));
        pending.keySet().removeIf(key -> open.contains(key) || findings.muted().contains(key));
        sightings
                .entrySet()
                .removeIf(
                        each -> open.contains(each.getKey()) || each.getValue().isStale(nowNanos));
        explainedNanos.keySet().retainAll(findings.present());
        if (pending.isEmpty()) {
            pendingSinceNanos = nowNanos;
        }
        boolean isRepairing =
                ledger.entries().stream()
                        .anyMatch(entry ->
                                entry.isOpen()
                                        && Causes.isOutage(entry.code())
                                        && !findings.mayLast(entry));
        Set<String> recent =
                ledger.open().stream()
                        .filter(entry ->
                                Math.abs(nowMillis - entry.beganMillis())
                                        < TimeUnit.NANOSECONDS.toMillis(REPAIR_NANOS))
                        .map(ClusterEvent::key)
                        .collect(Collectors.toCollection(HashSet::new));
        List<Condition> due = new ArrayList<>();
        boolean isGathering = false;
        for (Condition condition : admitted(ledger, findings, open)) {
            String key = Causes.key(condition);
            if (pending.containsKey(key)
                    || isExplained(condition, open, recent, isRepairing, nowNanos)) {
                due.add(condition);
                continue;
            }
            Sighting sighting = sightings.computeIfAbsent(key, _ -> new Sighting());
            sighting.note(nowNanos);
            if (sighting.isConfirmed() || findings.established().contains(key)) {
                pending.put(key, EventRecorder.event(condition, 0));
                due.add(condition);
            } else {
                isGathering = true;
            }
        }
        return pending.isEmpty() || (isGathering && nowNanos - pendingSinceNanos < GATHER_NANOS_MAX)
                ? List.of()
                : withEnded(due);
    }

    /** The conditions that are not open, once each, as far as the limits allow. */
    private List<Condition> admitted(Ledger ledger, Findings findings, Set<String> open) {
        Map<String, Integer> counts = new HashMap<>();
        Set<String> uncounted =
                open.stream()
                        .filter(findings.muted()::contains)
                        .sorted()
                        .limit(MUTED_MAX)
                        .collect(Collectors.toSet());
        Stream.concat(ledger.open().stream(), pending.values().stream())
                .filter(entry -> !uncounted.contains(entry.key()))
                .forEach(entry -> counts.merge(entry.code(), 1, Integer::sum));
        int total = open.size() - uncounted.size() + pending.size();
        Set<String> seen = new HashSet<>(open);
        List<Condition> admitted = new ArrayList<>();
        for (Condition condition : findings.wanted()) {
            String key = Causes.key(condition);
            if (!seen.add(key)) {
                continue;
            }
            int count = counts.getOrDefault(condition.code(), 0);
            if (pending.containsKey(key)) {
                admitted.add(condition);
            } else if (count < PER_CODE_MAX
                    && (count < PER_CODE_MIN || total < OPEN_MAX || isUrgent(condition))) {
                admitted.add(condition);
                counts.put(condition.code(), count + 1);
                total++;
            }
        }
        return admitted;
    }

    /**
     * Such a warning triggers no message, and is included in the next one. Redundancy that is lost
     * long after an outage began, or down to the last replica, is reported separately.
     *
     * @param recent the open conditions that were sent in the last minutes
     */
    private boolean isExplained(
            Condition condition,
            Set<String> open,
            Set<String> recent,
            boolean isRepairing,
            long nowNanos) {
        String key = Causes.key(condition);
        if (!condition.severity().equals(Severity.WARNING.name())) {
            return false;
        }
        boolean isNews =
                Causes.followsOutages(condition.code())
                        && !recent.contains(condition.cause())
                        && !explainedNanos.containsKey(key);
        if (open.contains(condition.cause()) && !isNews) {
            explainedNanos.put(key, nowNanos);
        } else if (isRepairing
                && condition.cause() == null
                && Causes.followsOutages(condition.code())) {
            explainedNanos.putIfAbsent(key, nowNanos);
        }
        Long explained = explainedNanos.get(key);
        return explained != null && nowNanos - explained < REPAIR_NANOS;
    }

    private static boolean isUrgent(Condition condition) {
        return Causes.isOutage(condition.code())
                || condition.severity().equals(Severity.CRITICAL.name());
    }

    /** Adds conditions that ended before they could be sent: first, unless it is less severe. */
    private List<Condition> withEnded(List<Condition> present) {
        Set<String> keys = present.stream().map(Causes::key).collect(Collectors.toSet());
        List<Condition> ended =
                pending.values().stream()
                        .filter(entry -> !keys.contains(entry.key()))
                        .map(Onsets::ended)
                        .toList();
        List<Condition> all = new ArrayList<>(present);
        all.addAll(
                Causes.worst(ended).compareTo(Causes.worst(present)) >= 0 ? 0 : all.size(), ended);
        return all;
    }

    private static Condition ended(ClusterEvent entry) {
        return new Condition(
                entry.code(),
                (entry.isCritical() ? Severity.CRITICAL : Severity.WARNING).name(),
                entry.subject(),
                entry.message(),
                "It is no longer observed.",
                "check 'ashlar health' and 'ashlar events', and find out why it happened",
                null,
                null);
    }
}
