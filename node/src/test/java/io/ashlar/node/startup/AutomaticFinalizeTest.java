package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.control.cluster.UpgradeWait;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Protects the step from an old format version to the one in which nodes serve. */
class AutomaticFinalizeTest {
    private final FakeMetadata metadata = new FakeMetadata();
    private final List<Integer> finalized = new ArrayList<>();
    private Map<PgId, PgConfig> whole = Map.of();

    private AutomaticFinalize start(int node) {
        var control = new ControlAccess(metadata, Environment.system(System::nanoTime));
        NodeRecord record = Fixtures.node(node, 100 + node).withDeviceBytes(new LinkedHashMap<>());
        return new AutomaticFinalize(control, record, () -> finalized.add(node));
    }

    @Test
    void activatesThePreviousVersionOnceAllNodesHaveRegistered() {
        OldCluster.found(metadata, 3);
        AutomaticFinalize first = start(1);
        assertThat(first.step()).isPositive();
        assertThat(start(2).step()).isPositive();
        assertThat(metadata.state().versions().active()).isEqualTo(3);

        assertThat(start(3).step()).isEqualTo(Task.END);
        assertThat(first.step()).isEqualTo(Task.END);
        assertThat(metadata.state().versions().formats()).isEqualTo(FormatVersion.PREVIOUS);
        assertThat(finalized).containsExactly(3, 1);
    }

    @Test
    void keepsTheRegisteredDevices() {
        OldCluster.found(metadata, 1);
        start(1).step();
        NodeRecord node = metadata.state().nodes().get(new NodeId(1));
        assertThat(node.incarnation()).isEqualTo(101);
        assertThat(node.devices()).isNotEmpty().isEqualTo(Fixtures.node(1, 1).devices());
    }

    @Test
    void doesNotWaitForNodesOfThePreviousRelease() {
        OldCluster.found(metadata, 4);
        metadata.apply(OldCluster.announce(2, 5));
        metadata.apply(OldCluster.announce(3, 5));
        assertThat(start(1).step()).isEqualTo(Task.END);
        assertThat(metadata.state().versions().active()).isEqualTo(5);
    }

    @Test
    void waitsUntilACatchUpBetweenNodesOfThePreviousReleaseHasEnded() {
        AutomaticFinalize first = startDuringCatchUpOfNode3();
        assertThat(first.step()).isPositive();
        assertThat(metadata.state().versions().active()).isEqualTo(4);
        Condition wait = UpgradeWait.condition(metadata.state(), true, new NodeId(1));
        assertThat(wait.message()).endsWith("which waits for node 3 to catch up from node 2");
        assertThat(wait.remedy()).contains("upgrade and start node 3", "ashlar node remove ID");

        changeGroups(group -> group.withMembers(whole.get(group.id()).members()));
        assertThat(first.step()).isEqualTo(Task.END);
        assertThat(metadata.state().versions().active()).isEqualTo(5);
    }

    @Test
    void waitsForARestartedNodeThatIsStillListedAsAMember() {
        foundOnThePreviousRelease();
        metadata.apply(
                new ClusterCommand.Announce(
                        new ClusterCommand.ReturnNode(Fixtures.node(3, 33)),
                        new Build("old", 1, 5)));
        assertThat(start(1).step()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void doesNotWaitForACatchUpToOrFromAnUpgradedNode(int node) {
        assertThat(startDuringCatchUpOfNode3().step()).isPositive();
        assertThat(start(node).step()).isEqualTo(Task.END);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void doesNotWaitForACatchUpToOrFromANodeThatIsGone(int node) {
        AutomaticFinalize first = startDuringCatchUpOfNode3();
        assertThat(first.step()).isPositive();
        NodeRecord gone = metadata.state().nodes().get(new NodeId(node));
        assertThat(UpgradeWait.awaited(metadata.state())).contains(gone.id());

        metadata.apply(UpgradeWait.announcement(gone, gone, UpgradeWait.ABSENT));
        assertThat(first.step()).isEqualTo(Task.END);
    }

    private void foundOnThePreviousRelease() {
        OldCluster.found(metadata, 4);
        for (int node = 1; node <= 3; node++) {
            metadata.apply(OldCluster.announce(node, 5));
        }
        whole = metadata.state().placementGroups();
    }

    private AutomaticFinalize startDuringCatchUpOfNode3() {
        foundOnThePreviousRelease();
        changeGroups(group ->
                group.with()
                        .primary(new NodeId(2))
                        .members(group.members().headMap(new NodeId(3)))
                        .build());
        return start(1);
    }

    private void changeGroups(UnaryOperator<PgConfig> change) {
        for (PgConfig group : metadata.state().placementGroups().values()) {
            metadata.replaceState(metadata.state().withGroup(change.apply(group)));
        }
    }

    @Test
    void aNewNodeDoesNotRegister() {
        OldCluster.found(metadata, 4);
        assertThat(start(4).step()).isPositive();
        assertThat(metadata.submitted).isEmpty();
    }

    @Test
    void aWitnessRegistersAsOne() {
        OldCluster.found(metadata, 3);
        metadata.apply(Fixtures.witness(4));
        start(4).step();
        NodeRecord witness = metadata.state().nodes().get(new NodeId(4));
        assertThat(witness.incarnation()).isEqualTo(104);
        assertThat(witness.isWitness()).isTrue();
    }

    @Test
    void submitsNothingWithoutALeader() {
        OldCluster.found(metadata, 4);
        metadata.inTouch = false;
        assertThat(start(1).step()).isPositive();
        assertThat(metadata.submitted).isEmpty();
    }
}
