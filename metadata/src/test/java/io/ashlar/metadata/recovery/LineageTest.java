package io.ashlar.metadata.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.state.Survey;
import io.ashlar.metadata.state.Survey.Layer;
import io.ashlar.metadata.state.Survey.Replica;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * A generation is abandoned only if it was not used. Node 1 was recovered alone, and node 2 has a
 * later change and later writes.
 */
class LineageTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final PgId GROUP = new PgId(1, 0);

    private final Fixture cluster = Fixture.withPool();
    private final VolumeId db = new VolumeId(cluster.applied(cluster.volume("db", 0)));
    private final long epoch = cluster.group().epoch();
    private final Survey newer = survey(2, audited(cluster.state(), "later"), epoch + 1, 20, 1);
    private final ControlState recovered = plan(survey(1, cluster.state(), epoch, 10, 1)).state();
    private final long recoveredEpoch = recovered.recovery().epoch();

    private static ControlState audited(ControlState state, String action) {
        var entry = new AuditEntry(state.index() + 1, 0, new NodeId(1), "", "", action, "", "");
        return state.at(entry.index()).withAdministration(state.administration().with(entry));
    }

    private Survey survey(int node, ControlState state, long lastEpoch, long sequence, long layer) {
        var replica =
                new Replica(
                        GROUP,
                        Fixture.device(node, 0),
                        lastEpoch,
                        sequence,
                        sequence,
                        false,
                        List.of(new Layer(db, layer, 1)));
        return new Survey(
                Fixture.CLUSTER,
                Fixture.node(node, 0, "host" + node, 2),
                "",
                Optional.of(new StateExport(state, 0, 1)),
                Optional.empty(),
                false,
                List.of(replica));
    }

    private static Lineage lineage(Survey... surveys) {
        return Lineage.of(List.of(surveys), Optional.empty()).orElseThrow();
    }

    private static RecoveryPlan plan(Survey... surveys) {
        return new RecoveryPlan(lineage(surveys), NOW);
    }

    @Test
    void anUnusedGenerationIsAbandonedAndItsEntriesAreNotNewerData() {
        Survey started = survey(1, recovered, recoveredEpoch + 1, 30, 1);
        assertThat(lineage(started, newer).abandoned()).containsExactly(recovered.recovery());

        RecoveryPlan plan = plan(started, newer);
        ControlState state = plan.state();
        assertThat(plan.groupsWithLoss()).isEmpty();
        assertThat(state.placementGroups().get(GROUP).members()).containsOnlyKeys(new NodeId(2));
        assertThat(state.recovery().generation()).isGreaterThan(recovered.recovery().generation());
        assertThat(state.recovery().epoch()).isGreaterThan(recoveredEpoch + 1);
        assertThat(state.recovery().lacksWritesOf(started.replicas().getFirst())).isFalse();
    }

    @Test
    void aGenerationWithWritesOrChangesOfItsOwnIsKept() {
        long layer = recovered.volumes().get(db).layer();
        for (Survey used :
                List.of(
                        survey(1, recovered, recoveredEpoch + 1, 30, layer),
                        survey(1, audited(recovered, "own"), epoch, 10, 1))) {
            Lineage lineage = lineage(used, newer);
            assertThat(lineage.abandoned()).isEmpty();
            assertThat(lineage.diverged()).hasSize(1);
            assertThat(lineage.divergedNodes()).containsExactly(new NodeId(2));

            ControlState state = plan(used, newer).state();
            assertThat(state.placementGroups().get(GROUP).members())
                    .containsOnlyKeys(new NodeId(1));
            assertThat(state.recovery().held().get(db)).contains(Hold.LOST_WRITES);
        }
    }

    @Test
    void aGenerationIsKeptIfADiskThatItUsedIsNotSurveyed() {
        Member member = cluster.group().members().get(new NodeId(1));
        var groups = new TreeMap<>(recovered.placementGroups());
        groups.put(
                GROUP, groups.get(GROUP).withMembers(new TreeMap<>(Map.of(member.node(), member))));
        Survey whole = survey(1, recovered.withPlacementGroups(groups), recoveredEpoch + 1, 30, 1);
        assertThat(lineage(whole, newer).abandoned()).hasSize(1);

        var mounted = new LinkedHashMap<>(whole.node().deviceBytes());
        mounted.remove(member.device());
        Survey partial =
                new Survey(
                        whole.cluster(),
                        whole.node().withDeviceBytes(mounted),
                        "",
                        whole.log(),
                        whole.export(),
                        false,
                        List.of());

        assertThat(lineage(partial, newer).abandoned()).isEmpty();
        assertThat(lineage(partial, newer).diverged()).hasSize(1);
    }

    @Test
    void aStaleNodeOfAFormerGenerationChangesNothing() {
        Lineage lineage =
                lineage(
                        survey(1, recovered, epoch, 10, 1),
                        survey(2, cluster.state(), epoch, 9, 1));
        assertThat(lineage.saved().state()).isEqualTo(recovered);
        assertThat(lineage.abandoned()).isEmpty();
        assertThat(lineage.diverged()).isEmpty();
    }
}
