package io.ashlar.metadata.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.state.Survey;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A recovery on one of two servers cannot tell, without the witness, whether the other went on. */
class WitnessSurveyTest {
    private final Fixture cluster = new Fixture();
    private final VolumeId db;

    WitnessSurveyTest() {
        cluster.applied(new ClusterCommand.InitializeCluster(Fixture.CLUSTER));
        cluster.applied(Fixture.server(1, "", DeviceClass.SSD));
        cluster.applied(Fixture.server(2, "", DeviceClass.SSD));
        cluster.applied(Fixture.witness(3, ""));
        var group = new Placement(new NodeId(1), Fixture.nodes(1, 2));
        cluster.applied(new ClusterCommand.CreatePool("p", 2, 1, Collections.nCopies(4, group)));
        db = new VolumeId(cluster.applied(cluster.volume("db", 0)));
    }

    @Test
    void volumesAreHeldWithoutTheWitnessAndTheOtherServer() {
        assertThat(holds(survey(1, true))).containsExactly(Hold.LOST_WRITES);
    }

    @Test
    void aReinstalledNodeProvesNothing() {
        assertThat(holds(survey(1, true), survey(3, false))).containsExactly(Hold.LOST_WRITES);
        assertThat(holds(survey(1, true), survey(2, false))).containsExactly(Hold.LOST_WRITES);
    }

    @Test
    void eitherOfThemIsEnough() {
        assertThat(holds(survey(1, true), survey(3, true))).isEmpty();
        assertThat(holds(survey(1, true), survey(2, true))).isEmpty();
    }

    @Test
    void aWitnessOfAnotherHistoryProvesNothing() {
        ControlState common = cluster.state();
        ControlState server = common.at(50).withHistory(History.NONE.beginning(2, 20, 111));
        ControlState witness = common.at(30).withHistory(History.NONE.beginning(2, 20, 222));

        assertThat(holds(survey(1, server, true), survey(3, server.at(30), true))).isEmpty();
        assertThat(holds(survey(1, server, true), survey(3, witness, true)))
                .containsExactly(Hold.LOST_WRITES);
    }

    private Survey survey(int node, boolean hasLog) {
        return survey(node, cluster.state(), hasLog);
    }

    private Survey survey(int node, ControlState state, boolean hasLog) {
        return new Survey(
                Fixture.CLUSTER,
                cluster.state().nodes().get(new NodeId(node)),
                "",
                Optional.of(new StateExport(state, 1000, 1)).filter(_ -> hasLog),
                Optional.empty(),
                false,
                List.of());
    }

    private Set<Hold> holds(Survey... surveys) {
        Lineage lineage = Lineage.of(List.of(surveys), Optional.empty()).orElseThrow();
        return new RecoveryPlan(lineage, 2000).state().recovery().held().getOrDefault(db, Set.of());
    }
}
