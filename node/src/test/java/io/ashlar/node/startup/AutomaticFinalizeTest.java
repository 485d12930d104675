package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Protects the step from an old format version to the one in which nodes serve. */
class AutomaticFinalizeTest {
    private final FakeMetadata metadata = new FakeMetadata();
    private final List<Integer> finalized = new ArrayList<>();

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
