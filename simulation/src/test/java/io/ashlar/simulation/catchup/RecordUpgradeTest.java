package io.ashlar.simulation.catchup;

import static io.ashlar.simulation.catchup.CatchUpRig.SETTINGS;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ScriptedVolume;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Under format version 5, a change record may have a gap, and a replica that has caught up from it
 * has old data (docs/dev/protocol.md, "Change records of format version 5").
 */
final class RecordUpgradeTest {
    private static final long SEED = 127;
    private static final int CHUNKS = 4;
    private static final NodeId ABSENT = new NodeId(3);

    private CatchUpRig rig;
    private NodeId absent = ABSENT;

    /** The digests of a replica that has every acknowledged write. */
    private Object acknowledged;

    /** Only the last node, which has no replica, is left to upgrade. */
    private void startWithAGap(PgRules rules) {
        startWithAGap(rules, 3, _ -> ABSENT);
    }

    private void startWithAGap(PgRules rules, int replicas, Function<PgConfig, NodeId> leaving) {
        Options options = CalmOptions.of(SEED, new Options.Cluster(5, 1, replicas, 1, 1));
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
        absent = leaving.apply(group());
        rig.stop(absent);
        rig.scatter(volume, CHUNKS, 200);
        rig.world.runFor(SECOND);
        group().members().keySet().forEach(node -> rig.disk(node).loseChangedRanges(group().id()));
        acknowledged = digests(group().primary());
    }

    private Object digests(NodeId node) {
        return rig.disk(node).digests(group().id());
    }

    private boolean allHaveTheAcknowledgedData() {
        return group().targets().stream().map(this::digests).allMatch(acknowledged::equals);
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
        return allHaveTheAcknowledgedData();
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
        return rig.endsWithEqualReplicas() && allHaveTheAcknowledgedData();
    }

    @Test
    void aScrubRepairsAPrimaryFromTheOtherTwo() {
        startWithAGap(PgRules.ALL, 3, PgConfig::preferred);
        scrubWithAStalePrimary();
        assertThat(allHaveTheAcknowledgedData()).isTrue();
    }

    @Test
    void ofTwoReplicasAScrubOverwritesNeitherAndReportsTheBlocks() {
        startWithAGap(PgRules.ALL, 2, PgConfig::preferred);
        NodeId good = group().primary();
        Object stale = scrubWithAStalePrimary();

        assertThat(acknowledged.equals(digests(good))).as("the good replica is kept").isTrue();
        assertThat(digests(absent)).isEqualTo(stale);
        ScrubStatus scrub =
                ScriptedVolume.groupsOf(rig.cluster, absent)
                        .group(group().id())
                        .orElseThrow()
                        .scrubStatus()
                        .orElseThrow();
        assertThat(scrub.inconsistent()).isPositive();
        assertThat(scrub.unrecoverable()).isNotEmpty();
        assertThat(scrub.repaired()).isZero();
    }

    /** Returns the primary's digests from before the scrub. */
    private Object scrubWithAStalePrimary() {
        rig.cluster.expectInconsistencies();
        rig.cluster.restart(absent);
        rig.until(() -> rig.isWhole() && group().primary().equals(absent));
        rig.world.runFor(5 * SECOND);
        Object stale = digests(absent);
        assertThat(stale).isNotEqualTo(acknowledged);
        finalizeUpgrade();
        rig.until(rig::isWhole);
        rig.world.runFor(40 * SECOND);
        return stale;
    }
}
