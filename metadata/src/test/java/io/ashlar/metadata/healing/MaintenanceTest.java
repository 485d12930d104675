package io.ashlar.metadata.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.Maintenance;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the control loop does for a node in maintenance, on twelve nodes with three replicas. */
class MaintenanceTest {
    private static final NodeId NODE = new NodeId(2);
    private static final int AWAY_SECONDS = 60;

    private final Fixture cluster = new Fixture();
    private final PlacementController controller =
            new PlacementController(HealingRules.ALL, _ -> false);
    private final Set<NodeId> silent = new TreeSet<>();
    private long nowMillis = 1_000_000;
    private long clockErrorMillis;

    MaintenanceTest() {
        cluster.applied(new ClusterCommand.InitializeCluster(Fixture.CLUSTER));
        List<NodeRecord> nodes =
                IntStream.rangeClosed(1, 12)
                        .mapToObj(id -> Fixture.node(id, 1, "host" + id, 1))
                        .toList();
        nodes.forEach(node -> cluster.applied(new ClusterCommand.RegisterNode(node)));
        cluster.applied(new ClusterCommand.CreatePool("p", 3, 2, Planner.place(64, 3, nodes)));
        var settings =
                new ClusterSettings(Duration.ofSeconds(AWAY_SECONDS), 4, true, 1 << 20, 1 << 30);
        cluster.applied(new JobCommand.ChangeSettings(cluster.state().settings(), settings));
    }

    private Command begin(NodeId node, int seconds) {
        var maintenance = new Maintenance(nowMillis, nowMillis + seconds * 1000L, new TreeSet<>());
        return new ClusterCommand.BeginMaintenance(
                node, maintenance, Maintenance.nodesIn(cluster.state().nodes()));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowMillis += 1000;
            PlacementController.Plan plan =
                    controller.step(
                            cluster.state(),
                            process -> !silent.contains(process.node()),
                            Links.INTACT,
                            nowMillis * 1_000_000,
                            new JobStamp(new NodeId(1), nowMillis + clockErrorMillis, false));
            plan.jobs().forEach(cluster::applied);
            plan.retargets().forEach(cluster::applied);
            plan.volumes()
                    .forEach((volume, to) ->
                            cluster.applied(
                                    new VolumeCommand.TakeOwnership(
                                            volume,
                                            cluster.state().volume(volume).accessEpoch(),
                                            new ProcessId(to, 1))));
        }
    }

    private boolean isInMaintenance() {
        return cluster.state().nodes().get(NODE).isInMaintenance();
    }

    private Collection<PgConfig> groups() {
        return cluster.state().placementGroups().values();
    }

    private boolean isRebuilt() {
        return cluster.state()
                .jobs()
                .openLike(new JobKind.Rebuild(new ProcessId(NODE, 1)))
                .isPresent();
    }

    @Test
    void theNodeGivesUpItsRolesAndKeepsItsReplicasUntilTheExpiry() {
        cluster.applied(
                new VolumeCommand.CreateVolume(
                        "v", "p", 1 << 30, 4 << 20, 512, 0, Fixture.process(2, 1), -1));
        var targets = groups().stream().map(PgConfig::targets).toList();
        cluster.applied(begin(NODE, 300));
        pass(3);
        assertThat(groups()).noneMatch(group -> group.preferred().equals(NODE));
        assertThat(cluster.state().volumeNamed("v").orElseThrow().owner().node())
                .isNotEqualTo(NODE);

        silent.add(NODE);
        pass(296);
        assertThat(cluster.state().jobs().all()).isEmpty();
        assertThat(groups().stream().map(PgConfig::targets).toList()).isEqualTo(targets);

        pass(2);
        assertThat(isInMaintenance()).isFalse();
        assertThat(isRebuilt()).isTrue();
    }

    @Test
    void itYieldsToALastingFailureThatLeavesOneReplica() {
        cluster.applied(begin(NODE, 3600));
        silent.add(NODE);
        pass(2 * AWAY_SECONDS);
        NodeId other =
                groups().stream()
                        .filter(group -> group.targets().contains(NODE))
                        .flatMap(group -> group.targets().stream())
                        .filter(node -> !node.equals(NODE))
                        .findFirst()
                        .orElseThrow();
        silent.add(other);
        pass(5);
        silent.remove(other);
        pass(20);
        assertThat(isInMaintenance()).isTrue();

        silent.add(other);
        pass(12);
        assertThat(isInMaintenance()).isFalse();
        assertThat(isRebuilt()).isTrue();
    }

    @Test
    void itAlsoYieldsBeforeTheNodeIsStopped() {
        cluster.applied(begin(NODE, 3600));
        groups().stream()
                .filter(group -> group.targets().contains(NODE))
                .flatMap(group -> group.targets().stream())
                .filter(node -> !node.equals(NODE))
                .limit(1)
                .forEach(silent::add);

        pass(12);

        assertThat(isInMaintenance()).isFalse();
    }

    @Test
    void aPlannedStopDoesNotAddToTheNextOutage() {
        cluster.applied(begin(NODE, 200));
        silent.add(NODE);
        pass(195);
        silent.clear();
        pass(6);
        silent.add(NODE);
        pass(AWAY_SECONDS / 2);
        assertThat(isInMaintenance()).isFalse();
        assertThat(isRebuilt()).isFalse();
    }

    @Test
    void aClockThatIsFarBehindDoesNotProlongIt() {
        cluster.applied(begin(NODE, 60));
        clockErrorMillis = -500_000;
        pass(1);
        assertThat(isInMaintenance()).isFalse();
    }

    /** Both administrators have checked their stop against the same state. */
    @Test
    void ofTwoConcurrentBeginningsOnlyOneIsApplied() {
        Command first = begin(NODE, 60);
        Command second = begin(new NodeId(3), 60);
        cluster.applied(first);
        assertThat(cluster.apply(second)).isInstanceOf(Outcome.Rejected.class);
        assertThat(cluster.apply(first)).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void itSurvivesARestartAndTheEndOfAnEarlierDeadline() {
        cluster.applied(begin(NODE, 60));
        var end = new ClusterCommand.EndMaintenance(NODE, nowMillis + 60_000);
        cluster.applied(begin(NODE, 120));
        assertThat(cluster.apply(end)).isInstanceOf(Outcome.Rejected.class);
        cluster.applied(new ClusterCommand.ReturnNode(Fixture.node(2, 7, "host2", 1)));
        assertThat(isInMaintenance()).isTrue();
    }

    @Test
    void theRaftLeaderHandsOverAndKeepsItsVote() {
        cluster.applied(begin(NODE, 60));
        List<Voter> voters =
                IntStream.of(1, 2, 3)
                        .mapToObj(id -> new Voter(new NodeId(id), "raft" + id))
                        .toList();
        var nobody = new Downtime.Absent(Fixture.nodes(), Fixture.nodes());
        assertThat(Votes.next(cluster.state(), voters, NODE, nobody))
                .isEqualTo(new Votes.Step.HandOver(new NodeId(1)));
        var away = new Downtime.Absent(Fixture.nodes(2), Fixture.nodes(2));
        assertThat(
                        Votes.next(
                                cluster.state(),
                                voters,
                                new NodeId(1),
                                away.exceptMaintenance(cluster.state())))
                .isEqualTo(new Votes.Step.Keep());
    }
}
