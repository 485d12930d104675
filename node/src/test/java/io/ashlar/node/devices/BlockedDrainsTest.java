package io.ashlar.node.devices;

import static io.ashlar.node.devices.BlockedDrains.FAILING_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.DeviceId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class BlockedDrainsTest {
    private static final DeviceId DEVICE = new DeviceId(new UUID(1, 1));
    private static final Map<DeviceId, String> FAILED = Map.of(DEVICE, "a device hangs");

    private final BlockedDrains drains = new BlockedDrains();

    @Test
    void movesThatKeepFailingBlockADrainUntilOneSucceeds() {
        drains.onRound(List.of(), FAILED, 0);
        drains.onRound(List.of(), FAILED, FAILING_NANOS - 1);
        assertThat(drains.reasons()).isEmpty();
        drains.onRound(List.of(), FAILED, FAILING_NANOS);
        assertThat(drains.reasons().get(DEVICE)).contains("a device hangs");

        drains.onRound(List.of(), Map.of(), 2 * FAILING_NANOS);
        drains.onRound(List.of(), FAILED, 3 * FAILING_NANOS);
        assertThat(drains.reasons()).isEmpty();
    }

    @Test
    void theFirstMoveOfARoundEndsTheReport() {
        drains.onRound(List.of(DEVICE), Map.of(), 0);
        drains.onMoved(DEVICE);
        assertThat(drains.reasons()).isEmpty();
    }

    /** Near the limit, a replica fits in one round's plan and not in the next. */
    @Test
    void aFailedMoveDoesNotClearALackOfSpace() {
        drains.onRound(List.of(DEVICE), Map.of(), 0);
        assertThat(drains.reasons().get(DEVICE)).contains("no space");
        drains.onRound(List.of(), FAILED, 1);
        assertThat(drains.reasons()).containsOnlyKeys(DEVICE);
    }
}
