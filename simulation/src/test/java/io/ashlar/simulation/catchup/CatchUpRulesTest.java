package io.ashlar.simulation.catchup;

import static io.ashlar.simulation.catchup.CatchUpRig.SETTINGS;
import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.world.SimDisk;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules whose mutants random faults rarely catch. Replicas differ only without the rule. */
final class CatchUpRulesTest {
    private static final long SEED = 114;
    private static final int CHUNKS = 16;
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND_NODE = new NodeId(2);
    private static final NodeId THIRD = new NodeId(3);

    private static final SimDisk.Settings SLOW_DISKS =
            new SimDisk.Settings(
                    5 * MILLI, 20 * MILLI, MILLI, 5 * MILLI, 0, MILLI, SimDisk.Flaw.NONE);

    private static Options calm(int nodes) {
        return CalmOptions.of(SEED, new Options.Cluster(nodes, 1, nodes, 1, 1));
    }

    private static PgRules rules(Rule rule, boolean isKept) {
        return isKept ? PgRules.ALL : PgRules.without(rule);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRecordThatBeganLaterIsNotUsed(boolean isKept) {
        var rig =
                new CatchUpRig(
                        SEED,
                        calm(3),
                        SETTINGS.withChangedRangesMax(CHUNKS - 1),
                        rules(Rule.RECORD_REACHES, isKept));
        VolumeId volume = rig.fill("pool", CHUNKS);
        rig.stop(THIRD);
        rig.scatter(volume, CHUNKS, 250);
        rig.cluster.restart(THIRD);

        assertThat(rig.endsWithEqualReplicas()).isEqualTo(isKept);
    }

    /** The first writes that the third node misses are only in the second's log when it leaves. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLearnerRecordsTheEntriesOfTheLogThatItReplaces(boolean isKept) {
        Options options = CalmOptions.of(SEED, new Options.Cluster(5, 1, 3, 1, 1));
        var rig = new CatchUpRig(SEED, options, SETTINGS, rules(Rule.RECORD_BRIDGES_LOGS, isKept));
        VolumeId volume = rig.fill("pool", CHUNKS);
        rig.stop(THIRD);
        rig.scatter(volume, CHUNKS, 20);
        rig.stop(SECOND_NODE);
        rig.scatter(volume, CHUNKS, 250);
        rig.cluster.restart(SECOND_NODE);
        rig.until(() -> rig.groups().iterator().next().members().containsKey(SECOND_NODE));
        rig.stop(FIRST);
        rig.cluster.restart(THIRD);
        rig.until(() -> rig.groups().iterator().next().members().containsKey(THIRD));
        rig.cluster.restart(FIRST);

        assertThat(rig.endsWithEqualReplicas()).isEqualTo(isKept);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEraseUndoesNoWrite(boolean isKept) {
        var rig =
                new CatchUpRig(
                        SEED, calm(3).with(SLOW_DISKS), SETTINGS, rules(Rule.ERASE_HELD, isKept));
        VolumeId volume = rig.fill("pool", CHUNKS);
        rig.stop(THIRD);
        for (int chunk = 0; chunk < CHUNKS; chunk++) {
            rig.trim(volume, chunk);
        }
        rig.cluster.restart(THIRD);
        rig.until(() -> !rig.methods.isEmpty());
        for (int chunk = 0; chunk < CHUNKS; chunk++) {
            rig.submit(rig.write(volume, chunk, 0, rig.nextData(Sizes.BLOCK_BYTES)), _ -> {});
            rig.world.runFor(4 * MILLI);
        }

        assertThat(rig.endsWithEqualReplicas()).isEqualTo(isKept);
    }

    /**
     * One secondary has writes that no other replica has. The next primary dies in the middle of
     * its reconcile, and the one after it must finish that.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReconcileThatEndsHalfwayIsFinishedByTheNext(boolean isKept) {
        var rig =
                new CatchUpRig(
                        SEED,
                        calm(5).with(SLOW_DISKS),
                        SETTINGS.withReconcileBytes(Sizes.BLOCK_BYTES),
                        rules(Rule.RECONCILE_WHOLE, isKept));
        VolumeId volume = rig.fill("pool", CHUNKS);
        PgId pg = rig.groups().iterator().next().id();
        assertThat(rig.groups()).allMatch(group -> group.primary().equals(FIRST));
        rig.world.runFor(SECOND);
        rig.cluster.nodes().stream()
                .filter(node -> node.compareTo(SECOND_NODE) > 0)
                .forEach(node -> rig.cluster.network().cut(FIRST, node));
        for (int chunk = 0; chunk < CHUNKS; chunk++) {
            rig.submit(rig.write(volume, chunk, 0, rig.nextData(Sizes.BLOCK_BYTES)), _ -> {});
        }
        rig.until(() -> rig.disk(SECOND_NODE).lastSequence(pg) == 2 * CHUNKS);
        rig.cluster.kill(FIRST);
        rig.until(() -> rig.disk(THIRD).lastSequence(pg) >= 2 * CHUNKS + CHUNKS / 2);
        NodeId successor = rig.groups().iterator().next().primary();
        rig.cluster.kill(successor);
        rig.world.runFor(20 * SECOND);

        Set<NodeId> members = rig.groups().iterator().next().members().keySet();
        assertThat(members).hasSize(3);
        assertThat(members.stream().map(node -> rig.disk(node).digests(pg)).distinct().count() == 1)
                .isEqualTo(isKept);
    }
}
