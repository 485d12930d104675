package io.ashlar.node.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.QueueShard;
import io.ashlar.testsupport.Fixtures;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PlacementLogTest {
    private static final NodeId FAILED = new NodeId(1);

    private final QueueShard shard = new QueueShard();
    private final List<String> lines = new ArrayList<>();
    private final PlacementLog log =
            new PlacementLog(shard, InstantSource.fixed(Instant.EPOCH), lines::add);
    private ControlState state = Fixtures.founded().state();

    @Test
    void aFailoverOfManyGroupsIsOneLine() {
        log.onState(state);
        List<PgConfig> groups = List.copyOf(state.placementGroups().values());
        long led = groups.stream().filter(group -> group.primary().equals(FAILED)).count();

        groups.subList(0, 32).forEach(this::failOver);
        shard.fireTimers();
        groups.subList(32, 64).forEach(this::failOver);
        shard.fireTimers();
        assertThat(lines).isEmpty();
        shard.fireTimers();
        shard.fireTimers();

        assertThat(lines)
                .singleElement()
                .asString()
                .endsWith(
                        "primary moved from %s in %d groups; replica removed on %s in 64 groups"
                                .formatted(FAILED, led, FAILED));
    }

    @Test
    void continuousChangesAreStillLogged() {
        log.onState(state);
        for (PgConfig group : List.copyOf(state.placementGroups().values())) {
            failOver(group);
            shard.fireTimers();
        }
        assertThat(lines).isNotEmpty();
    }

    @Test
    void otherChangesAreNotLogged() {
        log.onState(state);
        log.onState(state.withNode(Fixtures.node(4, 104)));
        shard.fireTimers();
        assertThat(lines).isEmpty();
    }

    private void failOver(PgConfig group) {
        SortedMap<NodeId, Member> members = new TreeMap<>(group.members());
        members.remove(FAILED);
        state =
                state.withGroup(
                        new PgConfig(
                                group.id(),
                                group.epoch() + 1,
                                group.primaryEpoch(),
                                group.primary().equals(FAILED)
                                        ? members.firstKey()
                                        : group.primary(),
                                members,
                                group.preferred(),
                                group.targets(),
                                group.targetsIndex(),
                                group.index() + 1));
        log.onState(state);
    }
}
