package io.ashlar.replication.faults;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.replication.SlowComponent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds up the time for which each server and device has made hosts wait (docs/dev/protocol.md,
 * "Chronic faults"). It is updated on the liveness shard; the queries are thread-safe.
 */
final class ChronicFaults {
    private static final Logger LOG = LoggerFactory.getLogger(ChronicFaults.class);

    private static final long SECOND = 1_000_000_000L;
    private static final long TOTAL_NANOS_MAX = 40 * SECOND;

    /** One fault counts no more than this, so the first five of a series are always waited for. */
    private static final long FAULT_NANOS_MAX = TOTAL_NANOS_MAX / 5;

    private static final long HOLD_DOWN_NANOS = 10 * SECOND;

    /** The total falls this many times slower than it rises. */
    private static final int RECOVERY_FACTOR = 4;

    /** A pause of this process counts no more than this. */
    private static final long STEP_NANOS_MAX = 2 * Symptom.ABSENT_NODE.intervalNanos();

    private static final class Downtime {
        long totalNanos;
        long faultNanos;

        /** For how long the component must still work; positive while its fault is chronic. */
        long holdDownNanos;

        void advance(Observation observation, long stepNanos) {
            if (observation == Observation.FAULTY) {
                long addedNanos = Math.min(stepNanos, FAULT_NANOS_MAX - faultNanos);
                faultNanos += addedNanos;
                totalNanos = Math.min(TOTAL_NANOS_MAX, totalNanos + addedNanos);
                if (totalNanos == TOTAL_NANOS_MAX || holdDownNanos > 0) {
                    holdDownNanos = HOLD_DOWN_NANOS;
                }
            } else if (observation == Observation.HEALTHY) {
                faultNanos = 0;
                totalNanos = Math.max(0, totalNanos - stepNanos / RECOVERY_FACTOR);
                holdDownNanos = Math.max(0, holdDownNanos - stepNanos);
            }
        }
    }

    private final Map<SlowComponent.Id, Downtime> downtimes = new HashMap<>();
    private long updatedNanos;
    private volatile Set<SlowComponent.Id> chronic = Set.of();

    /** Takes one observation of each server and device. Those without one are forgotten. */
    void update(Map<SlowComponent.Id, Observation> observations, long nowNanos) {
        long stepNanos = Math.clamp(nowNanos - updatedNanos, 0, STEP_NANOS_MAX);
        updatedNanos = nowNanos;
        downtimes.keySet().retainAll(observations.keySet());
        Set<SlowComponent.Id> found = new HashSet<>();
        observations.forEach((id, observation) -> {
            Downtime downtime = downtimes.computeIfAbsent(id, _ -> new Downtime());
            downtime.advance(observation, stepNanos);
            if (downtime.holdDownNanos > 0) {
                found.add(id);
                if (!chronic.contains(id)) {
                    LOG.warn("{} keeps failing, and is not waited for until it is steady", id);
                }
            }
        });
        chronic = found;
    }

    boolean affects(NodeId node) {
        return chronic.contains(new SlowComponent.Node(node));
    }

    /** Whether the device or its node has a chronic fault. */
    boolean affects(NodeId node, DeviceId device) {
        return affects(node) || chronic.contains(new SlowComponent.Device(node, device));
    }
}
