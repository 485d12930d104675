package io.ashlar.metadata.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.planning.Planner;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs {@link Votes} until it settles, and checks each step against what Ratis accepts. */
class VoteMovesTest {
    private final Fixture cluster = new Fixture();
    private final SortedSet<NodeId> silent = new TreeSet<>();
    private final List<List<Integer>> history = new ArrayList<>();
    private List<Voter> voters = List.of();
    private NodeId leader = new NodeId(1);

    private void found(int nodes, int voting) {
        cluster.applied(new ClusterCommand.InitializeCluster(Fixture.CLUSTER));
        for (int id = 1; id <= nodes; id++) {
            cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(id, 1, "rack" + id, 1)));
        }
        voters =
                IntStream.rangeClosed(1, voting)
                        .mapToObj(id -> new Voter(new NodeId(id), "10.0.0.1:3"))
                        .toList();
    }

    private void fillAllNodes() {
        var nodes = cluster.state().nodes().values();
        cluster.applied(new ClusterCommand.CreatePool("p", 2, 1, Planner.place(16, 2, nodes)));
    }

    private void set(AdminState state, int... nodes) {
        for (int node : nodes) {
            cluster.applied(
                    new ClusterCommand.SetAdminState(new NodeId(node), state, Fixture.STAMP));
        }
    }

    private static List<Integer> ids(List<Voter> voters) {
        return voters.stream().map(voter -> voter.node().value()).sorted().toList();
    }

    private List<Integer> settle() {
        Downtime.Absent absent = new Downtime.Absent(silent, new TreeSet<>());
        for (int step = 0; step < 30; step++) {
            switch (Votes.next(cluster.state(), voters, leader, absent)) {
                case Votes.Step.Keep() -> {
                    return ids(voters);
                }
                case Votes.Step.HandOver(NodeId to) -> {
                    assertThat(ids(voters)).contains(to.value());
                    assertThat(silent).doesNotContain(to);
                    leader = to;
                }
                case Votes.Step.Change(List<Voter> next) -> change(next);
            }
        }
        throw new AssertionError("the votes do not settle: " + history);
    }

    private void change(List<Voter> next) {
        long added = ids(next).stream().filter(id -> !ids(voters).contains(id)).count();
        long running = next.stream().filter(voter -> !silent.contains(voter.node())).count();
        assertThat(ids(next)).contains(leader.value()).doesNotHaveDuplicates();
        assertThat(2 * running).as("running voters of %s", next).isGreaterThan(next.size());
        if (voters.size() > 1) {
            assertThat(2 * added).as("new voters of %s", next).isLessThan(next.size());
        }
        voters = next;
        history.add(ids(next));
    }

    @Test
    void twoDrainedVotersOfSixNodesLoseTheirVotes() {
        found(6, 3);
        fillAllNodes();
        set(AdminState.DRAINING, 1, 2);
        assertThat(settle()).containsExactly(3, 4, 5);
    }

    @Test
    void allVotersMayDrainAtOnce() {
        found(6, 3);
        set(AdminState.DRAINING, 1, 2, 3);
        assertThat(settle()).containsExactly(4, 5, 6);
    }

    @Test
    void theOnlyVoterOfTwoNodesPassesItsVoteOn() {
        found(2, 1);
        fillAllNodes();
        cluster.applied(
                new ClusterCommand.ReplaceNode(new NodeId(1), new NodeId(2), Fixture.STAMP));
        settle();
        assertThat(history).containsExactly(List.of(1, 2), List.of(2));
    }

    @Test
    void aNamedReplacementIsNotGivenAnotherVote() {
        found(4, 3);
        fillAllNodes();
        set(AdminState.DRAINING, 2);
        cluster.applied(
                new ClusterCommand.ReplaceNode(new NodeId(3), new NodeId(4), Fixture.STAMP));
        assertThat(settle()).containsExactly(1, 2, 4);
    }

    @Test
    void aRebuildMovesTheVoteWithoutWaiting() {
        found(4, 3);
        fillAllNodes();
        silent.add(new NodeId(3));
        assertThat(settle()).containsExactly(1, 2, 3);
        cluster.applied(
                new JobCommand.StartJob(new JobKind.Rebuild(Fixture.process(3, 1)), Fixture.STAMP));
        assertThat(settle()).containsExactly(1, 2, 4);
    }

    @Test
    void withoutASuccessorAVoterKeepsItsVoteWhileItHoldsData() {
        found(3, 3);
        fillAllNodes();
        set(AdminState.DRAINING, 3);
        assertThat(settle()).containsExactly(1, 2, 3);
    }

    @Test
    void withoutASuccessorEmptyVotersLoseTheirVotesUntilTheyAreActive() {
        found(3, 3);
        set(AdminState.DRAINING, 1, 2);
        assertThat(settle()).containsExactly(3);
        set(AdminState.ACTIVE, 1, 2);
        assertThat(settle()).containsExactly(1, 2, 3);
    }

    @Test
    void aVoteStaysIfTheMajorityNeedsIt() {
        found(3, 3);
        silent.add(new NodeId(3));
        set(AdminState.DRAINING, 2);
        assertThat(settle()).containsExactly(1, 2, 3);
    }

    @Test
    void aDrainedVoterCanBeRemovedWithoutASuccessor() {
        found(3, 3);
        set(AdminState.DRAINING, 3);
        assertThat(Votes.without(cluster.state(), voters, new NodeId(3), Fixture.nodes(3)))
                .contains(voters.subList(0, 2));
        assertThat(Votes.without(cluster.state(), voters, new NodeId(3), Set.of(new NodeId(2))))
                .isEmpty();
    }

    @Test
    void theVotersFollowTheNumberThatIsSet() {
        found(7, 3);
        cluster.applied(new ClusterCommand.SetVoters(7));
        assertThat(settle()).hasSize(7);
        silent.add(new NodeId(2));
        cluster.applied(new ClusterCommand.SetVoters(3));
        assertThat(settle()).containsExactly(1, 3, 4);
        cluster.applied(new ClusterCommand.SetVoters(1));
        assertThat(settle()).containsExactly(1);
        set(AdminState.DRAINING, 1);
        assertThat(settle()).containsExactly(3);
        cluster.applied(new ClusterCommand.SetVoters(0));
        assertThat(settle()).containsExactly(3, 4, 5);
    }

    @Test
    void theNumberThatIsSetOutlastsADrain() {
        found(5, 5);
        cluster.applied(new ClusterCommand.SetVoters(5));
        set(AdminState.DRAINING, 4, 5);
        assertThat(settle()).containsExactly(1, 2, 3);
        set(AdminState.ACTIVE, 4);
        assertThat(settle()).containsExactly(1, 2, 3);
        set(AdminState.ACTIVE, 5);
        assertThat(settle()).hasSize(5);
    }
}
