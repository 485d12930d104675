package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Protects discovery: the control state has only portals that hosts can be told. */
class PortalRulesTest {
    private static final List<String> ONE = List.of("192.0.2.1:3260");

    private static Outcome register(List<String> iscsi, List<String> nvme) {
        NodeRecord node = Fixture.node(1, 1, "rack", 1).withPortals(iscsi, nvme);
        ControlState state =
                ControlStateMachine.apply(
                                ControlState.initial(),
                                1,
                                new ClusterCommand.InitializeCluster(new UUID(1, 1)))
                        .state();
        return ControlStateMachine.apply(state, 2, new ClusterCommand.RegisterNode(node)).outcome();
    }

    @Test
    void theNumberOfPortalsIsLimited() {
        List<String> most = Collections.nCopies(Limits.PORTALS_MAX, "192.0.2.1:3260");
        List<String> more = Collections.nCopies(Limits.PORTALS_MAX + 1, "192.0.2.1:3260");
        assertThat(register(most, most)).isInstanceOf(Outcome.Applied.class);
        assertThat(register(more, ONE)).asString().contains("more than 8 portals");
        assertThat(register(ONE, more)).asString().contains("more than 8 portals");
    }

    @Test
    void everyPortalIsChecked() {
        List<String> bad = List.of("192.0.2.1:3260", "two words");
        assertThat(register(bad, ONE)).asString().contains("is not a host:port address");
        assertThat(register(ONE, bad)).asString().contains("is not a host:port address");
    }

    @Test
    void rdmaPortalsAreCheckedAndComeOnlyFromTheRegisteredProcess() {
        Fixture cluster = Fixture.withPool();
        var process = Fixture.process(2, 20);
        cluster.applied(new ClusterCommand.SetRdmaPortals(process, ONE));
        cluster.rejected(
                Outcome.Reason.INVALID,
                new ClusterCommand.SetRdmaPortals(process, List.of("two words")));
        cluster.rejected(
                Outcome.Reason.INVALID,
                new ClusterCommand.SetRdmaPortals(
                        process, Collections.nCopies(Limits.PORTALS_MAX + 1, "192.0.2.1:4420")));
        cluster.rejected(
                Outcome.Reason.NOT_FOUND,
                new ClusterCommand.SetRdmaPortals(Fixture.process(2, 19), ONE));
        cluster.rejected(
                Outcome.Reason.NOT_FOUND,
                new ClusterCommand.SetRdmaPortals(Fixture.process(99, 1), ONE));
    }
}
