package io.ashlar.node.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.testsupport.Fixtures;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A drain counts as blocked only while it depends on moves within the node. */
final class DeviceBalancerTest {
    private static final NodeId SELF = new NodeId(1);
    private static final DeviceId DEVICE = new DeviceId(new UUID(7, 7));
    private static final NodeRecord ACTIVE =
            Fixtures.node(1, 1).withDeviceBytes(new LinkedHashMap<>(Map.of(DEVICE, 1L << 30)));
    private static final NodeRecord DRAINING =
            ACTIVE.withDrainingDevices(new TreeSet<>(Set.of(DEVICE)));

    private final ControlState founded = Fixtures.founded().state();

    private boolean needsLocalMoves(NodeRecord node, int... targets) {
        var group =
                new PgConfig(
                        new PgId(1, 0),
                        1,
                        1,
                        SELF,
                        new TreeMap<>(Map.of(SELF, new Member(SELF, 1, new UUID(0, 0), DEVICE))),
                        new NodeId(targets[0]),
                        new TreeSet<>(Arrays.stream(targets).mapToObj(NodeId::new).toList()),
                        1,
                        1);
        return DeviceBalancer.needsLocalMoves(
                founded.withNode(node).withGroup(group), SELF, DEVICE);
    }

    @Test
    void aReplicaThatStaysOnTheNodeOrLacksAnotherTargetNeedsALocalMove() {
        assertThat(needsLocalMoves(DRAINING, 1, 2, 3)).isTrue();
        assertThat(needsLocalMoves(DRAINING, 2, 3)).isTrue();
        assertThat(needsLocalMoves(DRAINING, 2, 3, 4)).isFalse();
    }

    @Test
    void anEmptyFailedOrUncordonedDeviceNeedsNone() {
        assertThat(DeviceBalancer.needsLocalMoves(founded.withNode(DRAINING), SELF, DEVICE))
                .isFalse();
        assertThat(needsLocalMoves(DRAINING.withDeviceBytes(new LinkedHashMap<>()), 1, 2, 3))
                .isFalse();
        assertThat(needsLocalMoves(ACTIVE, 1, 2, 3)).isFalse();
    }
}
