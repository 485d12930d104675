package io.ashlar.simulation.catchup;

import static io.ashlar.simulation.catchup.CatchUpRig.CHUNK_BLOCKS;
import static io.ashlar.simulation.catchup.CatchUpRig.SETTINGS;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.CatchUpMethod;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Change records stay within their device's budget (docs/dev/protocol.md, "Budget of change
 * records").
 */
final class RecordBudgetTest {
    private static final long SEED = 127;
    private static final int CHUNKS = 16;
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND_NODE = new NodeId(2);
    private static final NodeId ABSENT = new NodeId(3);

    private CatchUpRig rig;
    private VolumeId volume;

    private void start(int groups, long budget, PgRules rules) {
        Options options = CalmOptions.of(SEED, new Options.Cluster(3, 1, 3, 1, groups));
        rig = new CatchUpRig(SEED, options, SETTINGS.withChangedRangesMax(budget), rules);
        volume = rig.fill("pool", CHUNKS);
        rig.stop(ABSENT);
    }

    private int rangesOn(NodeId node) {
        return rig.groups().stream()
                .mapToInt(group -> rig.disk(node).changedRanges(group.id()))
                .sum();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFullDeviceGivesUpItsRecordWithoutAWrite(boolean hasRule) {
        start(1, 6_400, hasRule ? PgRules.ALL : PgRules.without(Rule.RECORD_GIVES_WAY));
        rig.scatter(volume, CHUNKS, 500);
        assertThat(rangesOn(FIRST)).isGreaterThan(300);

        rig.cluster.fillDisk(FIRST, true, true);
        rig.cluster.fillDisk(SECOND_NODE, true, true);
        rig.world.runFor(2 * SECOND);

        assertThat(rangesOn(FIRST) + rangesOn(SECOND_NODE) == 0).isEqualTo(hasRule);
    }

    @Test
    void theGroupsOfADeviceShareOneBudget() {
        start(4, 400, PgRules.ALL);

        rig.scatter(volume, CHUNKS, 1_000);

        assertThat(rangesOn(FIRST)).isLessThanOrEqualTo(400);
    }

    @Test
    void aRecordBecomesCoarserBeforeItIsDeleted() {
        start(1, 300, PgRules.ALL);
        rig.scatter(volume, 3, 1_000);
        long read = rig.blocksRead();

        rig.cluster.restart(ABSENT);
        rig.awaitEqualReplicas();

        assertThat(rig.methods).containsExactly(CatchUpMethod.RECORD);
        assertThat(rig.blocksRead() - read).isLessThanOrEqualTo(3 * CHUNK_BLOCKS);
    }
}
