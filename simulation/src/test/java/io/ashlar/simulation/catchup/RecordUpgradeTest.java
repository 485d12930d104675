package io.ashlar.simulation.catchup;

import static io.ashlar.simulation.catchup.CatchUpRig.SETTINGS;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Under format version 5, a change record may have a gap, and a replica that has caught up from it
 * has old data (docs/protocol.md, "Change records of format version 5").
 */
final class RecordUpgradeTest {
    private static final long SEED = 127;
    private static final int CHUNKS = 4;
    private static final NodeId ABSENT = new NodeId(3);

    private CatchUpRig rig;

    /** Only the last node, which has no replica, is left to upgrade. */
    private void startWithAGap(PgRules rules) {
        Options options = CalmOptions.of(SEED, new Options.Cluster(5, 1, 3, 1, 1));
        rig =
                new CatchUpRig(
                        SEED,
                        options.with(options.operation().withFirstFormat(5)),
                        SETTINGS,
                        rules);
        for (int node = 1; node <= 4; node++) {
            rig.cluster.upgradeNode();
            rig.until(rig::isWhole);
            rig.world.runFor(5 * SECOND);
        }
        VolumeId volume = rig.fill("pool", CHUNKS);
        rig.stop(ABSENT);
        rig.scatter(volume, CHUNKS, 200);
        rig.world.runFor(SECOND);
        group().members().keySet().forEach(node -> rig.disk(node).loseChangedRanges(group().id()));
    }

    private PgConfig group() {
        return rig.groups().iterator().next();
    }

    private void finalizeUpgrade() {
        rig.cluster.upgradeNode();
        rig.until(() -> rig.cluster.newest().versions().active() > 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRecordFromBeforeIsNotUsed(boolean restartsMembers) {
        startWithAGap(PgRules.ALL);
        assertThat(replicasAreEqualAtTheReturn(restartsMembers)).isTrue();
    }

    @Test
    void withoutThatRuleAReplicaReturnsWithOldData() {
        startWithAGap(PgRules.without(Rule.RECORD_RENEWED));
        assertThat(replicasAreEqualAtTheReturn(false)).isFalse();
    }

    private boolean replicasAreEqualAtTheReturn(boolean restartsMembers) {
        finalizeUpgrade();
        if (restartsMembers) {
            var members = group().members().keySet();
            members.forEach(rig.cluster::cutPower);
            members.forEach(rig.cluster::restart);
        }
        rig.cluster.restart(ABSENT);
        rig.until(rig::isWhole);
        return rig.disk(ABSENT)
                .digests(group().id())
                .equals(rig.disk(group().primary()).digests(group().id()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aScrubRepairsAReplicaThatHasUsedOne(boolean isAway) {
        startWithAGap(PgRules.ALL);
        assertThat(isRepairedAfterTheUpgrade(isAway)).isTrue();
    }

    @Test
    void aScrubThatDoesNotWaitMissesAReplicaThatIsAway() {
        startWithAGap(PgRules.without(Rule.UPGRADE_SCRUBS_ALL));
        assertThat(isRepairedAfterTheUpgrade(true)).isFalse();
    }

    private boolean isRepairedAfterTheUpgrade(boolean isAway) {
        rig.cluster.restart(ABSENT);
        assertThat(rig.endsWithEqualReplicas()).isFalse();
        rig.cluster.expectInconsistencies();
        if (isAway) {
            rig.stop(ABSENT);
        }
        finalizeUpgrade();
        if (isAway) {
            rig.world.runFor(20 * SECOND);
            rig.cluster.restart(ABSENT);
        }
        rig.until(rig::isWhole);
        rig.world.runFor(20 * SECOND);
        return rig.endsWithEqualReplicas();
    }
}
