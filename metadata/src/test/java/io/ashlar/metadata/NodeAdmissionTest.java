package io.ashlar.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.security.NodeIdentity;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A certificate of the cluster's CA is not enough to be a member. */
class NodeAdmissionTest {
    private static final NodeIdentity FIRST = identity(1, "a");
    private static final NodeIdentity JOINED = identity(9, "b");

    private ControlState state = Fixture.withPool().state();

    private static NodeIdentity identity(int node, String digit) {
        return new NodeIdentity(new UUID(1, 1), new NodeId(node), digit.repeat(64));
    }

    private Outcome apply(Command command) {
        var result = ControlStateMachine.apply(state, state.index() + 1, command);
        state = result.state();
        return result.outcome();
    }

    private Outcome record(NodeIdentity peer, String expected) {
        return apply(new AccessCommand.SetNodeKey(peer.node(), expected, peer.key()));
    }

    private Optional<String> raft(NodeIdentity peer, int leader) {
        return NodeAdmission.raftRefusal(
                state,
                () -> leader == 0 ? Optional.empty() : Optional.of(new NodeId(leader)),
                peer);
    }

    @Test
    void aRegisteredNodeIsBoundToTheFirstKeyThatItRecords() {
        assertThat(NodeAdmission.refusal(state, FIRST)).isEmpty();
        assertThat(record(FIRST, "")).isInstanceOf(Outcome.Applied.class);
        assertThat(NodeAdmission.refusal(state, FIRST)).isEmpty();
        assertThat(NodeAdmission.refusal(state, identity(1, "c")).orElseThrow())
                .contains("has not joined this cluster with that key");
        assertThat(record(identity(1, "c"), "")).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void aNewNodeMustHaveJoinedOnceTheClusterIsFounded() {
        assertThat(NodeAdmission.refusal(ControlState.initial(), JOINED)).isEmpty();
        assertThat(NodeAdmission.refusal(state, JOINED)).isPresent();
        record(JOINED, "");
        assertThat(NodeAdmission.refusal(state, JOINED)).isEmpty();
    }

    @Test
    void aNodeThatIsBehindCanCatchUpFromALeaderThatItDoesNotKnow() {
        assertThat(raft(JOINED, 0)).isEmpty();
        assertThat(raft(JOINED, 9)).isEmpty();
        assertThat(raft(JOINED, 2)).isPresent();
    }

    @Test
    void aRemovedNodesKeyIsRefusedForGoodUnderAnyId() {
        record(JOINED, "");
        assertThat(apply(new ClusterCommand.RemoveNode(JOINED.node())))
                .isInstanceOf(Outcome.Applied.class);
        assertThat(NodeAdmission.refusal(state, JOINED).orElseThrow()).contains("is revoked");
        assertThat(raft(JOINED, 0)).isPresent();
        assertThat(raft(identity(1, "b"), 0)).isPresent();
        assertThat(record(JOINED, "")).isInstanceOf(Outcome.Rejected.class);
        assertThat(record(identity(9, "c"), "")).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void aReplacedKeyIsRevoked() {
        record(FIRST, "");
        assertThat(record(identity(1, "c"), FIRST.key())).isInstanceOf(Outcome.Applied.class);
        assertThat(raft(FIRST, 0).orElseThrow()).contains("is revoked");
    }
}
