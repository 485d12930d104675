package io.ashlar.replication.latency;

import io.ashlar.common.NodeId;
import io.ashlar.replication.SlowComponent;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The components that count as slow. The Raft leader derives them from comparisons, and the other
 * nodes adopt its list, so a new leader continues from it.
 *
 * <p>To prevent flapping, a component stays slow until it has been under half its limit for a
 * hold-down time. That time doubles when it becomes slow again soon, as one does that is slow only
 * under load. Not thread-safe.
 */
final class Verdicts {
    static final long HOLD_DOWN_NANOS_MIN = 15_000_000_000L;
    static final long HOLD_DOWN_NANOS_MAX = 64 * HOLD_DOWN_NANOS_MIN;

    /** Becoming slow again within this time doubles the hold-down time. */
    static final long RELAPSE_NANOS = 120_000_000_000L;

    /**
     * Consecutive comparisons that must agree. The reports on a slow node arrive one by one, and
     * the first ones look like those of a slow link or device.
     */
    private static final int CONFIRMATIONS = 3;

    private record Active(SlowComponent component, long lastSlowNanos) {}

    private record Ended(long holdDownNanos, long atNanos) {}

    private final Map<SlowComponent.Id, Active> active = new LinkedHashMap<>();
    private final Map<SlowComponent.Id, Ended> ended = new HashMap<>();
    private Map<SlowComponent.Id, Integer> suspected = new HashMap<>();

    List<SlowComponent> slow() {
        return active.values().stream().map(Active::component).toList();
    }

    /** Applies one comparison, on the leader. */
    void update(List<Comparison.Result> results, long nowNanos) {
        Map<SlowComponent.Id, Integer> former = suspected;
        suspected = new HashMap<>();
        for (Comparison.Result result : results) {
            Active known = active.get(result.id());
            if (known != null) {
                long usual = result.usualNanos().orElse(known.component.usualNanos());
                if (result.nanos() >= result.limitNanos(usual) / 2) {
                    active.put(result.id(), new Active(known.component, nowNanos));
                }
            } else if (result.isSlow() && !isOnSlowNode(result.id())) {
                int count = former.getOrDefault(result.id(), 0) + 1;
                suspected.put(result.id(), count);
                if (count >= CONFIRMATIONS) {
                    begin(result, nowNanos);
                }
            }
        }
        for (Active each : List.copyOf(active.values())) {
            if (isOnSlowNode(each.component.id())) {
                active.remove(each.component.id());
            } else if (nowNanos - each.lastSlowNanos >= each.component.holdDownNanos()) {
                end(each.component, nowNanos);
            }
        }
    }

    /** Whether a link or device belongs to a slow node, which explains its latency. */
    private boolean isOnSlowNode(SlowComponent.Id id) {
        return !(id instanceof SlowComponent.Node)
                && active.keySet().stream()
                        .anyMatch(other ->
                                other instanceof SlowComponent.Node(NodeId node)
                                        && id.involves(node));
    }

    private void begin(Comparison.Result result, long nowNanos) {
        Ended last = ended.remove(result.id());
        long holdDown =
                last != null && nowNanos - last.atNanos < RELAPSE_NANOS
                        ? Math.min(2 * last.holdDownNanos, HOLD_DOWN_NANOS_MAX)
                        : HOLD_DOWN_NANOS_MIN;
        long usual = result.usualNanos().orElseThrow();
        var component = new SlowComponent(result.id(), result.nanos(), usual, holdDown);
        active.put(result.id(), new Active(component, nowNanos));
    }

    private void end(SlowComponent component, long nowNanos) {
        active.remove(component.id());
        ended.values().removeIf(each -> nowNanos - each.atNanos >= RELAPSE_NANOS);
        ended.put(component.id(), new Ended(component.holdDownNanos(), nowNanos));
    }

    /** Replaces the list with the leader's. */
    void adopt(List<SlowComponent> slow, long nowNanos) {
        suspected.clear();
        slow().stream().filter(each -> !slow.contains(each)).forEach(each -> end(each, nowNanos));
        slow.forEach(each -> active.put(each.id(), new Active(each, nowNanos)));
    }

    /** Forgets a node's components, because it has restarted or was removed. */
    void forget(NodeId node) {
        active.keySet().removeIf(id -> id.involves(node));
        ended.keySet().removeIf(id -> id.involves(node));
    }
}
