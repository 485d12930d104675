package io.ashlar.node.devices;

import io.ashlar.common.DeviceId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decides from the progress of balancing rounds which drains are blocked. Not thread-safe. */
final class BlockedDrains {
    /** Moves also fail for reasons that pass, such as a deletion in progress. */
    static final long FAILING_NANOS = Duration.ofSeconds(30).toNanos();

    /**
     * What a round has done so far.
     *
     * @param movedFrom the devices off which a replica has moved since the last report
     * @param withoutSpace the draining devices whose remaining replicas fit nowhere
     * @param failures for each draining device whose moves fail, the reason
     */
    record Progress(
            Set<DeviceId> movedFrom, List<DeviceId> withoutSpace, Map<DeviceId, String> failures) {}

    private final Map<DeviceId, Long> failingSinceNanos = new HashMap<>();
    private final Map<DeviceId, String> reasons = new HashMap<>();

    /** A round can take an hour. Until it ends, only a move ends a device's report. */
    void onProgress(Progress progress, long nowNanos) {
        failingSinceNanos.keySet().removeAll(progress.movedFrom);
        reasons.keySet().removeAll(progress.movedFrom);
        progress.withoutSpace.forEach(device ->
                reasons.put(
                        device,
                        "its other usable devices have no space for the replicas of device "
                                + device));
        progress.failures.forEach((device, reason) -> {
            long since = failingSinceNanos.computeIfAbsent(device, _ -> nowNanos);
            if (reasons.containsKey(device) || nowNanos - since >= FAILING_NANOS) {
                reasons.put(
                        device,
                        "the replicas of device %s cannot be moved: %s".formatted(device, reason));
            }
        });
    }

    void onRound(Progress result, long nowNanos) {
        failingSinceNanos.keySet().retainAll(result.failures.keySet());
        reasons.keySet().retainAll(result.failures.keySet());
        onProgress(result, nowNanos);
    }

    /** For each device whose drain is blocked, the problem. */
    Map<DeviceId, String> reasons() {
        return Map.copyOf(reasons);
    }
}
