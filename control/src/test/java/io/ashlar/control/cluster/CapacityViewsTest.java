package io.ashlar.control.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.LocalCapacity;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.testsupport.Fixtures;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CapacityViewsTest {
    private static LocalCapacity node(int id, long capacity, long used) {
        return new LocalCapacity(
                id, capacity, used, capacity - used, new TreeMap<>(), null, 0, 0, null, null, null);
    }

    /** Protects who plans by it: reserves are no space for hosts. */
    @Test
    void aFullClusterHasNothingLeft() {
        Map<NodeId, LocalCapacity> answers = new TreeMap<>();
        for (int id = 1; id <= 3; id++) {
            answers.put(
                    new NodeId(id),
                    new LocalCapacity(
                            id, 1_000, 700, 0, new TreeMap<>(), null, 0, 0, null, null, null));
        }
        var capacity = new CapacityViews(Fixtures.founded().state(), answers).all(null);
        assertThat(capacity.leftBytes()).isZero();
        assertThat(capacity.pools().getFirst().leftBytes()).isZero();
        assertThat(capacity.failureDomains()).allMatch(domain -> domain.leftBytes() == 0);
    }

    /** An empty disk is no space for the replicas that are on a full one. */
    @Test
    void aPoolTakesWhatItsFullestDeviceTakes() {
        ControlState state = Fixtures.founded().state();
        NodeId node = new NodeId(1);
        String used = state.nodes().get(node).devices().getFirst().toString();
        for (long free : new long[] {0, 64}) {
            var devices = new TreeMap<>(Map.of(used, free, "added", 900L));
            var answer =
                    new LocalCapacity(
                            1,
                            2_000,
                            900,
                            900 + free,
                            new TreeMap<>(),
                            null,
                            0,
                            0,
                            devices,
                            null,
                            null);
            var capacity = new CapacityViews(state, Map.of(node, answer)).all(null);
            assertThat(capacity.pools().getFirst().leftBytes()).isEqualTo(free);
        }
    }

    /** Protects who plans by it: large nodes are no room for copies that a small one must hold. */
    @Test
    void aPoolTakesWhatItsFullestNodeTakes() {
        ControlState state = Fixtures.founded().state();
        Map<NodeId, LocalCapacity> answers =
                Map.of(
                        new NodeId(1), node(1, 1_000, 900),
                        new NodeId(2), node(2, 100_000, 0),
                        new NodeId(3), node(3, 100_000, 0));
        Schemas.Capacity capacity = new CapacityViews(state, answers).all(null);
        assertThat(capacity.leftBytes()).isEqualTo(200_100);
        assertThat(capacity.pools().getFirst().leftBytes()).isEqualTo(100);
        assertThat(new CapacityViews(state, Map.of()).all(null).pools().getFirst().leftBytes())
                .isZero();
    }
}
