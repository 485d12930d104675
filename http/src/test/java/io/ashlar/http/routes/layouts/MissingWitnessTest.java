package io.ashlar.http.routes.layouts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Two servers whose pool should survive the loss of either are warned while they have no witness.
 */
class MissingWitnessTest extends ApiFixture {
    @Test
    void theQuorumWarningOutlastsTheThirdNode() {
        ControlState state = metadata.state();
        Pool pool = state.pools().get(1).withReplicas(2, 2, 2);
        metadata.replaceState(state.withoutNode(new NodeId(3)).withPool(pool, List.of()));
        assertThat(remedies()).isEmpty();

        metadata.apply(new ClusterCommand.SetReplicas(1, 2, 1));

        assertThat(remedies()).singleElement().asString().contains("--witness");
    }

    private List<String> remedies() {
        return get("/v1/health", Schemas.HealthReport.class).conditions().stream()
                .filter(condition -> condition.code().equals("QUORUM_AT_RISK"))
                .map(Schemas.Condition::remedy)
                .toList();
    }
}
