package io.ashlar.metadata.machine;

import static io.ashlar.metadata.machine.Fixture.device;
import static io.ashlar.metadata.machine.Fixture.process;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome.Reason;
import org.junit.jupiter.api.Test;

/** Moves between a node's devices, and their drains. */
class DeviceRulesTest {
    private static final NodeId NODE = new NodeId(2);

    private final Fixture cluster = Fixture.withPool();

    private Command move(long epoch, long incarnation, int device) {
        return new ClusterCommand.MoveReplica(
                cluster.group().id(), epoch, process(2, incarnation), device(2, device));
    }

    @Test
    void aBackupChangesItsDeviceWithinTheTerm() {
        cluster.applied(move(1, 20, 1));
        PgConfig group = cluster.group();
        assertThat(group.members().get(NODE).device()).isEqualTo(device(2, 1));
        assertThat(group.members()).hasSize(3);
        assertThat(group.epoch()).isEqualTo(2);
        assertThat(group.primaryEpoch()).isEqualTo(1);
    }

    @Test
    void aWithdrawnMoveCannotApplyLater() {
        cluster.applied(move(1, 20, 0));
        cluster.rejected(Reason.STALE, move(1, 20, 1));
    }

    @Test
    void onlyTheMembersProcessMovesAndOnlyToARegisteredDevice() {
        cluster.rejected(Reason.STALE, move(1, 20, 7));
        cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(2, 21, "rack", 2)));
        cluster.rejected(Reason.STALE, move(1, 20, 1));
        cluster.rejected(Reason.STALE, move(1, 21, 1));
    }

    @Test
    void aDrainHalvesTheWeightAndSurvivesARestart() {
        long weight = node().weight();
        cluster.applied(new ClusterCommand.DrainDevice(NODE, device(2, 0), true));
        cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(2, 21, "rack", 2)));
        assertThat(node().weight()).isEqualTo(weight / 2);
        cluster.applied(new ClusterCommand.DrainDevice(NODE, device(2, 0), false));
        assertThat(node().weight()).isEqualTo(weight);
    }

    @Test
    void theLastDeviceAndAnUnknownOneAreNotDrained() {
        cluster.applied(new ClusterCommand.DrainDevice(NODE, device(2, 0), true));
        assertThat(
                        cluster.rejected(
                                Reason.INVALID,
                                new ClusterCommand.DrainDevice(NODE, device(2, 1), true)))
                .contains("drain the whole node");
        cluster.rejected(
                Reason.NOT_FOUND, new ClusterCommand.DrainDevice(NODE, device(3, 0), true));
    }

    private NodeRecord node() {
        return cluster.state().nodes().get(NODE);
    }
}
