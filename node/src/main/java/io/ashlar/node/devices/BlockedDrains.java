package io.ashlar.node.devices;

import io.ashlar.common.DeviceId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Decides from the results of balancing rounds which drains are blocked. Not thread-safe. */
final class BlockedDrains {
    /** Moves also fail for reasons that pass, such as a deletion in progress. */
    static final long FAILING_NANOS = Duration.ofSeconds(30).toNanos();

    private final Map<DeviceId, Long> failingSinceNanos = new HashMap<>();
    private Map<DeviceId, String> reasons = new HashMap<>();

    /**
     * @param withoutSpace the draining devices whose remaining replicas fit nowhere
     * @param failures for each draining device off which all moves failed, the last reason
     */
    void onRound(Collection<DeviceId> withoutSpace, Map<DeviceId, String> failures, long nowNanos) {
        Map<DeviceId, String> next = new HashMap<>();
        withoutSpace.forEach(device ->
                next.put(
                        device,
                        "its other devices have no space for the replicas of device " + device));
        failingSinceNanos.keySet().retainAll(failures.keySet());
        failures.forEach((device, reason) -> {
            long since = failingSinceNanos.computeIfAbsent(device, _ -> nowNanos);
            if (reasons.containsKey(device) || nowNanos - since >= FAILING_NANOS) {
                next.put(
                        device,
                        "the replicas of device %s cannot be moved: %s".formatted(device, reason));
            }
        });
        reasons = next;
    }

    void onMoved(DeviceId source) {
        failingSinceNanos.remove(source);
        reasons.remove(source);
    }

    /** For each device whose drain is blocked, the problem. */
    Map<DeviceId, String> reasons() {
        return Map.copyOf(reasons);
    }
}
