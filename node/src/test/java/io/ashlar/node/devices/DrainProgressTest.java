package io.ashlar.node.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.testsupport.Fixtures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A drain that never ends is reported, also if no move fails. */
final class DrainProgressTest {
    private static final NodeId SELF = new NodeId(1);
    private static final DeviceId DEVICE = new DeviceId(new UUID(7, 7));
    private static final NodeRecord ACTIVE =
            Fixtures.node(1, 1).withDeviceBytes(new LinkedHashMap<>(Map.of(DEVICE, 1L << 30)));

    private ControlState state =
            Fixtures.founded()
                    .state()
                    .withNode(ACTIVE.withDrainingDevices(new TreeSet<>(Set.of(DEVICE))));
    private int outOfSync;
    private long nowNanos;
    private final DrainProgress progress =
            new DrainProgress(SELF, () -> state, (_, _) -> outOfSync, () -> nowNanos);

    private Map<DeviceId, String> after(Duration time) {
        progress.sample();
        nowNanos += time.toNanos();
        progress.sample();
        return progress.blockedDrains(Map.of());
    }

    @Test
    void replicasThatStayOutOfSyncAreReportedUntilOneLeaves() {
        outOfSync = 2;
        assertThat(after(DrainProgress.LIMIT.minusSeconds(1))).isEmpty();
        assertThat(after(Duration.ofSeconds(1)).get(DEVICE)).contains("out of sync: 2");
        assertThat(progress.blockedDrains(Map.of(DEVICE, "full"))).containsEntry(DEVICE, "full");

        outOfSync = 3;
        assertThat(after(Duration.ZERO)).containsOnlyKeys(DEVICE);
        outOfSync = 2;
        assertThat(after(Duration.ZERO)).isEmpty();
    }

    @Test
    void fragmentsThatStayAreReported() {
        Pool pool = state.pools().firstEntry().getValue();
        var holders = new TreeMap<>(Map.of(DEVICE, SELF));
        state = state.withPool(pool.withCoding(pool.coding().withHolders(holders)), List.of());

        assertThat(after(DrainProgress.LIMIT).get(DEVICE)).contains("it has fragments");
    }

    @Test
    void aDrainedOrUncordonedDeviceIsNotReported() {
        assertThat(after(DrainProgress.LIMIT)).isEmpty();

        outOfSync = 1;
        assertThat(after(DrainProgress.LIMIT)).containsOnlyKeys(DEVICE);
        state = state.withNode(ACTIVE);
        assertThat(after(Duration.ZERO)).isEmpty();
    }
}
