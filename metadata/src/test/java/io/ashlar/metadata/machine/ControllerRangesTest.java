package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControllerRanges;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Protects paths: Linux refuses a controller whose id another one of the subsystem has. */
class ControllerRangesTest {
    private final Fixture cluster = Fixture.withPool();

    private void join(int node, long incarnation) {
        cluster.applied(
                new ClusterCommand.RegisterNode(Fixture.node(node, incarnation, "host" + node, 0)));
    }

    private static Command claim(int node) {
        return new ClusterCommand.ClaimControllerRange(new NodeId(node));
    }

    private OptionalInt range(int node) {
        return ControllerRanges.of(cluster.state(), new NodeId(node));
    }

    @Test
    void aClaimedRangeIsKeptOverRestartsAndWhenItsNamesakeJoins() {
        cluster.rejected(Outcome.Reason.NOT_FOUND, claim(64));
        join(64, 1);
        assertThat(range(1)).hasValue(1);
        assertThat(range(64)).isEmpty();
        cluster.applied(claim(64));
        join(64, 2);
        cluster.applied(claim(64));
        join(63, 1);
        assertThat(range(64)).hasValue(63);
        assertThat(range(63)).isEmpty();
        cluster.applied(claim(63));
        assertThat(range(63)).hasValue(62);
    }

    @Test
    void noRangeIsGivenTwiceAndARemovedNodeFreesItsOwn() {
        for (int i = 1; i <= 60; i++) {
            join(1 + 63 * i, 1);
            cluster.applied(claim(1 + 63 * i));
        }
        assertThat(cluster.state().nodes().keySet().stream().map(node -> range(node.value())))
                .hasSize(63)
                .doesNotHaveDuplicates();
        join(5000, 1);
        cluster.rejected(Outcome.Reason.IN_USE, claim(5000));
        cluster.applied(new ClusterCommand.RemoveNode(new NodeId(64)));
        cluster.applied(claim(5000));
        assertThat(range(5000)).hasValue(63);
    }
}
