package io.ashlar.node.devices;

import static io.ashlar.node.devices.BlockedDrains.FAILING_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.DeviceId;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class MoveFailuresTest {
    private static final DeviceId DEVICE = new DeviceId(new UUID(1, 1));

    private final MoveFailures failures = new MoveFailures();

    @Test
    void aSourceWithUntriedReplicasIsReportedOnceItsMovesKeepFailing() {
        failures.onFailed(DEVICE, "first", 0);
        failures.onFailed(DEVICE, "second", FAILING_NANOS - 1);
        assertThat(failures.reasons(_ -> false)).isEmpty();
        failures.onFailed(DEVICE, "third", FAILING_NANOS);
        assertThat(failures.reasons(_ -> false)).isEqualTo(Map.of(DEVICE, "third"));

        failures.onMoved(DEVICE);
        failures.onFailed(DEVICE, "fourth", 2 * FAILING_NANOS);
        assertThat(failures.reasons(_ -> false)).isEmpty();
    }

    @Test
    void aStoppedSourceIsReportedAtOnceAndRetriedLater() {
        failures.onFailed(DEVICE, "first", 0);
        failures.onFailed(DEVICE, "second", 5);
        assertThat(failures.reasons(_ -> true)).isEqualTo(Map.of(DEVICE, "second"));
        assertThat(failures.olderThan(Duration.ofNanos(10), 14)).isEmpty();
        assertThat(failures.olderThan(Duration.ofNanos(10), 15)).containsExactly(DEVICE);
    }
}
