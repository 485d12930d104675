package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentInventory;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CodingRulesTest {
    private static final Optional<ErasureCode> CODE = Optional.of(new ErasureCode(2, 1));

    private final Fixture cluster = Fixture.withPool();
    private final int pool = cluster.group().id().pool();

    private PoolCoding coding() {
        return cluster.state().pools().get(pool).coding();
    }

    private void reportAll() {
        for (PgConfig group : cluster.state().groupsOf(pool)) {
            cluster.applied(
                    new ClusterCommand.ReportStripes(
                            group.id(), group.primaryEpoch(), coding().revision()));
        }
    }

    @Test
    void aCodeThatTheFailureDomainsCannotHoldIsRefusedWithTheNumberNeeded() {
        var wide = new ClusterCommand.SetCoding(pool, Optional.of(new ErasureCode(4, 2)), 60);
        assertThat(cluster.rejected(Reason.INVALID, wide))
                .contains("needs 6 failure domains", "there are 3");
    }

    @Test
    void aCodeNeedsAFinalizedUpgrade() {
        assertThat(
                        Fixture.withPool(2)
                                .rejected(
                                        Reason.VERSION,
                                        new ClusterCommand.SetCoding(pool, CODE, 60)))
                .contains("ashlar upgrade finalize");
    }

    @Test
    void aRepeatedRequestBeginsNoRevision() {
        cluster.applied(new ClusterCommand.SetCoding(pool, CODE, 60));
        reportAll();
        PoolCoding settled = coding();
        cluster.applied(new ClusterCommand.SetCoding(pool, CODE, 60));
        assertThat(coding()).isEqualTo(settled);
    }

    @Test
    void aDeviceIsAHolderUntilEveryPresentPrimaryHasReportedTheLayoutWithoutIt() {
        cluster.applied(new ClusterCommand.SetCoding(pool, CODE, 60));
        long first = coding().revision();
        DeviceId leaving = Fixture.device(1, 0);
        var layout =
                new FragmentLayout(
                        coding().layout().targets().stream()
                                .filter(target -> !target.device().equals(leaving))
                                .toList());
        cluster.applied(new ClusterCommand.PlaceFragments(pool, first, layout, false));
        PgConfig group = cluster.group();

        cluster.rejected(
                Reason.STALE, new ClusterCommand.PlaceFragments(pool, first, layout, false));
        cluster.rejected(
                Reason.STALE,
                new ClusterCommand.ReportStripes(group.id(), group.primaryEpoch(), first));
        cluster.rejected(
                Reason.STALE,
                new ClusterCommand.ReportStripes(
                        group.id(), group.primaryEpoch() - 1, coding().revision()));
        assertThat(coding().holders()).containsKey(leaving);
        reportAll();
        assertThat(coding().holders()).hasSize(5).doesNotContainKey(leaving);
    }

    @Test
    void aPoolHasStripesUntilEveryGroupIsDecoded() {
        cluster.applied(new ClusterCommand.SetCoding(pool, CODE, 60));
        cluster.applied(new ClusterCommand.SetCoding(pool, Optional.empty(), 60));
        assertThat(coding().isActive()).isTrue();
        assertThat(coding().holdsOn(new NodeId(3))).isTrue();
        reportAll();
        assertThat(coding()).isEqualTo(PoolCoding.NONE);
    }

    @Test
    void theFirstInventoryOfAnUpgradedPoolAsksForVerificationAndBalance() {
        Fixture old = Fixture.withPool(3);
        old.applied(new ClusterCommand.SetCoding(pool, CODE, 60));
        PoolCoding set = old.state().pools().get(pool).coding();
        old.applied(new ClusterCommand.PlaceFragments(pool, set.revision(), set.layout(), true));
        assertThat(old.state().pools().get(pool).inventory()).isEqualTo(FragmentInventory.NONE);
        ControlState finalized = old.state().withVersions(old.state().versions().withActive(4));
        NodeRecord node = finalized.nodes().get(new NodeId(1));

        var report =
                new ClusterCommand.ReportHolders(
                        pool, node.process(), new TreeMap<>(Map.of(Fixture.device(1, 0), 0L)));
        Pool upgraded =
                ControlStateMachine.apply(finalized, finalized.index() + 1, report)
                        .state()
                        .pools()
                        .get(pool);

        assertThat(upgraded.coding().isBalancing()).isFalse();
        assertThat(upgraded.inventory().unchecked().size()).isEqualTo(upgraded.pgCount());
        assertThat(upgraded.inventory().isVerified(node, Fixture.device(1, 0))).isFalse();
    }

    @Test
    void aSplitLeavesNoNewGroupOutOfARevision() {
        cluster.applied(new ClusterCommand.SetCoding(pool, CODE, 60));
        cluster.applied(new ClusterCommand.SplitPool(pool, 8));
        assertThat(coding().left().size()).isEqualTo(8);
    }
}
