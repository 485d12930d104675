package io.ashlar.node.devices;

import static io.ashlar.node.devices.BlockedDrains.FAILING_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.DeviceId;
import io.ashlar.node.devices.BlockedDrains.Progress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class BlockedDrainsTest {
    private static final DeviceId DEVICE = new DeviceId(new UUID(1, 1));
    private static final Progress NOTHING = new Progress(Set.of(), List.of(), Map.of());
    private static final Progress NO_SPACE = new Progress(Set.of(), List.of(DEVICE), Map.of());
    private static final Progress FAILED =
            new Progress(Set.of(), List.of(), Map.of(DEVICE, "a device hangs"));

    private final BlockedDrains drains = new BlockedDrains();

    @Test
    void movesThatKeepFailingBlockADrainUntilOneSucceeds() {
        drains.onRound(FAILED, 0);
        drains.onRound(FAILED, FAILING_NANOS - 1);
        assertThat(drains.reasons()).isEmpty();
        drains.onRound(FAILED, FAILING_NANOS);
        assertThat(drains.reasons().get(DEVICE)).contains("a device hangs");

        drains.onRound(NOTHING, 2 * FAILING_NANOS);
        drains.onRound(FAILED, 3 * FAILING_NANOS);
        assertThat(drains.reasons()).isEmpty();
    }

    @Test
    void theFirstMoveOfARoundEndsTheReport() {
        drains.onRound(NO_SPACE, 0);
        drains.onProgress(NOTHING, 1);
        assertThat(drains.reasons()).containsOnlyKeys(DEVICE);
        drains.onProgress(new Progress(Set.of(DEVICE), List.of(), Map.of()), 2);
        assertThat(drains.reasons()).isEmpty();
    }

    @Test
    void failuresAreReportedWhileOtherMovesKeepTheRoundRunning() {
        drains.onProgress(FAILED, 0);
        assertThat(drains.reasons()).isEmpty();
        drains.onProgress(FAILED, FAILING_NANOS);
        assertThat(drains.reasons()).containsOnlyKeys(DEVICE);
    }

    /** Near the limit, a replica fits in one round's plan and not in the next. */
    @Test
    void aFailedMoveDoesNotClearALackOfSpace() {
        drains.onRound(NO_SPACE, 0);
        assertThat(drains.reasons().get(DEVICE)).contains("no space");
        drains.onRound(FAILED, 1);
        assertThat(drains.reasons()).containsOnlyKeys(DEVICE);
    }
}
